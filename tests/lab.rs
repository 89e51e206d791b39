//! The lab's long run continues where it has stopped (`tests/lab/lib/parts.sh`), and finds the parts that a change can affect
//! (`tests/lab/affected`).

use std::path::Path;
use std::process::Command;

const RUN: &str = r#"set -euo pipefail
results=results record='' work=. table=table sources=one resume=1 only='' list='' second='counted true'
eval "$1"
. "$0"
: >table
trap 'echo "rows: $(cat table)"' EXIT
part first counted sh -c 'echo first ran; echo row >rows'
part second eval "$second"
part third counted echo third ran
end_parts"#;

#[test]
fn a_run_resumes_only_what_has_not_passed_with_these_sources() {
    let folder = crate::common::scratch();
    let library = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/lab/lib/parts.sh");
    for (settings, code, ran, text) in [
        ("only=^f list=1", 0, "", "open         - s  -             first\n"),
        ("only=^f record='passed 5 s one first' sources=one-program", 0, "", "1 passed, 0 failed"),
        ("only=^f list=1 record='passed 5 s two first'", 0, "", "outdated     5 s  two           first\n"),
        ("only=^f list=1 record='passed 5 s one first of all'", 0, "", "open"),
        ("second='kill $$'", 2, "first", "== second"),
        ("only=^s list=1 record='passed 5 s one second'", 0, "", "aborted"),
        ("second='counted false'", 1, "third", "2 passed, 1 failed\nrows: row\n"),
        ("second='echo 1 passed, 0 failed; false'", 1, "", "failed: second"),
        ("second='echo 0 passed, 0 failed'", 1, "", "failed: second"),
        ("second=true", 2, "", "aborted: second"),
        ("", 0, "", "3 passed, 0 failed\nrows: row\n"),
        ("only=^f list=1 record='failed 5 s one first'", 0, "", "passed"),
        ("only=^f list=1 sources=one-program", 0, "", "outdated"),
        ("resume= record='passed 5 s one first'", 0, "first third", "3 passed"),
        ("sources=two only=^f record='passed 5 s two first'", 0, "", "1 passed, 0 failed\nrows: \n"),
        ("sources=two list=1", 0, "", "outdated"),
        ("sources=two only=^th", 0, "third", "1 passed, 0 failed\nrows: \n"),
    ] {
        let output = Command::new("bash").args(["-c", RUN, library, settings]).current_dir(&folder).output().unwrap();
        let said = String::from_utf8(output.stdout).unwrap();
        let parts: Vec<&str> = said.lines().filter_map(|line| line.strip_suffix(" ran")).collect();
        assert_eq!((output.status.code(), parts.join(" ").as_str()), (Some(code), ran), "{settings}: {said}");
        assert!(said.contains(text), "{settings}: {said}");
    }
}

/// Runs `script` in `folder`, and returns its exit code and all that it printed. `$0` is the project.
fn bash(folder: &Path, script: &str) -> (Option<i32>, String) {
    let home = crate::common::scratch();
    let output = Command::new("bash")
        .args(["-euc", &format!("exec 2>&1; {script}"), env!("CARGO_MANIFEST_DIR")])
        .current_dir(folder)
        .env_clear()
        .env("PATH", std::env::var_os("PATH").unwrap())
        .env("HOME", home.path())
        .output()
        .unwrap();
    (output.status.code(), String::from_utf8(output.stdout).unwrap())
}

const COPY_LAB: &str = r#"mkdir -p tests/programs; cp -R "$0/tests/lab" tests; cp -R "$0/tests/programs/lib" tests/programs
git init -q -b main; git config user.name Lab; git config user.email lab@example.com
mkdir -p src/import docs; echo old | tee src/import/mod.rs >docs/old.md; git add .; git commit -qm first"#;

#[test]
fn every_row_has_files_and_parts_and_every_part_a_row() {
    let script = r#"cd "$0"; git -c safe.directory="$0" ls-files --cached --others --exclude-standard | tests/lab/affected --check"#;
    assert_eq!(bash(Path::new("/"), script), (Some(0), String::new()));
}

#[test]
fn the_check_of_the_table_names_each_kind_of_mistake() {
    let folder = crate::common::scratch();
    let table = r"printf 'src/*\ttutorial gone\nsrc/import/*\teverything\n' >tests/lab/affected.tsv";
    let (code, said) = bash(folder.path(), &format!("{COPY_LAB}; {table}; git ls-files | tests/lab/affected --check"));
    assert_eq!(code, Some(1), "{said}");
    let mistakes =
        "src/import/* is the first match of no file\ngone is in the command of no part\nno row names the part: ";
    assert!(said.starts_with(mistakes) && !said.contains("the tutorial"), "{said}");
}

#[test]
fn a_change_selects_the_parts_that_it_can_affect() {
    let folder = crate::common::scratch();
    assert_eq!(bash(folder.path(), COPY_LAB), (Some(0), String::new()));
    let import = "clusters before and after an import";
    let redis = "mkdir -p stdlib/pieces/redis; touch stdlib/pieces/redis/new";
    for (change, revision, selected, spared) in [
        ("touch docs/new.md", "", "affect no part", "the tutorial"),
        (redis, "", "fault histories of redis", "of galera"),
        ("echo new >src/import/mod.rs", "", import, "the tutorial"),
        ("git mv src/import/mod.rs docs/moved.md", "", import, "the tutorial"),
        ("echo >>tests/lab/consul-acl", "", "Consul's ACLs", "releases under load"),
        ("echo >>tests/lab/lib/web.sh", "", "releases under load", "the tutorial"),
        ("echo >>tests/lab/lib/rented.sh", "", "a floating address of nginx", "of galera"),
        ("echo >>tests/lab/lib/links.sh", "", "centres, sid", "quorum, sid"),
        ("echo >>tests/lab/histories", "", "backups and runbooks of consul", "the tutorial"),
        ("echo >>tests/lab/scenarios/peers/nginx.sh", "", "their peers: nginx", "their peers: consul"),
        ("touch src/new.rs", "", "src/new.rs selects every part", "affect no part"),
        ("touch tests/lab/scenarios/unused.sh", "", "the tutorial", "affect no part"),
        ("git switch -qc topic; echo new >src/import/mod.rs; git commit -qam second", "", import, "the tutorial"),
        ("", "HEAD", "affect no part", import),
        ("", "HEAD~", import, "the tutorial"),
    ] {
        let script =
            format!("git reset -q --hard; git clean -qfd\n{change}\ntests/lab/run --changed {revision} --commands");
        let (code, said) = bash(folder.path(), &script);
        assert!(code == Some(0) && said.contains(selected) && !said.contains(spared), "{change} {revision}: {said}");
    }
    assert_eq!(bash(folder.path(), "tests/lab/run --changed misspelt --list").0, Some(2));
}
