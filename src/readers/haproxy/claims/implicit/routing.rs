//! Ways from a port to its servers that no client takes.

use super::Search;
use crate::readers::among;
use crate::readers::haproxy::Line;
use crate::readers::haproxy::claims::settings::Key;
use crate::readers::haproxy::grammar::Reference;
use crate::system::line::haproxy::{Blind, DeadEnd, HaproxyEffect};
use crate::values::Mode;

fn has_condition(line: Line<'_>) -> bool {
    line.branch().is_some() || line.words().any(|word| among("if unless", word.raw()) || word.is_dynamic())
}

impl Search<'_, '_> {
    /// Fetches that have no value where they are used.
    pub(super) fn conditions(&mut self, references: &[Reference]) {
        let proxy = self.proxy;
        if proxy.binds.is_empty()
            || proxy.uses.is_empty()
            || proxy.binds.iter().any(|line| line.words().skip(2).any(|word| word.raw().contains('$')))
        {
            return;
        }
        let decrypting = proxy.binds.iter().filter(|line| line.flag("ssl").is_some()).count();
        // The delay alone has no effect: only a rule waits. A named `defaults` can have one.
        let mut sections = self.config.defaults.iter().filter(|one| one.name().is_some()).chain([&proxy.section]);
        let waits = proxy.settings.line(Key::InspectDelay).is_some()
            && sections.any(|section| section.last_of(&["tcp-request", "content"]).is_some());
        let is_hasty = self.config.mode(proxy) == Some(Mode::Tcp) && self.config.knows_defaults() && !waits;
        let blind = references.iter().filter(|reference| reference.kind == "fetch").find_map(|fetch| {
            let why = match fetch.name.value.as_str() {
                "req.ssl_sni" | "req_ssl_sni" if decrypting == proxy.binds.len() => Blind::Decrypted,
                "ssl_fc_sni" | "ssl_fc_sni_end" | "ssl_fc_sni_reg" if decrypting == 0 => Blind::NotDecrypted,
                name if is_hasty
                    && ["hdr", "path", "req.hdr", "req.ssl_", "req_ssl_", "url"]
                        .iter()
                        .any(|start| name.starts_with(start)) =>
                {
                    Blind::NotWaiting
                }
                _ => return None,
            };
            Some((why, fetch.name.span))
        });
        if let Some((why, at)) = blind {
            self.add(HaproxyEffect::ConditionFails(why), at, []);
        }
    }

    /// Lines that choose a backend, but never apply.
    pub(super) fn shadowed(&mut self) {
        let proxy = self.proxy;
        let mut uses = proxy.uses.iter().skip_while(|(line, name)| has_condition(*line) || name.raw().contains('%'));
        if let Some((first, name)) = uses.next()
            && let Some((later, _)) = uses.find(|(_, other)| other.raw() != name.raw())
        {
            self.add(HaproxyEffect::Overruled, later.span(), [first.span()]);
        }
        if let Some((last, name)) = proxy.settings.word(Key::Backend, 1).filter(|(line, _)| line.branch().is_none())
            && let Some(earlier) = proxy
                .section
                .lines_of(&["default_backend"])
                .find(|line| line.word(1).is_some_and(|other| other.raw() != name.raw()))
        {
            self.add(HaproxyEffect::Overruled, earlier.span(), [last.span()]);
        }
        let is_https = |line: &Line<'_>| line.value_of("scheme").is_some_and(|scheme| scheme.is("https"));
        let tls = proxy
            .binds
            .iter()
            .filter(|line| line.word(1).is_some_and(|word| word.raw().ends_with(":443")))
            .find_map(|line| line.flag("ssl"));
        if let Some(tls) = tls.filter(|_| self.is_http())
            && let Some(line) = proxy.section.lines().find(|line| is_https(line) && !has_condition(*line))
        {
            self.add(HaproxyEffect::DeadEnd(DeadEnd::RedirectLoop), line.span(), [tls.span()]);
        }
    }

    pub(super) fn dead_end(&mut self, is_used: bool) {
        let proxy = self.proxy;
        let answers = |line: Line<'_>| match line.keyword() {
            "http-request" | "tcp-request" => {
                line.words().any(|word| {
                    among("deny redirect reject return silent-drop tarpit use-service", word.raw())
                        || word.raw().starts_with("lua.")
                }) && (!has_condition(line) || line.flag("deny").or(line.flag("reject")).is_none())
            }
            "mode" | "option" => {
                line.word(1).is_some_and(|word| among("haterm health http_proxy transparent", word.raw()))
            }
            other => {
                among("block dispatch monitor-uri redirect server server-template stats use_backend", other)
                    || other.starts_with("error")
            }
        };
        let is_backend = proxy.section.keyword() == "backend";
        let inherits =
            [Key::StatsUri, Key::StatsAuth, Key::OwnPage].iter().any(|key| proxy.settings.line(*key).is_some());
        let end = if !is_used && proxy.binds.is_empty() {
            DeadEnd::NoBind
        } else if inherits || proxy.section.lines().any(answers) {
            return;
        } else if is_backend {
            // An empty backend is a usual way to answer 503.
            if !proxy.section.lines().any(|line| among("balance default-server http-check option", line.keyword())) {
                return;
            }
            DeadEnd::NoServers
        } else if proxy.settings.line(Key::Backend).is_none() {
            DeadEnd::NoBackend
        } else {
            return;
        };
        self.add(HaproxyEffect::DeadEnd(end), proxy.section.header().span(), []);
    }
}
