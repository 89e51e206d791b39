use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::ParameterClaim;
use crate::values::PolicyValue;

/// A shovel that RabbitMQ refuses.
pub const RULE: Rule = Rule {
    name: "shovel-invalid",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/shovel-invalid.md"),
    check: Check::Files(check),
};

/// The keys of shovels (`rabbit_shovel_parameters.erl` of RabbitMQ 3.7 to 4.4, and the module of each protocol).
const KEYS: [&str; 39] = [
    "ack-mode",
    "add-forward-headers",
    "add-timestamp-header",
    "delete-after",
    "dest-add-forward-headers",
    "dest-add-timestamp-header",
    "dest-address",
    "dest-application-properties",
    "dest-exchange",
    "dest-exchange-key",
    "dest-message-annotations",
    "dest-predeclared",
    "dest-properties",
    "dest-protocol",
    "dest-publish-properties",
    "dest-queue",
    "dest-queue-args",
    "dest-uri",
    "internal",
    "internal_owner",
    "prefetch-count",
    "publish-properties",
    "reconnect-delay",
    "src-address",
    "src-consumer-args",
    "src-consumer-name",
    "src-delete-after",
    "src-delete-after-duration",
    "src-exchange",
    "src-exchange-key",
    "src-predeclared",
    "src-prefetch-count",
    "src-protocol",
    "src-queue",
    "src-queue-args",
    "src-uri",
    "username",
    "src-cluster-name",
    "dest-cluster-name",
];

const ACKS: [&str; 3] = ["no-ack", "on-confirm", "on-publish"];

fn check(context: &Context<'_>, sink: &mut Sink) {
    for claim in context.system.parameters.values().filter(|claim| claim.component.value == "shovel") {
        if let Some((at, is, help)) = fault(claim) {
            sink.finding(format!("RabbitMQ refuses shovel `{}`", claim.name.value))
                .label(at, is)
                .note("`rabbitmqctl` fails, and a broker that loads the shovel with its definitions does not boot")
                .help_in_files(help)
                .emit();
        }
    }
}

/// The first reason why RabbitMQ refuses a shovel: its place, what it is, and what to write.
fn fault(claim: &ParameterClaim) -> Option<(Span, String, String)> {
    let has = |key: &str| claim.get(key).is_some();
    let is = |key: &str, word: &str| {
        claim.get(key).is_none_or(|value| matches!(&value.value, PolicyValue::Text(text) if text == word))
    };
    let misspelt = claim.definition.iter().filter(|(key, _)| !KEYS.contains(&key.value.as_str()));
    for (key, _) in misspelt {
        if let Some(near) = crate::suggest::closest(&key.value, KEYS) {
            return Some((key.span, "not a key of a shovel".to_owned(), format!("did you mean `{near}`?")));
        }
    }
    let name = claim.name.span;
    for key in ["src-uri", "dest-uri"] {
        if !has(key) {
            return Some((name, format!("has no `{key}`"), format!("add `{key}`: `amqp://` is the cluster itself")));
        }
    }
    for uri in ["src-uri", "dest-uri"].iter().filter_map(|key| claim.get(key)) {
        if uri.value.line().split_once("://").is_some_and(|(_, rest)| rest.ends_with("//")) {
            return Some((
                uri.span,
                "`/` in the name of a vhost".to_owned(),
                "write `/%2f` for the vhost `/`".to_owned(),
            ));
        }
    }
    // Other protocols have other keys.
    if is("src-protocol", "amqp091") {
        match (has("src-queue"), claim.get("src-exchange")) {
            (false, None) => {
                let help = "add `src-queue`, or `src-exchange`".to_owned();
                return Some((name, "has neither `src-queue` nor `src-exchange`".to_owned(), help));
            }
            (true, Some(exchange)) => {
                return Some((exchange.span, "`src-queue` is set too".to_owned(), "keep only one of them".to_owned()));
            }
            _ => {}
        }
    }
    if is("dest-protocol", "amqp091")
        && has("dest-queue")
        && let Some(exchange) = claim.get("dest-exchange")
    {
        return Some((exchange.span, "`dest-queue` is set too".to_owned(), "keep only one of them".to_owned()));
    }
    let ack = claim.get("ack-mode").filter(|ack| !ACKS.contains(&ack.value.line().as_str()))?;
    Some((ack.span, "not an `ack-mode`".to_owned(), format!("write {}", ACKS.join(", "))))
}
