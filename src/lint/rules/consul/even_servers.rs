use crate::derive::availability::majority;
use crate::lint::members::{How, few};
use crate::lint::servers::said;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Form;

/// An even number of Consul servers tolerates no more failures than one server less.
pub const RULE: Rule = Rule {
    name: "even-servers",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/even-servers.md"),
    check: Check::Both(check),
};

/// In files, servers may be missing, but each tells how many there are.
fn in_files(context: &Context<'_>, sink: &mut Sink) {
    for cluster in context.consul_clusters() {
        let mut expected = said(context, cluster, |claim| &claim.bootstrap_expect);
        expected.retain(|one| one.how == How::Written);
        let Some(servers) = expected.first().map(|one| one.value).filter(|servers| *servers > 0 && servers % 2 == 0)
        else {
            continue;
        };
        // `bootstrap-expect-mismatch` reports different numbers.
        let more = i64::try_from(cluster.servers.len()).is_ok_and(|known| known > servers);
        if more || expected.iter().any(|one| one.value != servers) {
            continue;
        }
        let places: Vec<_> = expected.iter().map(|one| (one.span, format!("`{}`: an even number", one.name))).collect();
        let note = if servers == 2 {
            "two servers fail twice as often as one: a leader needs both. When either fails, no client can write, and no \
             instance can register"
                .to_owned()
        } else {
            format!("a leader needs {} servers, so no more can fail than with {}", majority(servers), servers - 1)
        };
        sink.finding(format!("a Consul cluster of {servers} servers"))
            .labels(few(places.into_iter()))
            .note(note)
            .help_in_files(format!("run {} servers, and write that number everywhere", servers + 1))
            .emit();
    }
}

fn check(context: &Context<'_>, sink: &mut Sink) {
    if context.system.form == Form::Files {
        return in_files(context, sink);
    }
    if !context.is_complete() {
        return;
    }
    for cluster in context.consul_clusters() {
        let servers = cluster.servers.len();
        if servers == 0 || servers % 2 == 1 {
            continue;
        }
        let finding =
            sink.finding(format!("`{}` has {servers} servers", cluster.name)).label(cluster.span, "an even number");
        let finding = if servers == 2 {
            finding
                .note(
                    "two servers fail twice as often as one: a leader needs both. When either fails, no client can \
                     write, and no instance can register",
                )
                .help("declare three, of which one can fail, or one")
        } else {
            finding
                .note(format!(
                    "a leader needs {} servers, so {} can fail, the same as with {}; and if the network splits in the \
                     middle, neither half serves clients",
                    majority(servers),
                    servers - majority(servers),
                    servers - 1
                ))
                .help(format!("declare {} or {}", servers - 1, servers + 1))
        };
        finding.emit();
    }
}
