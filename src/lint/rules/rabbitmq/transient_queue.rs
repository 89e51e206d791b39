use crate::lint::brokers::release;
use crate::lint::deprecated::{Denied, TRANSIENT_QUEUES};
use crate::lint::members::place;
use crate::lint::settings::Settings;
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_has;
use crate::values::QueueKind;

/// A queue that does not survive a restart of its broker, on a release in which such queues are deprecated.
pub const RULE: Rule = Rule {
    name: "transient-queue",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/transient-queue.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let settings = context.settings();
    for claim in system.queues.values() {
        let other = matches!(claim.kind.known(), Some(QueueKind::Quorum | QueueKind::Stream));
        if other || claim.durable.known() != Some(&false) {
            continue;
        }
        let Some((version, at)) = release(system, claim.cluster) else { continue };
        if !rabbitmq_has("transient-queues-deprecated", version) {
            continue;
        }
        let denied = TRANSIENT_QUEUES.denied(settings, claim.cluster, version);
        let is =
            if denied.is_some() { "is refused by the broker" } else { "is lost at the next restart of its broker" };
        let draft = sink
            .finding(format!("`{}` {is}", claim.name.value))
            .level(if denied.is_some() { Level::Error } else { Level::Warning })
            .label(place(&claim.durable, claim.name.span), "neither durable nor exclusive");
        let draft = match denied {
            Some(Denied::By(permit)) => draft.label(permit.key.span, "refused here"),
            Some(Denied::ByRelease) | None => draft.label(at, "the release"),
        };
        draft
            .note(if denied.is_some() {
                "the broker starts without the queue and reports no error; it refuses clients that declare the queue \
                 this way"
            } else {
                "the broker logs that such queues are deprecated; one of the next releases refuses definitions with \
                 this queue"
            })
            .help(
                "leave durable= out; nothing else changes, because messages survive a restart only if they are \
                 persistent",
            )
            .help_in_files(
                "write a durable queue; nothing else changes, because messages survive a restart only if they are \
                 persistent",
            )
            .fix(Some(Fix {
                title: "make it durable".to_owned(),
                safe: false,
                edits: vec![(claim.durable.span(), "#true".to_owned())],
            }))
            .emit();
    }
    upgrades(context, settings, sink);
}

/// A broker that denies such queues does not start while one exists (`is_feature_used` in
/// `rabbit_deprecated_features.erl`). Clients declare them by default: for replies, for events, and Celery to control
/// its workers.
fn upgrades(context: &Context<'_>, settings: &Settings<'_>, sink: &mut Sink) {
    for (cluster, component) in context.system.components.iter() {
        let (old, new) = (&component.release.previous, &component.release.version);
        let (Some(from), Some(to)) = (old.known().copied(), new.known().copied()) else { continue };
        let before = TRANSIENT_QUEUES.denied(settings, cluster, from);
        let Some(Denied::ByRelease) = TRANSIENT_QUEUES.denied(settings, cluster, to).filter(|_| before.is_none())
        else {
            continue;
        };
        sink.finding(format!(
            "the upgrade of `{}` stops if any client has a queue that is neither durable nor exclusive",
            component.name.value
        ))
        .confidence(Confidence::Likely)
        .label(new.span(), "does not start while such a queue exists")
        .label(old.span(), "permits such queues")
        .note(
            "the first upgraded broker does not start (`failed_to_deny_deprecated_features`); clients such as Celery \
             declare such queues by default",
        )
        .help(
            "choose 4.3.6 or newer, which permit them again; or add set \
             \"deprecated_features.permit.transient_nonexcl_queues\" #true until `rabbitmqctl list_queues name durable \
             exclusive` shows none",
        )
        .emit();
    }
}
