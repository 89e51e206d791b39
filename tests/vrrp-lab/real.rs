//! Runs a case with the real keepalived: each member in a network namespace of its own, joined by a bridge.
//!
//! Everything is in the namespaces that `tests/vrrp-lab/run` makes, and ends with them.

use std::io::{BufRead as _, BufReader, Write as _};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};
use std::{fs, thread};

use super::case::{Case, NAMES, Part, Step};

/// A network namespace, as long as its process lives.
struct Space(Child);

impl Space {
    fn new() -> Self {
        let mut child = Command::new("unshare")
            .args(["--net", "sh", "-c", "echo; exec sleep infinity"])
            .stdout(Stdio::piped())
            .spawn()
            .expect("unshare is in util-linux");
        let out = child.stdout.take().expect("it is piped");
        let _ = BufReader::new(out).read_line(&mut String::new());
        Self(child)
    }

    /// Runs `ip` with these lines.
    fn ip(&self, lines: &str) {
        let pid = self.0.id().to_string();
        let mut child = Command::new("nsenter")
            .args(["-t", &pid, "--net", "ip", "-batch", "-"])
            .stdin(Stdio::piped())
            .spawn()
            .expect("nsenter is in util-linux");
        child.stdin.take().expect("it is piped").write_all(lines.as_bytes()).expect("ip reads all lines");
        assert!(child.wait().is_ok_and(|code| code.success()), "ip refuses one of:\n{lines}");
    }

    /// Whether this address is on one of its interfaces.
    fn has(&self, ip: &str) -> bool {
        let table = fs::read_to_string(format!("/proc/{}/net/fib_trie", self.0.id())).unwrap_or_default();
        let mut lines = table.lines();
        while let Some(line) = lines.next() {
            if line.trim_start().strip_prefix("|-- ") == Some(ip)
                && lines.next().is_some_and(|next| next.contains("/32 host LOCAL"))
            {
                return true;
            }
        }
        false
    }
}

impl Drop for Space {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// The machine of one member.
struct Machine {
    number: usize,
    space: Space,
    keepalived: Option<Child>,
    /// The root folder of its release.
    root: PathBuf,
    /// The folder of its files, below the root.
    own: String,
}

impl Machine {
    fn start(&mut self) {
        let file = |name: &str| format!("/{}/{name}", self.own);
        for old in ["pid", "vrrp"] {
            let _ = fs::remove_file(self.root.join(&self.own).join(old));
        }
        let log = fs::File::options().append(true).create(true).open(self.root.join(&self.own).join("log"));
        let log = log.expect("the folder is there");
        let child = Command::new("nice")
            .args(["-n", "-15", "nsenter", "-t", &self.space.0.id().to_string(), "--net", "chroot"])
            .arg(&self.root)
            .args(["/usr/sbin/keepalived", "-P", "-n", "-l", "-D"])
            .args(["-f", &file("conf"), "-p", &file("pid"), "-r", &file("vrrp")])
            .stdout(log.try_clone().expect("a file can be opened twice"))
            .stderr(log)
            // keepalived kills the process group of a late script. That must never be the lab's group.
            .process_group(0)
            .spawn();
        self.keepalived = Some(child.expect("nice is in coreutils"));
    }

    fn stop(&mut self, signal: &str) {
        if let Some(mut child) = self.keepalived.take() {
            let _ = Command::new("kill").args([signal, &child.id().to_string()]).status();
            let _ = child.wait();
        }
    }

    /// Ends all processes of keepalived at once: the child would remove the addresses when its parent is gone.
    fn cut_power(&mut self) {
        let pids =
            ["vrrp", "pid"].map(|name| fs::read_to_string(self.root.join(&self.own).join(name)).unwrap_or_default());
        let pids = pids.iter().map(|pid| pid.trim()).filter(|pid| !pid.is_empty());
        let _ = Command::new("kill").arg("-9").args(pids).stderr(Stdio::null()).status();
        self.stop("-9");
        self.space.ip("link set eth0 down\naddr flush dev eth0\n");
    }

    fn plug_in(&self) {
        self.space.ip(&format!("addr add 10.0.0.{}/24 dev eth0\nlink set eth0 up\n", self.number + 1));
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        self.stop("-9");
    }
}

/// Who holds each address after each step, in the form of [`predict`](super::predict::predict). `root` has the programs
/// of a release, and `id` is different for all cases that run at the same time.
pub fn observe(case: &Case, root: &Path, id: &str) -> Vec<String> {
    let switch = Space::new();
    switch.ip("link add br0 type bridge mcast_snooping 0\nlink set br0 up\n");
    let mut machines: Vec<Machine> = (0..case.members.len()).map(|n| machine(case, n, &switch, root, id)).collect();
    let patience = Duration::from_millis(case.patience());
    let vips: Vec<String> = case.vips().iter().map(|vip| format!("10.0.0.{vip}")).collect();
    let holders = |machines: &[Machine], ip: &String| {
        let names: String = machines.iter().filter(|one| one.space.has(ip)).map(|one| NAMES[one.number]).collect();
        if names.is_empty() { "-".to_owned() } else { names }
    };
    let look =
        |machines: &[Machine]| -> String { vips.iter().map(|ip| holders(machines, ip)).collect::<Vec<_>>().join(" ") };
    let mut seen = Vec::new();
    for step in &case.steps {
        make(*step, &mut machines, &switch);
        thread::sleep(patience);
        let (mut last, mut since) = (look(&machines), Instant::now());
        // A busy machine can delay it: what counts is a state that lasts.
        let end = Instant::now() + patience * 3;
        while since.elapsed() < Duration::from_millis(1_500) && Instant::now() < end {
            thread::sleep(Duration::from_millis(300));
            let now = look(&machines);
            if now != last {
                (last, since) = (now, Instant::now());
            }
        }
        seen.push(if since.elapsed() < Duration::from_millis(1_500) { format!("{last} (changes)") } else { last });
    }
    seen
}

fn machine(case: &Case, number: usize, switch: &Space, root: &Path, id: &str) -> Machine {
    let (member, name) = (&case.members[number], NAMES[number]);
    let own = format!("run/lab/{id}/{name}");
    let here = root.join(&own);
    let _ = fs::remove_dir_all(&here);
    fs::create_dir_all(&here).expect("the root can be written");
    fs::write(here.join("conf"), member.conf(number).replace("/run/lab/", &format!("/{own}/"))).expect("the same");
    for script in 0..member.scripts.len() {
        fs::write(here.join(format!("service{script}")), "").expect("the same");
    }
    let space = Space::new();
    let port = format!("link add p{name} type veth peer name eth0 netns {}\n", space.0.id());
    switch.ip(&format!("{port}link set p{name} master br0\nlink set p{name} up\n"));
    space.ip("link set lo up\nlink add eth1 type veth peer name eth2\nlink set eth1 up\nlink set eth2 up\n");
    let machine = Machine { number, space, keepalived: None, root: root.to_owned(), own };
    machine.plug_in();
    machine
}

fn make(step: Step, machines: &mut [Machine], switch: &Space) {
    let machine = &mut machines[step.part.member()];
    let name = NAMES[machine.number];
    match (step.part, step.fails) {
        (Part::Service(_, script), fails) => {
            let file = machine.root.join(&machine.own).join(format!("service{script}"));
            if fails { fs::remove_file(file) } else { fs::write(file, "") }.expect("it is the lab's own file");
        }
        (Part::Stopped(_), true) => machine.stop("-TERM"),
        (Part::Killed(_), true) => machine.stop("-9"),
        (Part::Stopped(_) | Part::Killed(_), false) => machine.start(),
        (Part::Link(_), fails) => switch.ip(&format!("link set p{name} {}\n", if fails { "down" } else { "up" })),
        (Part::Silence(_), true) => switch.ip(&format!("link set p{name} nomaster\n")),
        (Part::Silence(_), false) => switch.ip(&format!("link set p{name} master br0\n")),
        (Part::Interface(_), fails) => {
            machine.space.ip(&format!("link set eth1 {}\n", if fails { "down" } else { "up" }));
        }
        (Part::Machine(_), true) => machine.cut_power(),
        (Part::Machine(_), false) => {
            machine.plug_in();
            machine.start();
        }
    }
}
