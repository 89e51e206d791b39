//! The files of a broker's container: those that it does not read, lacks, or cannot use.

use camino::Utf8Path;

use super::super::broker::{Broker, CONFIGURATION};
use super::super::known::{COOKIE_FILE, PLUGINS_FILE};
use super::{Checker, problem};
use crate::readers::claims::runtime::{Presence, Runtime};
use crate::readers::compose::Mount;
use crate::readers::rabbitmq::adapter::CONFIG;
use crate::releases::names_file;
use crate::system::line::rabbitmq::{CookieFault, RabbitmqEffect};

impl<'f> Checker<'_, 'f> {
    pub(super) fn container(&mut self, broker: &Broker<'f>) {
        let Some(runtime) = broker.official() else { return };
        self.unread_files(broker, runtime);
        self.cookie_file(broker, runtime);
        for line in broker.lines.iter().filter(|line| names_file(&line.key.value) && !line.is_open) {
            if broker.known.settings
                && line.value.value.starts_with('/')
                && runtime.path(&line.value.value) == Presence::Absent
            {
                self.effect(broker, RabbitmqEffect::FileMissing(line.value.value.clone()), line.value.span, &[]);
            }
        }
        if let (Some(used), Some(file)) = (broker.env("RABBITMQ_ERLANG_COOKIE"), broker.cookie_of_file())
            && used.known().is_some_and(|text| text != file.text)
            && broker.is_at_least(3, 9, 4) != Some(false)
        {
            let text = problem("a variable replaces the cookie of this file", file.span, "has no effect")
                .label(used.span, "another cookie");
            self.ignored(
                text.note("brokers and tools that have only the file cannot connect").help("keep only one of them"),
            );
        }
        let is_configuration = |path: &str| {
            broker
                .files
                .iter()
                .any(|(file, at)| file.kind == CONFIG && at.and_then(Utf8Path::parent) == Some(Utf8Path::new(path)))
        };
        if let Some(line) = broker.load_line().filter(|line| is_configuration(&line.value.value)) {
            let text =
                problem("this folder has other files besides definitions", line.value.span, "has the configuration");
            self.refused(
                false,
                text.note("the import fails: RabbitMQ reads every file in it as JSON")
                    .help("write the path of the file"),
            );
        }
        let service = runtime.service;
        let is_random = service.hostname.is_none() && service.network_mode.is_none() && broker.lacks_node_host();
        let is_data = |mount: &&Mount| {
            mount.source.is_some()
                && matches!(
                    mount.target.masked().trim_end_matches('/'),
                    "/var/lib/rabbitmq" | "/var/lib/rabbitmq/mnesia"
                )
        };
        if let Some(data) = service.volumes.iter().find(is_data).filter(|_| is_random) {
            self.effect(broker, RabbitmqEffect::RandomNodeName, service.name.span, &[data.target.span]);
        }
    }

    fn unread_files(&mut self, broker: &Broker<'f>, runtime: &Runtime<'f>) {
        let origin =
            |path: &str| if let Presence::Present(found) = runtime.path(path) { Some(found.from) } else { None };
        for (file, at, proper) in &broker.misplaced {
            let Some(from) = origin(at.as_str()) else { continue };
            let help = if at.starts_with("/etc/rabbitmq/conf.d") && file.kind == CONFIG {
                "give it a name that ends with `.conf`".to_owned()
            } else {
                format!("put it at `{proper}`")
            };
            let text = problem(format!("RabbitMQ does not read `{at}`"), from, file.kind.description);
            self.ignored(text.note("the broker starts without this file, and reports nothing").help(help));
        }
        if let (Some(new), Some(old)) = (origin("/etc/rabbitmq/rabbitmq.conf"), origin("/etc/rabbitmq/rabbitmq.config"))
            && broker.lacks_variable("RABBITMQ_CONFIG_FILE")
        {
            let text = problem("RabbitMQ does not read rabbitmq.conf beside rabbitmq.config", new, "ignored");
            let text = if old == new { text } else { text.label(old, "read in its place") };
            self.ignored(
                text.note("the broker starts without these settings").help("rename rabbitmq.config to advanced.config"),
            );
        }
        let has_other_list =
            broker.mentions("rabbitmq-plugins") || !broker.plugins().is_empty() || !broker.known.plugins;
        if broker.hides_plugins() && !has_other_list && broker.tag().is_some_and(|tag| tag.contains("management")) {
            let Some(at) = origin(CONFIGURATION) else { return };
            let text =
                problem(format!("this mount hides `{PLUGINS_FILE}` of the image"), at, "has no `enabled_plugins`")
                    .note("the broker starts without plugins: the management port 15672 stays closed")
                    .help("mount single files, or add `enabled_plugins` with `[rabbitmq_management].` to the folder");
            self.ignored(text);
        }
    }

    fn cookie_file(&mut self, broker: &Broker<'f>, runtime: &Runtime<'f>) {
        let is_mounted = runtime.is_mounted(Utf8Path::new(COOKIE_FILE));
        let calls = runtime.build_calls().iter().filter(|_| !is_mounted).chain(runtime.calls());
        let chmod = calls.rev().find(|call| call.program == "chmod");
        let is_shared = |mode: &str| u32::from_str_radix(mode, 8).is_ok_and(|mode| mode & 0o077 != 0);
        let mut mounts = runtime.service.volumes.iter();
        let mut steps = runtime.instructions.iter().filter(|_| !is_mounted && chmod.is_none());
        let is_root_entrypoint = runtime.is_root() == Some(true) && runtime.runs_image_entrypoint() == Some(true);
        let (fault, at) = if let Some(call) =
            chmod.filter(|call| call.words().any(|word| word == COOKIE_FILE) && call.words().any(is_shared))
        {
            (CookieFault::Shared, call.span)
        } else if let Some(mount) =
            mounts.find(|of| is_root_entrypoint && of.read_only && of.target.known() == Some(COOKIE_FILE))
        {
            (CookieFault::ReadOnly, mount.target.span)
        } else if let Some(step) = steps.rfind(|step| step.copied().is_some_and(|copy| copy.target.text == COOKIE_FILE))
        {
            match step.flag("chmod").and_then(|flag| flag.value.as_ref()) {
                Some(mode) if is_shared(&mode.text) => (CookieFault::Shared, mode.span),
                Some(_) => return,
                None => (CookieFault::ModeOfCheckout, step.span),
            }
        } else {
            return;
        };
        // With the option, Erlang does not read the file. With the variable, old images correct its mode.
        let is_read = broker.cookie().map(|of| of.span) == broker.cookie_of_file().map(|of| of.span);
        let is_prepared = fault != CookieFault::Shared && self.builder.folder.broker_setup.prepares_cookie;
        if !is_prepared && (is_read || fault == CookieFault::ReadOnly) {
            self.effect(broker, RabbitmqEffect::CookieFile(fault), at, &[]);
        }
    }
}
