//! Arguments against the patterns of `stdlib/releases/nginx-directives.tsv`.

use std::net::IpAddr;

use crate::readers::nginx::claims::value::{size, time};
use crate::suggest::closest_within;

/// The name of a type, its description, and its test.
type Type = (&'static str, &'static str, fn(&str) -> bool);

const TYPES: [Type; 18] = [
    ("<page>", "a status from 300 to 599, or the page", |text| {
        !is_number(text) || text.parse().is_ok_and(|status: u16| (300..600).contains(&status))
    }),
    ("<keepalive>", "`on`, `off` or `IDLE:INTERVAL:COUNT`", |text| {
        matches!(text, "on" | "off") || text.split(':').all(|part| part.is_empty() || time(part).is_some())
    }),
    ("<levels>", "up to three times 1 or 2, such as `1:2`", |text| {
        text.splitn(3, ':').all(|level| matches!(level, "1" | "2"))
    }),
    ("<expiry>", "a time such as `7d`", |text| {
        text.contains('$') || time(text.trim_start_matches(['@', '+', '-'])).is_some()
    }),
    ("<number>", "a whole number", is_number),
    ("<positive>", "a number above 0", is_positive),
    ("<size>", "a size such as `16k` or `10m`", |text| size(text).is_some()),
    ("<time>", "a time such as `30s` or `5m`", |text| time(text).is_some()),
    ("<seconds>", "whole seconds such as `10s`", |text| time(text).is_some() && !text.contains("ms")),
    ("<status>", "a status code", |text| is_number(text) && text.len() <= 3),
    ("<variable>", "a variable, with `$`", |text| text.starts_with('$')),
    ("<zone>", "a name and a size, such as `one:10m`", |text| {
        text.split_once(':').is_some_and(|(_, bytes)| size(bytes).is_some_and(|bytes| bytes >= 8192))
    }),
    ("<rate>", "a rate such as `10r/s` or `30r/m`", |text| {
        is_positive(text.strip_suffix("r/s").or_else(|| text.strip_suffix("r/m")).unwrap_or(text))
    }),
    ("<network>", "an address or a network such as `10.0.0.0/8`", is_network),
    ("<address>", "`HOST` or `HOST:PORT`, without scheme and path", is_address),
    ("<host:port>", "`HOST:PORT`", |text| is_address(text) && text.contains(':')),
    ("<listen>", "a port from 1 to 65535, or `ADDRESS:PORT`", |text| {
        if is_number(text) { is_port(text) } else { is_address(text) }
    }),
    ("<url>", "a URL such as `http://app:8080`", |text| {
        text.split_once("://").is_some_and(|(scheme, rest)| {
            ["http", "https"].iter().any(|known| scheme.eq_ignore_ascii_case(known))
                && rest.split(['/', '?', '#']).next().is_some_and(is_address)
        })
    }),
];

/// An argument that does not fit its pattern.
pub(super) struct Mismatch {
    /// What to write.
    pub help: String,
    /// Whether it can be a parameter of a fork or a patch: it resembles none of nginx.
    pub may_be_foreign: bool,
}

/// How an argument fails its pattern, if it does.
pub(super) fn mismatch(pattern: &'static str, text: &str) -> Option<Mismatch> {
    let alternatives = || pattern.split('|').map(|one| one.split_at(one.find(['<', '*']).unwrap_or(one.len())));
    let of = |kind: &str| TYPES.iter().find(|(name, ..)| *name == kind);
    let fits = |(word, kind): (&str, &str)| match kind {
        "" => text.eq_ignore_ascii_case(word),
        _ => text.strip_prefix(word).is_some_and(|rest| of(kind).is_none_or(|(.., test)| test(rest))),
    };
    if alternatives().any(fits) {
        return None;
    }
    let mut begun = alternatives().filter(|(word, _)| !word.is_empty() && text.starts_with(word));
    if let Some((word, (_, description, _))) = begun.find_map(|(word, kind)| Some((word, of(kind)?))) {
        return Some(Mismatch { help: format!("after `{word}`, write {description}"), may_be_foreign: false });
    }
    let key = text.split_inclusive(['=', ':']).next().unwrap_or(text);
    if let Some(meant) = closest_within(key, alternatives().map(|(word, _)| word), 2) {
        return Some(Mismatch { help: format!("did you mean `{meant}`?"), may_be_foreign: false });
    }
    let shown = alternatives().map(|(word, kind)| match of(kind) {
        Some((_, description, _)) if word.is_empty() => (*description).to_owned(),
        _ => format!("`{word}`"),
    });
    // `check` is the word of HAProxy.
    let may_be_foreign = pattern.contains('=') && text.starts_with(char::is_alphabetic) && text != "check";
    Some(Mismatch { help: format!("write {}", super::either(shown)), may_be_foreign })
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn is_positive(text: &str) -> bool {
    is_number(text) && text.bytes().any(|byte| byte != b'0')
}

fn is_port(text: &str) -> bool {
    text.parse().is_ok_and(|port: u16| port > 0)
}

fn is_network(text: &str) -> bool {
    let (address, bits) = text.split_once('/').unwrap_or((text, "0"));
    let is_v4 = address.split('.').count() == 4 && address.split('.').all(|part| part.parse::<u8>().is_ok());
    bits.parse().is_ok_and(|bits: u8| if is_v4 { bits <= 32 } else { bits <= 128 && address.parse::<IpAddr>().is_ok() })
}

fn is_address(text: &str) -> bool {
    if text.starts_with("unix:") {
        return true;
    }
    let end = if text.starts_with('[') { text.find(']').map(|at| at + 1) } else { text.find(':') };
    let (host, port) = text.split_at(end.unwrap_or(text.len()));
    let parts = || host.split('.');
    let is_wrong_ip = parts().count() > 3 && parts().all(is_number) && !is_network(host);
    !host.is_empty()
        && !host.contains(['/', '='])
        && !is_wrong_ip
        && (port.is_empty() || port.strip_prefix(':').is_some_and(|range| range.splitn(2, '-').all(is_port)))
}
