use crate::lint::members::place;
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::values::QueueKind;

/// A temporary quorum queue or stream. An import silently drops it (measured with 3.10.8, 4.0.5 and 4.3.6).
pub const RULE: Rule = Rule {
    name: "quorum-queue-not-durable",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/quorum-queue-not-durable.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for claim in context.system.queues.values() {
        let what = match claim.kind.known() {
            Some(QueueKind::Quorum) => "a quorum queue",
            Some(QueueKind::Stream) => "a stream",
            _ => continue,
        };
        let transient = claim.durable.known() == Some(&false);
        let deleted = claim.auto_delete.known() == Some(&true);
        if !transient && !deleted {
            continue;
        }
        let mut edits = Vec::new();
        let mut draft = sink.finding(format!("`{}` is {what}, which cannot be temporary", claim.name.value));
        if transient {
            draft = draft.label(place(&claim.durable, claim.name.span), "not durable");
            edits.push((claim.durable.span(), "#true".to_owned()));
        }
        if deleted {
            draft = draft.label(place(&claim.auto_delete, claim.name.span), "deleted with its last consumer");
            edits.push((claim.auto_delete.span(), "#false".to_owned()));
        }
        draft
            .label(claim.kind.span(), format!("{what} is always durable"))
            .note(
                "the broker starts without the queue and reports no error; it refuses clients that declare the queue \
                 this way",
            )
            .help("leave durable= and auto-delete= out; x-expires deletes an unused queue")
            .help_in_files("write a durable queue without auto-delete; x-expires deletes an unused queue")
            .fix(Some(Fix { title: "make it permanent".to_owned(), safe: true, edits }))
            .emit();
    }
}
