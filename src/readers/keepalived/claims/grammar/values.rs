//! The arguments of keywords.

use std::borrow::Cow;
use std::net::IpAddr;

use super::{Grammar, IGNORES, Keyword, STOPS, head};
use crate::readers::among;
use crate::readers::keepalived::claims::config::is_placeholder;
use crate::readers::keepalived::claims::keywords;
use crate::readers::keepalived::{Directive, Word, pasted};
use crate::readers::problems::error;
use crate::suggest::closest;

/// Keywords whose range a rule of its own checks.
const WITH_RULE: &str = "fall rise priority unicast_ttl version virtual_router_id vrrp_version";

impl Grammar<'_, '_> {
    /// The value of a word, unless a script may replace it, or a pasted character in it is already reported.
    pub(super) fn literal<'w>(&self, word: Word<'w>) -> Option<Cow<'w, str>> {
        let (text, certain) = self.config.value(word);
        (certain && !is_placeholder(&text) && !text.starts_with(|c| pasted::name(c).is_some())).then_some(text)
    }

    pub(super) fn arguments(&mut self, line: Directive<'_>, keyword: &Keyword) {
        let name = keyword.name;
        let Some(first) = line.arg(0) else {
            // `{$NAME}` and `#NAME#` are placeholders. Before another comment, the reader is meant to fill the value in.
            let rest = line.words().next().map_or("", rest_after).trim_start_matches([' ', '\t']);
            let is_open = (rest.starts_with('{') && keyword.block.is_none()) || is_marker(rest);
            if keyword.without_argument != "-" && !is_open {
                self.is_form |= rest.starts_with('#');
                let stops = keyword.without_argument == "stops";
                let text = error("this keyword has no value")
                    .label(head(line), "nothing follows")
                    .note(if stops { STOPS } else { IGNORES })
                    .help("write its value in the same line; `#` and `!` begin a comment");
                self.report(stops, text);
            }
            return;
        };
        let is_number = first.value().parse::<i64>().is_ok();
        match name {
            "virtual_server" if first.is("group") || first.is("fwmark") => {}
            "virtual_server" | "real_server" | "sorry_server" => {
                self.value(name, first, "address");
                if let Some(port) = line.arg(1) {
                    self.value(name, port, "0..65535");
                }
            }
            // `state-misleads` reports another state.
            "state" => {}
            "auth_pass" => self.cut_password(first),
            "weight" if is_number && keyword.section == "vrrp_script" => {}
            _ if is_number && among(WITH_RULE, name) => {}
            _ => self.value(name, first, keyword.argument),
        }
        let is_setting = |word: &Word<'_>| keywords::find(keyword.section, word.raw()).is_some();
        if let Some(second) = line.arg(1).filter(is_setting).filter(|_| keyword.block.is_none()) {
            let text = error(format!("`{}` is in the line of `{name}`", second.raw()))
                .label(second.span(), "not read as a keyword")
                .note("keepalived reads one setting in each line, and ignores the rest")
                .help("write it in a line of its own");
            self.report(false, text);
        }
    }

    fn cut_password(&mut self, word: Word<'_>) {
        // keepalived uses eight characters at most.
        if rest_after(word).starts_with(['#', '!']) && !word.is_quoted() && word.raw().len() < 8 {
            let text = error("a comment begins inside this password")
                .label(word.span(), "keepalived reads only this part")
                .note("the password is shorter than it looks: `#` and `!` begin a comment, also in a word")
                .help("choose a password without these characters, on all members");
            self.report(false, text);
        }
    }

    /// Checks a word against a type of the table.
    pub(super) fn value(&mut self, name: &str, word: Word<'_>, kind: &str) {
        let (text, certain) = self.config.value(word);
        // Choices are written in capitals, like placeholders.
        let is_choice = certain && kind.contains('|') && text.bytes().all(|byte| byte.is_ascii_alphabetic());
        if self.literal(word).is_none() && !is_choice {
            return;
        }
        let Some(expected) = expected(kind, &text) else { return };
        // With letters, it can be a sample that its reader fills in.
        let is_typed = text.starts_with(|c: char| c.is_ascii_digit()) && !text.contains(['x', 'X', '*']);
        let (fails, effect) = match name {
            "virtual_router_id" => (true, STOPS),
            "virtual_ipaddress" => (true, "this machine never holds the address: keepalived skips it"),
            "virtual_server" | "real_server" => (true, "this server gets no connections: keepalived skips it"),
            "unicast_peer" => (true, "the peer gets no adverts, and holds the VIP too: keepalived skips it"),

            _ => (false, "keepalived logs it, and may use its default; `keepalived -t` refuses the file"),
        };
        let help = match closest(&text, kind.split('|')).filter(|_| kind.contains('|')) {
            _ if text.ends_with([';', ',']) => "remove the last character: keepalived has no separators".to_owned(),
            Some(meant) => format!("write `{meant}`"),
            None => format!("write {expected}"),
        };
        let problem = error(format!("this value of `{name}` is not valid"));
        self.report(fails && is_typed, problem.label(word.span(), format!("not {expected}")).note(effect).help(help));
    }
}

/// The text of the file after a word; empty if the word comes from a definition.
pub(super) fn rest_after(word: Word<'_>) -> &str {
    word.file.text.get(word.range.1 as usize..).unwrap_or_default()
}

/// Whether a text begins with a comment such as `#VIP#`, which a script replaces.
pub(super) fn is_marker(text: &str) -> bool {
    text.starts_with('#')
        && text.trim_start_matches('#').starts_with(|c: char| c.is_ascii_alphabetic() || matches!(c, '{' | '_'))
}

/// What a value of this type is, in words, if `text` is none.
fn expected(kind: &str, text: &str) -> Option<String> {
    let unless = |fits: bool, words: &str| (!fits).then(|| words.to_owned());
    if let Some((least, most)) = kind.split_once("..") {
        let range = least.parse().unwrap_or(i64::MIN)..=most.parse().unwrap_or(i64::from(u32::MAX));
        return (!text.parse().is_ok_and(|number| range.contains(&number))).then(|| match (least, most) {
            ("", _) => "a whole number".to_owned(),
            (_, "") => format!("a whole number of at least {least}"),
            _ => format!("a whole number from {least} to {most}"),
        });
    }
    match kind {
        "decimal" => unless(text.parse::<f64>().is_ok_and(|number| number >= 0.0), "a number without a unit"),
        "switch" => unless(among("on off true false yes no", text), "`on` or `off`"),
        // `inet_stosockaddr` stops at these characters.
        "address" => unless(text.split(['/', '-', '%']).next().is_some_and(is_network), "an IP address"),
        "network" => unless(is_network(text), "an IP address, with or without a prefix length"),
        "status" => {
            let is_code = |code: &str| code.parse::<u16>().is_ok_and(|code| (100..600).contains(&code));
            unless(text.split('-').all(is_code), "an HTTP status such as 200, or a range such as 200-299")
        }
        _ if !kind.contains('|') || kind.split('|').any(|choice| choice == text) => None,
        _ => Some(format!("one of {}", kind.replace('|', ", "))),
    }
}

pub(super) fn is_network(text: &str) -> bool {
    let (address, prefix) = text.split_once('/').unwrap_or((text, "0"));
    address.parse::<IpAddr>().is_ok() && prefix.parse::<u32>().is_ok()
}
