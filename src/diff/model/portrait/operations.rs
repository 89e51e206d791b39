use crate::system::{MetricsCheck, MetricsSource, MetricsStep, OperationKind, Operations};

use super::super::items::{FactValue, Grade, Item, What};
use super::Painter;

impl<'a> Painter<'a, '_> {
    /// How a service is operated. The comparison of files shows what changes within a script.
    pub(super) fn operations(&self, thing: &mut Item<'a>, operations: &'a Operations) {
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
        for (what, text) in
            [("metrics", Some(source)), ("metrics of health", healthy), ("metrics of the primary", primary)]
        {
            if let Some(text) = text {
                tell(what.into(), FactValue::Owned(text), span);
            }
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
