//! Rules about nginx.

mod backup_with_hash;
mod fail_timeout_ignored;
mod follow_by_name_too_old;
mod include_missing;
mod module_not_loaded;
mod name_resolved_once;
mod poll_interval_too_short;
mod poll_timeout_too_short;
mod server_beside_dump;
mod upsync_superseded;
mod upsync_without_module;
mod worker_connections_exceed_files;
mod worker_user_missing;

pub(super) const RULES: &[super::Rule] = &[
    backup_with_hash::RULE,
    fail_timeout_ignored::RULE,
    follow_by_name_too_old::RULE,
    include_missing::RULE,
    module_not_loaded::RULE,
    name_resolved_once::RULE,
    poll_interval_too_short::RULE,
    poll_timeout_too_short::RULE,
    server_beside_dump::RULE,
    upsync_superseded::RULE,
    upsync_without_module::RULE,
    worker_connections_exceed_files::RULE,
    worker_user_missing::RULE,
];
