use crate::derive::availability::Minority;
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::Form;

/// Each of two brokers alone is a minority.
pub const RULE: Rule = Rule {
    name: "pause-minority-of-two",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/pause-minority-of-two.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let (settings, availability) = (context.settings(), context.availability());
    let clusters = context.broker_clusters();
    for (cluster, claim) in settings.lines(clusters, "cluster_partition_handling") {
        if cluster.size() != 2
            || system.form == Form::Files && !cluster.whole
            || availability.minority(cluster.id) != Minority::Pauses
            || claim.value.value.line() != "pause_minority"
        {
            continue;
        }
        sink.finding(format!("each broker of `{}` alone is a minority", cluster.name))
            .label(claim.value.span, "pauses a broker that cannot reach a majority, and half is not enough")
            .label(cluster.span, "two brokers")
            .note("when either fails, the other one pauses too: two brokers fail twice as often as one")
            .help("declare a third broker, or write autoheal")
            .help_in_files("add a third broker, or write autoheal")
            .fix(Some(Fix {
                title: "let both continue, and restart the losing side afterwards".to_owned(),
                safe: false,
                edits: vec![(claim.value.span, "\"autoheal\"".to_owned())],
            }))
            .emit();
    }
}
