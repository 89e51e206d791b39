use std::collections::BTreeMap;

use rustc_hash::FxHashSet;

use crate::lint::members::{few, names, place};
use crate::lint::proxies::{component, containers};
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::{ContainerClaim, Form, Host, Id};
use crate::values::Restart;

/// Only `always` and `unless-stopped` start a container again after a reboot (docs.docker.com, "Start containers
/// automatically").
pub const RULE: Rule = Rule {
    name: "restart-off",
    level: Level::Warning,
    category: Category::Hygiene,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/restart-off.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let files = system.form == Form::Files;
    let (others, tasks) = (others(context), system.tasks());
    // In files, one finding for the containers of a host that have the same. A declaration in a topology stands for all its members.
    let mut found: BTreeMap<(Id<Host>, bool, bool, usize), Vec<&ContainerClaim>> = BTreeMap::new();
    for (number, claim) in containers(context).enumerate() {
        let unwritten = !claim.restart.is_written();
        // A program of the user may be a task that ends.
        let task = (files && component(system, claim.unit).program.is_foreign())
            || tasks.contains(&system.units[claim.unit].component);
        let crashes = match claim.restart.known() {
            Some(Restart::No) => false,
            Some(Restart::OnFailure) => true,
            _ => continue,
        };
        if !task && (files || !unwritten) {
            let key = (system.units[claim.unit].host, unwritten, crashes, if files { 0 } else { number });
            found.entry(key).or_default().push(claim);
        }
    }
    for ((host, unwritten, crashes, _), claims) in found {
        let (what, note) = if crashes {
            (
                "Docker restarts it after a crash, but not after a reboot",
                "after a reboot of the host or an upgrade of Docker, all its containers stay down until you start them",
            )
        } else {
            (
                "Docker never restarts it",
                "a container that ends stays down until you start it; after a reboot of the host, all of them do",
            )
        };
        let name = |claim: &&ContainerClaim| {
            let name = if files { &system.units[claim.unit].name } else { &component(system, claim.unit).name };
            name.value.as_str()
        };
        let who: Vec<&str> = claims.iter().map(name).collect();
        let verb =
            if who.len() == 1 { "stays down after a reboot of its" } else { "stay down after a reboot of their" };
        let places: Vec<_> = claims.iter().map(|claim| place(&claim.restart, claim.span)).collect();
        let label = if unwritten { "no `restart`" } else { what };
        let fix = |text: &str| Fix {
            title: "restart it unless an operator stopped it".to_owned(),
            // `no` can be meant: what ends on purpose would run again and again.
            safe: !files || crashes,
            edits: places.iter().map(|at| (*at, text.to_owned())).collect(),
        };
        sink.finding(format!("{} {verb} host", names(&who)))
            .labels(few(places.iter().map(|at| (*at, label.to_owned()))))
            // Without any `restart`, something else may start the containers.
            .confidence(if unwritten && !others.contains(&host) { Confidence::Possible } else { Confidence::Certain })
            .note(note)
            .help("write restart=\"unless-stopped\", or leave it out")
            .fix(Some(fix("\"unless-stopped\"")))
            .help_in_files("write `restart: unless-stopped`")
            .fix_in_files((!unwritten).then(|| fix("unless-stopped")))
            .emit();
    }
}

/// Hosts on which Docker restarts other containers.
fn others(context: &Context<'_>) -> FxHashSet<Id<Host>> {
    let system = context.system;
    let restarts =
        |claim: &&ContainerClaim| matches!(claim.restart.known(), Some(Restart::Always | Restart::UnlessStopped));
    system.containers.values().filter(restarts).map(|claim| system.units[claim.unit].host).collect()
}
