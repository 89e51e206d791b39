//! Rules about Consul and the registrations in it.

mod bootstrap_expect_mismatch;
mod consul_api_public;
mod datacenter_mismatch;
mod even_servers;
mod gossip_in_clear;
mod gossip_key_drift;
mod gossip_key_form;
mod instance_weight_ignored;
mod registration_missing;
mod registration_out_of_range;
mod registration_unread;
mod registry_key_form;
mod registry_key_mismatch;
mod registry_key_shared;
mod servers_apart;

pub(super) const RULES: &[super::Rule] = &[
    bootstrap_expect_mismatch::RULE,
    consul_api_public::RULE,
    datacenter_mismatch::RULE,
    even_servers::RULE,
    gossip_in_clear::RULE,
    gossip_key_drift::RULE,
    gossip_key_form::RULE,
    instance_weight_ignored::RULE,
    registration_missing::RULE,
    registration_out_of_range::RULE,
    registration_unread::RULE,
    registry_key_form::RULE,
    registry_key_mismatch::RULE,
    registry_key_shared::RULE,
    servers_apart::RULE,
];
