use crate::lint::proxies::{component, containers};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::schema;

/// The kernel's own limit for one process is 1048576 (`fs.nr_open`); Docker cannot give a container more.
pub const RULE: Rule = Rule {
    name: "open-files-too-many",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/open-files-too-many.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    // `fs.nr_open` as Linux has it by default.
    let range = schema::range("rabbitmq", "open-files");
    let [_, most] = range.ends().map(Option::unwrap_or_default);
    for claim in containers(context) {
        let Some(files) = claim.open_files.known().filter(|files| range.is_below(**files)) else { continue };
        let name = &component(context.system, claim.unit).name.value;
        sink.finding(format!("`{name}` asks for {files} open files, more than Linux gives one process"))
            .label(claim.open_files.span(), format!("{most} at most"))
            .confidence(Confidence::Likely)
            .note(
                "no container of it starts (error setting rlimits: operation not permitted), until you raise \
                 fs.nr_open on the host",
            )
            .help("write what the connections need: two files per connection for a proxy, one for a broker")
            .help_in_files("write 1048576 or less")
            .emit();
    }
}
