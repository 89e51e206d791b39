use crate::lint::brokers::{is_newer, release};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::{ConfKey, rabbitmq_conf_key, rabbitmq_conf_value};
use crate::suggest::closest;
use crate::system::SettingClaim;

/// A value of rabbitmq.conf that the broker refuses.
pub const RULE: Rule = Rule {
    name: "setting-value-invalid",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/setting-value-invalid.md"),
    check: Check::Both(check),
};

/// Keys for which RabbitMQ accepts any word when it reads the file, but supports only a few: the effect (measured with
/// 3.10.8, 4.0.5 and 4.3.6), and the supported words.
const WORDS: [(&str, Level, &str, &[&str]); 3] = [
    (
        "default_queue_type",
        Level::Error,
        "the broker starts, but refuses queues that clients declare without a type",
        &["classic", "quorum", "stream"],
    ),
    (
        "queue_leader_locator",
        Level::Warning,
        "the setting has no effect: RabbitMQ places each queue on the broker to which its client is connected",
        &["balanced", "client-local", "least-leaders", "min-masters", "random"],
    ),
    (
        "queue_master_locator",
        Level::Error,
        "the broker starts, but every declaration of a queue fails",
        &["client-local", "min-masters", "random"],
    ),
];

const NO_BOOT: &str = "no broker of the cluster starts, because RabbitMQ refuses the file";

/// 512 MiB: the largest message that any release supports (rabbitmq.com/docs/configure, `max_message_size`).
const LARGEST_MESSAGE: i64 = 536_870_912;

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for claim in system.settings.values() {
        let key = claim.key.value.as_str();
        let release = release(system, claim.cluster);
        // Another rule reports keys with which no broker starts.
        let taken = release.is_none_or(|(version, _)| !matches!(rabbitmq_conf_key(key, version), ConfKey::Refused(_)));
        if !taken {
            continue;
        }
        let value = claim.value.value.line();
        // A newer release may support more words.
        let newer = release.is_some_and(|(version, _)| is_newer(version));
        let new = |words: &[&str]| newer && closest(&value, words.iter().copied()).is_none();
        if let Some(forms) = rabbitmq_conf_value(key, &value, !newer) {
            refused(sink, claim, &value, &forms, Level::Error, NO_BOOT);
        } else if let Some((_, level, note, words)) =
            WORDS.iter().find(|(known, _, _, words)| *known == key && !words.contains(&value.as_str()) && !new(words))
        {
            let words: Vec<String> = words.iter().map(|word| format!("`{word}`")).collect();
            refused(sink, claim, &value, &words.join(" or "), *level, note);
        } else if key == "max_message_size" && value.parse::<i64>().is_ok_and(|size| size > LARGEST_MESSAGE) {
            refused(sink, claim, &value, "536870912 (512 MiB) at most", Level::Error, NO_BOOT);
        } else if key == "consumer_timeout" && value.parse::<i64>().is_ok_and(|time| time < 1) {
            refused(sink, claim, &value, "a number of milliseconds above 0", Level::Error, NO_BOOT);
        }
    }
    incomplete(context, sink);
}

fn refused(sink: &mut Sink, claim: &SettingClaim, value: &str, forms: &str, level: Level, note: &str) {
    sink.finding(format!("`{value}` is not a valid value for `{}`", claim.said()))
        .level(level)
        .label(claim.value.span, format!("not {forms}"))
        .note(note.to_owned())
        .help(format!("write {forms}"))
        .help_in_files(format!("write {forms}"))
        .emit();
}

/// `pause_if_all_down` needs a list of brokers and a way to recover (measured with 4.0.5 and 4.3.6: without them, no
/// broker starts).
fn incomplete(context: &Context<'_>, sink: &mut Sink) {
    let settings = &context.system.settings;
    let more = "cluster_partition_handling.pause_if_all_down.";
    let named: rustc_hash::FxHashSet<_> = settings
        .values()
        .filter_map(|claim| {
            let what = claim.key.value.strip_prefix(more)?;
            Some((claim.cluster, what.starts_with("nodes.")))
        })
        .collect();
    for claim in settings.values().filter(|claim| claim.key.value == "cluster_partition_handling") {
        let whole = named.contains(&(claim.cluster, true)) && named.contains(&(claim.cluster, false));
        if claim.value.value.line() == "pause_if_all_down" && !whole {
            sink.finding("`pause_if_all_down` needs the names of brokers and a way to recover")
                .label(claim.value.span, "incomplete")
                .note(NO_BOOT)
                .help(format!("add set \"{more}nodes.1\" \"rabbit@NODE\" and set \"{more}recover\" \"autoheal\""))
                .help_in_files(format!("add `{more}nodes.1 = rabbit@NODE` and `{more}recover = autoheal`"))
                .emit();
        }
    }
}
