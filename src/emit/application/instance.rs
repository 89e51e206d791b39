use serde::Serialize;

use crate::commands::{READ_SECRETS, SECRETS_FILE};
use crate::diagnostic::Diagnostic;
use crate::emit::compose::{Healthcheck, Service};
use crate::emit::draft::Draft;
use crate::emit::grammar::Grammar;
use crate::emit::{Emitter, milliseconds};
use crate::system::{ApplicationClaim, Fact, Id, Unit};

use super::reload;

/// The variables of init.sh.
#[derive(Serialize)]
struct InitScript<'a> {
    env: &'a str,
    host: String,
}

/// The variables of start.
#[derive(Serialize)]
struct Start<'a> {
    init: Option<Call<'a>>,
    line: &'a str,
    argument: Option<String>,
    /// Of a `before-release`: the file in its folder with which it does nothing.
    skip: Option<&'a str>,
    /// With `hide-secrets`: where the container keeps its secret variables.
    secrets: Option<&'a str>,
}

/// The call of init.sh.
#[derive(Serialize)]
struct Call<'a> {
    script: &'a str,
    ip: &'a str,
    r#type: &'a str,
    port: i64,
}

#[derive(Serialize)]
struct Health {
    port: i64,
}

/// A check of the user.
#[derive(Serialize)]
struct Line {
    line: String,
}

impl Emitter<'_> {
    /// Reports values that no instance can have, once for all instances.
    pub(super) fn judge(&mut self, claim: &ApplicationClaim) {
        // It is shown in messages and in README.txt.
        let instance = self.system.components[claim.application].units.first();
        if let Some(register) = instance.and_then(|instance| self.registers_of.get(instance)) {
            self.text(Grammar::Text, &self.system.registers[*register].key, "a key");
        }
        let mut refused = Vec::new();
        if let Some(init) = &claim.init
            && let Some(kind) = init.kind.known().filter(|kind| !is_word(kind))
        {
            refused.push((init.kind.span(), format!("`{}` cannot be the type for init.sh", shown(kind))));
        }
        self.problems.extend(refused.into_iter().map(|(span, message)| {
            Diagnostic::new("cannot-be-written", message)
                .label(span, "has to begin with a letter; only letters, digits, `_` and `-` can follow")
                .help("choose another word: programs split the text at other characters")
        }));
    }

    /// The files and the service of an instance.
    pub(super) fn application_instance(
        &mut self,
        claim: &ApplicationClaim,
        unit: Id<Unit>,
        image: String,
        drafts: &mut Vec<Draft>,
    ) -> Service {
        let from = self.from(unit);
        let folder = self.folder(unit);
        let path = |file: &str| [&folder, "/", file].concat();
        let mut service = self.service(unit, image);
        // Any image: Docker's default capabilities.
        service.cap_drop = Vec::new();
        // If there is nothing to mount, Docker would create an empty folder that belongs to root.
        let has_script = claim.own.health.as_ref().is_some_and(|health| health.arguments.is_empty());
        service.volumes.retain(|_| claim.start.known().is_some() || has_script);
        if !claim.own.command.is_empty() {
            let words = claim.own.command.iter().map(|word| self.fits(Grammar::Compose, word, "a command").into());
            service.command = Some(words.collect());
        }
        if let Some(health) = &claim.own.health {
            let mut test = vec!["CMD".into()];
            // In the settings of the container, so that it also holds with the files of another generation.
            if claim.own.hides_secrets.is_some() {
                test.extend(["sh".into(), "-c".into(), format!("{READ_SECRETS}exec \"$0\" \"$@\"").into()]);
            }
            if has_script {
                let line = Line { line: self.fits(Grammar::Shell, &health.command, "a command") };
                drafts.push(Draft::new(path("health"), "application/check", &line, &from).script());
                test.push("/etc/hacc/health".into());
            } else {
                let words = std::iter::once(&health.command).chain(&health.arguments);
                test.extend(words.map(|word| self.fits(Grammar::Compose, word, "a command").into()));
            }
            service.healthcheck = Some(Healthcheck {
                test,
                interval: milliseconds(health.every).into(),
                timeout: milliseconds(health.timeout).into(),
                retries: health.fall,
                start_period: milliseconds(health.grace).into(),
            });
        }
        if claim.start.known().is_none() {
            return service;
        }
        if let Some(init) = &claim.init {
            let context = InitScript { env: word(&init.env), host: self.own_address(unit).unwrap_or_default() };
            drafts.push(Draft::new(path("init.sh"), "application/init.sh", &context, &from).script());
        }
        let (ip, shown_port) = self.shown(unit).unwrap_or_default();
        let argument = claim.init.as_ref().filter(|init| init.ext_init.known() == Some(&true));
        let argument = argument.map(|init| format!("ext_init=-i:{ip}?-t:{}?-p:{shown_port}", word(&init.kind)));
        let line = self.text(Grammar::Shell, &claim.start, "a command");
        let start = Start {
            init: claim.init.as_ref().map(|init| Call {
                script: word(&init.script),
                ip: &ip,
                r#type: word(&init.kind),
                port: shown_port,
            }),
            // Arguments are appended to the last line.
            line: line.trim_end(),
            argument,
            skip: claim.own.release_of.as_ref().map(|_| crate::commands::SKIP_FILE),
            secrets: claim.own.hides_secrets.map(|_| SECRETS_FILE),
        };
        drafts.push(Draft::new(path("start"), "application/start", &start, &from).script());
        service.entrypoint = Some(vec!["/etc/hacc/start"]);
        drafts.extend(reload::reload(&claim.reloads, &folder, &from, &mut service));
        // As process 1 a program ignores SIGTERM unless it handles it.
        service.init = true;
        // An instance without a port is healthy while it runs, and its container ends with it.
        let Some(port) = self.main_port(unit).filter(|_| claim.own.health.is_none()) else { return service };
        drafts.push(Draft::new(path("health"), "application/health", &Health { port }, &from).script());
        service.healthcheck = Some(Healthcheck {
            test: vec!["CMD".into(), "/etc/hacc/health".into()],
            interval: "10s".into(),
            timeout: "5s".into(),
            retries: 3,
            start_period: "60s".into(),
        });
        service
    }

    /// The instance's own address.
    pub(in crate::emit) fn own_address(&self, unit: Id<Unit>) -> Option<String> {
        let claim = self.system.units[unit].addresses.first()?;
        self.system.addresses[*claim].ip.known().map(ToString::to_string)
    }

    /// The port on which the instance listens, if it does.
    pub(in crate::emit) fn main_port(&self, unit: Id<Unit>) -> Option<i64> {
        let listen = self.system.units[unit].listens.first()?;
        self.system.listens[*listen].port.known().copied()
    }

    /// The address and port for others: the registered ones, else its own.
    pub(super) fn shown(&self, unit: Id<Unit>) -> Option<(String, i64)> {
        if let Some((ip, port)) = self.derived.advertised.get(&unit) {
            return Some((ip.to_string(), *port));
        }
        Some((self.own_address(unit)?, self.main_port(unit).unwrap_or_default()))
    }
}

fn word(fact: &Fact<String>) -> &str {
    fact.known().map_or("", String::as_str)
}

/// A word that neither readers of `ext_init=` nor files of variables split.
fn is_word(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_alphabetic()) && text.chars().all(is_part)
}

fn is_part(c: char) -> bool {
    c.is_ascii_alphanumeric() || matches!(c, '_' | '-')
}

/// A value in a message, on one line.
fn shown(text: &str) -> String {
    text.escape_default().take(60).collect()
}
