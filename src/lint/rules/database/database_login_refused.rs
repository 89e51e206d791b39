use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use ipnet::IpNet;

use super::{clusters, error_if, running, upstream};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Spanned;
use crate::system::{DatabaseAddress, DatabaseMember, Engine};

/// A member of a database cannot log in to another one.
pub const RULE: Rule = Rule {
    name: "database-login-refused",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: true,
    page: include_str!("../../../../docs/rules/database-login-refused.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for cluster in clusters(context) {
        let has_failover = !running(&cluster, Engine::Sentinel).is_empty();
        let successors = if has_failover { running(&cluster, Engine::Redis) } else { Vec::new() };
        for member in &cluster {
            match member.engine {
                Engine::Redis | Engine::Sentinel => redis(member, upstream(context, member), &successors, sink),
                Engine::Mongo => mongo(member, &cluster, sink),
                Engine::Patroni => patroni(member, &cluster, sink),
                Engine::Etcd | Engine::Galera => {}
            }
        }
    }
}

/// A password that is known, empty if there is none. With ACLs, hacc does not know which one counts.
fn password<'a>(member: &'a DatabaseMember, key: &str) -> Option<Spanned<&'a str>> {
    let settings = &member.settings;
    let has_acl = ["aclfile", "masteruser", "sentinel.auth-user", "user"].iter().any(|of| settings.place(of).is_some());
    let near = ["requirepass", "masterauth", "replicaof", "sentinel.monitor"].iter().find_map(|of| settings.place(of));
    let none = settings.lacks(key).then(|| Spanned::new("", near.unwrap_or(member.name.span)));
    settings.get(key).or(none).filter(|_| !has_acl)
}

fn redis(member: &DatabaseMember, primary: Option<&DatabaseMember>, successors: &[&DatabaseMember], sink: &mut Sink) {
    let is_sentinel = member.engine == Engine::Sentinel;
    let key = if is_sentinel { "sentinel.auth-pass" } else { "masterauth" };
    let Some(sent) = password(member, key) else { return };
    let later = successors.iter().filter(|of| of.settings.is("replica-priority", "0").is_none()).map(|of| (*of, false));
    for (server, is_now) in primary.map(|of| (of, true)).into_iter().chain(later).filter(|of| of.0.name != member.name)
    {
        // Sentinel ignores a failed login to a server that needs none. A replica does not.
        let differs = |of: &Spanned<&str>| of.value != sent.value && !(is_sentinel && of.value.is_empty());
        let Some(wanted) = password(server, "requirepass").filter(differs) else { continue };
        let has = |text: &str, article: &'static str| if text.is_empty() { "no" } else { article };
        let when = if is_now || is_sentinel { "" } else { " after a failover" };
        sink.finding(format!("`{}` cannot log in to `{}`{when}", member.name.value, server.name.value))
            .level(error_if(is_now))
            .label(sent.span, format!("it has {} `{}`", has(sent.value, "this"), key.replace('.', " ")))
            .label(wanted.span, format!("`{}` has {} `requirepass`", server.name.value, has(wanted.value, "this")))
            .note(if is_sentinel {
                "Sentinel treats that server as down, so it cannot complete a failover"
            } else {
                "as a replica of that server, it gets no data"
            })
            .help_in_files(
                "use one password for `requirepass` and `masterauth` on all servers, and for `sentinel auth-pass`",
            )
            .emit();
        return;
    }
}

fn mongo(member: &DatabaseMember, cluster: &[&DatabaseMember], sink: &mut Sink) {
    let settings = &member.settings;
    let Some(set) = settings.place("replication.replsetname") else { return };
    if !["key", "security.keyfile", "security.clusterauthmode"].iter().all(|key| settings.lacks(key)) {
        return;
    }
    let is_strict = |of: &&&DatabaseMember| !of.settings.values.keys().any(|key| key.ends_with("transitiontoauth"));
    let mut others = cluster.iter().filter(is_strict).map(|of| &of.settings);
    let other = others.find_map(|of| of.place("security.keyfile").or(of.place("key")));
    let own = settings.on("security.authorization");
    // Older releases start without a key, and one member needs none.
    let login = own.or(settings.place("image.password")).filter(|_| cluster.len() > 1 || member.is_at_least(&[5]));
    let Some(reason) = login.or(other) else { return };
    sink.finding(format!("`{}` has no key for its replica set", member.name.value))
        .level(error_if(own.or(other).is_some()))
        .label(set, "a replica set without `keyFile`")
        .label(reason, "this turns access control on")
        .note(
            "with access control, members log in to each other with a key: without one, `mongod` exits or cannot join",
        )
        .help_in_files("give all members the same `--keyFile`")
        .emit();
}

/// Whether these lines of `pg_hba` may admit a connection over TCP. `ip`: its source; `None`: some other host.
fn admits(rules: &str, databases: &[&str], user: Option<&str>, ip: Option<IpAddr>) -> bool {
    let names = |list: &str, wanted: &str| list.split([',', '"']).any(|name| name == wanted);
    for line in rules.lines() {
        let words: Vec<&str> = line.split_whitespace().collect();
        let [kind, listed, users, net, ..] = words[..] else { continue };
        let net = net.parse::<IpNet>().ok();
        let has_database = databases.iter().any(|name| names(listed, name));
        let has_user = names(users, "all") || user.is_some_and(|name| names(users, name));
        let has_ip = net.zip(ip).map(|(net, ip)| net.contains(&ip));
        if words.contains(&"reject") {
            // The first line that matches decides.
            if kind == "host" && has_database && has_user && has_ip == Some(true) {
                return false;
            }
        } else if kind.starts_with("host")
            && (has_database || listed.contains(['/', '@']))
            && (has_user || user.is_none() || users.contains(['+', '/', '@']))
            && has_ip.unwrap_or_else(|| net.is_none_or(|net| !net.network().is_loopback()))
        {
            return true;
        }
    }
    false
}

/// The keys with lines of `pg_hba`, the strongest first. Only the last one keeps the lines of `initdb`.
const HBA_KEYS: [&str; 3] = ["postgresql.pg-hba", "bootstrap.dcs.postgresql.pg-hba", "bootstrap.pg-hba"];

/// A new cluster that has only the lines of `initdb`.
fn default_rules(member: &DatabaseMember, cluster: &[&DatabaseMember], sink: &mut Sink) {
    let scripts = [
        "bootstrap.method",
        "bootstrap.post-bootstrap",
        "bootstrap.post-init",
        "postgresql.config-dir",
        "postgresql.callbacks.on-start",
    ];
    let is_bare = |of: &&DatabaseMember| HBA_KEYS.iter().chain(&scripts).all(|key| of.settings.lacks(key));
    let is_first = cluster.len() > 1 && member.name == cluster[0].name;
    let user = member.settings.place("postgresql.authentication.replication.username");
    let is_remote = member.announced.iter().any(DatabaseAddress::is_routable);
    let Some(at) = user.filter(|_| is_first && is_remote && cluster.iter().all(is_bare)) else { return };
    sink.finding("no member of Patroni sets `pg_hba`")
        .level(Level::Warning)
        // On a machine, an operator often maintains the file.
        .confidence(if member.project.is_some() { Confidence::Likely } else { Confidence::Possible })
        .label(at, "this user connects from other hosts")
        .note("replicas get no data: by default, PostgreSQL admits only local connections")
        .help_in_files("add `host replication USER SUBNET scram-sha-256` and a line for clients to `bootstrap.pg_hba`")
        .emit();
}

/// Patroni connects to its own PostgreSQL at `localhost`, if that listens there.
fn own_login(member: &DatabaseMember, rules: Spanned<&str>, sink: &mut Sink) {
    let settings = &member.settings;
    let user = settings.get("postgresql.authentication.superuser.username").map(|of| of.value);
    let is_usual = !settings.is_open
        && !settings.values.keys().any(|key| key.ends_with(".use-unix-socket") || key.ends_with(".database"));
    let is_local = member.binds.iter().any(|of| ["*", "0.0.0.0", "127.0.0.1", "localhost"].contains(&of.host.as_str()));
    let sources = [IpAddr::from(Ipv4Addr::LOCALHOST), IpAddr::from(Ipv6Addr::LOCALHOST)];
    if is_usual
        && is_local
        && !sources.iter().any(|ip| admits(rules.value, &["all", "postgres", "sameuser"], user, Some(*ip)))
    {
        sink.finding("`pg_hba` does not let Patroni log in to its own PostgreSQL")
            .level(Level::Warning)
            .label(rules.span, "no `host` line admits the superuser from 127.0.0.1")
            .note("Patroni cannot create or monitor the database: these lines replace the default ones")
            .help_in_files("add `host all all 127.0.0.1/32 scram-sha-256`")
            .emit();
    }
}

fn patroni(member: &DatabaseMember, cluster: &[&DatabaseMember], sink: &mut Sink) {
    let settings = &member.settings;
    if settings.values.keys().any(|key| key.ends_with("hba-file")) {
        return;
    }
    let Some(key) = HBA_KEYS.into_iter().find(|key| settings.place(key).is_some()) else {
        return default_rules(member, cluster, sink);
    };
    let Some(rules) = settings.get(key).filter(|of| !of.value.contains("include")) else { return };
    if key != HBA_KEYS[2] {
        own_login(member, rules, sink);
    }
    let refused = cluster.iter().filter(|of| of.name != member.name).find(|other| {
        let Some(address) = other.announced.first().filter(|of| of.is_routable()) else { return false };
        let user = other.settings.get("postgresql.authentication.replication.username").map(|of| of.value);
        // The source address of a container need not be the announced one.
        !admits(rules.value, &["replication"], user, address.ip().filter(|_| other.project.is_none()))
    });
    let Some(other) = refused else { return };
    sink.finding(format!("`pg_hba` does not let `{}` replicate", other.name.value))
        .level(Level::Warning)
        .label(rules.span, "no `host replication` line has its user and address")
        .note("it gets no data from a primary with these rules: the database `all` does not include replication")
        .help_in_files("add `host replication USER SUBNET scram-sha-256`")
        .emit();
}
