//! From the claims of a system to the topology that people would have written for it.
//!
//! [`topology`] writes everything that is written in the files, and nothing that hacc chooses anyway. It is the way back of
//! [`topology::build`](crate::topology::build): the built text makes the same claims again.
//!
//! ```text
//! existing     reads the files, and leads through these steps
//! programs     what hacc runs in its own way            containers   variables, commands, volumes (setup, passwords, replicas, outside)
//! joined       components across machines               reach, lans  subnets and addresses that a topology has to name
//! topology     the text                                 fit          without what cannot be built
//! native       what has no word                         weak         `allow` for existing passwords
//! assumed      releases and branches that are unknown   omitted      whole files of which the topology has nothing
//! shorten      without what hacc chooses anyway         built, left  the test: which statements the built files lack
//! added        which statements only the built files have  ports        which ports are open in another way
//! ```

mod added;
mod apart;
mod application;
mod assumed;
mod brokers;
mod built;
mod checks;
mod component;
mod consul;
mod containers;
mod database;
mod definitions;
mod existing;
mod fit;
mod ground;
mod joined;
mod lans;
mod left;
mod links;
mod names;
mod native;
mod node;
mod omitted;
mod outside;
mod own;
mod passwords;
mod ports;
mod programs;
mod proxies;
mod reach;
mod remarks;
mod replicas;
mod setup;
mod shorten;
mod tls;
mod vips;
mod weak;

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::check::Checked;
use crate::derive::Derived;
use crate::diagnostic::Diagnostic;
use crate::diff::Side;
use crate::diff::model::changes;
use crate::readers::statements::Owner;
use crate::source::Span;
use crate::system::{
    AddressClaim, ApplicationClaim, BrokerClaim, Component, ConsulClaim, ContainerClaim, CookieClaim, Definitions,
    Fact, Form, Host, Id, Origin, ProcessClaim, Program, ProxyClaim, PublishClaim, SecretId, Segment, System, Unit,
};

use crate::values::{Version, is_issued};
pub use existing::{Beside, Described, Existing, Outcome};
use names::Names;
use native::Kept;
use node::Node;
pub use remarks::Remarks;

/// A topology for an existing cluster.
#[derive(Clone, Debug, Default)]
pub struct Imported {
    /// Its text.
    pub text: String,
    /// The values of its secrets that are written in the files, by their names: for the secret store.
    pub secrets: BTreeMap<String, String>,
    /// What the topology says in another way than the files, or cannot say: a sentence for each.
    pub remarks: Remarks,
    /// How many nodes it has of each program.
    pub counts: BTreeMap<Program, usize>,
}

/// The shortest topology for this system that can be built: without what no topology can hold, and without what hacc chooses anyway.
/// `releases`: those of programs whose release the files do not tell. For files, [`Existing::import`] says more, and tests the result.
#[must_use]
pub fn import(system: &System, releases: &BTreeMap<Program, Version>) -> Imported {
    shortest(&shaped(system, None), releases, &Kept::default())
}

/// The system with the components and networks of a topology. `like`: one that has what the files do not tell.
fn shaped(system: &System, like: Option<&System>) -> System {
    let mut system = system.clone();
    if system.form == Form::Files {
        reach::brokers(&mut system);
        lans::separate(&mut system);
    }
    if let Some(like) = like {
        reach::like(&mut system, like);
        system.name = like.name.clone();
    }
    let mut system = joined::joined(&system, &Derived::of(&system));
    if system.form == Form::Files {
        reach::declare(&mut system);
    }
    if let Some(like) = like {
        joined::like(&mut system, like);
    }
    joined::services(&mut system, like);
    system
}

fn shortest(system: &System, releases: &BTreeMap<Program, Version>, kept: &Kept) -> Imported {
    let Imported { text, mut secrets, mut remarks, .. } = written(system, &Derived::of(system), releases, kept);
    let mut counts = BTreeMap::new();
    for unit in system.units.values() {
        *counts.entry(system.components[unit.component].program).or_default() += 1;
    }
    let fit::Fitting { text, made, remarks: left_out } = fit::fit(text, &mut secrets);
    remarks.add(&left_out);
    let Ok((checked, _)) = made else { return Imported { text, secrets, remarks, counts } };
    let mut files = read_files(&checked.system);
    files.retain(|file| !is_issued(file));
    if !files.is_empty() {
        let files: Vec<String> = files.iter().map(|file| format!("`{file}`")).collect();
        remarks.to_check.push(format!("`hacc build` reads {}: copy them from the machines", files.join(", ")));
    }
    let variables: BTreeSet<String> = fit::variables(&checked.system).map(|name| format!("`{name}`")).collect();
    if !variables.is_empty() {
        let variables = variables.into_iter().collect::<Vec<_>>().join(", ");
        remarks
            .to_check
            .push(format!("the files do not have the values of {variables}: set these variables for `hacc build`"));
    }
    Imported { text: without_defaults(text, checked), secrets, remarks, counts }
}

/// The shortest form of a text that describes the same as `whole`, with no more findings.
fn without_defaults(text: String, whole: Checked) -> String {
    let side = |checked: Checked| Side::new(String::new(), checked);
    let findings = |side: &Side| side.checked.findings.likely().count();
    let is_like = |whole: &Side, shorter: Result<Checked, Vec<Diagnostic>>| {
        shorter.map(side).is_ok_and(|of: Side| changes(whole, &of).is_empty() && findings(&of) <= findings(whole))
    };
    let whole = side(whole);
    let same = |text: &str| is_like(&whole, fit::checked(text));
    // Findings take long and rarely decide, so the first attempt looks at them only in the end.
    let claimed = fit::claimed(&text).ok().map(side);
    let first = claimed.map(|all| shorten::shorten(text.clone(), &|text| is_like(&all, fit::claimed(text))));
    first.filter(|shorter| same(shorter)).unwrap_or_else(|| shorten::shorten(text, &same))
}

/// Files of TLS and pages for errors, which are on the machines and not among the configurations.
fn read_files(system: &System) -> BTreeSet<String> {
    let files = system.tls_files();
    let parts = files.iter().flat_map(crate::values::TlsFiles::parts);
    parts.map(|(_, file)| file.value.clone()).chain(system.error_pages().into_iter().map(|page| page.value)).collect()
}

/// A topology that describes this system, with everything that is written in its files.
#[must_use]
pub fn topology(system: &System, derived: &Derived, releases: &BTreeMap<Program, Version>) -> Imported {
    written(system, derived, releases, &Kept::declared(system))
}

fn written(system: &System, derived: &Derived, releases: &BTreeMap<Program, Version>, kept: &Kept) -> Imported {
    let mut writer = Writer::new(system, derived, releases, kept);
    let mut parts = vec![writer.heading()];
    let components: Vec<Id<Component>> = system.components.iter().map(|(id, _)| id).collect();
    let components: Vec<Node> = components.into_iter().filter_map(|id| writer.component(id)).collect();
    if !writer.may_end.is_empty() {
        let names = writer.may_end.join(", ");
        writer.remarks.to_check.push(format!("if one of these is a task that ends, and no server, write once=#true there, or its end counts as a fault: {names}"));
    }
    // Which secrets are used is known only now.
    parts.push(writer.secrets());
    parts.extend(components.into_iter().map(|component| vec![component]));
    let text: Vec<String> = parts.into_iter().filter(|part| !part.is_empty()).map(node::text).collect();
    Imported { text: text.join("\n"), secrets: writer.values, remarks: writer.remarks, counts: BTreeMap::new() }
}

/// Everything that is needed to write the nodes, with indexes.
struct Writer<'a> {
    system: &'a System,
    derived: &'a Derived,
    releases: &'a BTreeMap<Program, Version>,
    kept: &'a Kept,
    names: Names,
    /// The names of all secrets so far.
    taken: names::Taken,
    applications: FxHashMap<Id<Component>, &'a ApplicationClaim>,
    consuls: FxHashMap<Id<Unit>, &'a ConsulClaim>,
    definitions: BTreeMap<Id<Component>, Definitions<'a>>,
    /// The numbers of the VRRP groups of each component.
    groups: FxHashMap<Id<Component>, BTreeSet<usize>>,
    processes: FxHashMap<Id<Unit>, &'a ProcessClaim>,
    /// The names of secrets that are used, by secret and purpose.
    used: BTreeMap<(SecretId, String), String>,
    /// Secrets that the files do not have, and a topology needs.
    made: Vec<String>,
    values: BTreeMap<String, String>,
    remarks: Remarks,
    /// The names of services that may be tasks.
    may_end: Vec<String>,
    containers: FxHashMap<Id<Unit>, &'a ContainerClaim>,
    brokers: FxHashMap<Id<Unit>, &'a BrokerClaim>,
    cookies: FxHashMap<Id<Unit>, &'a CookieClaim>,
    proxies: FxHashMap<Id<Unit>, Vec<&'a ProxyClaim>>,
    publishes: FxHashMap<Id<Unit>, Vec<&'a PublishClaim>>,
    /// The places of shovels and upstreams; the users that hacc creates for them have the same.
    links: FxHashSet<Span>,
    /// The addresses of machines on their further networks.
    further: BTreeMap<(Id<Host>, Id<Segment>), IpAddr>,
}

impl<'a> Writer<'a> {
    fn new(system: &'a System, derived: &'a Derived, releases: &'a BTreeMap<Program, Version>, kept: &'a Kept) -> Self {
        let mut proxies: FxHashMap<Id<Unit>, Vec<&ProxyClaim>> = FxHashMap::default();
        for claim in system.proxies.values() {
            proxies.entry(claim.unit).or_default().push(claim);
        }
        let mut publishes: FxHashMap<Id<Unit>, Vec<&PublishClaim>> = FxHashMap::default();
        for claim in system.publishes.values() {
            publishes.entry(claim.unit).or_default().push(claim);
        }
        let mut groups: FxHashMap<Id<Component>, BTreeSet<usize>> = FxHashMap::default();
        for (n, group) in derived.vrrp_groups.iter().enumerate() {
            for claim in &group.members {
                groups.entry(system.units[system.vrrps[*claim].unit].component).or_default().insert(n);
            }
        }
        let linked = system.parameters.values().filter(|claim| claim.link.is_some());
        Self {
            system,
            derived,
            releases,
            kept,
            names: Names::of(system),
            taken: names::Taken::default(),
            applications: system.applications.values().map(|claim| (claim.application, claim)).collect(),
            consuls: system.consuls.values().map(|claim| (claim.unit, claim)).collect(),
            definitions: system.definitions().into_iter().collect(),
            groups,
            processes: system.processes.values().map(|claim| (claim.unit, claim)).collect(),
            used: BTreeMap::new(),
            made: Vec::new(),
            values: BTreeMap::new(),
            remarks: Remarks::default(),
            may_end: Vec::new(),
            containers: system.containers.values().map(|claim| (claim.unit, claim)).collect(),
            brokers: system.brokers.values().map(|claim| (claim.unit, claim)).collect(),
            cookies: system.cookies.values().map(|claim| (claim.unit, claim)).collect(),
            proxies,
            publishes,
            further: BTreeMap::new(),
            links: linked.map(|claim| claim.span).collect(),
        }
    }

    fn component(&mut self, id: Id<Component>) -> Option<Node> {
        // A part of another component, to which it belongs by a VIP or the like.
        if self.system.components[id].units.is_empty() {
            return None;
        }
        if self.system.components[id].program != Program::Haproxy {
            for vip in self.vips_of(id) {
                let addresses: Vec<String> = vip.addresses.iter().map(ToString::to_string).collect();
                self.remarks.differences.push(format!(
                    "VIP {} of `{}` is left out: only those of HAProxy are imported; an `nginx` takes the same `vip`",
                    addresses.join(", "),
                    self.system.components[id].name.value
                ));
            }
        }
        #[allow(clippy::match_wildcard_for_single_variants, reason = "a program without own code is a service")]
        let mut node = match self.system.components[id].program {
            Program::Rabbitmq => self.rabbitmq(id),
            Program::Haproxy => self.whole_proxy(id).unwrap_or_else(|| self.haproxy(id)),
            Program::Nginx => self.whole_proxy(id).unwrap_or_else(|| self.nginx(id)),
            Program::Consul => self.consul(id),
            Program::Application => self.application(id),
            _ => self.service(id),
        };
        self.own(id, &mut node);
        let shared = self.shared_sections(id);
        self.natives(self.system.components[id].units[0], &Owner::Member, &|of| shared.contains(&of), &mut node);
        Some(node)
    }

    /// The claims of a unit's addresses, in their order.
    fn addresses(&self, unit: Id<Unit>) -> impl Iterator<Item = &'a AddressClaim> + use<'a> {
        let system = self.system;
        system.units[unit].addresses.iter().map(|id| &system.addresses[*id])
    }
}

/// The value of a fact that is written somewhere; hacc chooses the others again.
const fn said<T>(fact: &Fact<T>) -> Option<&T> {
    match fact.origin {
        Origin::Written(_) | Origin::Inferred { certain: true, .. } => fact.known(),
        _ => None,
    }
}

/// The value that most of these have; of equally common ones, the first.
fn usual<T: PartialEq>(values: impl IntoIterator<Item = T>) -> Option<T> {
    let mut counts: Vec<(T, usize)> = Vec::new();
    for value in values {
        match counts.iter_mut().find(|(known, _)| *known == value) {
            Some((_, count)) => *count += 1,
            None => counts.push((value, 1)),
        }
    }
    let most = counts.iter().map(|(_, count)| *count).max()?;
    counts.into_iter().find(|(_, count)| *count == most).map(|(value, _)| value)
}
