//! Definitions as a closed scope: the fields of their objects, and the names by which these refer to each other.
//! The source is `rabbit_definitions.erl` of 3.9 to 4.3.

use std::collections::BTreeMap;

use super::super::broker::Broker;
use super::super::hash;
use super::super::places::Placement;
use super::{Checker, problem};
use crate::readers::among;
use crate::readers::folder::Tree;
use crate::readers::json::{Kind, Value as Json};
use crate::readers::template::Dialect;
use crate::source::{Span, Spanned};
use crate::suggest::closest_within;
use crate::system::{Consequence, NameKind, ScopeClaim};

const FAILS: &str = "the import fails: the broker does not boot, or starts without the rest of the definitions";
const FAILS_IF_NEW: &str = "the import fails on a broker that does not have it already";
const UNBOUND: &str = "RabbitMQ skips the binding, and messages are not routed; from 3.13.7 on, the import fails";

const fn kind(noun: &'static str, scope: &'static str, is_fatal: bool, effect: &'static str) -> NameKind {
    NameKind { noun, scope, consequence: Consequence { is_fatal, effect, help: "add it to the definitions" } }
}

/// A kind of name: as a warning, and as an error.
const fn kinds(noun: &'static str, scope: &'static str, effect: &'static str) -> [NameKind; 2] {
    [kind(noun, scope, false, effect), kind(noun, scope, true, FAILS)]
}

const OF_VHOST: &str = "the definitions of this vhost";
static VHOST: [NameKind; 2] = kinds("vhost", "these definitions", FAILS_IF_NEW);
static USER: [NameKind; 2] = kinds("user", "these definitions", FAILS_IF_NEW);
static EXCHANGE: [NameKind; 2] = kinds("exchange", OF_VHOST, UNBOUND);
static QUEUE: [NameKind; 2] = kinds("queue", OF_VHOST, UNBOUND);
static FALLBACK: NameKind =
    kind("exchange", OF_VHOST, false, "RabbitMQ drops the messages for it until a client declares it");

/// The lists, each with the fields that every release needs, and the others.
const LISTS: [(&str, &str, &str); 9] = [
    ("bindings", "vhost source destination destination_type", "routing_key arguments"),
    ("exchanges", "vhost name type", "durable auto_delete internal arguments"),
    ("parameters", "vhost component name value", ""),
    ("permissions", "vhost user configure write read", ""),
    ("policies", "vhost name pattern definition", "apply-to priority"),
    ("queues", "vhost name", "durable auto_delete arguments type"),
    ("topic_permissions", "vhost user exchange write read", ""),
    ("users", "name tags", "password password_hash hashing_algorithm limits"),
    ("vhosts", "name", "metadata description tags limits default_queue_type"),
];

fn text(of: Json<'_>, key: &str) -> Option<Spanned<String>> {
    of.get(key).filter(|value| value.kind() == Kind::String).map(|value| Placement::Same.text(value))
}

/// The names of one vhost.
#[derive(Default)]
struct Vhost {
    exchanges: Vec<Spanned<String>>,
    queues: Vec<Spanned<String>>,
    bound_exchanges: Vec<Spanned<String>>,
    bound_queues: Vec<Spanned<String>>,
    fallbacks: Vec<Spanned<String>>,
}

impl<'f> Checker<'_, 'f> {
    pub(super) fn definitions(&mut self, broker: &Broker<'f>) {
        let loaded = broker.loaded_definitions();
        let at_boot = !loaded.is_empty();
        let files = if at_boot { loaded } else { broker.definitions().map(|(file, _)| file).collect() };
        let roots = files.iter().map(|file| match &file.tree {
            Tree::Json(tree) if tree.is_complete() => Some(tree.root()),
            _ => None,
        });
        let Some(roots) = roots.collect::<Option<Vec<_>>>() else { return };
        if !self.seen.insert(files.iter().map(|file| file.source).collect()) {
            return;
        }
        // A folder can have more files, and a script can change one.
        let is_file = broker.load_line().is_some_and(|line| line.value.value.contains(".json"));
        let is_certain = at_boot && is_file && !broker.mentions(".json");
        for root in &roots {
            self.fields(*root, is_certain);
        }
        let all = |list: &'static str| roots.iter().flat_map(move |root| root.each(list));
        let names = |list, key| all(list).filter_map(|of| text(of, key)).collect::<Vec<_>>();
        let users = [names("permissions", "user"), names("topic_permissions", "user")].concat();
        let vhosts = LISTS.iter().flat_map(|(list, ..)| names(list, "vhost")).collect();
        for (kinds, list, used, key, usual) in
            [(&USER, "users", users, "default_user", "guest"), (&VHOST, "vhosts", vhosts, "default_vhost", "/")]
        {
            let (mut defined, line) = (names(list, "name"), broker.line(key));
            if defined.is_empty() && !is_certain {
                continue;
            }
            if !(is_certain && broker.skips_defaults()) {
                defined
                    .push(line.map_or_else(|| Spanned::new(usual.to_owned(), Span::NONE), |line| line.value.clone()));
            } else if let Some(line) = line.filter(|line| {
                !line.is_open
                    && !defined
                        .iter()
                        .any(|name| name.value == line.value.value || Dialect::NAMES.may_replace(&name.value))
            }) {
                let noun = kinds[0].noun;
                let text = problem(
                    format!("RabbitMQ does not create the default {noun}"),
                    line.value.span,
                    "not in the definitions",
                )
                .note(
                    "clients that use it are refused: a broker that loads definitions creates only what they contain",
                );
                self.ignored(text.help(format!("add the {noun} to the definitions, or remove this setting")));
            }
            self.scope(&kinds[usize::from(is_certain)], defined, used);
        }
        let is_fatal = usize::from(is_certain && broker.is_at_least(3, 13, 7) == Some(true));
        for vhost in by_vhost(&roots).into_values() {
            if !vhost.exchanges.is_empty() {
                self.scope(&FALLBACK, vhost.exchanges.clone(), vhost.fallbacks);
            }
            self.scope(&EXCHANGE[is_fatal], vhost.exchanges, vhost.bound_exchanges);
            self.scope(&QUEUE[is_fatal], vhost.queues, vhost.bound_queues);
        }
    }

    pub(super) fn scope(
        &mut self,
        kind: &'static NameKind,
        defined: Vec<Spanned<String>>,
        mut used: Vec<Spanned<String>>,
    ) {
        // Every vhost has the exchange without a name, and those with `amq.`.
        used.retain(|name| {
            !name.value.is_empty() && !name.value.starts_with("amq.") && !Dialect::NAMES.may_replace(&name.value)
        });
        if !used.is_empty() && !defined.iter().any(|name| Dialect::NAMES.may_replace(&name.value)) {
            self.builder.system.scopes.push(ScopeClaim { kind, defined, used });
        }
    }

    fn fields(&mut self, root: Json<'_>, at_boot: bool) {
        self.misspelt(root, &LISTS.map(|(list, ..)| list));
        for (list, required, optional) in LISTS {
            let known: Vec<&str> = required.split(' ').chain(optional.split_whitespace()).collect();
            for object in root.each(list).filter(|object| object.kind() == Kind::Object) {
                let is_needed = |key: &&str| match *key {
                    // The export of one vhost does not name it.
                    "vhost" => at_boot,
                    "tags" => object.get("administrator").is_none(),
                    _ => true,
                };
                if let Some(key) = required.split(' ').filter(is_needed).find(|key| object.get(key).is_none()) {
                    let near = object.entries().find(|entry| !known.contains(&entry.key.value));
                    let at = near.or_else(|| object.entries().next()).map_or(object.span(), |entry| entry.key.span);
                    let text = problem(format!("one of the {list} lacks the field \"{key}\""), at, "in this item");
                    self.refused(at_boot, text.note(FAILS).help("add the field"));
                    continue;
                }
                self.misspelt(object, &known);
                if let Some(arguments) = object.get("arguments").filter(|_| list == "queues") {
                    self.queue_arguments(arguments, at_boot);
                }
                if list == "users" {
                    self.password(object, at_boot);
                } else if let Some(kind) =
                    text(object, "destination_type").filter(|of| !among("exchange queue", &of.value))
                {
                    let text = problem("the destination of a binding is a queue or an exchange", kind.span, "neither");
                    self.refused(at_boot, text.note(FAILS).help("write `queue` or `exchange`"));
                }
            }
        }
    }

    fn misspelt(&mut self, object: Json<'_>, known: &[&str]) {
        let unknown = |key: &str| !known.contains(&key) && !key.starts_with(['_', '#', '/']);
        let absent: Vec<&str> = known.iter().copied().filter(|key| object.get(key).is_none()).collect();
        for key in object.entries().map(|entry| entry.key).filter(|key| unknown(key.value)) {
            if let Some(meant) = closest_within(key.value, absent.iter().copied(), 2) {
                let text = problem(format!("definitions have no key `{}`", key.value), key.span, "unknown");
                self.ignored(
                    text.note("RabbitMQ imports the definitions without it").help(format!("did you mean `{meant}`?")),
                );
            }
        }
    }

    fn queue_arguments(&mut self, arguments: Json<'_>, at_boot: bool) {
        const USUAL: [&str; 7] = [
            "x-dead-letter-exchange",
            "x-dead-letter-routing-key",
            "x-delivery-limit",
            "x-expires",
            "x-max-length",
            "x-message-ttl",
            "x-queue-type",
        ];
        self.misspelt(arguments, &USUAL);
        let Some(kind) = text(arguments, "x-queue-type") else { return };
        if let Some(meant) =
            closest_within(&kind.value, ["classic", "quorum", "stream"], 2).filter(|meant| *meant != kind.value)
        {
            let text = problem("RabbitMQ has no such type of queue", kind.span, "unknown");
            self.refused(at_boot, text.note(FAILS).help(format!("did you mean `{meant}`?")));
        }
    }

    fn password(&mut self, user: Json<'_>, at_boot: bool) {
        const HELP: &str = "write the output of `rabbitmqctl hash_password`, or use `password` in its place";
        let Some(hash) =
            text(user, "password_hash").filter(|of| !of.value.is_empty() && !Dialect::NAMES.may_replace(&of.value))
        else {
            return;
        };
        let algorithm = text(user, "hashing_algorithm");
        let fitting =
            || hash::ALGORITHMS.iter().filter(|(name, _)| algorithm.as_ref().is_none_or(|of| of.value == *name));
        if user.get("password").is_some() {
            let text = problem("a user has both `password` and `password_hash`", hash.span, "the second one");
            return self.refused(at_boot, text.note(FAILS).help("remove one of them"));
        }
        let Some(bytes) = hash::decode(&hash.value) else {
            let text = problem("`password_hash` is not Base64", hash.span, "not a hash");
            // Capitals alone are a placeholder.
            return self.refused(at_boot && hash.value.contains(char::is_lowercase), text.note(FAILS).help(HELP));
        };
        let text = match &algorithm {
            Some(name) if fitting().next().is_none() => {
                let Some(meant) = closest_within(&name.value, hash::ALGORITHMS.map(|(name, _)| name), 2) else {
                    return;
                };
                problem("RabbitMQ has no such hashing algorithm", name.span, "unknown")
                    .help(format!("did you mean `{meant}`?"))
            }
            _ if fitting().any(|(_, length)| *length == bytes.len()) => return,
            _ => problem(
                "`password_hash` does not have the length of a salted hash",
                hash.span,
                format!("{} bytes", bytes.len()),
            )
            .help(HELP),
        };
        self.ignored(text.note("the broker refuses every password of this user"));
    }
}

fn by_vhost<'j>(roots: &[Json<'j>]) -> BTreeMap<&'j str, Vhost> {
    const FALLBACKS: [&str; 3] = ["alternate-exchange", "dead-letter-exchange", "x-dead-letter-exchange"];
    let mut vhosts: BTreeMap<&str, Vhost> = BTreeMap::new();
    for list in ["bindings", "exchanges", "policies", "queues"] {
        for object in roots.iter().flat_map(|root| root.each(list)) {
            let vhost = vhosts.entry(object.get("vhost").map_or("/", Json::text)).or_default();
            match (list, object.get("destination_type").map(Json::text)) {
                ("exchanges", _) => vhost.exchanges.extend(text(object, "name")),
                ("queues", _) => vhost.queues.extend(text(object, "name")),
                (_, Some("queue")) => vhost.bound_queues.extend(text(object, "destination")),
                (_, Some("exchange")) => vhost.bound_exchanges.extend(text(object, "destination")),
                _ => {}
            }
            vhost.bound_exchanges.extend(text(object, "source"));
            if let Some(settings) =
                object.get("arguments").or_else(|| object.get("definition")).filter(|_| list != "bindings")
            {
                vhost.fallbacks.extend(FALLBACKS.iter().filter_map(|key| text(settings, key)));
            }
        }
    }
    vhosts
}
