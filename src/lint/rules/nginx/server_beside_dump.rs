use crate::lint::members::few;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// nginx-upsync-module writes the servers of Consul into a file (`upsync_dump_path`). An upstream that includes the file and also has one of
/// these servers itself has it twice after each reload.
pub const RULE: Rule = Rule {
    name: "server-beside-dump",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/server-beside-dump.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for claim in context.system.follows.values().filter(|claim| !claim.beside.is_empty()) {
        let servers = claim.beside.iter().map(|(server, _)| (*server, "written here".to_owned()));
        let include =
            claim.beside.iter().take(1).map(|(_, include)| (*include, "and by upsync in this file".to_owned()));
        sink.finding("a server is in the upstream twice")
            .confidence(Confidence::Likely)
            .labels(few(servers))
            .labels(include)
            .note("after each reload, this server gets twice its share of the requests")
            .help_in_files("write the first servers into the included file, which must exist before nginx starts")
            .emit();
    }
}
