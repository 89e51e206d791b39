//! Pairs of keepalived and HAProxy in files that people wrote: checks, weights, delays and addresses.

use camino::Utf8PathBuf;
use hacc::check::lint_mapped;
use hacc::derive::Derived;
use hacc::prove::{Fault, Proof};
use hacc::source::SourceMap;
use hacc::values::FailureKind;
use hacc::world::Memory;

use super::{answer, told};

const HAPROXY: &str = "defaults\n mode tcp\n timeout connect 2s\n timeout client 3h\n timeout server 3h\n";

/// What differs from a pair with the priorities 110 and 100, whose HAProxy listens on every address.
#[derive(Clone, Copy)]
struct Pair<'a> {
    /// The body of each `vrrp_script`.
    scripts: &'a [&'a str],
    /// More lines of the instance.
    instance: &'a str,
    vips: &'a str,
    /// The `bind` of each `listen`, on each machine.
    binds: [&'a [&'a str]; 2],
}

const ASKS: &str = "script \"/usr/bin/curl -sf http://127.0.0.1:8404/\"";
const PAIR: Pair<'static> = Pair { scripts: &[ASKS], instance: "", vips: "10.0.0.100", binds: [&[":5672"]; 2] };

impl Pair<'_> {
    fn proof(self) -> Proof {
        let mut world = Memory::new();
        for (n, binds) in self.binds.into_iter().enumerate() {
            let scripts = self.scripts.iter().enumerate();
            let defined: Vec<String> =
                scripts.clone().map(|(n, body)| format!("vrrp_script s{n} {{\n{body}\n}}\n")).collect();
            let tracked: Vec<String> = scripts.map(|(n, _)| format!("s{n}\n")).collect();
            let keepalived = format!(
                "{}vrrp_instance v {{\ninterface eth0\nvirtual_router_id 51\npriority {}\n{}\n\
                 virtual_ipaddress {{\n{}\n}}\ntrack_script {{\n{}}}\n}}\n",
                defined.concat(),
                110 - 10 * n,
                self.instance,
                self.vips,
                tracked.concat()
            );
            let listen = |(n, bind)| format!("listen l{n}\n bind {bind}\n server a 10.0.0.21:5672 check\n");
            let listens: Vec<String> = binds.iter().enumerate().map(listen).collect();
            world = world.file(format!("c/lb{n}/keepalived.conf"), keepalived);
            world = world.file(format!("c/lb{n}/haproxy.cfg"), format!("{HAPROXY}{}", listens.concat()));
        }
        let (read, _) = lint_mapped(&world, &[Utf8PathBuf::from("c")], &[], &mut SourceMap::new());
        let derived = Derived::of(&read.system);
        answer(&(read.system, derived), 1, Some(FailureKind::Process))
    }
}

/// The longest wait after this fault of a balancer, in milliseconds; `None`: the VIP stays.
fn wait(proof: &Proof, fault: Fault) -> Option<u64> {
    let cases = proof.entries[0].cases.iter().filter(|case| case.fault == fault);
    let waits: Option<Vec<u64>> = cases.map(|case| Some(case.downtime?.worst)).collect();
    Some(waits?.into_iter().max().expect("the fault is tried"))
}

#[test]
fn a_check_notices_what_its_command_can_see() {
    let finds = "script \"/usr/bin/killall -0 haproxy\"";
    for (scripts, end, hang, story) in [
        (&[ASKS][..], true, true, ""),
        (&["script \"/etc/keepalived/check.sh\""], true, true, ""),
        (&[finds, ASKS], true, true, ""),
        (&[ASKS, finds], true, true, ""),
        (&[finds], true, false, "only looks for the process"),
        (&["script \"/usr/bin/killall -0 haproxy\"\nweight -11"], true, false, "only looks for the process"),
        (&["script \"pkill -0 haproxy\""], true, false, "only looks for the process"),
        (&["script \"/bin/sh -c 'pidof haproxy'\""], true, false, "only looks for the process"),
        (&["script \"nc -z localhost 5672\""], true, false, "or its port"),
        (&["script \"/usr/bin/killall -0 sshd\""], false, false, "does not check HAProxy"),
        (&["script \"nc -vz localhost 5672\""], true, false, "or its port"),
        (&["script \"socat /dev/null TCP:127.0.0.1:5672\""], true, false, "or its port"),
        (&["script \"sudo -u root killall -0 haproxy\""], true, false, "only looks for the process"),
        (&["script \"/usr/bin/killall -0 nginx\""], false, false, "does not check HAProxy"),
        (&["script \"/bin/true\""], false, false, "does not check HAProxy"),
        (&["script \"curl http://localhost/\"\nweight -60 reverse"], false, false, "with `reverse`"),
    ] {
        let proof = Pair { scripts, ..PAIR }.proof();
        let moves = [Fault::Exits, Fault::Hangs].map(|fault| wait(&proof, fault).is_some());
        assert_eq!(moves, [end, hang], "{scripts:?}");
        let said = proof.entries[0].breaking.first().map(told).unwrap_or_default();
        assert!(said.contains(story) && said.is_empty() == story.is_empty(), "{scripts:?}: {said}");
    }
}

#[test]
fn a_weight_waits_for_the_delay_of_the_next_member_and_a_fault_does_not() {
    let weighs = format!("{ASKS}\nweight -60");
    let waits =
        |script: &str, instance| wait(&Pair { scripts: &[script], instance, ..PAIR }.proof(), Fault::Exits).unwrap();
    assert_eq!(waits(&weighs, "preempt_delay 300"), waits(&weighs, "") + 300_000);
    assert_eq!(waits(&weighs, "preempt_delay 300\nstate MASTER"), waits(&weighs, ""));
    assert_eq!(waits(ASKS, "preempt_delay 300"), waits(ASKS, ""));
}

#[test]
fn a_port_counts_only_on_the_address_that_it_is_bound_to() {
    let local = Pair { binds: [&["127.0.0.1:5672"]; 2], ..PAIR }.proof();
    assert_eq!(local.entries[0].survives(1), None);
    assert!(
        told(&local.entries[0].breaking[0]).contains("`lb0` holds the VIP, but does not listen on 10.0.0.100:5672")
    );
    let second = Pair { binds: [&[":5672"], &["10.0.0.12:5672"]], ..PAIR }.proof();
    assert_eq!(second.entries[0].survives(1), Some(0));
    assert!(told(&second.entries[0].breaking[0]).contains("`lb1` holds the VIP, but does not listen"));
    let binds = [&["10.0.0.100:5672", "10.0.0.101:80"][..]; 2];
    let two = Pair { binds, vips: "10.0.0.100\n10.0.0.101", ..PAIR }.proof();
    let entries: Vec<_> = two.entries.iter().map(|of| (of.entry.addresses[0].as_str(), of.survives(1))).collect();
    assert_eq!(entries, [("10.0.0.100:5672", Some(1)), ("10.0.0.101:80", Some(1))]);
}
