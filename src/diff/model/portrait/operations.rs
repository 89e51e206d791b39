use std::collections::{BTreeMap, BTreeSet};

use crate::system::{MetricsCheck, MetricsSource, MetricsStep, OperationKind, Operations};

use super::super::items::{FactValue, Grade, Item, What};
use super::Painter;

impl<'a> Painter<'a, '_> {
    /// How a service is operated. The comparison of files shows what changes within a script.
    pub(super) fn operations(&self, thing: &mut Item<'a>, operations: &'a Operations) {
        self.access_to_service(thing, operations);
        let mut tell = |what: What<'a>, value, span| thing.tell(what, value, span, Grade::Written);
        for (kind, file) in &operations.files {
            let details = match (kind, &operations.backup, &operations.engine) {
                (OperationKind::Probe, ..) if operations.has_primary => ", with a single primary".to_owned(),
                (OperationKind::Backup, Some(of), _) => {
                    format!(", in {}: a .{} of {}, series={}", of.shell, of.extension, of.program, of.series)
                }
                (OperationKind::Runbook, _, Some(engine)) => format!(", for {engine}"),
                _ => String::new(),
            };
            tell(kind.word().into(), FactValue::Owned(format!("{}{details}", file.path.value)), file.path.span);
        }
        if let Some(span) = operations.needs_no_backup {
            tell("backup".into(), FactValue::Text("not needed"), span);
        }
        for (port, protocol) in &operations.protocols {
            tell(What("protocol of port", port), FactValue::Text(protocol.value.word()), protocol.span);
        }
        for (port, span) in &operations.peer_ports {
            tell(What("peers at port", port), FactValue::Text("its nodes connect to each other"), *span);
        }
        let Some(metrics) = &operations.metrics else { return };
        let (port, span) = (&metrics.port.value, metrics.port.span);
        let (source, [healthy, primary]) = match &metrics.source {
            MetricsSource::Scraped { path, healthy, primary } => {
                (format!("{path} at port {port}"), [healthy.clone(), primary.clone()])
            }
            MetricsSource::Checked { healthy, primary } => {
                let checks = [Some(healthy), primary.as_ref()].map(|check| check.map(|check| self.steps(check)));
                (format!("checks of HAProxy at port {port}"), checks)
            }
        };
        for (what, text) in [
            ("metrics", Some(source)),
            ("metrics of health", healthy),
            ("metrics of the primary", primary),
            ("metrics of the archive", operations.archive_fails.clone()),
        ] {
            if let Some(text) = text {
                tell(what.into(), FactValue::Owned(text), span);
            }
        }
    }

    /// Its TLS and its logins.
    fn access_to_service(&self, thing: &mut Item<'a>, operations: &'a Operations) {
        if let Some(tls) = &operations.tls {
            super::tls::of_member(thing, (self.system, ""), "tls", tls);
        }
        if let Some(span) = operations.compares_addresses {
            thing.tell(What("tls", "addresses"), FactValue::Yes(true), span, Grade::Written);
        }
        for (port, tls) in &operations.tls_ports {
            thing.tell(What("tls at port", port), FactValue::Text(tls.value.word()), tls.span, Grade::Written);
        }
        for (port, span) in &operations.anonymous_ports {
            thing.tell(What("clients at port", port), FactValue::Text("need no certificate"), *span, Grade::Written);
        }
        let mut users = BTreeMap::new();
        for login in &operations.logins {
            let Some(secret) = login.password.secret() else { continue };
            let overlap = if login.overlaps { "overlapping " } else { "" };
            let rights = format!("{overlap}{}", if login.administrator.is_some() { "administrator " } else { "" });
            let access = login.access.map_or_default(|access| format!("{} ", access.value.word()));
            let database = login.database.as_ref().map_or_default(|name| format!("to {} ", name.value));
            let (_, all) = users.entry(login.user.value.as_str()).or_insert((login.user.span, BTreeSet::new()));
            let second = login.second.map_or_default(|second| format!(" (second {})", second.word()));
            let secret = &self.system.secrets[secret].name.value;
            all.insert(format!("{rights}{access}{database}with the secret {secret}{second}"));
        }
        for (user, (span, all)) in users {
            thing.tell(What("login", user), FactValue::Owned(Vec::from_iter(all).join(", ")), span, Grade::Written);
        }
    }

    fn steps(&self, check: &MetricsCheck) -> String {
        let step = |step: &MetricsStep| match step {
            MetricsStep::Send(text, secret) => {
                let secret = secret.as_ref().and_then(crate::system::Fact::secret);
                let secret = secret.map(|id| format!(" with the secret {}", self.system.secrets[id].name.value));
                format!("send {}{}", text.value, secret.unwrap_or_default())
            }
            MetricsStep::Expect(text, false) => format!("expect {}", text.value),
            MetricsStep::Expect(text, true) => format!("expect a match of {}", text.value),
            MetricsStep::SendHex(bytes) => format!("send the bytes {bytes}"),
            MetricsStep::ExpectHex(any) => format!("expect the bytes {}", any.join(" or ")),
        };
        match check {
            MetricsCheck::Http(path) => format!("GET {}", path.value),
            MetricsCheck::Tcp(steps) => {
                std::iter::once("connect".to_owned()).chain(steps.iter().map(step)).collect::<Vec<_>>().join(", ")
            }
        }
    }
}
