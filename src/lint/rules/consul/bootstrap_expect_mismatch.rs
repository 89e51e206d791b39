use crate::derive::availability::majority;
use crate::lint::members::{Disagreement, How, MemberValue, Places};
use crate::lint::servers::said;
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::Form;

/// All Consul servers of a cluster have to expect the same number: that of the servers.
pub const RULE: Rule = Rule {
    name: "bootstrap-expect-mismatch",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/bootstrap-expect-mismatch.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let closed = context.is_complete();
    for cluster in context.consul_clusters() {
        let all = said(context, cluster, |claim| &claim.bootstrap_expect);
        let Ok(servers) = i64::try_from(cluster.servers.len()) else { continue };
        let name = cluster.name;
        let (below, rest): (Vec<_>, Vec<_>) = all.into_iter().partition(|one| one.value < 0);
        if !below.is_empty() && context.system.form == Form::Topology {
            sink.finding(format!("servers of `{name}` have a negative bootstrap-expect"))
                .labels(places(&below))
                .note("Consul refuses the number and does not start")
                .help("leave bootstrap-expect out: hacc then writes the number of declared servers")
                .emit();
        }
        // 0 is no expectation: such a server forms no cluster, and joins the one that the others form.
        let (silent, speaking): (Vec<_>, Vec<_>) = rest.into_iter().partition(|one| one.value == 0);
        if let Some(split) = Disagreement::of(&speaking, |expect| format!("expects {expect}")) {
            let fix = split.fix(format!("expect {servers} everywhere"), &servers.to_string());
            sink.finding(format!("{} expect different numbers of servers", cluster.words))
                .labels(split.places.iter().cloned())
                .note(
                    "at the first start no leader is elected: a server forms no cluster with one that expects another \
                     number. One that expects 1 forms a cluster alone, and does so again after it has lost its disk",
                )
                .help("leave bootstrap-expect out: hacc then writes the number of declared servers")
                .help_in_files("write the same `bootstrap_expect` for all of them: how many servers there are")
                .fix(fix.filter(|_| split.expected == servers))
                .emit();
            continue;
        }
        let Some(expect) = speaking.first().map(|one| one.value) else {
            if closed && !silent.is_empty() && below.is_empty() {
                sink.finding(format!("no server of `{name}` can form the cluster"))
                    .labels(places(&silent))
                    .note("a server that expects 0 waits for an existing cluster, and there is none")
                    .help("leave bootstrap-expect out: hacc then writes the number of declared servers")
                    .emit();
            }
            continue;
        };
        if !closed || expect == servers || (expect < servers && !silent.is_empty()) {
            continue;
        }
        let (level, note) = if expect > servers {
            let note =
                format!("at the first start no leader is elected: the servers wait until there are {expect} of them");
            (Level::Error, note)
        } else if expect < majority(servers) {
            let note = format!(
                "at the first start two clusters can form, each with its own leader and data; {expect} servers that \
                 find each other form one, and {expect} others another one"
            );
            (Level::Error, note)
        } else {
            let note = "at the first start, servers that find each other late can begin with different peers; later \
                        the number has no effect";
            (Level::Warning, note.to_owned())
        };
        let written = speaking.iter().all(|one| one.how == How::Written);
        let edits = speaking.iter().map(|one| (one.span, servers.to_string())).collect();
        sink.finding(format!("the servers of `{name}` expect {expect} servers, but there are {servers}"))
            .level(level)
            .labels(places(&speaking))
            .label(cluster.span, format!("{servers} declared"))
            .note(note)
            .help("leave bootstrap-expect out: hacc then writes the number of declared servers")
            .fix(written.then(|| Fix { title: format!("expect {servers} everywhere"), safe: true, edits }))
            .emit();
    }
}

/// The places of these values; equal places once.
fn places(said: &[MemberValue<'_, i64>]) -> Vec<(Span, String)> {
    let mut places = Places::new();
    for one in said {
        places.add(one.span, one.name);
    }
    let value = said.first().map_or(0, |one| one.value);
    places.labels(|who| format!("{}: expects {value}", crate::lint::members::names(who)))
}
