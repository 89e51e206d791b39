//! Rules about applications and services.

mod administrator_in_application;
mod bootstrap_stays;
mod env_path_relative;
mod init_path_unusable;
mod no_health_check;
mod service_quorum;
mod start_does_not_stay;
mod start_needs_bash;
mod url_mismatch;

pub(super) const RULES: &[super::Rule] = &[
    administrator_in_application::RULE,
    bootstrap_stays::RULE,
    env_path_relative::RULE,
    init_path_unusable::RULE,
    no_health_check::RULE,
    service_quorum::RULE,
    start_does_not_stay::RULE,
    start_needs_bash::RULE,
    url_mismatch::RULE,
];
