//! Rules about nginx.

mod backup_with_hash;
mod default_site_answers;
mod fail_timeout_ignored;
mod follow_by_name_too_old;
mod headers_not_inherited;
mod host_header_invalid;
mod include_missing;
mod keepalive_unused;
mod module_not_loaded;
mod name_resolved_once;
mod nginx_starts_too_early;
mod pass_protocol_mismatch;
mod poll_interval_too_short;
mod poll_timeout_too_short;
mod request_path_changed;
mod resolver_missing;
mod server_beside_dump;
mod sni_missing;
mod stream_timeout_unsuitable;
mod upsync_misconfigured;
mod upsync_superseded;
mod upsync_without_module;
mod websocket_not_upgraded;
mod worker_connections_exceed_files;
mod worker_user_missing;

pub(super) const RULES: &[super::Rule] = &[
    backup_with_hash::RULE,
    default_site_answers::RULE,
    fail_timeout_ignored::RULE,
    follow_by_name_too_old::RULE,
    headers_not_inherited::RULE,
    host_header_invalid::RULE,
    include_missing::RULE,
    keepalive_unused::RULE,
    module_not_loaded::RULE,
    name_resolved_once::RULE,
    nginx_starts_too_early::RULE,
    pass_protocol_mismatch::RULE,
    poll_interval_too_short::RULE,
    poll_timeout_too_short::RULE,
    request_path_changed::RULE,
    resolver_missing::RULE,
    server_beside_dump::RULE,
    sni_missing::RULE,
    stream_timeout_unsuitable::RULE,
    upsync_misconfigured::RULE,
    upsync_superseded::RULE,
    upsync_without_module::RULE,
    websocket_not_upgraded::RULE,
    worker_connections_exceed_files::RULE,
    worker_user_missing::RULE,
];
