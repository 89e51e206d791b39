//! The rules, in one folder for each program. Those that concern several programs are in the folder of their topic.

mod application;
mod consul;
mod database;
mod docker;
mod general;
mod haproxy;
mod keepalived;
mod network;
mod nginx;
mod proxy;
mod rabbitmq;
mod tls;

use std::sync::LazyLock;

use super::Rule;

const GROUPS: &[&[Rule]] = &[
    application::RULES,
    consul::RULES,
    database::RULES,
    docker::RULES,
    general::RULES,
    haproxy::RULES,
    keepalived::RULES,
    network::RULES,
    nginx::RULES,
    proxy::RULES,
    rabbitmq::RULES,
    tls::RULES,
];

/// Every rule, in alphabetical order.
#[must_use]
pub fn all() -> &'static [&'static Rule] {
    static ALL: LazyLock<Vec<&Rule>> = LazyLock::new(|| {
        let mut all: Vec<&Rule> = GROUPS.iter().copied().flatten().collect();
        all.sort_by_key(|rule| rule.name);
        all
    });
    &ALL
}
