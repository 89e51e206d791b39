use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_stops;

/// An upgrade after which a queue without a type gets another type than before.
pub const RULE: Rule = Rule {
    name: "queue-type-changes",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/queue-type-changes.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for conf in context.confs().values() {
        let release = &conf.component.release;
        let (Some(old), Some(new)) = (release.previous.known(), release.version.known()) else { continue };
        let (was, is) = (conf.queue_type_on(*old), conf.queue_type_on(*new));
        // Another rule reports a release that has to be installed first.
        let goes_on = rabbitmq_stops(*old, *new).is_none_or(|stops| stops.is_empty());
        if was == is || new < old || !goes_on {
            continue;
        }
        sink.finding(format!(
            "clients of `{}` that declare their {was} queues again are refused after the upgrade",
            conf.component.name.value
        ))
        .label(release.version.span(), format!("a queue without x-queue-type is a {is} queue here"))
        .label(release.previous.span(), format!("a {was} queue here"))
        .note(format!(
            "RabbitMQ compares each declaration with the existing queue. A client that names no type asks for a {is} \
             queue after the upgrade, and gets PRECONDITION_FAILED"
        ))
        .help(format!(
            "write `set \"default_queue_type\" \"{was}\"` inside the braces; or let clients send x-queue-type, and \
             allow this finding"
        ))
        .emit();
    }
}
