//! `install` on a machine that is a folder: its commands are real, but for those that ask or change the system.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;
use std::process::Command;

use crate::common::site::{Said, Site, said};

/// Commands of the machine. Each service that runs, and each that starts with the machine, has a file below `state`.
const COMMANDS: &[(&str, &str)] = &[
    ("id", "echo 0"),
    ("ip", "echo '1: eth0 inet 192.168.10.11/24'"),
    (
        "dpkg-query",
        "case \"$*\" in *Version*haproxy*) echo 2.6.12-1 ;; *Version*) echo 3.10.8-1 ;; *) printf installed ;; esac",
    ),
    ("ss", "cat \"$ROOT/sockets\""),
    ("epmd", ":"),
    ("haproxy", ":"),
    ("keepalived", ":"),
    ("journalctl", ":"),
    ("rabbitmqctl", ":"),
    ("chown", "mkdir -p \"$ROOT/owners\"; printf '%s' \"$1\" >\"$ROOT/owners/$(basename \"$2\" .hacc-new)\""),
    ("stat", "printf '%s %s\\n' \"$(cat \"$ROOT/owners/$(basename \"$3\")\")\" \"$(/usr/bin/stat -c %a \"$3\")\""),
    (
        "systemctl",
        r#"echo "$*" >>"$ROOT/calls"
cd "$ROOT/state"
verb='' services=''
for word; do
    case $word in
        --*) ;;
        *) if [ -z "$verb" ]; then verb=$word; else services="$services ${word%.service}"; fi ;;
    esac
done
case $verb in
    is-active)
        [ -e "active$services" ] || { echo inactive; exit 3; }
        [ ! -s "active$services" ] || { case $* in --quiet*) ;; *) cat "active$services" ;; esac; exit 3; }
        case $* in --quiet*) ;; *) echo active ;; esac ;;
    is-enabled) [ -e "enabled$services" ] ;;
    stop) rm -f "active$services" ;;
    enable | disable | start | restart)
        for service in $services; do
            [ ! -e "broken $service" ] || [ "$verb" = disable ] || exit 1
            case "$verb $*" in enable*) : >"enabled $service" ;; disable*) rm -f "enabled $service" ;; esac
            case "$verb $*" in start* | restart* | enable*--now*) : >"active $service" ;; disable*--now*) rm -f "active $service" ;; esac
        done
        ;;
esac"#,
    ),
];

/// A machine on which nothing was installed.
struct Machine {
    site: Site,
}

impl Machine {
    fn new() -> Self {
        let site = Site::of(include_str!("../../examples/packages/topo.kdl"));
        for folder in ["bin", "root/run/systemd/system", "root/state", "root/etc", "root/var/lib"] {
            fs::create_dir_all(site.path(folder)).unwrap();
        }
        site.write("root/etc/os-release", "ID=debian\nVERSION_ID=12\n");
        site.write("root/etc/hosts", "127.0.0.1 localhost\n");
        for (name, script) in COMMANDS {
            site.write(&format!("bin/{name}"), &format!("#!/bin/sh\n{script}\n"));
            site.chmod(&format!("bin/{name}"), 0o755);
        }
        Self { site }
    }

    /// A path on the machine.
    fn path(&self, path: &str) -> PathBuf {
        self.site.path("root").join(path)
    }

    fn has(&self, path: &str) -> bool {
        self.path(path).exists()
    }

    /// Whether a service runs, and whether it starts with the machine.
    fn runs(&self, service: &str) -> (bool, bool) {
        (self.has(&format!("state/active {service}")), self.has(&format!("state/enabled {service}")))
    }

    /// Builds, and runs `install` in the folder of the host.
    fn install(&self, arguments: &[&str]) -> Said {
        self.site.build_irreversible();
        self.run(arguments)
    }

    /// Runs the `install` of the last build. Each path of the machine becomes one below its folder.
    fn run(&self, arguments: &[&str]) -> Said {
        let mut script = self.site.read("out/m1/install");
        for (from, to) in [
            ("\"/$", "\"$ROOT/$"),
            (" /run/", " $ROOT/run/"),
            (">/run/", ">$ROOT/run/"),
            ("$(\"$6\" ", "$(false "),
            ("=/var/", "=$ROOT/var/"),
            ("sync -f /etc /var/lib", "sync $ROOT"),
            ("/etc/hosts", "$ROOT/etc/hosts"),
            (" /etc/os-release", " $ROOT/etc/os-release"),
            ("PATH=/usr/sbin", "PATH=$ROOT/../bin:/usr/sbin"),
        ] {
            assert!(script.contains(from), "{from}");
            script = script.replace(from, to);
        }
        // Only with a VIP.
        script = script.replace("conf=/etc/", "conf=$ROOT/etc/").replace("\" /var/lib/hacc/", "\" $ROOT/var/lib/hacc/");
        script = script.replace("sync /var/", "sync $ROOT/var/");
        // The test must not write to the machine on which it runs.
        let code = script.lines().filter(|line| !line.trim_start().starts_with('#'));
        for line in code.filter(|line| !line.contains("import_definitions")) {
            let outside = ["/etc/", "/var/", "/run/"].iter().any(|top| {
                line.match_indices(top).any(|(at, _)| at == 0 || b" =>\"'".contains(&line.as_bytes()[at - 1]))
            });
            assert!(!outside, "{line}");
        }
        self.site.write("out/m1/install-here", &script);
        let mut command = Command::new("/bin/sh");
        command.arg(self.site.path("out/m1/install-here")).args(arguments).env("ROOT", self.path(""));
        command.env("HOME", self.path("home"));
        let said = said(&mut command);
        fs::remove_file(self.site.path("out/m1/install-here")).unwrap();
        said
    }
}

fn good(said: &Said) -> Vec<&str> {
    assert!(said.code == Some(0) && said.err.is_empty(), "{said:?}");
    said.out.lines().collect()
}

const HAPROXY: &str = "etc/haproxy/haproxy.cfg";
const DROP_IN: &str = "etc/systemd/system/haproxy.service.d/hacc.conf";

#[test]
fn a_component_that_left_the_topology_leaves_the_machine() {
    let machine = Machine::new();
    good(&machine.install(&[]));
    assert_eq!(good(&machine.run(&[])), ["nothing to change"]);
    assert_eq!((machine.runs("haproxy"), machine.runs("keepalived")), ((true, true), (true, true)));
    // One file of the user beside those of hacc, and one that the user changed.
    fs::write(machine.path("etc/haproxy/own.cfg"), "mine\n").unwrap();
    fs::write(machine.path("etc/keepalived/keepalived.conf"), "mine\n").unwrap();

    let text = machine.site.read("topo.kdl");
    machine.site.write("topo.kdl", text.split_once("haproxy \"lb\"").unwrap().0);
    let planned = machine.install(&["--check"]);
    let planned: Vec<&str> = good(&planned).iter().map(|line| line.strip_prefix("would ").unwrap()).collect();
    assert!(planned.contains(&"stop and disable haproxy, which left the topology"), "{planned:?}");
    assert!(machine.runs("haproxy").0 && machine.has(HAPROXY) && machine.has(DROP_IN));
    // The rest of the machine stays as it is while one node is installed.
    assert_eq!(good(&machine.run(&["mq1"])), ["nothing to change"]);

    assert_eq!(good(&machine.run(&[])), planned);
    assert_eq!((machine.runs("haproxy"), machine.runs("keepalived")), ((false, false), (false, false)));
    assert_eq!(machine.runs("rabbitmq-server"), (true, true));
    assert!(!machine.has(HAPROXY) && !machine.has("etc/systemd/system/haproxy.service.d"));
    assert!(!machine.has("usr/local/lib/hacc/leave-vips") && machine.has("usr/local/lib/hacc/rabbitmq-start"));
    assert!(machine.has("etc/haproxy/own.cfg") && machine.has("etc/keepalived/keepalived.conf"));
    assert!(planned.contains(&"keep /etc/keepalived/keepalived.conf: it was changed after install wrote it"));
    assert_eq!(good(&machine.run(&[])), ["nothing to change"]);
}

/// A balancer without a VIP has no keepalived: one that goes on would keep the address.
#[test]
fn a_service_that_a_node_no_longer_needs_stops() {
    let machine = Machine::new();
    good(&machine.install(&[]));
    machine.site.edit("    vip \"entry\" \"192.168.10.100\"\n", "");
    good(&machine.install(&["lb1"]));
    assert_eq!((machine.runs("haproxy"), machine.runs("keepalived")), ((true, true), (false, false)));
    assert!(machine.has(HAPROXY) && !machine.has("etc/keepalived/keepalived.conf"));
}

#[test]
fn files_that_install_did_not_write_stay() {
    let machine = Machine::new();
    let tree = machine.site.build();
    // The same text as hacc's, with its owner and mode.
    let own = &tree["m1/etc/haproxy/haproxy.cfg"];
    fs::create_dir_all(machine.path("etc/haproxy")).unwrap();
    fs::create_dir_all(machine.path("owners")).unwrap();
    fs::write(machine.path(HAPROXY), &own.text).unwrap();
    fs::set_permissions(machine.path(HAPROXY), fs::Permissions::from_mode(own.mode)).unwrap();
    fs::write(machine.path("owners/haproxy.cfg"), "root:root").unwrap();
    let first = machine.run(&["--take-over"]);
    assert!(!good(&first).iter().any(|line| line.contains("haproxy.cfg")), "{first:?}");
    good(&machine.run(&["--remove", "lb1"]));
    assert!(machine.has(HAPROXY) && !machine.has(DROP_IN));
}

/// The machine itself leaves the topology: its last folder still has all nodes.
#[test]
fn nodes_are_removed_by_name() {
    let machine = Machine::new();
    good(&machine.install(&[]));
    assert!(machine.site.read("root/etc/hosts").contains("192.168.10.12 mq2"));
    assert_eq!(machine.run(&["--remove"]).code, Some(64));
    let planned = machine.run(&["--check", "--remove", "mq1"]);
    assert!(good(&planned).contains(&"would stop and disable rabbitmq-server"), "{planned:?}");
    assert!(machine.runs("rabbitmq-server").0);
    good(&machine.run(&["--remove", "mq1"]));
    assert_eq!((machine.runs("rabbitmq-server"), machine.runs("haproxy")), ((false, false), (true, true)));
    assert!(!machine.has("var/lib/rabbitmq/.erlang.cookie") && machine.has(HAPROXY));
    assert_eq!(machine.site.read("root/etc/hosts"), "127.0.0.1 localhost\n");
    // A step that is done again, and a node that was never here.
    assert_eq!(good(&machine.run(&["--remove", "mq1", "mq9"])), ["nothing to change"]);
    assert_eq!(machine.run(&["mq9"]).code, Some(1));
}

/// What left the topology comes back with the old files, if what replaces it does not start.
#[test]
fn the_old_program_runs_again_if_the_new_one_does_not_start() {
    let machine = Machine::new();
    good(&machine.install(&[]));
    machine.site.edit("    vip \"entry\" \"192.168.10.100\"\n", "");
    machine.site.edit("port=5600", "port=5601");
    machine.site.write("root/state/broken haproxy", "");
    fs::remove_file(machine.path("state/active haproxy")).unwrap();
    let refused = machine.install(&["lb1"]);
    assert!(refused.code == Some(1) && refused.err.contains("the old ones are back"), "{refused:?}");
    assert_eq!(machine.runs("keepalived"), (true, true));
    assert!(machine.has("etc/keepalived/keepalived.conf"));
    assert!(fs::read_to_string(machine.path(HAPROXY)).unwrap().contains("127.0.0.1:5600"));
}

/// The files on a machine are those with which its services run.
#[test]
fn only_the_files_of_what_did_not_start_come_back() {
    let machine = Machine::new();
    good(&machine.install(&[]));
    let read = |path: &str| fs::read_to_string(machine.path(path)).unwrap();
    let (broker, balancer) = (read("etc/rabbitmq/rabbitmq.conf"), read(DROP_IN));
    machine.site.edit("memory=\"2GiB\"", "memory=\"3GiB\"");
    machine.site.edit("haproxy \"lb\"", "haproxy \"lb\" memory=\"1GiB\"");
    fs::write(machine.path("state/broken haproxy"), "").unwrap();
    let failed = machine.install(&[]);
    assert!(failed.code == Some(1) && failed.out.contains("restart rabbitmq-server"), "{failed:?}");
    assert_eq!(read(DROP_IN), balancer);
    assert_ne!(read("etc/rabbitmq/rabbitmq.conf"), broker);
}

#[test]
fn a_file_that_install_did_not_write_is_saved_once() {
    let machine = Machine::new();
    fs::create_dir_all(machine.path("etc/haproxy")).unwrap();
    fs::write(machine.path(HAPROXY), "mine\n").unwrap();
    good(&machine.install(&["--take-over"]));
    machine.site.edit("port=5600", "port=5601");
    good(&machine.install(&[]));
    assert_eq!(machine.site.read(&format!("root/var/lib/hacc/before/{HAPROXY}")), "mine\n");
    assert!(!machine.has("var/lib/hacc/needs"));
}

#[test]
fn the_names_of_the_brokers_return_after_a_boot_has_rewritten_hosts() {
    const CONF: &str = "etc/systemd/system/rabbitmq-server.service.d/hacc-hosts.conf";
    let machine = Machine::new();
    good(&machine.install(&[]));
    let read = |path: &str| fs::read_to_string(machine.path(path)).unwrap();
    let installed = read("etc/hosts");
    assert!(installed.contains("192.168.10.12 mq2\n"));
    let script = read(read(CONF).split_once("ExecStartPre=+/").unwrap().1.trim());
    let script = script.replace("/etc/", "$ROOT/etc/").replace("/var/", "$ROOT/var/");
    machine.site.write("root/etc/hosts", "127.0.1.1 mq1\n");
    for _ in 0..2 {
        good(&said(Command::new("/bin/sh").args(["-c", &script]).env("ROOT", machine.path(""))));
        assert_eq!(read("etc/hosts"), installed.replace("127.0.0.1 localhost", "127.0.1.1 mq1"));
    }

    // A broker that runs gets the drop-in without a restart.
    for path in [CONF, "calls"] {
        fs::remove_file(machine.path(path)).unwrap();
    }
    assert_eq!(good(&machine.run(&[])), [format!("create /{CONF}")]);
    assert!(read("calls").contains("daemon-reload"));
    good(&machine.run(&["--remove", "mq1"]));
    assert!(!machine.has(CONF) && !machine.has("var/lib/hacc/hosts"));
}

#[test]
fn install_shows_why_a_broker_does_not_start() {
    let machine = Machine::new();
    good(&machine.install(&[]));
    fs::create_dir_all(machine.path("var/log/rabbitmq")).unwrap();
    let log = "/var/log/rabbitmq/rabbitmq-server.error.log";
    machine.site.write(&format!("root{log}"), "BOOT FAILED\n");
    machine.site.write("root/state/broken rabbitmq-server", "");
    machine.site.write("root/etc/rabbitmq/rabbitmq.conf", "older\n");
    let restarted = machine.run(&[]);
    fs::remove_file(machine.path("state/active rabbitmq-server")).unwrap();
    for said in [restarted, machine.run(&["--healthy", "mq1"])] {
        assert!(said.code == Some(1) && said.err.contains("BOOT FAILED"), "{said:?}");
    }
    assert!(machine.site.read("out/m1/README.txt").contains(log));
}

#[test]
fn services_of_others_are_refused_until_they_are_taken_over() {
    for (path, text, owner) in [
        ("state/active rabbitmq-server", "", "rabbitmq-server runs, and hacc did not install it"),
        ("state/active keepalived", "", "keepalived runs"),
        ("state/active keepalived", "deactivating", "keepalived runs"),
        ("sockets", "LISTEN 0 9 *:8081 *:* cgroup:/system.slice/haproxy.service\n", "haproxy runs with the ports 8081"),
        ("var/lib/rabbitmq/mnesia/rabbit@m1/schema.DAT", "", "rabbitmq-server has data in"),
        (HAPROXY, "listen billing\n", "haproxy is configured in"),
        ("var/lib/hacc/installed", "live lb1 service haproxy\n", "haproxy belongs to the topology `live`"),
    ] {
        let machine = Machine::new();
        machine.site.write("root/state/active haproxy", "");
        good(&machine.install(&["--check"]));
        fs::create_dir_all(machine.path(path).parent().unwrap()).unwrap();
        fs::write(machine.path(path), text).unwrap();
        let refused = machine.run(&[]);
        assert!(refused.code == Some(1) && refused.err.contains(owner) && refused.out.is_empty(), "{refused:?}");
        assert_eq!(good(&machine.run(&["--remove", "lb1", "mq1"])), ["nothing to change"]);
        assert!(machine.has(path) && !machine.has(DROP_IN));
        good(&machine.run(&["--take-over"]));
        assert_eq!(good(&machine.run(&[])), ["nothing to change"]);
    }
}

#[test]
fn a_removal_waits_for_a_service_that_an_interrupted_run_has_begun_to_stop() {
    let machine = Machine::new();
    good(&machine.install(&[]));
    machine.site.write("root/state/active haproxy", "deactivating");
    fs::remove_file(machine.path("state/enabled haproxy")).unwrap();
    good(&machine.run(&["--remove", "lb1"]));
    assert_eq!(machine.runs("haproxy"), (false, false));
}

#[test]
fn the_data_of_a_removed_broker_stay_those_of_its_topology() {
    let machine = Machine::new();
    good(&machine.install(&[]));
    fs::create_dir_all(machine.path("var/lib/rabbitmq/mnesia/rabbit@mq1")).unwrap();
    good(&machine.run(&["--remove", "mq1", "lb1"]));
    machine.site.edit("\"mq1\"", "\"mq9\"");
    good(&machine.install(&["--check"]));
    machine.site.edit("\"mq9\"", "\"mq1\"");
    machine.site.write("root/var/lib/hacc/last/rabbitmq-server", "live\n");
    let refused = machine.install(&[]);
    assert!(refused.err.contains("has data of the topology `live`"), "{refused:?}");
}

#[test]
fn an_import_is_repeated_until_all_brokers_run() {
    let machine = Machine::new();
    good(&machine.install(&[]));
    machine.site.write("root/etc/rabbitmq/definitions.json", "{}");
    machine.site.write("bin/rabbitmqctl", "#!/bin/sh\necho false\n");
    assert!(machine.run(&[]).out.contains("the import has skipped"));
    machine.site.write("bin/rabbitmqctl", "#!/bin/sh\necho true\n");
    assert_eq!(good(&machine.run(&[])), ["import the definitions, for the whole cluster"]);
    assert_eq!(good(&machine.run(&[])), ["nothing to change"]);
}

#[test]
fn a_takeover_leaves_a_way_back() {
    let machine = Machine::new();
    for folder in ["etc/haproxy", "var/lib/rabbitmq/mnesia/rabbit@mq1"] {
        fs::create_dir_all(machine.path(folder)).unwrap();
    }
    for path in [HAPROXY, "state/enabled rabbitmq-server", "state/enabled haproxy", "state/broken haproxy"] {
        fs::write(machine.path(path), "mine\n").unwrap();
    }
    assert!(machine.install(&["mq1"]).err.contains("has data in"));
    let failed = machine.run(&["--take-over"]);
    let archive = failed.out.lines().find_map(|line| line.split_once("rabbit@mq1 as ")).unwrap().1;
    assert!(failed.err.contains("the old ones are back") && fs::metadata(archive).is_ok(), "{failed:?}");
    assert!(machine.run(&[]).err.contains("haproxy is configured in"));
}
