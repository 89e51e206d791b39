//! The files of RabbitMQ. Its definitions are [`json`](super::json).

mod adapter;
mod claims;
pub mod conf;
pub mod cookie;
pub mod env;
pub mod plugins;
pub mod setup;
mod statements;
pub mod terms;
#[cfg(test)]
mod tests;
mod unused;

pub(super) use adapter::ADAPTER;
pub use statements::plugins_of;

/// The tree of a file in one of RabbitMQ's own syntaxes.
enum Parsed {
    Conf(conf::Conf),
    Terms(terms::Terms),
    Env(env::Env),
    Plugins(plugins::Plugins),
    Cookie(cookie::Cookie),
}
