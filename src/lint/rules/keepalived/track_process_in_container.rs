use rustc_hash::FxHashSet;

use crate::lint::keepalived::effects;
use crate::lint::members::{by_place, names};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Form;
use crate::system::line::keepalived::KeepalivedEffect;
use crate::values::Tracked;

/// The kernel reports processes only in its initial namespaces: a keepalived in a container gets no events, also with
/// host networking, and stays in FAULT (seen with 2.3.4; `cn_proc_mcast_ctl` of the kernel).
pub const RULE: Rule = Rule {
    name: "track-process-in-container",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/track-process-in-container.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    // A keepalived that runs directly on a machine sees its processes.
    let contained: FxHashSet<_> = if context.system.form == Form::Files {
        let lines = effects(context.system).filter(|(_, effect)| **effect == KeepalivedEffect::NoProcessEvents);
        lines.map(|(line, _)| line.unit).collect()
    } else {
        context.system.containers.values().map(|claim| claim.unit).collect()
    };
    let found = by_place(context, |claim| {
        if !contained.contains(&claim.unit) {
            return None;
        }
        let process = claim.tracks.iter().find(|track| track.what == Tracked::Process)?;
        Some((process.name.span(), process.name.known().map_or_default(String::as_str)))
    });
    for (span, process, who) in found {
        sink.finding(format!("tracking the process `{process}` does not work inside a container: {}", names(&who)))
            .label(span, "tracked as a process")
            .note(
                "the member stays in FAULT: the kernel reports no processes to containers, so keepalived treats the \
                 process as dead; keepalived -t accepts the file",
            )
            .help_in_files("track a script that asks the program, in place of its process")
            .help("leave it out: `check` already checks the proxy; for another program, write a `track script=…`")
            .emit();
    }
}
