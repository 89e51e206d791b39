//! `probe`, `switchover`, `backup`, `metrics` and `runbook` of a service.

use crate::diagnostic::Diagnostic;
use crate::schema::{RefKind, default, shown};
use crate::source::{Span, Spanned};
use crate::system::{
    BackupFormat, JOB, Metrics, MetricsCheck, MetricsSource, MetricsStep, OperationFile, OperationKind, Operations,
};

use super::super::{Port, Ref};
use super::at::Field;
use super::{At, Lowering};

impl Lowering<'_> {
    /// Everything but the metrics, whose secrets are not resolved yet.
    pub(super) fn operations(&mut self, at: At<'_>, ports: &[Port]) -> Operations {
        let service = at.arg("name").name().map_or_default(|name| name.value);
        let mut found = Operations::default();
        for kind in OperationKind::ALL {
            let path = at.child(kind.word()).and_then(|at| at.arg("file").path());
            found.files.extend(path.map(|path| (kind, OperationFile { path, text: None })));
        }
        let primary = at.child("probe").and_then(|at| at.prop("single-primary").boolean());
        found.has_primary = primary.is_some_and(|primary| primary.value);
        let engine = |at: At<'_>| at.prop("engine").text().map_or_else(|| service.clone(), |engine| engine.value);
        found.engine = at.child("runbook").map(engine);
        if let Some(at) = at.child("backup") {
            found.needs_no_backup = at.prop("needed").boolean().filter(|needed| !needed.value).map(|of| of.span);
            found.backup = self.backup(at, &service, found.needs_no_backup);
        }
        found.archive_fails = at.child("metrics").and_then(|at| self.expression(at.prop("archive-fails")));
        let addresses = at.child("tls").and_then(|at| at.prop("addresses").boolean());
        found.compares_addresses = addresses.filter(|of| of.value).map(|of| of.span);
        for port in ports {
            found.protocols.extend(port.protocol.map(|protocol| (port.name.value.clone(), protocol)));
            found.tls_ports.extend(port.tls.map(|tls| (port.name.value.clone(), tls)));
            let anonymous = port.anonymous.filter(|of| of.value);
            found.anonymous_ports.extend(anonymous.map(|of| (port.name.value.clone(), of.span)));
            found.peer_ports.extend(port.peers.filter(|of| of.value).map(|of| (port.name.value.clone(), of.span)));
        }
        found
    }

    fn backup(&mut self, at: At<'_>, service: &str, not_needed: Option<Span>) -> Option<BackupFormat> {
        let fields = [at.arg("file"), at.prop("program"), at.prop("extension"), at.prop("shell"), at.prop("series")];
        let [file, program, extension, shell, series] = fields;
        if let Some(not_needed) = not_needed {
            let written = fields.into_iter().find(|field| field.is_written())?;
            self.found.push(
                Diagnostic::new("backup-not-needed", "`backup` describes a script, and says that none is needed")
                    .label(written.span(), "would have no effect")
                    .label(not_needed, "no backup")
                    .help("keep one of them"),
            );
            return None;
        }
        if !file.is_written() && self.is_sound(at.span()) {
            self.found.push(
                Diagnostic::new("missing-argument", "`backup` lacks its script")
                    .label(at.node.name_span(), "names no file")
                    .help("write backup \"FILE\", or backup needed=#false if the volumes need no backup"),
            );
        }
        let (extension, series) = (extension.name(), series.integer());
        self.within("service/backup", "series", series);
        if let Some(extension) = extension.as_ref().filter(|of| service == "backup" && of.value == "json") {
            self.found.push(
                Diagnostic::new("paths-clash", "two files of a backup would be `backup.json`")
                    .label(extension.span, "follows the name of the service")
                    .help("choose another extension"),
            );
        }
        let series = series.map(|of| of.value).or_else(|| default("service/backup", "series"));
        Some(BackupFormat {
            program: program.name().map_or_else(|| service.to_owned(), |program| program.value),
            extension: extension.map(|of| of.value).or_else(|| default("service/backup", "extension"))?,
            shell: shell.choice(&[("sh", "sh"), ("bash", "bash")]).map_or("sh", |shell| shell.value),
            series: series?.try_into().ok()?,
        })
    }

    pub(super) fn metrics(&mut self, service: At<'_>, ports: &[Port]) -> Option<Metrics<Ref>> {
        let at = service.child("metrics")?;
        let [path, healthy, primary] = ["path", "healthy", "primary"].map(|key| at.prop(key));
        let [of_health, of_primary] = ["health-check", "primary-check"].map(|word| at.child(word));
        let source = if let Some(check) = of_health.or(of_primary) {
            if let Some(written) = [path, healthy, primary].into_iter().find(|field| field.is_written()) {
                self.found.push(
                    Diagnostic::new("metrics-twice", "`metrics` has two sources")
                        .label(written.span(), "for metrics that Prometheus reads from the nodes")
                        .label(check.node.name_span(), "for a program without metrics, which HAProxy checks")
                        .help("keep one of them"),
                );
            }
            let [healthy, primary] = [of_health, of_primary].map(|at| at.map(|at| self.metrics_check(at)));
            MetricsSource::Checked { healthy: healthy.unwrap_or(MetricsCheck::Tcp(Vec::new())), primary }
        } else {
            let path = path.uri_path().map(|path| path.value).or_else(|| default("service/metrics", "path"))?;
            MetricsSource::Scraped { path, healthy: self.expression(healthy), primary: self.expression(primary) }
        };
        let port = at.prop("port").reference(RefKind::Port)?;
        let port = Spanned::new(port.value.clone(), port.span);
        if ports.iter().all(|of| of.name.value != port.value) && self.is_sound(service.span()) {
            let names: Vec<String> = ports.iter().map(|of| shown(&of.name.value)).collect();
            self.found.push(
                Diagnostic::new("unknown-port", format!("the service has no port {}", shown(&port.value)))
                    .label(port.span, "no such port")
                    .help(if names.is_empty() {
                        "declare it with `port`".to_owned()
                    } else {
                        format!("its ports are {}", names.join(", "))
                    }),
            );
        }
        Some(Metrics { port, source })
    }

    fn expression(&mut self, field: Field<'_>) -> Option<String> {
        let text = field.text()?;
        if !text.value.contains(JOB) {
            self.found.push(
                Diagnostic::new("invalid-value", format!("the expression lacks `{JOB}`"))
                    .label(text.span, "selects the metrics of every job")
                    .note("the nodes of another cluster could keep an alert from firing")
                    .help(format!("write each metric as NAME{{{JOB}}}")),
            );
        }
        Some(text.value)
    }

    fn metrics_check(&mut self, at: At<'_>) -> MetricsCheck<Ref> {
        let mut steps = Vec::new();
        for at in at.children("send") {
            let secret = at.prop("secret").reference(RefKind::Secret);
            steps.extend(at.arg("text").text().map(|text| (at.span(), MetricsStep::Send(text, secret))));
        }
        for at in at.children("expect") {
            let is_regex = at.prop("regex").boolean().is_some_and(|regex| regex.value);
            steps.extend(at.arg("text").text().map(|text| (at.span(), MetricsStep::Expect(text, is_regex))));
        }
        for at in at.children("send-hex") {
            steps.extend(self.hex(at.arg("bytes")).map(|bytes| (at.span(), MetricsStep::SendHex(bytes))));
        }
        for at in at.children("expect-hex") {
            let any = at.rest("bytes").filter_map(|field| self.hex(field)).collect();
            steps.push((at.span(), MetricsStep::ExpectHex(any)));
        }
        steps.sort_by_key(|(span, _)| span.start);
        let Some(path) = at.prop("path").uri_path() else {
            return MetricsCheck::Tcp(steps.into_iter().map(|(_, step)| step).collect());
        };
        if let Some((step, _)) = steps.first() {
            self.found.push(
                Diagnostic::new("metrics-twice", "a check has a request of HTTP, and steps of its own")
                    .label(*step, "would have no effect")
                    .label(path.span, "the request")
                    .help("keep one of them"),
            );
        }
        MetricsCheck::Http(path)
    }

    /// In upper case: HAProxy compares the answer in that form.
    fn hex(&mut self, field: Field<'_>) -> Option<String> {
        let Spanned { value, span } = field.text()?;
        if value.is_empty() || value.len() % 2 == 1 || !value.bytes().all(|digit| digit.is_ascii_hexdigit()) {
            self.found.push(
                Diagnostic::new("invalid-value", "these are no bytes in hexadecimal")
                    .label(span, "needs two digits for each byte, and nothing else")
                    .help("write them like \"50494E47\""),
            );
        }
        Some(value.to_ascii_uppercase())
    }
}
