use std::fs;
use std::io::{BufRead as _, BufReader};
use std::os::unix::process::ExitStatusExt as _;
use std::process::{Child, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::thread;
use std::time::Duration;

use super::interrupt::interrupt;
use crate::common::folder::Folder;

const TOPOLOGY: &str = "topology \"t\"\ninclude \"parts/net.kdl\"\nhost \"a\" address=\"10.0.0.1\"\n\
    haproxy \"lb\" version=\"3.2.26\" on=\"a\" { attach \"n\"; node \"lb1\"; listen \"l\" port=5600 to=\"10.0.0.9:3306\" { publish port=5600 bind=\"0.0.0.0\"; }; }\n";
const NETWORK: &str = "network \"n\" on=\"a\" subnet=\"10.1.0.0/24\"\n";

/// `hacc watch`, with what it prints.
struct Watch {
    child: Child,
    lines: Receiver<String>,
}

impl Watch {
    fn start(folder: &Folder, arguments: &[&str]) -> Self {
        let mut command = folder.command(&[&["watch"], arguments].concat());
        let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        let (send, lines) = mpsc::channel();
        let (out, err) = (child.stdout.take().unwrap(), child.stderr.take().unwrap());
        let other = send.clone();
        thread::spawn(move || BufReader::new(out).lines().map_while(Result::ok).try_for_each(|line| send.send(line)));
        thread::spawn(move || BufReader::new(err).lines().map_while(Result::ok).try_for_each(|line| other.send(line)));
        Self { child, lines }
    }

    /// Everything that is printed until it waits, and a moment longer: the two streams are read side by side.
    fn said(&self) -> String {
        let mut said = Vec::new();
        while !said.last().is_some_and(|line: &String| line.contains("waiting for changes")) {
            said.push(self.lines.recv_timeout(Duration::from_mins(1)).unwrap_or_else(|_| panic!("{said:?}")));
        }
        while let Ok(line) = self.lines.recv_timeout(Duration::from_millis(300)) {
            said.push(line);
        }
        said.join("\n")
    }
}

/// As editors and git do it.
fn replace(folder: &Folder, name: &str, text: &str) {
    fs::write(folder.path("new~"), text).unwrap();
    fs::rename(folder.path("new~"), folder.path(name)).unwrap();
}

#[test]
fn a_change_of_any_file_is_checked() {
    let folder = Folder::new(&[("topo.kdl", TOPOLOGY), ("parts/net.kdl", NETWORK)]);
    let mut watch = Watch::start(&folder, &["topo.kdl"]);
    assert!(watch.said().contains("no findings"));
    replace(&folder, "parts/net.kdl", &NETWORK.replace("10.1.0.0", "8.8.8.0"));
    let said = watch.said();
    assert!(said.contains("hacc: parts/net.kdl changed") && said.contains("public-subnet"), "{said}");
    // A file that is missing, and comes back.
    fs::remove_file(folder.path("parts/net.kdl")).unwrap();
    assert!(watch.said().contains("parts/net.kdl"));
    fs::write(folder.path("parts/net.kdl"), NETWORK).unwrap();
    assert!(watch.said().contains("no findings"));
    interrupt(&watch.child);
    assert_eq!(watch.child.wait().unwrap().signal(), Some(2));
    assert_eq!(watch.lines.recv(), Err(mpsc::RecvError), "it ends silently");
}

#[test]
fn a_change_is_built_once_and_only_whole() {
    let folder = Folder::new(&[("topo.kdl", TOPOLOGY), ("parts/net.kdl", NETWORK)]);
    let mut watch = Watch::start(&folder, &["-o", "built"]);
    let said = watch.said();
    assert!(
        said.contains("built: ") && said.matches("waiting").count() == 1,
        "its own files start no other build: {said}"
    );
    let config = || fs::read_to_string(folder.path("built/a/lb1/haproxy.cfg")).unwrap();
    assert!(config().contains(":5600"));
    // Two files that fit only together: `m` is in neither state of one file alone.
    replace(&folder, "parts/net.kdl", &NETWORK.replace("\"n\"", "\"m\""));
    replace(&folder, "topo.kdl", &TOPOLOGY.replace("attach \"n\"", "attach \"m\"").replace("5600", "5700"));
    let said = watch.said();
    assert!(!said.contains("error"), "{said}");
    assert!(config().contains(":5700"));
    interrupt(&watch.child);
    watch.child.wait().unwrap();
}

#[test]
fn what_cannot_be_watched_is_refused() {
    let folder = Folder::new(&[("topo.kdl", TOPOLOGY)]);
    for (arguments, why) in
        [(vec!["-"], "standard input cannot be watched"), (vec!["a", "b", "-o", "out"], "name one topology")]
    {
        let said = folder.run(&[&["watch"], arguments.as_slice()].concat());
        assert_eq!(said.code, Some(2));
        assert!(said.err.contains(why), "{said:?}");
    }
}
