//! The lab's long run continues where it has stopped: `tests/lab/lib/parts.sh`.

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
