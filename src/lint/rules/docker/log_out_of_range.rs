use std::collections::BTreeSet;

use crate::lint::proxies::containers;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::schema;

/// Docker's json-file driver needs a positive size and at least one file ("max-size must be a positive number",
/// "max-file cannot be less than 1": loggerutils of moby).
pub const RULE: Rule = Rule {
    name: "log-out-of-range",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/log-out-of-range.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let [sizes, files] = ["size", "files"].map(|property| schema::range("haproxy/log", property));
    let mut seen = BTreeSet::new();
    for claim in containers(context) {
        let size = claim.log_size.known().filter(|size| !sizes.contains(**size));
        let size = size.map(|_| (claim.log_size.span(), sizes, "size=\"20MB\""));
        let number = claim.log_files.known().filter(|number| !files.contains(**number));
        let number = number.map(|_| (claim.log_files.span(), files, "files=5"));
        for (span, range, write) in size.into_iter().chain(number).filter(|(span, ..)| seen.insert(*span)) {
            sink.finding("a log needs a size above 0 and at least one file")
                .label(span, range.to_string())
                .note("Docker does not start the container; docker compose config does not notice the mistake")
                .help(format!("write {write}, or leave it out"))
                .help_in_files("write `max-size: 20m` and `max-file: \"5\"`, or leave both out")
                .emit();
        }
    }
}
