//! The hooks, logins, TLS and witnesses of a service.

use std::collections::BTreeMap;

use crate::diagnostic::Diagnostic;
use crate::schema::{RefKind, shown};
use crate::source::Spanned;
use crate::system::{
    Access, ChangeEffect, ChangeRule, Configure, DeclaredData, Hooks, Second, SecondLogin, ServiceLogin,
};
use crate::values::ANY_NAME;

use super::super::piece::condition_mistake;
use super::super::{Database, Port, Ref, Tls, Topology, Variable};
use super::at::Field;
use super::container::as_text;
use super::{At, Lowering};

impl Lowering<'_> {
    /// The hooks, and the variables of `configure`.
    pub(super) fn hooks(&mut self, service: At<'_>) -> (Hooks, Vec<Variable>) {
        let [before, after, leave, command] = ["before-change", "after-change", "leave", "configure"]
            .map(|word| self.shell_line(service.child(word)?.arg("command"), word));
        let Some(at) = service.child("configure") else {
            return (Hooks { before, after, leave, configure: None }, Vec::new());
        };
        let env = at.list("env", |at| self.variable(at));
        for name in env.iter().map(|variable| &variable.name).filter(|name| name.value.contains('-')) {
            self.found.push(
                Diagnostic::new("invalid-value", "a variable of `configure` cannot have `-` in its name")
                    .label(name.span, "the shell could not read the file")
                    .help("write `_` instead"),
            );
        }
        let data = at.list("data", |at| {
            Some(DeclaredData { drop: self.shell_line(at.prop("drop"), "data")?, name: at.arg("name").text()? })
        });
        let variables = env.iter().map(|variable| variable.name.value.clone()).collect();
        let configure = command.map(|command| Configure { command, variables, data });
        (Hooks { before, after, leave, configure }, env)
    }

    fn shell_line(&mut self, field: Field<'_>, word: &str) -> Option<Spanned<String>> {
        let command = field.text();
        self.not_blank(command.as_ref(), &format!("the command of `{word}`"), "write a command, or remove the line");
        command
    }

    pub(super) fn database(&mut self, at: At<'_>, ports: &[Port]) -> Database {
        Database {
            tls: self.service_tls(at, ports),
            logins: at.list("login", login),
            settings: at.list("setting", |at| Some((at.arg("name").text()?, at.arg("value").setting()?.map(as_text)))),
            on_change: at.list("on-change", |at| self.change_rule(at)),
            exclusive: at.list("exclusive", |at| at.arg("name").text()),
            witness_of: at.prop("witness-of").reference(RefKind::Component),
            preferred: self.preferred(at),
        }
    }

    fn change_rule(&mut self, at: At<'_>) -> Option<ChangeRule> {
        let condition = at.arg("condition").text()?;
        self.found.extend(condition_mistake(&condition));
        Some(ChangeRule {
            effect: at.prop("effect").choice(&ChangeEffect::WORDS)?.value,
            says: at.prop("says").text()?.value,
            condition,
        })
    }

    fn service_tls(&mut self, service: At<'_>, ports: &[Port]) -> Option<Tls> {
        let name = service.arg("name").name().map_or_else(|| "the service".to_owned(), |name| shown(&name.value));
        let Some(at) = service.child("tls") else {
            let port = ports.iter().find_map(|port| port.tls).filter(|_| self.is_sound(service.span()))?;
            self.found.push(
                Diagnostic::new("tls-file-missing", format!("{name} has a port with TLS, but no certificate"))
                    .label(port.span, "needs `tls` in the service")
                    .help("write `tls` beside the port"),
            );
            return None;
        };
        let mut tls = Tls { inter_node: at.prop("inter-node").boolean(), ..self.tls_with_names(at) };
        tls.issue_unless_named(&service.arg("name").name().map_or_default(|name| name.value));
        self.tls_is_complete(&tls, &tls.files, &name, true);
        if tls.files.authority.is_none() && tls.names.iter().any(|name| name != ANY_NAME) {
            self.found.push(
                Diagnostic::new(
                    "tls-file-missing",
                    format!("no check can verify the names of {name}: no authority is given"),
                )
                .label(at.prop("names").span(), "needs the certificate of the authority")
                .help("write authority file=\"…\" in `tls`"),
            );
        }
        Some(tls)
    }

    fn preferred(&mut self, at: At<'_>) -> Option<Ref> {
        let mut all = at.children("node").filter_map(|at| {
            let written = at.prop("preferred").boolean().filter(|preferred| preferred.value)?;
            Some(Spanned::new(at.arg("name").name()?.value, written.span))
        });
        let first = all.next()?;
        self.found.extend(all.next().map(|second| {
            Diagnostic::new("invalid-value", "a service prefers two nodes")
                .label(second.span, shown(&second.value))
                .label(first.span, shown(&first.value))
                .help("keep preferred= at one of them")
        }));
        Some(first)
    }

    /// Reports a `needs=` that the nodes and their witnesses cannot meet.
    pub(super) fn needs_are_met(&mut self, topology: &Topology) {
        let mut witnesses: BTreeMap<&str, usize> = BTreeMap::new();
        for witness in &topology.applications {
            if let Some(of) = &witness.database.witness_of {
                *witnesses.entry(&of.value).or_default() += witness.nodes.len();
            }
        }
        for service in &topology.applications {
            let nodes = service.nodes.len() + witnesses.get(service.name.value.as_str()).copied().unwrap_or(0);
            if let Some(needs) = service.needs.filter(|needs| usize::try_from(needs.value).is_ok_and(|n| n > nodes))
                && self.is_sound(service.span)
            {
                self.found.push(
                    Diagnostic::new("needs-too-many", "a service needs more nodes than it has")
                        .label(needs.span, format!("declared nodes: {nodes}"))
                        .note("it would never work")
                        .help("declare more nodes, or write a smaller number"),
                );
            }
        }
    }
}

fn login(at: At<'_>) -> Option<ServiceLogin<Ref>> {
    Some(ServiceLogin {
        database: at.prop("database").text(),
        access: at.prop("access").choice(&Access::WORDS),
        administrator: at.prop("administrator").boolean().filter(|of| of.value).map(|of| of.span),
        overlaps: at.prop("overlaps").boolean().is_some_and(|of| of.value),
        second: at.prop("second").choice(&Second::WORDS).map(|of| of.value),
        password: at.prop("secret").reference(RefKind::Secret)?,
        user: at.arg("user").text()?,
    })
}

pub(super) fn second_login(at: At<'_>) -> Option<SecondLogin<Ref>> {
    Some(SecondLogin {
        moves_clients: at.prop("clients").boolean().is_none_or(|of| of.value),
        password: at.prop("password").reference(RefKind::Secret)?,
        secret: at.arg("secret").reference(RefKind::Secret)?,
    })
}
