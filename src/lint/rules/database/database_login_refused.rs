use ipnet::IpNet;

use super::{clusters, error_if, running, upstream};
use crate::lint::{Check, Context, Level, Rule, Sink};
use crate::source::Spanned;
use crate::system::{DatabaseMember, Engine};

/// A member of a database cannot log in to another one.
pub const RULE: Rule = Rule {
    name: "database-login-refused",
    level: Level::Error,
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

fn patroni(member: &DatabaseMember, cluster: &[&DatabaseMember], sink: &mut Sink) {
    let settings = &member.settings;
    let mut keys = ["postgresql.pg-hba", "bootstrap.dcs.postgresql.pg-hba", "bootstrap.pg-hba"].into_iter();
    let Some(rules) = keys.find(|key| settings.place(key).is_some()).and_then(|key| settings.get(key)) else { return };
    if rules.value.contains("include") || settings.values.keys().any(|key| key.ends_with("hba-file")) {
        return;
    }
    let lines: Vec<Vec<&str>> = rules.value.lines().map(|line| line.split_whitespace().collect()).collect();
    let refused = cluster.iter().filter(|of| of.name != member.name).find(|other| {
        let Some(address) = other.announced.first().filter(|of| of.is_routable()) else { return false };
        let user = other.settings.get("postgresql.authentication.replication.username");
        // The source address of a container need not be the announced one.
        let ip = address.ip().filter(|_| other.project.is_none());
        let covers = |net: IpNet| ip.map_or(!net.network().is_loopback(), |ip| net.contains(&ip));
        !lines.iter().any(|words| {
            matches!(words[..], [kind, databases, users, net, ..] if kind.starts_with("host") && !words.contains(&"reject")
                && (databases.contains("replication") || databases.contains('@'))
                && (users == "all" || users.contains(['+', '/', '@']) || user.is_none_or(|of| users.split([',', '"']).any(|name| name == of.value)))
                && net.parse::<IpNet>().ok().is_none_or(covers))
        })
    });
    let Some(other) = refused else { return };
    sink.finding(format!("`pg_hba` does not let `{}` replicate", other.name.value))
        .level(Level::Warning)
        .label(rules.span, "no `host replication` line has its user and address")
        .note("it gets no data from a primary with these rules: the database `all` does not include replication")
        .help_in_files("add `host replication USER SUBNET scram-sha-256`")
        .emit();
}
