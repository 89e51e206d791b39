use std::collections::{BTreeMap, BTreeSet};

use crate::lint::keepalived::{cause, effects};
use crate::lint::members::{name_of, names, place};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::suggest::is_one_step;
use crate::system::line::keepalived::KeepalivedEffect;
use crate::system::{Fact, Form, VrrpClaim};
use crate::values::Tracked;

/// A container on bridges has the interfaces eth0, eth1, …, one per network, and no others.
pub const RULE: Rule = Rule {
    name: "interface-unknown",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/interface-unknown.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    if system.form == Form::Files {
        misspelt(context, sink);
        return in_files(context, sink);
    }
    let mut found: BTreeMap<(Span, &str, usize, bool), Vec<&str>> = BTreeMap::new();
    for claim in system.vrrps.values() {
        let unit = &system.units[claim.unit];
        // The names of a machine's own interfaces are not known here.
        if unit.on_host_network {
            continue;
        }
        let networks = unit.addresses.len();
        for (fact, speaks) in interfaces(claim) {
            let Some(name) = fact.known() else { continue };
            let number = name.strip_prefix("eth").and_then(|number| number.parse::<usize>().ok());
            let there = name == "lo" || number.is_some_and(|number| number < networks);
            // Docker decides which network gets which number; a tracked interface can be any of them.
            if !there || (speaks && networks > 1) {
                let key = (place(fact, claim.span), name.as_str(), networks, there);
                found.entry(key).or_default().push(name_of(system, claim));
            }
        }
    }
    for ((span, name, networks, there), who) in found {
        let last = networks.saturating_sub(1);
        let draft = if there {
            sink.finding(format!("Docker decides which of {networks} networks is `{name}` of {}", names(&who)))
                .level(Level::Warning)
                .confidence(Confidence::Likely)
                .label(span, "one of several networks")
                .note(
                    "all members may hold the VIP at the same time: adverts on the wrong network do not reach the \
                     others",
                )
        } else {
            let has = if last == 0 { "only eth0".to_owned() } else { format!("eth0 to eth{last}") };
            sink.finding(format!("there is no interface `{name}` in {}", names(&who)))
                .label(span, format!("a container on {networks} bridges has {has}"))
                .note(
                    "the container restarts again and again: keepalived exits with \"Non-existent interface specified \
                     in configuration\"",
                )
        };
        draft.help("leave interface= out: the start script finds the interface by the member's address").emit();
    }
}

/// The interfaces that a member names, and whether it sends adverts there.
fn interfaces(claim: &VrrpClaim) -> impl Iterator<Item = (&Fact<String>, bool)> {
    let tracked = claim.tracks.iter().filter(|track| track.what == Tracked::Interface);
    std::iter::once((&claim.interface, true)).chain(tracked.map(|track| (&track.name, false)))
}

fn in_files(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context.system) {
        let KeepalivedEffect::NoInterface(name) = effect else { continue };
        sink.finding(format!("the container of keepalived has no interface `{name}`"))
            .label(line.at, "no such interface")
            .label(cause(line), "has one interface for each network, from eth0 on")
            .note("keepalived exits with \"Non-existent interface specified in configuration\"")
            .help_in_files("write `eth0`; for an interface of the machine, write `network_mode: host`")
            .emit();
    }
}

/// Machines can have different interfaces. But a name that Linux does not assign, one step from that of another member, is a slip.
fn misspelt(context: &Context<'_>, sink: &mut Sink) {
    const MAX_COMPARED: usize = 32;
    let system = context.system;
    for group in context.groups() {
        let claims =
            group.members.iter().map(|id| &system.vrrps[*id]).filter(|claim| system.units[claim.unit].on_host_network);
        let all = claims.flat_map(interfaces).filter_map(|(fact, _)| Some((fact.known()?, fact.span())));
        let (usual, unusual): (BTreeSet<_>, BTreeSet<_>) = all.partition(|(name, _)| is_usual(name));
        for (name, at) in unusual {
            let Some((meant, other)) = usual.iter().take(MAX_COMPARED).find(|(usual, _)| is_one_step(usual, name))
            else {
                continue;
            };
            sink.finding(format!("the interface `{name}` is probably misspelt"))
                .level(Level::Warning)
                .confidence(Confidence::Likely)
                .label(at, "no usual name")
                .label(*other, "almost the same name")
                .note("keepalived does not start if the machine has no such interface")
                .help_in_files(format!("write `{meant}`, or the name that `ip link` shows"))
                .emit();
        }
    }
}

/// Whether a name is a usual prefix with a number (systemd.net-naming-scheme(7), and the kernel's own names).
fn is_usual(name: &str) -> bool {
    const PREFIXES: &str = "bond br em en enP enX enc end eno enp ens enx eth lan team veth vlan vmbr wan wlan";
    let (prefix, rest) = name.split_at(name.find(|c: char| c.is_ascii_digit()).unwrap_or(0));
    let has_leading_zero = matches!(rest.as_bytes(), [b'0', b'0'..=b'9', ..]);
    PREFIXES.split(' ').any(|usual| usual == prefix) && !has_leading_zero
}
