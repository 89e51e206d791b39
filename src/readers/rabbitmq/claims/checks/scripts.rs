//! Calls of `rabbitmqctl` that fail: misspelt commands, unknown users and vhosts, and joins in the wrong order.

use std::collections::{BTreeMap, BTreeSet};

use super::super::broker::Broker;
use super::super::calls::{Call, Tool};
use super::{Checker, problem};
use crate::readers::among;
use crate::readers::folder::Tree;
use crate::readers::shell::Command;
use crate::source::{Span, Spanned};
use crate::suggest::is_one_step;
use crate::system::line::rabbitmq::{JoinFault, RabbitmqEffect};
use crate::system::{Consequence, NameKind};

/// Commands that set a cluster up. No other command differs from one of them by a single letter.
const COMMANDS: &str = "add_user add_vhost await_online_nodes await_startup change_password cluster_status \
                        import_definitions join_cluster reset set_parameter set_permissions set_policy set_user_tags \
                        start_app stop_app";

const fn kind(noun: &'static str, help: &'static str) -> NameKind {
    let effect = "the command fails, unless an operator has added it before";
    NameKind { noun, scope: "the files of this cluster", consequence: Consequence { is_fatal: false, effect, help } }
}

static USER: NameKind = kind("user", "add it first with `rabbitmqctl add_user`");
static VHOST: NameKind = kind("vhost", "add it first with `rabbitmqctl add_vhost`");

impl Checker<'_, '_> {
    pub(super) fn scripts(&mut self, cluster: &[usize], calls: &[&Call]) {
        let brokers = self.brokers;
        let first = &brokers.all[cluster[0]];
        let mut by_script: BTreeMap<_, Vec<&Call>> = BTreeMap::new();
        for call in calls.iter().filter(|call| call.tool == Tool::Control) {
            by_script.entry((call.file, call.member)).or_default().push(call);
            let Some(word) = call.word(0).map(|word| &word.text) else { continue };
            // `rabbitmqctl` takes `-` for `_`.
            let name = word.value.replace('-', "_");
            if let Some(meant) =
                COMMANDS.split_whitespace().find(|of| !among(COMMANDS, &name) && is_one_step(of, &name))
            {
                let text = problem(format!("`rabbitmqctl` has no command `{}`", word.value), word.span, "unknown");
                self.refused(
                    true,
                    text.note("the call fails, and changes nothing").help(format!("did you mean `{meant}`?")),
                );
            }
            let count = call.word(1).filter(|_| name == "await_online_nodes").map(|word| &word.text);
            if let Some((count, at)) = count.and_then(|of| Some((of.value.parse().ok()?, of.span))) {
                self.effect(first, RabbitmqEffect::AwaitsNodes(count), at, &[]);
            }
        }
        for ((file, _), calls) in by_script {
            let Some(join) = calls.iter().rposition(|call| call.is(Tool::Control, "join_cluster")) else { continue };
            let has = |calls: &[&Call], names: &str| {
                calls.iter().any(|call| call.word(0).is_none_or(|of| among(names, &of.text.value)))
            };
            let text = &self.builder.folder.files[file].text;
            let is_inline = calls[join].member.is_some();
            let restarts = !is_inline && ["restart", "kill"].iter().any(|word| text.contains(word));
            let fault = if !has(&calls, "stop_app") && (is_inline || !text.contains("stop_app")) {
                (first.is_at_least(4, 0, 0) == Some(false)).then_some(JoinFault::NotStopped)
            } else {
                let is_started = has(&calls, "start_app")
                    || has(&calls[join..], "stop shutdown")
                    || !is_inline && text.contains("start_app");
                (!is_started && !restarts).then_some(JoinFault::NotStarted)
            };
            if let Some(fault) = fault {
                self.effect(first, RabbitmqEffect::JoinFails(fault), calls[join].span, &[]);
            }
        }
        if !calls.is_empty() && brokers.knows_users(cluster, calls) {
            self.script_names(cluster, calls);
        }
    }

    /// Lines that `docker exec` adds to `/etc/hosts` of a broker.
    pub fn hosts_files(&mut self) {
        let brokers = self.brokers.all.iter().filter(|broker| broker.service.is_some());
        let names: BTreeSet<&str> = brokers.flat_map(Broker::aliases).collect();
        for file in self.builder.folder.files.iter().filter(|_| !names.is_empty()) {
            let Tree::Shell(script) = &file.tree else { continue };
            let calls = script.commands().flat_map(Command::invocations);
            let calls = calls.filter(|call| {
                call.container.is_some_and(|of| of.values().iter().any(|name| names.contains(&*name.value)))
            });
            if let Some(code) =
                calls.filter_map(|call| call.code()).find(|code| code.raw().replace(' ', "").contains(">/etc/hosts"))
            {
                let text = problem(
                    "Docker discards this change of `/etc/hosts`",
                    code.span(),
                    "lasts until the container restarts",
                );
                self.ignored(
                    text.note("after a restart, the broker no longer resolves these names")
                        .help("write them into `extra_hosts` of the service"),
                );
            }
        }
    }

    fn script_names(&mut self, cluster: &[usize], calls: &[&Call]) {
        let brokers = self.brokers;
        let operands = |names: &'static str| {
            let calls = calls.iter().filter(move |call| names.split(' ').any(|name| call.is(Tool::Control, name)));
            calls.filter_map(|call| Some(call.word(1)?.text.clone())).collect::<Vec<_>>()
        };
        let vhosts = calls
            .iter()
            .filter(|call| call.tool == Tool::Control)
            .filter_map(|call| call.value(&["p", "vhost"]).cloned());
        for (kind, mut defined, used, [list, key, usual]) in [
            (
                &USER,
                operands("add_user"),
                operands("set_permissions set_user_tags"),
                ["users", "default_user", "guest"],
            ),
            (&VHOST, operands("add_vhost"), vhosts.collect(), ["vhosts", "default_vhost", "/"]),
        ] {
            let mut files = BTreeMap::new();
            for broker in cluster.iter().map(|number| &brokers.all[*number]) {
                defined.push(
                    broker.line(key).map_or_else(|| Spanned::new(usual.to_owned(), Span::NONE), |of| of.value.clone()),
                );
                files.extend(broker.definitions().map(|(file, _)| (&file.path, &file.tree)));
            }
            for tree in files.into_values() {
                let Tree::Json(tree) = tree else { continue };
                let names = tree.root().each(list).filter_map(|of| of.get("name"));
                defined.extend(names.map(|name| Spanned::new(name.text().to_owned(), name.span())));
            }
            self.scope(kind, defined, used);
        }
    }
}
