use rustc_hash::FxHashSet;

use crate::lint::members::place;
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::{Form, Program};

/// Consul's data, which anyone who can reach the host can change.
pub const RULE: Rule = Rule {
    name: "consul-api-public",
    level: Level::Warning,
    category: Category::Hygiene,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/consul-api-public.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    // Ports to which something on another host connects.
    let needed: FxHashSet<_> = system
        .forwards
        .values()
        .flat_map(|forward| forward.targets.iter().map(move |target| (forward.unit, target.listen)))
        .filter(|(unit, listen)| system.units[*unit].host != system.units[system.listens[*listen].unit].host)
        .map(|(_, listen)| listen)
        .collect();
    for claim in system.publishes.values() {
        let unit = &system.units[claim.unit];
        let is =
            system.components[unit.component].program == Program::Consul && system.listens[claim.listen].name == "http";
        if !is || unit.on_host_network || claim.bind.known().is_none_or(|bind| !bind.is_unspecified()) {
            continue;
        }
        // A component that needs it may be in a part that could not be read.
        let needed = needed.contains(&claim.listen) || !context.is_complete();
        sink.finding(format!("anyone who can reach the host can change the data of `{}`", unit.name.value))
            // If it is needed, a firewall that hacc does not see may protect it.
            .level(if needed { Level::Advice } else { Level::Warning })
            // Access control may protect it: its rules are not in the files.
            .confidence(if system.form == Form::Files { Confidence::Possible } else { Confidence::Likely })
            .label(place(&claim.bind, claim.span), "every address of the host, and Consul needs no login")
            .note(
                "one request can redirect your clients to another server, or remove all of yours; Docker opens \
                 published ports despite the host's firewall rules (ufw, firewalld)",
            )
            .help(if needed {
                "let a firewall that Docker does not bypass (the DOCKER-USER chain) accept only the hosts of the \
                 instances"
            } else {
                "write bind=\"127.0.0.1\", or remove the publish: no component on another host needs it"
            })
            .help_in_files("write `127.0.0.1:` before the port of the host, if all its clients run there")
            .fix((claim.bind.is_written() && !needed).then(|| Fix {
                title: "publish it on 127.0.0.1 only".to_owned(),
                safe: false,
                edits: vec![(claim.bind.span(), "\"127.0.0.1\"".to_owned())],
            }))
            .emit();
    }
}
