//! Files that a program loads are read or listed, whatever their name.

use hacc::source::SourceMap;
use hacc::world::Memory;

/// The kind as which a file is read, or why it is not checked.
fn taken(root: &str, (path, text): (&str, &str), service: &str) -> String {
    let world = Memory::new().file(path, text).file("compose.yaml", format!("services:\n  one: {{{service}}}\n"));
    let read = hacc::readers::read(&world, &[root.into()], &[], &mut SourceMap::new());
    let kind = read.folder.files.iter().find(|file| file.path == path).map(|file| file.kind.name.to_owned());
    let reason = || Some(format!("{:?}", read.unchecked().into_iter().find(|one| one.path == path)?.reason));
    kind.or_else(reason).unwrap_or_default()
}

#[test]
fn a_mount_or_a_command_tells_what_a_file_is() {
    for (image, command, target, expected) in [
        ("hashicorp/consul", "agent", "/consul/config/a.json", "consul"),
        ("hashicorp/consul", "agent -config-dir=/srv", "/srv/a.json", "consul"),
        ("hashicorp/consul", "agent -config-dir=/srv", "/srv/a.pem", ""),
        ("haproxy", "-W -f /srv/a", "/srv/a", "haproxy"),
        ("haproxy", "tail -f /srv/a", "/srv/a", ""),
        ("app", "sh -c 'nginx -c /srv/a'", "/srv/a", "nginx"),
        ("app", "sh -c 'nginx; sh -c /srv/a'", "/srv/a", ""),
        ("redis", "redis-server /srv/a", "/srv/a", "redis"),
        ("redis", "redis-server /srv/a --sentinel", "/srv/a", "sentinel"),
        ("mongo", "mongosh --host mongo -f /srv/a", "/srv/a", ""),
        ("rabbitmq", "rabbitmq-server", "/etc/rabbitmq/a.json", "Partial"),
    ] {
        let service = format!("image: {image}, command: \"{command}\", volumes: ['./own:{target}']");
        assert_eq!(taken(".", ("own", "{}\n"), &service), expected, "{command} {target}");
    }
}

#[test]
fn a_loaded_file_outside_of_the_named_paths_is_listed() {
    let service = "image: haproxy, volumes: ['./lb.cfg:/usr/local/etc/haproxy/haproxy.cfg']";
    assert_eq!(taken("compose.yaml", ("lb.cfg", "global\n"), service), "Ignored");
}

#[test]
fn the_files_of_databases_can_have_any_name() {
    const GALERA: &str = "[mysqld]\nwsrep_on = ON\n";
    const ETCD: &str = "ETCD_NAME=a\nETCD_INITIAL_CLUSTER=a=http://10.0.0.1:2380\n";
    const SET: &str = "rs.initiate({_id: 'a', members: []})\n";
    for (path, text, service, expected) in [
        ("db1/cluster.txt", GALERA, "", "galera"),
        ("db1/steps.txt", &format!("Now write this:\n{GALERA}"), "", ""),
        ("kv1/member.env", ETCD, "", "etcd"),
        ("member.env", ETCD, "env_file: member.env", ""),
        ("cache.cfg", "port 6379\nappendonly yes\n", "", "redis"),
        ("watch.cfg", "sentinel monitor a 10.0.0.1 6379 2\n", "", "sentinel"),
        ("redis.conf", "requirepass a<%b\n", "", "redis"),
        ("redis.conf", "requirepass <%= b %>\n", "", "Embedded"),
        ("first.js", SET, "command: mongosh /first.js", "mongosh"),
        ("first.js", "print(1)\n", "command: mongosh /first.js", ""),
    ] {
        assert_eq!(taken(".", (path, text), &format!("image: app, {service}")), expected, "{path}: {text}");
    }
}
