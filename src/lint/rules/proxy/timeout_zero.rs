use crate::lint::proxies::{component, processes, program, proxies};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Fact, Form, Program};

/// A timeout of zero. HAProxy treats it as no timeout, with a warning about missing timeouts (seen with 3.0.11). In
/// nginx it ends at once: 504 before the server can answer, a reset before the client can send its request (seen with
/// 1.22.1).
pub const RULE: Rule = Rule {
    name: "timeout-zero",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/timeout-zero.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let is = |unit, wanted| program(system, unit) == wanted;
    // In files, a port has the times of its `defaults` too.
    let own = |within| (system.form == Form::Topology).then_some(within);
    let balancers = processes(context).filter(|claim| is(claim.unit, Program::Haproxy));
    // What is written for all ports is reported once, for all of them.
    let all = balancers.map(|claim| (&claim.timeouts, component(system, claim.unit).span));
    let ports = proxies(context).filter(|claim| is(claim.unit, Program::Haproxy));
    for (times, within) in all.chain(ports.map(|claim| (&claim.timeouts, claim.span))) {
        let all = [
            ("connect", &times.connect),
            ("client", &times.client),
            ("server", &times.server),
            ("tunnel", &times.idle),
        ];
        let places: Vec<_> = zeros(all, own(within)).map(|(name, at)| (at, format!("no `timeout {name}`"))).collect();
        if places.is_empty() {
            continue;
        }
        sink.finding("HAProxy treats a timeout of zero as no timeout")
            .labels(places)
            .note(
                "connections whose other end is dead stay open, until HAProxy has no free connection for new \
                     clients",
            )
            .help("write a time, such as \"3h\" for connections that are often idle, or leave it out")
            .help_in_files("write a time, such as `3h` for connections that are often idle")
            .emit();
    }
    for claim in proxies(context).filter(|claim| is(claim.unit, Program::Nginx)) {
        let times = &claim.timeouts;
        // The idle time of a stream is its `client`.
        let all = [
            ("connect", &times.connect),
            ("client", &times.client),
            ("client", &times.idle),
            ("server", &times.server),
        ];
        let places: Vec<_> =
            zeros(all, own(claim.span)).map(|(name, at)| (at, format!("`timeout {name}` ends at once"))).collect();
        if places.is_empty() {
            continue;
        }
        sink.finding("a timeout of zero ends before any answer can arrive")
            .level(Level::Error)
            .labels(places)
            .note("nginx closes every connection as soon as it is open: clients get 504, or are disconnected")
            .help("write a time, such as \"3h\" for connections that are often idle, or leave it out")
            .help_in_files("write a time, such as `3h` for connections that are often idle")
            .emit();
    }
}

/// Timeouts of zero that are written within a declaration, or anywhere.
fn zeros<'a>(all: [(&'a str, &Fact<u64>); 4], within: Option<Span>) -> impl Iterator<Item = (&'a str, Span)> {
    let zero = move |(name, fact): (&'a str, &Fact<u64>)| {
        let is_own =
            fact.known() == Some(&0) && fact.is_written() && within.is_none_or(|within| within.covers(fact.span()));
        is_own.then(|| (name, fact.span()))
    };
    all.into_iter().filter_map(zero)
}
