//! Rules about HAProxy.

mod backend_missing;
mod balance_unknown;
mod check_hair_trigger;
mod check_host_unknown;
mod check_needs_login;
mod check_never_passes;
mod check_path_ignored;
mod check_too_frequent;
mod condition_has_no_data;
mod connections_wait_in_queue;
mod daemon_in_container;
mod first_without_limit;
mod gate_out_of_reach;
mod haproxy_cannot_start;
mod listen_maxconn_without_effect;
mod listen_repeated;
mod log_lost_in_container;
mod maxconn_exceeds_files;
mod maxconn_unlimited;
mod memory_below_connections;
mod port_limit_of_old_release;
mod section_serves_nothing;
mod server_unchecked;
mod sessions_outlive_server;
mod setting_in_wrong_section;
mod setting_needs_http;
mod stats_password_weak;
mod stats_without_login;
mod stickiness_broken;
mod timeout_too_long;
mod timeout_without_effect;
mod timeouts_missing;
mod use_backend_overruled;

pub(super) const RULES: &[super::Rule] = &[
    backend_missing::RULE,
    balance_unknown::RULE,
    check_hair_trigger::RULE,
    check_host_unknown::RULE,
    check_needs_login::RULE,
    check_never_passes::RULE,
    check_path_ignored::RULE,
    check_too_frequent::RULE,
    condition_has_no_data::RULE,
    connections_wait_in_queue::RULE,
    daemon_in_container::RULE,
    first_without_limit::RULE,
    gate_out_of_reach::RULE,
    haproxy_cannot_start::RULE,
    listen_maxconn_without_effect::RULE,
    listen_repeated::RULE,
    log_lost_in_container::RULE,
    maxconn_exceeds_files::RULE,
    maxconn_unlimited::RULE,
    memory_below_connections::RULE,
    port_limit_of_old_release::RULE,
    section_serves_nothing::RULE,
    server_unchecked::RULE,
    sessions_outlive_server::RULE,
    setting_in_wrong_section::RULE,
    setting_needs_http::RULE,
    stats_password_weak::RULE,
    stats_without_login::RULE,
    stickiness_broken::RULE,
    timeout_too_long::RULE,
    timeout_without_effect::RULE,
    timeouts_missing::RULE,
    use_backend_overruled::RULE,
];
