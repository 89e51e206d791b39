//! The program behind `sudo`, `timeout`, `sh -c` and the like is the same wherever the command is written.

use camino::Utf8PathBuf;
use hacc::check::lint_files;
use hacc::readers::shell::{Inner, Wrapper};
use hacc::source::SourceMap;
use hacc::system::Program;
use hacc::world::Memory;

/// They take the words of a command.
const BEFORE_WORDS: [&str; 16] = [
    "doas -u app",
    "dumb-init --rewrite 15:3 --",
    "eatmydata",
    "env -u HOME MODE=a",
    "gosu app",
    "ionice -c 2 -n7",
    "nice -n 5",
    "nohup",
    "stdbuf -o L",
    "su-exec app:app",
    "sudo -n",
    "sudo -u app",
    "/usr/bin/sudo --user=app MODE=a",
    "timeout -s KILL 5",
    "tini -p SIGTERM -g --",
    "tini -- gosu app nice timeout 5",
];

/// They take it as one word.
const BEFORE_CODE: [&str; 7] =
    ["sh -c", "/bin/sh -euc", "bash -euo pipefail -c", "bash --login -c", "dash -c -e", "su app -c", "tini -- sh -ec"];

/// A command in every wrapper, as lists of words.
fn wrapped(command: &'static str) -> Vec<Vec<&'static str>> {
    let words = BEFORE_WORDS.iter().map(|wrapper| wrapper.split(' ').chain(command.split(' ')).collect());
    words.chain(BEFORE_CODE.iter().map(|wrapper| wrapper.split(' ').chain([command]).collect())).collect()
}

fn world(files: &[(&str, &str)]) -> Memory {
    files.iter().fold(Memory::new(), |world, (name, text)| world.file(format!("site/{name}"), *text))
}

/// The messages of the findings.
fn said(files: &[(&str, &str)]) -> String {
    let judged = lint_files(&world(files), &[Utf8PathBuf::from("site")], &mut SourceMap::new());
    judged.findings.findings.iter().map(|finding| finding.diagnostic.message.clone() + "\n").collect()
}

#[test]
fn a_compose_command_and_a_cmd_start_the_same_program() {
    for words in wrapped("haproxy -f /etc/haproxy/haproxy.cfg") {
        let by_command = format!("services:\n  one:\n    image: shop/base:1.0\n    command: {words:?}\n");
        let recipe = format!("FROM shop/base:1.0\nCMD {words:?}\n");
        let by_recipe = [("compose.yaml", "services:\n  one:\n    build: .\n"), ("Dockerfile", recipe.as_str())];
        for files in [&[("compose.yaml", by_command.as_str())][..], &by_recipe] {
            let system = hacc::readers::system(&world(files), &[Utf8PathBuf::from("site")], &mut SourceMap::new());
            assert!(system.components.values().any(|of| of.program == Program::Haproxy), "{files:?}");
        }
    }
}

#[test]
fn a_health_check_runs_the_same_program() {
    let mut wrong = Vec::new();
    for mut words in wrapped("curl -f http://localhost/") {
        words.insert(0, "CMD");
        let compose = format!("services:\n  lb:\n    image: haproxy:3.2.26\n    healthcheck:\n      test: {words:?}\n");
        let said = said(&[("compose.yaml", &compose)]);
        // The image lacks `sudo` too, which comes first.
        if !said.contains(if words[1].ends_with("sudo") { "sudo`" } else { "`curl`" }) {
            wrong.push(format!("{words:?}: {said}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_vrrp_script_runs_the_same_program() {
    let check = |command: &str| {
        let text = format!(
            "vrrp_script up {{\n  script \"{command}\"\n}}\nvrrp_instance one {{\n  state BACKUP\n  interface eth0\n  \
             virtual_router_id 51\n  priority 100\n  virtual_ipaddress {{\n    10.0.0.9\n  }}\n  track_script {{\n    up\n  }}\n}}\n"
        );
        said(&[("keepalived.conf", &text)])
    };
    let is_noticed = |command: &str| check(command).contains("misspelt");
    assert!(!is_noticed("nice killall -0 haproxy"));
    for words in wrapped("killal -0 haproxy") {
        let quoted = |word: &&str| if word.contains(' ') { format!("'{word}'") } else { (*word).to_owned() };
        assert!(is_noticed(&words.iter().map(quoted).collect::<Vec<_>>().join(" ")), "{words:?}");
    }
}

#[test]
fn a_wrapper_tells_user_variables_and_time() {
    let words = |text: &'static str| text.split(' ').collect::<Vec<_>>();
    let all = Wrapper::all(&words("sudo -nuapp env A=1 B=2 timeout -k 1 5 sh -ec code name"));
    let variables = vec!["A", "B"];
    let (user, limit) = (Some("app"), Some("5"));
    assert_eq!(all, Wrapper { length: 11, inner: Inner::Code, user, variables, limit, errexit: true });
    for (text, length, inner) in [
        ("command -v haproxy", 0, Inner::Program),
        ("exec -a name haproxy", 3, Inner::Program),
        ("timeout -s", 2, Inner::Program),
        ("bash", 0, Inner::Program),
        ("bash -x start.sh -c", 2, Inner::Script),
        ("chroot /srv nice haproxy", 3, Inner::Detached),
        ("xargs -n 1 kill", 3, Inner::Detached),
    ] {
        let all = Wrapper::all(&words(text));
        assert_eq!((all.length, all.inner), (length, inner), "{text}");
    }
}
