//! Conditions, ACLs, sample expressions and log formats (`src/acl.c`, `src/sample.c`, `src/log.c`).

use super::unknown::pasted_in;
use super::values::is_broken_network;
use super::{Parser, Step, keyword, refuse};
use crate::readers::among;
use crate::readers::haproxy::Word;
use crate::readers::haproxy::faults::{Fault, TESTED};
use crate::source::Span;

const MATCH_METHODS: &str = "found|bool|int|ip|bin|len|str|beg|sub|dir|dom|end|reg|regm";

const BRACES: &str = "write a space on both sides of `{` and `}`";

impl Parser<'_, '_> {
    /// From `if` or `unless` to the end of the line.
    pub(super) fn condition(&mut self) -> Step {
        let (first, at) = self.take()?;
        if !among("if unless", &first) {
            let help = "write `if` before a condition, and quotes around a value with spaces";
            return refuse(Fault::new(at, "HAProxy expects `if` or `unless` here", help).since((1, 8)));
        }
        while self.peek().is_some() {
            let (text, at) = self.take()?;
            match text.trim_start_matches('!') {
                "" | "||" => {}
                name if name.eq_ignore_ascii_case("or") => {}
                "{" => {
                    let Some(length) = self.words[self.next..].iter().position(|word| word.is("}")) else {
                        return refuse(Fault::new(at, "this `{` is not closed", BRACES));
                    };
                    let end = self.next + length;
                    self.acl(end)?;
                    self.next = end + 1;
                }
                "&&" | "and" | "AND" => {
                    let help = "remove it: all ACLs in a row have to match";
                    return refuse(Fault::new(at, "conditions have no operator for \"and\"", help));
                }
                name if name.contains(['{', '}', '(', ')', '/']) || !name.is_ascii() => {
                    let help = format!("put a test in braces, and {BRACES}");
                    return refuse(Fault::new(at, "HAProxy reads this as the name of an ACL", help));
                }
                name => self.refer("acl", name, at),
            }
        }
        Ok(())
    }

    /// An expression, flags and patterns, up to the word with the number `end`.
    pub(super) fn acl(&mut self, end: usize) -> Step {
        let (expression, at) = self.take()?;
        self.sample(&expression, at)?;
        let mut matches_addresses = among("src dst", &expression);
        while self.next < end && self.peek().is_some_and(|word| word.raw().starts_with('-')) {
            let (flag, at) = self.take()?;
            match &*flag {
                "-i" | "-n" | "-M" => {}
                "-f" => self.value("file")?,
                "-u" => self.value("word")?,
                "-m" => {
                    matches_addresses = false;
                    self.value(MATCH_METHODS)?;
                }
                "--" => break,
                _ => {
                    let help = "write -i, -f, -m, -n, -M or -u, or `--` before a pattern that starts with `-`";
                    return refuse(Fault::new(at, "this is no flag of an ACL", help).since(TESTED));
                }
            }
        }
        let patterns = self.words.get(self.next..end).unwrap_or_default();
        // A list of SQL words or of states can contain `OR`, so a fetch has to follow.
        let joins = |pair: &&[Word<'_>]| {
            let next = pair[1].raw().trim_start_matches('!').split(['(', ',']).next().unwrap_or_default();
            among("AND and && OR or ||", pair[0].raw()) && (next == "{" || keyword("fetch", next).is_some())
        };
        if let Some(pair) = patterns.windows(2).find(joins) {
            let help = "write one ACL for each test, and combine them after `if`: `if a b`, or `if a || b`";
            let fault = Fault::new(pair[0].span(), "an ACL has no operators", help);
            self.faults.push(fault.ignored("the second test never runs: its words are more patterns of the first one"));
        }
        for word in patterns {
            if matches_addresses && !word.is_dynamic() && is_broken_network(word.raw()) {
                let help = "write addresses or networks, such as `10.0.0.0/8`, with spaces between them";
                return refuse(Fault::new(word.span(), "this is no valid address or network", help));
            }
            if let Some(fault) = pasted_in(*word) {
                self.faults
                    .push(fault.ignored("the ACL looks for this very character, and does not match as intended"));
            }
        }
        Ok(())
    }

    /// A fetch and its converters: `req.hdr(host),lower`.
    pub(super) fn sample(&mut self, mut text: &str, at: Span) -> Step {
        let mut set = "fetch";
        while !text.is_empty() {
            let (name, mut rest) = text.split_at(text.find(['(', ',']).unwrap_or(text.len()));
            if !name.is_empty() && !name.starts_with("lua.") {
                self.find(set, name, at)?;
                self.refer(set, name, at);
            }
            // Arguments have a second level of quotes, in which brackets do not count.
            if rest.contains(['"', '\'', '\\']) {
                break;
            }
            if let Some(inner) = rest.strip_prefix('(') {
                let Some((arguments, after)) = inner.split_once(')') else {
                    return refuse(Fault::new(
                        at,
                        "this `(` is not closed",
                        "write `)`, and no spaces between the brackets",
                    ));
                };
                self.first_argument(name, arguments.split(',').next().unwrap_or_default(), at);
                rest = after;
            }
            (set, text) = ("converter", rest.strip_prefix(',').unwrap_or_default());
        }
        Ok(())
    }

    fn first_argument(&mut self, function: &str, argument: &str, at: Span) {
        let kind = match function {
            _ if argument.is_empty() => return,
            "http_auth" | "http_auth_group" => "userlist",
            "avg_queue" | "be_conn" | "be_sess_rate" | "connslots" | "nbsrv" | "queue" => "backend",
            "srv_conn" | "srv_is_up" | "srv_queue" => "server",
            _ if function.starts_with("map") => "file",
            _ if ["sc0_", "sc1_", "sc2_", "src_", "table_"].iter().any(|start| function.starts_with(start))
                && argument.parse::<u32>().is_err() =>
            {
                "table"
            }
            _ => return,
        };
        self.refer(kind, argument, at);
    }

    /// A text with `%[expression]` and `%alias` in it.
    pub(super) fn format(&mut self, mut text: &str, at: Span) -> Step {
        while let Some((_, rest)) = text.split_once('%') {
            text = rest.strip_prefix('%').unwrap_or(rest);
            if let Some(inner) = rest.strip_prefix('[') {
                let Some((expression, after)) = inner.split_once(']') else {
                    return refuse(
                        Fault::new(at, "this `%[` is not closed", "write `]` after the expression").since(TESTED),
                    );
                };
                if expression.contains(['[', '"', '\'', '\\']) {
                    break;
                }
                self.sample(expression, at)?;
                text = after;
            } else if rest.starts_with(|c: char| c.is_ascii_alphabetic()) {
                self.find("log-alias", rest.split(|c: char| !c.is_ascii_alphanumeric()).next().unwrap_or(rest), at)?;
            }
        }
        Ok(())
    }
}
