use crate::lint::members::list;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::{rabbitmq_has, rabbitmq_stops};

/// An upgrade in place that skips a required release, or a downgrade.
pub const RULE: Rule = Rule {
    name: "upgrade-skips-release",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/upgrade-skips-release.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for component in context.system.components.values() {
        let (old, new) = (&component.release.previous, &component.release.version);
        let (Some(from), Some(to)) = (old.known().copied(), new.known().copied()) else { continue };
        if to < from {
            sink.finding(format!("`{}` is downgraded from {from} to {to}", component.name.value))
                .label(new.span(), "older")
                .label(old.span(), "what it runs now")
                .note("the brokers may not start any more: older releases cannot always read the data of newer ones")
                .help("restore a backup from before the upgrade, or build a new cluster and move the messages")
                .emit();
            continue;
        }
        let Some(stops) = rabbitmq_stops(from, to).filter(|stops| !stops.is_empty()) else { continue };
        let way = list(stops);
        let flags = rabbitmq_has("feature-flags", from);
        let help = if component.units.iter().any(|unit| context.system.is_packaged(*unit)) {
            "declare a second cluster on other hosts, and move the messages with a `shovel`: the distribution has none \
             of the releases in between"
                .to_owned()
        } else if flags {
            format!("upgrade through {way}, and enable all feature flags before the first step and at each stop")
        } else {
            format!("upgrade through {way}")
        };
        sink.finding(format!("RabbitMQ cannot be upgraded from {from} to {to} in one step"))
            .label(new.span(), "refuses the data of the old release")
            .label(old.span(), "what it runs now")
            .note(
                "the first upgraded broker does not start: feature flags are missing, or it cannot read the old \
                 metadata",
            )
            .help(help)
            .emit();
    }
}
