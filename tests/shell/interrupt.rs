use std::fs;
use std::os::unix::process::ExitStatusExt as _;
use std::process::{Child, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};

use crate::common::folder::Folder;

/// A template that does not end: hacc stops after 10 s.
fn endless() -> String {
    format!("{{% set x = 'a' %}}{}{{% set y = x|string|length %}}\n", "{% set x = [x, x] %}".repeat(60))
}

const TOPOLOGY: &str = "topology \"t\"\nhost \"a\" address=\"10.0.0.1\"\nnetwork \"n\" on=\"a\" subnet=\"10.1.0.0/24\"\n\
    haproxy \"lb\" version=\"3.2.26\" on=\"a\" { attach \"n\"; node \"lb1\"; listen \"l\" port=5600 to=\"10.0.0.9:3306\"; }\n\
    templates \"templates\"\n";

pub fn interrupt(child: &Child) {
    kill_process(Pid::from_child(child), Signal::INT).unwrap();
}

/// Waits until the process handles Ctrl-C itself.
fn wait_for_handler(child: &Child) {
    let begun = Instant::now();
    loop {
        let status = fs::read_to_string(format!("/proc/{}/status", child.id())).unwrap();
        let caught = status.lines().find_map(|line| line.strip_prefix("SigCgt:")).unwrap().trim();
        if u64::from_str_radix(caught, 16).unwrap() & 0b10 != 0 {
            return;
        }
        assert!(begun.elapsed() < Duration::from_mins(1), "{status}");
        sleep(Duration::from_millis(5));
    }
}

#[test]
fn an_interrupted_build_says_that_it_wrote_nothing() {
    let folder = Folder::new(&[("topo.kdl", TOPOLOGY), ("templates/haproxy/haproxy.cfg.j2", &endless())]);
    let child = folder.command(&["build"]).stderr(Stdio::piped()).spawn().unwrap();
    wait_for_handler(&child);
    interrupt(&child);
    let output = child.wait_with_output().unwrap();
    let said = String::from_utf8(output.stderr).unwrap();
    assert!(said.ends_with("hacc: interrupted; nothing was written\n"), "{said}");
    assert_eq!(output.status.signal(), Some(2), "the shell sees that it was interrupted");
    let names: Vec<_> = fs::read_dir(folder.path(".")).unwrap().map(|entry| entry.unwrap().file_name()).collect();
    assert_eq!(names.len(), 2, "{names:?}");
}

/// No thread gets a stack of this size, so none can wait for signals.
#[test]
fn without_threads_a_signal_ends_the_process() {
    let folder = Folder::new(&[]);
    let mut command = folder.command(&["fmt", "-"]);
    let mut child = command.env("RUST_MIN_STACK", (1_u64 << 60).to_string()).stdin(Stdio::piped()).spawn().unwrap();
    wait_for_handler(&child);
    let begun = Instant::now();
    // A signal is lost while hacc finds out that it gets no thread.
    while child.try_wait().unwrap().is_none() {
        assert!(begun.elapsed() < Duration::from_mins(1), "hacc ignores the signal");
        interrupt(&child);
        sleep(Duration::from_millis(20));
    }
    assert_eq!(child.wait().unwrap().signal(), Some(2));
}
