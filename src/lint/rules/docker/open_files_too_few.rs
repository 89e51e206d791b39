use rustc_hash::FxHashSet;

use crate::lint::proxies::{component, containers, processes};
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::{OPEN_FILES, Program};

/// Fewer open files than Linux gives a process by default.
pub const RULE: Rule = Rule {
    name: "open-files-too-few",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/open-files-too-few.md"),
    check: Check::Both(check),
};

/// The kernel's default limit (`INR_OPEN_CUR`, `include/uapi/linux/fs.h`), for which programs are made.
const USUAL: i64 = 1_024;

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    // With a written number of connections, the limit was calculated; other rules check whether it is enough.
    let reckoned: FxHashSet<_> = processes(context)
        .filter(|process| process.connections.is_written())
        .map(|process| system.units[process.unit].component)
        .collect();
    for claim in containers(context).filter(|claim| claim.open_files.is_written()) {
        let of = component(system, claim.unit);
        // Less than 1 is `limit-out-of-range`, and brokers have a rule of their own.
        let few = claim.open_files.known().filter(|files| (1..USUAL).contains(*files));
        let few = few.filter(|_| !reckoned.contains(&system.units[claim.unit].component));
        let Some(files) = few.filter(|_| of.program != Program::Rabbitmq) else { continue };
        let at = claim.open_files.span();
        sink.finding(format!("`{}` can open only {files} files", of.name.value))
            .confidence(Confidence::Likely)
            .label(at, "connections, logs and libraries together")
            .note(
                "a program without free files refuses clients, or does not even start: each connection is an open \
                 file, at a proxy two",
            )
            .help(format!("leave it out ({OPEN_FILES} by default)"))
            .fix(Some(Fix {
                title: format!("write {OPEN_FILES}"),
                safe: true,
                edits: vec![(at, OPEN_FILES.to_string())],
            }))
            .help_in_files("write 65536, or leave it out")
            .fix_in_files(Some(Fix {
                title: "write 65536".to_owned(),
                safe: true,
                edits: vec![(at, "65536".to_owned())],
            }))
            .emit();
    }
}
