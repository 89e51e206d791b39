//! Rules about forwarding and health checks, with HAProxy or nginx.

mod balance_for_long_connections;
mod balancer_wider_than_brokers;
mod bound_address_missing;
mod check_out_of_range;
mod check_overlaps;
mod check_too_slow;
mod client_address_lost;
mod connect_timeout_too_long;
mod entry_narrower_than_balancer;
mod entry_wider_than_balancer;
mod host_name_unknown;
mod mode_mismatch;
mod only_backups;
mod outer_timeout_shorter;
mod port_missing_on_balancer;
mod port_not_published;
mod proxy_protocol_mismatch;
mod redirect_loop;
mod role_unchecked;
mod server_address_unusable;
mod server_declared;
mod server_name_duplicate;
mod server_name_form;
mod server_port_closed;
mod server_repeated;
mod server_weight_out_of_range;
mod servers_differ;
mod single_server;
mod source_behind_proxy;
mod timeout_below_heartbeat;
mod timeout_zero;
mod vip_bound_on_backup;

pub(super) const RULES: &[super::Rule] = &[
    balance_for_long_connections::RULE,
    balancer_wider_than_brokers::RULE,
    bound_address_missing::RULE,
    check_out_of_range::RULE,
    check_overlaps::RULE,
    check_too_slow::RULE,
    client_address_lost::RULE,
    connect_timeout_too_long::RULE,
    entry_narrower_than_balancer::RULE,
    entry_wider_than_balancer::RULE,
    host_name_unknown::RULE,
    mode_mismatch::RULE,
    only_backups::RULE,
    outer_timeout_shorter::RULE,
    port_missing_on_balancer::RULE,
    port_not_published::RULE,
    proxy_protocol_mismatch::RULE,
    redirect_loop::RULE,
    role_unchecked::RULE,
    server_address_unusable::RULE,
    server_declared::RULE,
    server_name_duplicate::RULE,
    server_name_form::RULE,
    server_port_closed::RULE,
    server_repeated::RULE,
    server_weight_out_of_range::RULE,
    servers_differ::RULE,
    single_server::RULE,
    source_behind_proxy::RULE,
    timeout_below_heartbeat::RULE,
    timeout_zero::RULE,
    vip_bound_on_backup::RULE,
];
