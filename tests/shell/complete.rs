use std::fs;

use crate::folder::{CLEAN, Folder, said};

/// What bash would offer for the last word.
fn offered(folder: &Folder, words: &[&str]) -> Vec<String> {
    let mut command = folder.command(&[&["--", "hacc"], words].concat());
    command.env("COMPLETE", "bash").env("_CLAP_IFS", "\n").env("_CLAP_COMPLETE_INDEX", words.len().to_string());
    let said = said(&mut command, "");
    assert_eq!(said.code, Some(0), "{said:?}");
    said.out.lines().map(str::to_owned).collect()
}

#[test]
fn commands_options_rules_words_and_topologies_are_offered() {
    let folder = Folder::new(&[("topo.kdl", CLEAN), ("notes.txt", ""), ("parts/a.kdl", "")]);
    let offered = |words: &[&str]| offered(&folder, words);
    assert_eq!(offered(&["bui"]), ["build"]);
    assert_eq!(offered(&["build", "--dry"]), ["--dry-run"]);
    assert_eq!(offered(&["lint", "--select", "vrid-mis"]), ["vrid-mismatch"]);
    assert_eq!(offered(&["lint", "--ignore", "auth-weak,vrid-mis"]), ["auth-weak,vrid-mismatch"]);
    assert_eq!(offered(&["lint", "--format", "git"]), ["github", "gitlab"]);
    assert_eq!(offered(&["prove", "--boot", "ha"]), ["haproxy="]);
    assert_eq!(offered(&["import", "--release", ""]), ["rabbitmq=", "haproxy=", "nginx=", "consul="]);
    assert_eq!(offered(&["explain", "rabbitmq.heartb"]), ["rabbitmq.heartbeat"]);
    assert_eq!(
        offered(&["build", ""]).iter().filter(|word| !word.starts_with('-')).collect::<Vec<_>>(),
        ["topo.kdl", "parts/"]
    );
}

#[test]
fn each_shell_gets_a_script_that_asks_hacc() {
    let folder = Folder::new(&[]);
    for shell in ["bash", "zsh", "fish"] {
        let said = said(folder.command(&[]).env("COMPLETE", shell), "");
        assert!(
            said.code == Some(0) && said.out.contains(&format!("COMPLETE=\"{shell}\""))
                || said.out.contains("COMPLETE=fish"),
            "{said:?}"
        );
    }
}

#[test]
fn every_command_has_a_page_with_its_options() {
    let folder = Folder::new(&[("man/.keep", "")]);
    assert_eq!(folder.run(&["man", "man"]).code, Some(0));
    let page = |name: &str| fs::read_to_string(folder.path(&format!("man/{name}.1"))).unwrap().replace("\\-", "-");
    let commands = folder.run(&["--help"]).out;
    let commands = commands.split("Commands:\n").nth(1).unwrap().lines().take_while(|line| !line.is_empty());
    let names: Vec<&str> = commands.filter_map(|line| line.strip_prefix("  ")?.split(' ').next()).collect();
    assert!(names.len() > 10, "{names:?}");
    for name in names.into_iter().filter(|name| !name.is_empty() && *name != "help") {
        let (page, help) = (page(&format!("hacc-{name}")), folder.run(&[name, "--help"]).out);
        for option in help.split_whitespace().filter(|word| word.starts_with("--") && word.len() > 2) {
            let option = option.trim_matches(|c: char| !c.is_ascii_alphanumeric() && c != '-');
            assert!(page.contains(option), "{name}: {option}");
        }
    }
    assert!(page("hacc").contains("hacc-build(1)"));
    let said = folder.run(&["man", "no/such/folder"]);
    assert_eq!(said.code, Some(2));
    assert!(said.err.contains("there is no such file or folder"), "{said:?}");
}
