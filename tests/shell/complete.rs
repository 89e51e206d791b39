use std::fs;

use crate::common::folder::{CLEAN, Folder, said};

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

/// The words are those that bash makes of the line; the second argument is what it will replace.
#[test]
fn bash_completes_after_an_equals_sign_and_a_blank() {
    let folder = Folder::new(&[("my dir/topo.kdl", CLEAN)]);
    let script = said(folder.command(&[]).env("COMPLETE", "bash"), "").out;
    for (words, last, offered) in [
        ("lint --select = vrid-mis", "vrid-mis", "vrid-mismatch"),
        ("build --target =", "", "docker kubernetes"),
        (r"build 'my\ dir/t'", r"my\ dir/t", "my dir/topo.kdl"),
    ] {
        let ask = format!(
            "COMP_WORDS=(hacc {words}); COMP_CWORD=$((${{#COMP_WORDS[@]}} - 1)); _clap_complete_hacc hacc '{last}'; echo \"${{COMPREPLY[@]}}\""
        );
        let mut bash = std::process::Command::new("bash");
        let said = said(bash.args(["-c", &format!("{script}\n{ask}")]).current_dir(folder.path(".")), "");
        assert_eq!(said.out.trim_end(), offered, "{said:?}");
    }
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
    let names: Vec<&str> = super::help::groups(&commands).into_iter().flat_map(|(_, names)| names).collect();
    assert!(names.len() > 10, "{names:?}");
    for name in names {
        let (page, help) = (page(&format!("hacc-{name}")), folder.run(&[name, "--help"]).out);
        for option in help.split([' ', '\n', '[']).filter(|word| word.starts_with("--") && word.len() > 2) {
            let option = option.trim_matches(|c: char| !c.is_ascii_alphanumeric() && c != '-');
            assert!(page.contains(option), "{name}: {option}");
        }
    }
    assert!(page("hacc-watch").contains("hacc watch [OPTIONS] [PATH]... [-- <OPTION>...]"));
    assert!(page("hacc").contains("hacc-build(1)"));
    let said = folder.run(&["man", "no/such/folder"]);
    assert_eq!(said.code, Some(2));
    assert!(said.err.contains("there is no such file or folder"), "{said:?}");
}
