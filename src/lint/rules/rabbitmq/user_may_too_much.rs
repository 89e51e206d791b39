use rustc_hash::{FxHashMap, FxHashSet};

use crate::lint::patterns::Names;
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::UserClaim;

/// A user with more rights than an application needs.
pub const RULE: Rule = Rule {
    name: "user-may-too-much",
    level: Level::Warning,
    category: Category::Hygiene,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/user-may-too-much.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let with_permission = || system.users.values().filter(|claim| claim.permission.is_some());
    let applications: FxHashSet<_> =
        with_permission().map(|claim| (claim.cluster, claim.name.value.as_str())).collect();
    let vhost = |claim: &UserClaim| claim.vhost.map(|id| system.vhost(id));
    // The users of each vhost.
    let mut shared: FxHashMap<_, FxHashSet<&str>> = FxHashMap::default();
    for claim in with_permission() {
        shared.entry((claim.cluster, vhost(claim))).or_default().insert(&claim.name.value);
    }
    // RabbitMQ's own first user has all permissions, which no file writes.
    let by_default =
        |claim: &&UserClaim| claim.permission.as_ref().is_some_and(|permission| !permission.configure.span.is_some());
    for claim in system.users.values().filter(|claim| !by_default(claim)) {
        let name = &claim.name.value;
        let tags = claim.tags.known().map_or("", String::as_str);
        let administrator = tags.split(',').any(|tag| tag.trim() == "administrator");
        if administrator && claim.tags.is_written() && applications.contains(&(claim.cluster, name.as_str())) {
            sink.finding(format!("user `{name}` works with queues and administers the cluster"))
                .confidence(Confidence::Possible)
                .label(claim.tags.span(), "can delete every vhost, and read every message")
                .note("anyone who takes over the application, or reads its configuration, controls the cluster")
                .help("leave the tag out, and declare a separate user for operators")
                .help_in_files("leave the tag out, and create a separate user for operators")
                .fix((tags.trim() == "administrator" && claim.tags.is_written()).then(|| Fix {
                    title: "remove the tag".to_owned(),
                    safe: false,
                    edits: vec![(claim.tags.span(), "\"\"".to_owned())],
                }))
                .emit();
        }
        let Some(permission) = &claim.permission else { continue };
        let alone = shared.get(&(claim.cluster, vhost(claim))).is_none_or(|users| users.len() < 2);
        let all = [&permission.configure, &permission.write, &permission.read];
        let everything = all
            .iter()
            .all(|pattern| Names::of(&pattern.value) == Names::Prefix(String::new()) && !pattern.value.is_empty());
        if everything && alone {
            continue;
        }
        if everything {
            sink.finding(format!("user `{name}` has full access to every queue of its vhost"))
                .confidence(Confidence::Possible)
                .labels(all.iter().map(|pattern| (pattern.span, "every name".to_owned())))
                .note("a faulty application can delete and read the queues of all others in the vhost")
                .help(
                    "write a pattern for its own queues, such as configure=\"^shop\\\\.\"; or give each application \
                     its own vhost",
                )
                .help_in_files("write a pattern for its own queues, or give each application its own vhost")
                .emit();
            continue;
        }
        for pattern in all {
            let plain =
                !pattern.value.is_empty() && !pattern.value.starts_with(['^', '(', '.']) && pattern.value != "$";
            if !plain || pattern.value.ends_with('$') {
                continue;
            }
            sink.finding(format!("a permission of `{name}` matches anywhere in a name"))
                .confidence(Confidence::Possible)
                .label(pattern.span, "no ^ at the beginning")
                .note(format!("`{0}` also matches `other-{0}`, which may belong to another application", pattern.value))
                .help(format!("write \"^{}\"", pattern.value))
                .help_in_files(format!("write `^{}`", pattern.value))
                .emit();
        }
    }
}
