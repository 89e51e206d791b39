//! Steps that an operator takes by hand, as a README, a Makefile or any other text shows them.

use memchr::memmem;

/// What some text of a folder does to brokers.
#[derive(Clone, Copy, Debug, Default)]
pub struct Setup {
    /// It joins brokers.
    pub joins: bool,
    /// It adds users or vhosts.
    pub adds_users: bool,
    /// It copies a cookie, or sets its owner or mode.
    pub prepares_cookie: bool,
}

impl Setup {
    /// Adds what a text shows.
    pub fn add(&mut self, text: &str) {
        let has = |part: &str| memmem::find(text.as_bytes(), part.as_bytes()).is_some();
        if !["rabbit", "erlang", "15672"].into_iter().any(has) {
            return;
        }
        self.joins |= has("join_cluster");
        self.adds_users |= ["add_user", "add_vhost", "api/users", "api/vhosts", "api/definitions", "\"rabbitmq_user\""]
            .into_iter()
            .any(has);
        self.prepares_cookie |= text
            .lines()
            .any(|line| line.contains("cookie") && ["chmod ", "chown ", "cp "].iter().any(|tool| line.contains(tool)));
    }
}
