use crate::lint::members::place;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_has;
use crate::values::Version;

/// A key of rabbitmq.conf that this release reads but ignores.
pub const RULE: Rule = Rule {
    name: "key-without-effect",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/key-without-effect.md"),
    check: Check::Both(check),
};

/// Keys (`.` at the end: all that begin so), the feature (a name of `stdlib/releases/rabbitmq.tsv`) without which they
/// have no effect, why, and what to do.
const KEYS: [(&str, &str, &str, &str); 4] = [
    ("cluster_partition_handling", PARTITIONS, NO_MNESIA, MAJORITY),
    ("cluster_partition_handling.", PARTITIONS, NO_MNESIA, MAJORITY),
    (
        "cluster_formation.randomized_startup_delay_range.",
        "startup-delay",
        "brokers that start together wait for each other with a lock instead",
        "leave it out; from 4.0 on, a broker with this key does not boot",
    ),
    (
        "mirroring_sync_",
        "mirrored-queues",
        "there are no mirrored queues to synchronise",
        "leave it out; quorum queues repair themselves",
    ),
];

const PARTITIONS: &str = "cluster-partition-handling";
const NO_MNESIA: &str = "Khepri keeps the metadata: brokers without a majority cannot change it, whatever this setting \
                         is";
const MAJORITY: &str = "leave it out, and give the cluster an odd number of brokers, three or more";

/// Why the key has no effect, and what to do.
fn why(key: &str, version: Version) -> Option<(&'static str, &'static str)> {
    let fits = |known: &str| key == known || known.ends_with(['.', '_']) && key.starts_with(known);
    let (_, feature, why, help) = KEYS.iter().find(|(known, ..)| fits(known))?;
    (!rabbitmq_has(feature, version)).then_some((why, help))
}

fn check(context: &Context<'_>, sink: &mut Sink) {
    for claim in context.system.settings.values() {
        let component = &context.system.components[claim.cluster];
        let release = &component.release.version;
        let Some(version) = release.known().copied() else { continue };
        let key = claim.key.value.as_str();
        // Another rule reports a key that stops the boot.
        let taken = crate::releases::rabbitmq_conf_key(key, version) == crate::releases::ConfKey::Accepted;
        let Some((why, help)) = why(key, version).filter(|_| taken) else { continue };
        let said = claim.property.map_or_else(|| key.to_owned(), |property| format!("{property}="));
        sink.finding(format!("`{said}` has no effect in RabbitMQ {version}"))
            .label(claim.key.span, "read, but ignored")
            .label(place(release, component.name.span), "the release")
            .note(why)
            .help(help)
            .help_in_files(help)
            .emit();
    }
}
