//! The downtimes that the lab saw (docs/internals/lab.md), and those that follow from the timers.

use std::fs;

use hacc::prove::{Downtime, Proved, seconds};
use hacc::system::{Program, System};

use super::{answer, entry, file};

/// What fails in a scenario: programs, and how each fails.
const SCENARIOS: [(&str, &[(Program, &str)]); 15] = [
    ("kill-haproxy", &[(Program::Haproxy, "exits")]),
    ("stop-container", &[(Program::Haproxy, "exits")]),
    ("kill-broker", &[(Program::Rabbitmq, "exits")]),
    ("pause-broker", &[(Program::Rabbitmq, "hangs")]),
    ("kill-keepalived", &[(Program::Haproxy, "keepalived-exits")]),
    ("kill-holder", &[(Program::Haproxy, "stops")]),
    ("hang-haproxy", &[(Program::Haproxy, "hangs")]),
    ("kill-both", &[(Program::Haproxy, "stops"), (Program::Rabbitmq, "exits")]),
    ("cut-broker", &[(Program::Rabbitmq, "disconnected")]),
    ("lost-disk", &[(Program::Rabbitmq, "disk-lost")]),
    ("rolling-restart", &[(Program::Rabbitmq, "exits")]),
    ("change-setting", &[(Program::Rabbitmq, "exits")]),
    ("change-removed", &[(Program::Rabbitmq, "exits")]),
    ("change-renamed", &[(Program::Rabbitmq, "exits")]),
    ("change-edge", &[(Program::Nginx, "exits")]),
];

/// The time after these failures.
fn predicted(system: &System, proved: &Proved, failures: &[(Program, &str)]) -> Downtime {
    let mut all = Downtime::default();
    for (program, fault) in failures {
        let cases = proved.cases.iter().filter(|case| case.fault.word() == *fault);
        let of_program = cases.filter(|case| {
            case.things.iter().any(|thing| match thing {
                hacc::prove::Thing::Unit(unit) => system.components[system.units[*unit].component].program == *program,
                _ => false,
            })
        });
        let times: Vec<Downtime> = of_program.filter_map(|case| case.downtime).collect();
        assert!(!times.is_empty(), "{program:?} {fault} is not survived");
        all = times.into_iter().fold(all, Downtime::with);
    }
    all
}

/// Within a factor of 1.5, or half a second, of a time that is possible.
fn agrees(seen: f64, downtime: Downtime) -> bool {
    let [typical, worst] = [downtime.typical, downtime.worst].map(|ms| f64::from(u32::try_from(ms).unwrap()) / 1_000.0);
    seen >= (typical / 1.5).min(typical - 0.5) && seen <= (worst * 1.5).max(worst + 0.5)
}

#[test]
fn outages_of_the_lab_follow_from_the_timers() {
    let (mirrored, quorum) = (file("examples/srm/topo.kdl"), file("examples/quorum/topo.kdl"));
    let proofs = [answer(&quorum, 1, None), answer(&mirrored, 1, None)];
    let page = fs::read_to_string("docs/internals/lab.md").unwrap();
    let row =
        |start: String| page.lines().find(|line| line.starts_with(&start)).unwrap_or_else(|| panic!("no {start}"));
    let mut wrong = Vec::new();
    for (scenario, failures) in SCENARIOS {
        let of = |n: usize| predicted([&quorum.0, &mirrored.0][n], entry(&proofs[n], "edge/amqp"), failures);
        let times = [of(0), of(1)];
        let cells: Vec<&str> = row(format!("| `{scenario}` | ")).split('|').map(str::trim).collect();
        for (release, cell) in ["3.8.9", "3.10.8", "4.0.5", "4.3.6"].into_iter().zip(&cells[2..6]) {
            for (n, seen) in cell.split(" / ").enumerate().filter(|(_, seen)| *seen != "–") {
                // The first message of a new channel gets no confirm before 3.8.10 (docs/rules/confirm-never-comes.md): the
                // publisher's time-out decides. Reconnects are slow too with that release.
                let is_known =
                    release == "3.8.9" && n == 0 && matches!(scenario, "kill-broker" | "kill-both" | "lost-disk");
                if !is_known && !agrees(seen.parse().unwrap(), times[n]) {
                    wrong.push(format!("{scenario} {release}: seen {seen}, predicted {:?}", times[n]));
                }
            }
        }
        let words = |downtime: Downtime| format!("{} / {}", seconds(downtime.typical), seconds(downtime.worst));
        let line = format!("| `{scenario}` | {} | {} |", words(times[0]), words(times[1]));
        if !page.contains(&line) {
            wrong.push(format!("docs/internals/lab.md has another line than {line}"));
        }
    }
    let (results, rest) = page.split_once("### Predicted downtimes").unwrap();
    let predictions = rest.split_once("\n## ").unwrap().0;
    for scenario in results.lines().filter_map(|line| line.strip_prefix("| `")?.split('`').next()) {
        if !predictions.contains(&format!("`{scenario}`")) {
            wrong.push(format!("docs/internals/lab.md has no prediction for {scenario}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
