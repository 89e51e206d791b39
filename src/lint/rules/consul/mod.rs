//! Rules about Consul and the registrations in it.

mod bootstrap_expect_mismatch;
mod consul_address_unusable;
mod consul_api_public;
mod consul_dev_mode;
mod consul_without_leader;
mod datacenter_mismatch;
mod even_servers;
mod gossip_in_clear;
mod gossip_key_drift;
mod gossip_key_form;
mod gossip_port_unpublished;
mod instance_weight_ignored;
mod node_name_not_in_dns;
mod registration_missing;
mod registration_out_of_range;
mod registration_outlives_machine;
mod registration_unread;
mod registry_key_form;
mod registry_key_mismatch;
mod registry_key_shared;
mod servers_apart;

pub(super) const RULES: &[super::Rule] = &[
    bootstrap_expect_mismatch::RULE,
    consul_address_unusable::RULE,
    consul_api_public::RULE,
    consul_dev_mode::RULE,
    consul_without_leader::RULE,
    datacenter_mismatch::RULE,
    even_servers::RULE,
    gossip_in_clear::RULE,
    gossip_key_drift::RULE,
    gossip_key_form::RULE,
    gossip_port_unpublished::RULE,
    instance_weight_ignored::RULE,
    node_name_not_in_dns::RULE,
    registration_missing::RULE,
    registration_out_of_range::RULE,
    registration_outlives_machine::RULE,
    registration_unread::RULE,
    registry_key_form::RULE,
    registry_key_mismatch::RULE,
    registry_key_shared::RULE,
    servers_apart::RULE,
];
