//! Files that Ansible and scripts write.

mod playbooks;
mod scripts;

use serde_json::Value;

use crate::common::folder::Said;

/// The findings of a JSON report, each as `RULE PATH:LINE`.
fn places(said: &Said) -> Vec<String> {
    let report: Value = serde_json::from_str(&said.out).unwrap_or_else(|_| panic!("{said:?}"));
    let place = |one: &Value| format!("{} {}:{}", one["code"], one["labels"][0]["path"], one["labels"][0]["line"]);
    report["diagnostics"].as_array().unwrap().iter().map(|one| place(one).replace('"', "")).collect()
}

#[track_caller]
fn has(text: &str, part: &str) {
    assert!(text.contains(part), "no `{part}` in:\n{text}");
}
