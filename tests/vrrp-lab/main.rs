//! Predictions of who holds a VIP, compared with the real keepalived and with a second model.
//!
//! `cargo test` compares the predictions with the second model, and with what was seen of the real program (`seen.tsv`).
//! `tests/vrrp-lab/run` runs the real program again.

mod case;
mod predict;
mod random;
mod real;
mod rows;
mod simulator;
#[allow(dead_code)] // the main program uses all of it
#[path = "../common/sweep.rs"]
mod sweep;

use std::fmt::Write as _;
use std::path::PathBuf;
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Instant;
use std::{env, fs, thread};

use case::{Case, Part, Step};
use hacc::values::Version;

const SEEN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/vrrp-lab/seen.tsv");

/// Releases on both sides of each difference.
const RELEASES: [Version; 3] = [Version::new(2, 1, 5), Version::new(2, 2, 7), Version::new(2, 3, 4)];

/// What is down after a step.
fn apply(down: &mut Vec<Part>, step: Step) {
    let same = |part: &Part| match (*part, step.part) {
        // Whatever ended it, it starts again.
        (Part::Stopped(one) | Part::Killed(one), Part::Stopped(other) | Part::Killed(other)) => one == other,
        (one, other) => one == other,
    };
    down.retain(|part| !same(part));
    if step.fails {
        down.push(step.part);
    }
}

/// A case with what several sources say about it, and a mark where they differ.
fn story(case: &Case, release: Version, told: &[(&str, &[String])]) -> String {
    let mut out = format!("== {} with keepalived {release}\n", case.name);
    for (n, member) in case.members.iter().enumerate() {
        let _ = write!(out, "-- {}\n{}", case::NAMES[n], member.conf(n));
    }
    for (n, step) in case.steps.iter().enumerate() {
        let of = |(who, seen): &(&str, &[String])| format!("{who}: {}", seen[n]);
        let mark = if told.iter().any(|(_, seen)| seen[n] != told[0].1[n]) { "!" } else { " " };
        let _ =
            writeln!(out, "{mark} {:<32} {}", step.to_string(), told.iter().map(of).collect::<Vec<_>>().join("   "));
    }
    out
}

#[test]
fn predictions_and_the_simulator_agree_on_random_clusters() {
    let mut wrong = Vec::new();
    for case in sweep::sample(0..400, 10).map(random::case) {
        for release in RELEASES {
            let (predicted, simulated) = (predict::predict(&case, release), simulator::simulate(&case, release, None));
            if predicted != simulated {
                wrong.push(story(&case, release, &[("predicted", &predicted), ("simulated", &simulated)]));
            }
        }
    }
    assert!(wrong.is_empty(), "{} differ\n{}", wrong.len(), wrong.join("\n"));
}

#[test]
fn measured_rows() {
    let mut wrong = Vec::new();
    for rows::Row { case, ends } in rows::rows() {
        for (release, measured) in RELEASES.into_iter().zip(ends) {
            let (predicted, simulated) = (predict::predict(&case, release), simulator::simulate(&case, release, None));
            if [&predicted, &simulated].iter().any(|told| told.last().is_none_or(|end| end != measured)) {
                let story = story(&case, release, &[("predicted", &predicted), ("simulated", &simulated)]);
                wrong.push(format!("{story}  measured at the end: {measured}\n"));
            }
        }
    }
    assert!(wrong.is_empty(), "{} differ\n{}", wrong.len(), wrong.join("\n"));
}

/// Each run of the real program: its release, the case, its digest, and who held the addresses after each step.
#[test]
fn predictions_agree_with_what_was_seen() {
    let seen = fs::read_to_string(SEEN).unwrap();
    let rows: Vec<Case> = rows::rows().into_iter().map(|row| row.case).collect();
    let mut wrong = Vec::new();
    for line in seen.lines() {
        let mut fields = line.split('\t');
        let mut next = || fields.next().unwrap_or_else(|| panic!("four fields: {line}"));
        let (release, name, digest) = (Version::parse(next()).expect("a release"), next(), next());
        let outcome: Vec<String> = next().split(" | ").map(str::to_owned).collect();
        let seed = name.strip_prefix("seed-").map(|seed| random::case(seed.parse().expect("a number")));
        let case = seed.or_else(|| rows.iter().find(|case| case.name == name).cloned());
        let case = case.filter(|case| case.digest() == digest);
        let case = case.unwrap_or_else(|| panic!("{name} has changed: run tests/vrrp-lab/run --full --keep {SEEN}"));
        let predicted = predict::predict(&case, release);
        if predicted != outcome {
            wrong.push(story(&case, release, &[("seen", &outcome), ("predicted", &predicted)]));
        }
    }
    assert!(wrong.is_empty(), "{} differ\n{}", wrong.len(), wrong.join("\n"));
}

/// A case with a release, and the root folder of its programs.
struct Run<'c> {
    case: &'c Case,
    release: Version,
    root: PathBuf,
}

/// Runs all of them, so many at the same time: keepalived mostly sleeps.
fn observe(runs: &[Run<'_>], at_once: usize) -> Vec<Vec<String>> {
    let next = AtomicUsize::new(0);
    let seen = Mutex::new(vec![Vec::new(); runs.len()]);
    thread::scope(|scope| {
        for _ in 0..at_once.min(runs.len()) {
            scope.spawn(|| {
                loop {
                    let n = next.fetch_add(1, Ordering::Relaxed);
                    let Some(run) = runs.get(n) else { break };
                    let outcome = real::observe(run.case, &run.root, &n.to_string());
                    seen.lock().expect("no thread panics with it")[n] = outcome;
                }
            });
        }
    });
    seen.into_inner().expect("no thread panics with it")
}

#[test]
#[ignore = "needs root and keepalived: tests/vrrp-lab/run"]
fn real_keepalived() {
    let setting = |name: &str| env::var(name).ok().filter(|value| !value.is_empty());
    let roots = PathBuf::from(setting("HACC_VRRP_ROOTS").expect("tests/vrrp-lab/run sets it"));
    let names = fs::read_dir(&roots).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let mut releases: Vec<Version> = names.filter_map(|name| Version::parse(&name)).collect();
    releases.sort_unstable();
    let full = setting("HACC_VRRP_SIZE").as_deref() == Some("full");
    let at_once = setting("HACC_VRRP_AT_ONCE").map_or(70, |number| number.parse().unwrap());
    let chosen = setting("HACC_VRRP_SEEDS");
    let rows = rows::rows().into_iter().map(|row| row.case);
    let seeds = |from: &str, to: &str| (from.parse().unwrap()..to.parse().unwrap()).map(random::case);
    let cases: Vec<Case> = match chosen.as_deref().map(|chosen| chosen.split_once('-')) {
        None => rows.chain(seeds("0", if full { "100" } else { "65" })).collect(),
        Some(Some((from, to))) => seeds(from, to).collect(),
        Some(None) => rows.collect(),
    };
    let mut runs = Vec::new();
    for (n, case) in cases.iter().enumerate() {
        let of = if full { releases.clone() } else { vec![releases[n % releases.len()]] };
        runs.extend(of.into_iter().map(|release| Run { case, release, root: roots.join(release.to_string()) }));
    }
    let begin = Instant::now();
    let mut seen = observe(&runs, at_once);
    let differs = |run: &Run<'_>, seen: &[String]| predict::predict(run.case, run.release) != seen;
    let differing: Vec<usize> = (0..runs.len()).filter(|n| differs(&runs[*n], &seen[*n])).collect();
    println!("{} runs in {} s, {} to repeat", runs.len(), begin.elapsed().as_secs(), differing.len());
    // A busy machine delays adverts: a difference counts if it is there again with little else running.
    let again: Vec<Run<'_>> = differing.iter().map(|n| Run { root: runs[*n].root.clone(), ..runs[*n] }).collect();
    for (n, outcome) in differing.iter().zip(observe(&again, at_once.min(10))) {
        seen[*n] = outcome;
    }
    let wrong: Vec<usize> = differing.into_iter().filter(|n| differs(&runs[*n], &seen[*n])).collect();
    for n in &wrong {
        let Run { case, release, .. } = &runs[*n];
        let (predicted, simulated) = (predict::predict(case, *release), simulator::simulate(case, *release, None));
        println!(
            "{}",
            story(case, *release, &[("seen", &seen[*n]), ("predicted", &predicted), ("simulated", &simulated)])
        );
    }
    if let Some(path) = setting("HACC_VRRP_KEEP") {
        let line = |(run, seen): (&Run<'_>, &Vec<String>)| {
            format!("{}\t{}\t{}\t{}\n", run.release, run.case.name, run.case.digest(), seen.join(" | "))
        };
        fs::write(path, runs.iter().zip(&seen).map(line).collect::<String>()).unwrap();
    }
    println!("{} passed, {} failed", runs.len() - wrong.len(), wrong.len());
    assert!(wrong.is_empty());
}
