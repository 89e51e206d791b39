//! What a section sets, with what it takes over from `defaults`: of each setting the last line counts.

use super::options::Options;
use super::values::{milliseconds, read};
use crate::readers::haproxy::{Line, Section, Word};
use crate::system::Fact;

/// A setting of which the last line counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::readers::haproxy) enum Key {
    Mode,
    Balance,
    Maxconn,
    Connect,
    Client,
    Server,
    Tunnel,
    CheckTimeout,
    /// The `option` that chooses the kind of the check.
    Check,
    /// `http-check send`.
    CheckSend,
    /// Another `http-check`.
    CheckRule,
    /// A check that connects to another port or address.
    CheckElsewhere,
    /// A `connect` step to the server's own port.
    CheckConnect,
    Backend,
    Cookie,
    InspectDelay,
    /// What chooses the format of the log.
    LogFormat,
    /// A line of `defaults` by which HAProxy may answer requests itself.
    OwnPage,
    StatsAuth,
    StatsUri,
    /// Backup servers share the connections.
    Allbackups,
    /// The PROXY protocol for some clients only.
    ExpectProxy,
}

const KEYS: usize = Key::ExpectProxy as usize + 1;

impl Key {
    fn of(line: Line<'_>) -> Option<Self> {
        let second = line.word(1).map_or_default(Word::value);
        Some(match (line.keyword(), second.as_ref()) {
            ("mode", _) => Self::Mode,
            ("balance", _) => Self::Balance,
            ("maxconn", _) => Self::Maxconn,
            ("timeout", "connect") => Self::Connect,
            ("timeout", "client") => Self::Client,
            ("timeout", "server") => Self::Server,
            ("timeout", "tunnel") => Self::Tunnel,
            ("timeout", "check") => Self::CheckTimeout,
            ("option", "httpchk" | "tcp-check" | "external-check" | "ssl-hello-chk" | "smtpchk" | "ldap-check") => {
                Self::Check
            }
            ("option", "mysql-check" | "pgsql-check" | "redis-check" | "spop-check") => Self::Check,
            ("http-check" | "tcp-check", "connect") if line.flag("port").or(line.flag("addr")).is_some() => {
                Self::CheckElsewhere
            }
            ("http-check", "connect") => Self::CheckConnect,
            ("cookie", _) => Self::Cookie,
            ("tcp-request", "inspect-delay") => Self::InspectDelay,
            ("option", "httplog" | "tcplog") | ("log-format", _) => Self::LogFormat,
            ("monitor-uri" | "http-request", _) | ("stats", "enable")
                if line.section().is_some_and(|of| of.keyword() == "defaults") =>
            {
                Self::OwnPage
            }
            ("stats", "auth") => Self::StatsAuth,
            ("http-check", "send") => Self::CheckSend,
            ("http-check", "expect") => Self::CheckRule,
            ("option", "allbackups") => Self::Allbackups,
            ("default_backend", _) => Self::Backend,
            ("stats", "uri") => Self::StatsUri,
            ("tcp-request", "connection") if line.flag("expect-proxy").is_some() => Self::ExpectProxy,
            _ => return None,
        })
    }
}

/// The lines that count.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::readers::haproxy) struct Settings<'a> {
    lines: [Option<Line<'a>>; KEYS],
    /// What `default-server` sets for the servers that follow.
    pub server: Options<'a>,
}

impl<'a> Settings<'a> {
    /// These settings, after the lines of a `defaults` section.
    pub fn with(mut self, section: Section<'a>) -> Self {
        section.lines().for_each(|line| self.take(line));
        self
    }

    /// Reads one line.
    pub fn take(&mut self, line: Line<'a>) {
        if line.keyword() == "default-server" {
            self.server.take(line, 1);
        } else if let Some(key) = Key::of(line) {
            self.lines[key as usize] = Some(line);
        }
    }

    /// The line that counts.
    pub const fn line(&self, key: Key) -> Option<Line<'a>> {
        self.lines[key as usize]
    }

    /// The line that counts, and its word with this number.
    pub fn word(&self, key: Key, number: usize) -> Option<(Line<'a>, Word<'a>)> {
        let line = self.line(key)?;
        Some((line, line.word(number)?))
    }

    /// A timeout. If nothing is written, HAProxy waits without a limit.
    pub fn timeout(&self, key: Key) -> Fact<u64> {
        match self.word(key, 2) {
            Some((line, word)) => read(line, word, milliseconds),
            None => Fact::absent(),
        }
    }

    /// The first argument of a setting, as a number or a word.
    pub fn value<T>(&self, key: Key, parse: impl FnOnce(&str) -> Option<T>) -> Option<Fact<T>> {
        self.word(key, 1).map(|(line, word)| read(line, word, parse))
    }

    /// The same for a setting that has a default.
    pub fn value_or<T>(&self, key: Key, value: T, parse: fn(&str) -> Option<T>) -> Fact<T> {
        self.value(key, parse).unwrap_or_else(|| Fact::usual(value))
    }
}
