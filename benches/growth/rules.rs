//! The instructions of every rule by itself.
//!
//! One `hacc lint` judges all shapes of one size; callgrind writes down each by itself, and what was done inside each rule's
//! function. So all rules together take two runs, and a new rule is measured with its page's examples as soon as it has a page.

use std::collections::HashMap;
use std::path::Path;
use std::{fs, io};

use hacc::lint::Check;
use hacc::lint::rules;

use crate::count::{LIMIT, callgrind, of_each_size};
use crate::everything::everything;
use crate::examples::{Copies, many};

/// Copies of each example in the smallest size.
const COPIES: usize = 10;
/// What [`everything`] has of each thing in the smallest size.
const OF_ALL: usize = 60;
/// Growth a doubling above which a rule is measured again with more of everything, [as long as](AGAIN) it grows too fast: there the
/// logarithm of sorting and the steps of the allocator weigh less, and what grows in the square weighs more.
const SUSPECT: f64 = 2.1;
/// How many times the smallest size these measurements begin with.
const AGAIN: [usize; 2] = [4, 12];

/// The function that runs all rules on one topology.
const RUN: &str = "hacc::lint::engine::run";

/// The shapes in which a rule is measured; without copies: [`everything`].
const SHAPES: [(&str, Option<Copies>); 3] = [
    ("its examples apart", Some(Copies::Apart)),
    ("its examples together", Some(Copies::Together)),
    ("everything", None),
];

/// A rule and a shape, by number.
type Job = (usize, usize);

/// Instructions for n and 4n. A rule costs nothing without a topology, so two sizes are enough.
#[derive(Clone, Copy)]
struct Growth([f64; 2]);

impl Growth {
    /// How many times as much a doubling costs.
    fn a_doubling(self) -> f64 {
        let [one, four] = self.0;
        (four / one.max(1.0)).sqrt()
    }
}

/// Prints each rule with the shape in which it grows most; returns the lines of those that grow faster than their topology.
///
/// # Errors
/// Where valgrind does not measure.
pub fn measure(work: &Path, wanted: &dyn Fn(&str) -> bool) -> io::Result<Vec<String>> {
    // Rules for files alone have no topology in which they could be measured.
    let of_topologies = (0..rules::all().len()).filter(|rule| !matches!(rules::all()[*rule].check, Check::Files(_)));
    let rules = of_topologies.filter(|rule| wanted(&format!("rule {}", rules::all()[*rule].name)));
    let jobs: Vec<Job> = rules.flat_map(|rule| (0..SHAPES.len()).map(move |shape| (rule, shape))).collect();
    let mut growths = growths(work, &jobs, 1)?;
    let mut suspects: Vec<usize> = (0..jobs.len()).filter(|n| growths[*n].a_doubling() > SUSPECT).collect();
    for times in AGAIN {
        let again = self::growths(work, &suspects.iter().map(|n| jobs[*n]).collect::<Vec<_>>(), times)?;
        suspects.iter().zip(again).for_each(|(n, growth)| growths[*n] = growth);
        suspects.retain(|n| growths[*n].a_doubling() > LIMIT);
    }
    if !jobs.is_empty() {
        println!("\n{:<34} {:>14} {:>14} {:>7}  shape", "rule", "Ir of n", "of 4n", "growth");
    }
    let mut faster = Vec::new();
    for (jobs, growths) in jobs.chunks(SHAPES.len()).zip(growths.chunks(SHAPES.len())) {
        let name = rules::all()[jobs[0].0].name;
        let worst = growths.iter().zip(SHAPES).max_by(|(a, _), (b, _)| a.a_doubling().total_cmp(&b.a_doubling()));
        let Some((growth, (shape, _))) = worst.filter(|(growth, _)| growth.0[0] > 0.0) else {
            return Err(io::Error::other(format!("{name} was not measured: no function of its name was called")));
        };
        let ([one, four], factor) = (growth.0, growth.a_doubling());
        let verdict = if factor > LIMIT { "  MORE THAN LINEAR" } else { "" };
        let line = format!("{name:<34} {one:>14} {four:>14} {factor:>7.2}  {shape}{verdict}");
        println!("{line}");
        if factor > LIMIT {
            faster.push(line);
        }
    }
    Ok(faster)
}

/// What each job costs in `times` the smallest size, twice and four times that.
fn growths(work: &Path, jobs: &[Job], times: usize) -> io::Result<Vec<Growth>> {
    if jobs.is_empty() {
        return Ok(Vec::new());
    }
    let counts = of_each_size(work, [1, 4], &|folder, factor| counts(folder, jobs, times * factor))?;
    Ok((0..jobs.len()).map(|n| Growth(counts.each_ref().map(|counts| counts[n]))).collect())
}

/// The instructions of each job.
fn counts(folder: &Path, jobs: &[Job], factor: usize) -> io::Result<Vec<f64>> {
    let (mut texts, mut all) = (0, None);
    let mut write = |text: String| {
        texts += 1;
        fs::write(folder.join(format!("{texts}.kdl")), text).map(|()| texts)
    };
    let mut places = Vec::new();
    for (rule, shape) in jobs {
        places.push(match (SHAPES[*shape].1, all) {
            (Some(copies), _) => write(many(rules::all()[*rule].page, COPIES * factor, copies))?,
            (None, Some(place)) => place,
            (None, None) => *all.insert(write(everything(OF_ALL * factor))?),
        });
    }
    let names: Vec<String> = (1..=texts).map(|n| format!("{n}.kdl")).collect();
    let arguments = [format!("--toggle-collect={RUN}"), format!("--dump-after={RUN}")];
    callgrind("lint", folder, "counts", &arguments, names.iter().map(String::as_str))?;
    // Dumps are numbered from 1, in the order of the topologies; the last one, without a number, is what came after all of them.
    let dumps = (1..).take_while(|number| folder.join(format!("counts.{number}")).exists()).count();
    if dumps != texts {
        return Err(io::Error::other(format!("{dumps} of {texts} topologies were judged")));
    }
    let count = |((rule, _), place): (&Job, usize)| -> io::Result<f64> {
        let dump = fs::read_to_string(folder.join(format!("counts.{place}")))?;
        // A rule that concludes from what is missing is not asked where copies of an example have errors.
        Ok(inside(&dump).get(&rules::all()[*rule].name.replace('-', "_")).copied().unwrap_or_default())
    };
    jobs.iter().zip(places).map(count).collect()
}

/// What was done inside the function of each rule, by its module, from what callgrind wrote: after `cfn=` (who is called; a name
/// stands there once, then its number alone) and `calls=` comes a line with the cost.
fn inside(dump: &str) -> HashMap<String, f64> {
    let mut rules: HashMap<&str, &str> = HashMap::new();
    let mut counts = HashMap::new();
    let (mut called, mut cost_follows) = (None, false);
    for line in dump.lines() {
        if let Some((who, name)) = line.split_once("fn=(").filter(|(who, _)| matches!(*who, "" | "c")) {
            let (number, name) = name.split_once(')').unwrap_or((name, ""));
            let function = name.trim_start().strip_prefix("hacc::lint::rules::");
            if let Some(module) = function.and_then(|function| function.split_once("::")?.1.strip_suffix("::check")) {
                rules.insert(number, module);
            }
            if who == "c" {
                called = rules.get(number).copied();
            }
        } else if line.starts_with("calls=") {
            cost_follows = true;
        } else if std::mem::take(&mut cost_follows)
            && let (Some(module), Some(cost)) = (called, line.split(' ').nth(1))
        {
            *counts.entry(module.to_owned()).or_insert(0.0) += cost.parse().unwrap_or(0.0);
        }
    }
    counts
}
