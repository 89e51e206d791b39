use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;

/// A server of Galera starts a new cluster at every start.
pub const RULE: Rule = Rule {
    name: "bootstrap-stays",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/bootstrap-stays.md"),
    check: Check::Claims(check),
};

/// Options of the server that start a new cluster.
const OPTIONS: [&str; 2] = ["--wsrep-new-cluster", "--wsrep_new_cluster"];
/// A variable of some images that does the same.
const VARIABLE: &str = "MARIADB_GALERA_CLUSTER_BOOTSTRAP";

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for claim in system.applications.values() {
        // A script can use the option once, and only if no other server runs.
        let start = claim.start.known().filter(|start| !start.contains('\n') && !start.contains("if "));
        let start = start.filter(|start| OPTIONS.iter().any(|option| start.contains(option)));
        let word = claim.own.command.iter().find(|word| OPTIONS.contains(&word.value.as_str()));
        let yes = |value: &String| matches!(value.as_str(), "yes" | "true" | "1");
        let variable = claim.env.iter().find(|(name, value)| name.value == VARIABLE && value.known().is_some_and(yes));
        let is_listed =
            |value: &String| value.starts_with("--") && value.split(' ').any(|word| OPTIONS.contains(&word));
        let variable = variable.or_else(|| claim.env.iter().find(|(_, value)| value.known().is_some_and(is_listed)));
        let found: Option<Span> = (start.map(|_| claim.start.span()))
            .or(word.map(|word| word.span))
            .or(variable.map(|(_, value)| value.span()));
        let Some(span) = found else { continue };
        let name = &system.components[claim.application].name;
        sink.finding(format!("every start of `{}` begins a new cluster", name.value))
            .label(span, "starts a new cluster")
            .note(
                "after a restart, the server does not come back to the others: it refuses to start, or it serves clients \
                 alone, with its own data",
            )
            .help("write use \"galera\" name=\"…\" instead: there a server starts the cluster only if no other runs")
            .emit();
    }
}
