//! The types of values.

use super::{Parser, Step, refuse};
use crate::readers::among;
use crate::readers::haproxy::claims::milliseconds;
use crate::readers::haproxy::faults::{Fault, OLDEST, Series, TESTED};
use crate::readers::template::Dialect;
use crate::source::Span;
use crate::suggest::closest;

pub(super) const FACILITIES: &str = "local0|local1|local2|local3|local4|local5|local6|local7|daemon|kern|user|mail|auth|\
    syslog|lpr|news|uucp|cron|auth2|ftp|ntp|audit|alert|cron2";
pub(super) const LEVELS: &str = "emerg|alert|crit|err|warning|notice|info|debug";

/// The statuses that HAProxy itself can answer with (`http_err_codes` in `src/http.c`).
const STATUSES: &str = "200 400 401 403 404 405 407 408 410 413 414 421 422 425 429 431 500 501 502 503 504";

/// What to write instead of a value, and the first series that refuses it.
type Invalid = Option<(String, Series)>;

fn expect(is_valid: bool, what: &str, since: Series) -> Invalid {
    (!is_valid).then(|| (format!("write {what}"), since))
}

/// Whether a script may replace this word or a part of it: `WEB_HOST:80`, `{port}`, `$port`, `...`.
pub(in crate::readers::haproxy) fn is_placeholder(text: &str) -> bool {
    // The names of SRV records begin with `_`.
    Dialect { signs: "_", ..Dialect::PLAIN }.may_replace(text)
}

/// Whether `envsubst` or a shell would replace a part of this word.
pub(super) fn has_variable(raw: &str) -> bool {
    raw.split('$')
        .skip(1)
        .any(|rest| rest.starts_with(|c: char| c.is_ascii_alphabetic() || matches!(c, '{' | '(' | '_')))
}

impl Parser<'_, '_> {
    pub(super) fn value(&mut self, kind: &'static str) -> Step {
        let (text, at) = self.take()?;
        let invalid = match kind {
            "word" => None,
            "sample" => return self.sample(&text, at),
            "format" => return self.format(&text, at),
            "groups" => {
                for name in text.split(',').filter(|name| !name.is_empty()) {
                    self.refer("group", name, at);
                }
                None
            }
            "counters" => {
                let mut names = text.split(',').filter(|part| part.starts_with(char::is_alphabetic));
                return names
                    .try_for_each(|part| self.find("counter", part.split('(').next().unwrap_or(part), at).map(drop));
            }
            _ if kind.starts_with('&') || among("authority certificate file", kind) => {
                self.refer(kind.trim_start_matches('&'), &text, at);
                None
            }
            _ => invalid(kind, &text),
        };
        let is_replaced = !self.is_verbatim && is_placeholder(&text);
        let Some((mut help, since)) = invalid else {
            if !is_replaced {
                self.misread(kind, &text, at);
            }
            return Ok(());
        };
        if is_replaced {
            return Err(None);
        }
        if has_variable(&text) {
            "put it in double quotes: HAProxy replaces variables only there".clone_into(&mut help);
        }
        refuse(Fault::new(at, format!("HAProxy does not accept this value for `{}`", self.after), help).since(since))
    }

    /// Values of which HAProxy reads only the beginning: `10k`, `1h30m`. `15min` means what it seems to.
    fn misread(&mut self, kind: &str, text: &str, at: Span) {
        let rest = split_number(text.trim_start_matches(['-', '+'])).1;
        let (help, effect) = if (kind == "number" || kind.contains("..")) && !rest.is_empty() {
            ("write digits only", "HAProxy uses the digits at its start, or 0; newer releases refuse some such values")
        } else if among("time interval", kind)
            && milliseconds(text).is_none()
            && rest.contains(|c: char| c.is_ascii_digit())
        {
            (
                "write one number and one of the units us, ms, s, m, h, d",
                "HAProxy ignores the text after the first unit",
            )
        } else {
            return;
        };
        let message = format!("HAProxy reads only a part of this value of `{}`", self.after);
        self.faults.push(Fault::new(at, message, help).ignored(effect));
    }
}

/// The number at the start of a text, and the rest.
fn split_number(text: &str) -> (Option<u64>, &str) {
    let (digits, rest) = text.split_at(text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len()));
    ((!digits.is_empty()).then(|| digits.parse().unwrap_or(u64::MAX)), rest)
}

fn invalid(kind: &str, text: &str) -> Invalid {
    let (number, rest) = split_number(text);
    match kind {
        "number" => None,
        "time" | "interval" => {
            let has_unit = rest.is_empty() || rest.starts_with(['s', 'm', 'h', 'd']) || rest.starts_with("us");
            let ms = milliseconds(text);
            expect(number.is_some() && has_unit, "a whole number and one of the units us, ms, s, m, h, d", OLDEST)
                .or_else(|| expect(kind == "time" || ms != Some(0), "a time above 0", OLDEST))
                .or_else(|| expect(ms.is_none_or(|ms| i32::try_from(ms).is_ok()), "`24d` or less", (2, 0)))
        }
        "octal" => expect(u32::from_str_radix(text, 8).is_ok(), "an octal number, such as 660", TESTED),
        "network" => expect(!is_broken_network(text), "an address or a network, such as `10.0.0.0/8`", OLDEST),
        "seconds" => expect(number.is_some(), "a time, such as `30s`", OLDEST),
        "size" => expect(rest.is_empty() || among("k K m M g G", rest), "a number, alone or with k, m or g", TESTED),
        "status" => expect(among(STATUSES, text), "a status that HAProxy itself sends, such as 403 or 503", TESTED),
        "statuses" => {
            let is_list = text.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b',' | b'-'));
            expect(is_list, "statuses as `200,301-302`, or `rstatus` for a pattern", TESTED)
        }
        "name" => {
            let is_name = text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.:".contains(&byte));
            expect(is_name, "a name of letters, digits, `-`, `_`, `.` and `:`", OLDEST)
        }
        "methods" => {
            let is_method = |part: &str| part.is_empty() || among("last libc none", part) || part.contains(['.', ':']);
            expect(
                text.split(',').all(is_method),
                "`last`, `libc`, `none` or an address, with commas between them",
                OLDEST,
            )
        }
        "listener" => text.split(',').filter(|part| !part.is_empty()).find_map(|part| address(part, true)),
        "endpoint" => address(text, true),
        "address" => address(text, false),
        _ => match kind.split_once("..") {
            Some((least, most)) => {
                let range = least.parse().unwrap_or(0)..=most.parse().unwrap_or(u64::MAX);
                let to = if most.is_empty() { "on" } else { "to " };
                let fits = !text.starts_with('-') && range.contains(&number.unwrap_or(0));
                (!fits).then(|| (format!("write a number from {least} {to}{most}"), OLDEST))
            }
            None => choice(kind, text).map(|help| (help, OLDEST)),
        },
    }
}

/// What to write if the text is none of these words.
fn choice(words: &str, text: &str) -> Option<String> {
    let words = || words.split_terminator('|');
    words().all(|word| word != text).then(|| match closest(text, words()) {
        Some(near) => format!("did you mean `{near}`?"),
        None => format!("HAProxy accepts {}", words().collect::<Vec<_>>().join(", ")),
    })
}

/// Whether a text looks like an IPv4 address, but is none. The C library also accepts fewer than four numbers.
fn is_broken_ipv4(text: &str) -> bool {
    let Some((start, last)) = text.rsplit_once('.') else { return false };
    let count = start.split('.').count() + 1;
    // A leading zero makes a number octal.
    let is_no_byte = |part: &str| u8::from_str_radix(part, if part.starts_with('0') { 8 } else { 10 }).is_err();
    count > 2
        && text.starts_with(|c: char| matches!(c, '1'..='9'))
        && !text.contains(':')
        && last.parse::<u32>().is_ok()
        && (count > 4 || start.split('.').any(is_no_byte) || (count == 4 && is_no_byte(last)))
}

pub(super) fn is_broken_network(text: &str) -> bool {
    let (address, prefix) = text.split_once('/').unwrap_or((text, ""));
    let is_too_long = !address.contains(':') && prefix.parse::<u32>().is_ok_and(|bits| bits > 32);
    is_broken_ipv4(address) || is_too_long || text.contains(',')
}

/// As `str2sa_range` in `src/tools.c`, which also replaces variables without quotes.
fn address(text: &str, needs_port: bool) -> Invalid {
    if text.starts_with('/') || text.contains(['@', '$']) {
        return None;
    }
    let (host, port) = text.rsplit_once(':').filter(|_| !text.ends_with(']')).unwrap_or((text, ""));
    if needs_port && port.is_empty() {
        return expect(false, "an address and a port, as in `:80` or `10.0.0.1:53`, or an absolute path", OLDEST);
    }
    let is_host = host.is_ascii() && !host.contains(['/', ',', ';']) && !is_broken_ipv4(host);
    expect(is_host, "a valid address or host name, then `:` and the port", OLDEST).or_else(|| {
        port.split(['+', '-']).filter(|part| !part.is_empty()).find_map(|part| {
            let since = match split_number(part) {
                (Some(1..=65_535), "") => return None,
                (Some(0), "") if !needs_port => return None,
                (Some(1..=65_535), _) => (3, 0),
                (Some(_), _) if !needs_port => (2, 3),
                _ => OLDEST,
            };
            expect(false, "a port from 1 to 65535", since)
        })
    })
}
