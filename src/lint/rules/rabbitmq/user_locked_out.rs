use std::collections::BTreeMap;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::lint::brokers::{Cluster, release};
use crate::lint::members::few;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_has;
use crate::system::{Component, Form, Id, System, UserClaim, VhostClaim};
use crate::values::Permission;

/// A cluster, a virtual host or a user for whom the brokers refuse every client.
pub const RULE: Rule = Rule {
    name: "user-locked-out",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/user-locked-out.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut users: BTreeMap<Id<Component>, Vec<&UserClaim>> = BTreeMap::new();
    for claim in system.users.values() {
        users.entry(claim.cluster).or_default().push(claim);
    }
    let mut vhosts: BTreeMap<Id<Component>, Vec<&VhostClaim>> = BTreeMap::new();
    for claim in system.vhosts.values() {
        vhosts.entry(claim.cluster).or_default().push(claim);
    }
    let elsewhere = users_elsewhere(context);
    // A template of the user may add more users.
    let templates = context.system.templates.is_some();
    for cluster in context.broker_clusters() {
        if let Some(what) = elsewhere.get(&cluster.id) {
            if *what == Elsewhere::Users && !templates && !vhosts.contains_key(&cluster.id) {
                no_vhost(cluster, sink);
            }
            continue;
        }
        let users = users.remove(&cluster.id).unwrap_or_default();
        // An operator can have added by hand what files lack.
        if system.form == Form::Files && users.is_empty() {
            continue;
        }
        let allows = |permission: &Permission| system.form == Form::Files || allows(permission);
        if users.iter().any(|user| user.permission.as_ref().is_some_and(allows)) {
            some_locked_out(system, &users, &vhosts.remove(&cluster.id).unwrap_or_default(), sink);
        } else if !templates && users.is_empty() {
            no_user(system, cluster, sink);
        } else if !templates {
            no_permission(cluster, &users, sink);
        }
    }
}

fn no_user(system: &System, cluster: &Cluster<'_>, sink: &mut Sink) {
    let seeds =
        release(system, cluster.id).is_some_and(|(version, _)| rabbitmq_has("guest-beside-definitions", version));
    sink.finding(format!("no client can log in to `{}`", cluster.name))
        .confidence(Confidence::Likely)
        .label(cluster.span, "no user is declared")
        .note(if seeds {
            "the brokers refuse every login but that of `guest`, which this release accepts only from inside a \
             broker's container"
        } else {
            "the brokers refuse every login: because hacc loads definitions, RabbitMQ creates neither `guest` nor the \
             vhost `/`"
        })
        .help(format!(
            "write `vhost \"/\" {{ {USER}; }}`; for users of LDAP, OAuth or HTTP write `set \"auth_backends.1\" …`, \
             the plugin and `vhost \"/\"`; if you add users by hand, allow it"
        ))
        .emit();
}

/// Whether a permission allows anything: `""` matches no name.
fn allows(permission: &Permission) -> bool {
    [&permission.configure, &permission.write, &permission.read].iter().any(|names| !names.value.is_empty())
}

const USER: &str = "user \"app\" password=\"SECRET\" configure=\".*\" write=\".*\" read=\".*\"";

fn no_permission(cluster: &Cluster<'_>, users: &[&UserClaim], sink: &mut Sink) {
    let administrator = users.iter().any(|user| tags(user).any(|tag| tag == "administrator"));
    let mut seen = FxHashSet::default();
    let named: Vec<_> = users.iter().filter(|user| seen.insert(user.name.value.as_str())).collect();
    let empty = users.iter().any(|user| user.permission.is_some());
    let label = if empty { "configure=, write= and read= allow no name" } else { "no permission in any vhost" };
    sink.finding(format!("no client can use `{}`: none of its users has a permission", cluster.name))
        // An administrator can add users and permissions later.
        .level(if administrator { Level::Advice } else { Level::Warning })
        .confidence(Confidence::Likely)
        .labels(few(named.iter().map(|user| (user.name.span, label.to_owned()))))
        .note(if empty {
            "clients can connect, but the brokers refuse everything else: `access to queue refused`"
        } else {
            "the brokers refuse the connection, although the password is correct: `access to vhost refused`"
        })
        .help(format!(
            "write a user with permissions into a vhost: `vhost \"/\" {{ {USER}; }}`; if you add permissions by hand, \
             allow it"
        ))
        .help_in_files("add the permissions of a user in a vhost")
        .emit();
}

/// Users without permissions, and virtual hosts that no user can open, in a cluster that others can use.
fn some_locked_out(system: &System, users: &[&UserClaim], vhosts: &[&VhostClaim], sink: &mut Sink) {
    let may = |user: &&&UserClaim| user.permission.is_some() || tags(user).next().is_some();
    let able: FxHashSet<&str> = users.iter().filter(may).map(|user| user.name.value.as_str()).collect();
    let mut seen = FxHashSet::default();
    for user in
        users.iter().filter(|user| !able.contains(user.name.value.as_str()) && seen.insert(user.name.value.as_str()))
    {
        sink.finding(format!("user `{}` has no permissions", user.name.value))
            .confidence(Confidence::Likely)
            .label(user.name.span, "no permission in any vhost, and no tag")
            .note("the brokers refuse the connection, although the password is correct: `access to vhost refused`")
            .help("write the user inside a vhost with configure=, write= and read=; or give it tags=\"monitoring\"")
            .help_in_files("add its permissions in a vhost, or the tag `monitoring`")
            .emit();
    }
    let open: FxHashSet<&str> = users
        .iter()
        .filter(|user| user.permission.is_some())
        .filter_map(|user| Some(system.vhost(user.vhost?)))
        .collect();
    // RabbitMQ creates `/` itself, and exports it also if no program needs it.
    let is_meant =
        |vhost: &VhostClaim| system.form == Form::Topology || vhost.name.span.is_some() && vhost.name.value != "/";
    for vhost in vhosts.iter().filter(|vhost| is_meant(vhost) && !open.contains(vhost.name.value.as_str())) {
        sink.finding(format!("no user can open vhost `{}`", vhost.name.value))
            .level(Level::Advice)
            .confidence(Confidence::Likely)
            .label(vhost.name.span, "no user with permissions is declared in it")
            .note("the brokers refuse every client that opens it, until an operator adds permissions by hand")
            .help("write a user inside it with configure=, write= and read=")
            .help_in_files("add the permissions of a user in it")
            .emit();
    }
}

fn tags(user: &UserClaim) -> impl Iterator<Item = &str> {
    user.tags.known().map_or("", String::as_str).split(',').map(str::trim).filter(|tag| !tag.is_empty())
}

fn no_vhost(cluster: &Cluster<'_>, sink: &mut Sink) {
    sink.finding(format!("`{}` has no vhost that a client can open", cluster.name))
        .confidence(Confidence::Likely)
        .label(cluster.span, "no vhost is declared")
        .note(
            "the brokers refuse every client, with any authentication backend: because hacc loads definitions, \
             RabbitMQ does not create the vhost `/`",
        )
        .help("write `vhost \"/\"`; if you add vhosts by hand, allow it")
        .emit();
}

/// What may come from somewhere else than the topology.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Elsewhere {
    /// Users and their permissions.
    Users,
    /// Everything that definitions have.
    Definitions,
}

/// Clusters whose users or permissions may come from somewhere else than the topology.
fn users_elsewhere(context: &Context<'_>) -> FxHashMap<Id<Component>, Elsewhere> {
    let (system, settings) = (context.system, context.settings());
    // Files can name the backend in `advanced.config`. A broker of a topology asks only those of `auth_backends`.
    let plugins = system
        .plugins
        .values()
        .filter(|plugin| system.form == Form::Files && plugin.name.value.starts_with("rabbitmq_auth_backend_"));
    let mut elsewhere: FxHashMap<Id<Component>, Elsewhere> =
        plugins.map(|plugin| (plugin.cluster, Elsewhere::Users)).collect();
    for claim in system.settings.values() {
        let (key, value) = (claim.key.value.as_str(), claim.value.value.line());
        // Before 3.8.6, the first start creates the default user, with or without definitions.
        let guest = || {
            release(system, claim.cluster).is_some_and(|(version, _)| rabbitmq_has("guest-beside-definitions", version))
        };
        let others = match key {
            // The definitions are claims too, if the folder has their file.
            _ if system.form == Form::Files && !key.starts_with("auth_backends.") => false,
            "load_definitions" | "management.load_definitions" => true,
            "default_user" | "loopback_users.guest" | "loopback_users" => guest() && value != "true",
            _ if key.starts_with("auth_backends.") => is_other_backend(&value),
            // RabbitMQ creates these with each vhost.
            _ => {
                key.starts_with("definitions.") && key != "definitions.skip_if_unchanged"
                    || key.starts_with("default_users.")
            }
        };
        if others && settings.get(claim.cluster, key).is_some_and(|counts| std::ptr::eq(counts, claim)) {
            let what = if key.starts_with("auth_backends.") { Elsewhere::Users } else { Elsewhere::Definitions };
            let known = elsewhere.entry(claim.cluster).or_insert(what);
            *known = what.max(*known);
        }
    }
    elsewhere
}

/// Whether the value of `auth_backends.N` names a backend that knows other users: a short name of `rabbit.schema`, or a module.
fn is_other_backend(value: &str) -> bool {
    let short = matches!(value, "amqp" | "cache" | "dummy" | "http" | "ldap" | "oauth" | "oauth2");
    short || value.contains('_') && value != "rabbit_auth_backend_internal"
}
