use std::collections::BTreeSet;
use std::num::NonZeroUsize;

use camino::{Utf8Path, Utf8PathBuf};
use clap::{ValueEnum, ValueHint};

use crate::check::{lint_each, read_beside};
use crate::derive::Derived;
use crate::diagnostic::Diagnostic;
use crate::lint::{self, Level, Outcome};
use crate::prove::{Inputs, MOST, Missed, Proof, Proved, Question, Thing, Verdict, missed, prove};
use crate::readers;
use crate::readers::folder::Mapping;
use crate::readers::generated::Unknowns;
use crate::redact::{self, Cover};
use crate::report::{self, Answer};
use crate::schema::Type;
use crate::schema::value::amount;
use crate::source::{SourceMap, Span};
use crate::store::LockFile;
use crate::system::{Gap, Part, Program, System};
use crate::threads;
use crate::topology;
use crate::world::World;

use super::ansible::{self, Playbook};
use super::exit::leave;
use super::lint::files;
use super::output::{self, Output, Results};
use super::topologies::{self, Meant};
use super::{Exit, complete};

/// How many deployments a line names; the rest are counted.
const LISTED: usize = 3;

/// Find out which failures a cluster survives, its downtime, and the data at risk.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// A topology; or folders and files of HAProxy, keepalived, RabbitMQ, nginx, Consul, databases and Compose, with an
    /// answer for each deployment [default: topo.kdl, or else this folder]
    #[arg(value_name = "PATH", value_parser = super::file_name(), value_hint = ValueHint::AnyPath)]
    pub(super) paths: Vec<Utf8PathBuf>,
    /// How many things fail at the same time
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u8).range(1..=i64::from(MOST)))]
    failures: u8,
    /// How to print the answer
    #[arg(long, value_enum, default_value_t)]
    format: Format,
    /// Show each failure step by step, how to prevent it, and more assumptions
    #[arg(long, short)]
    verbose: bool,
    /// How long a program needs from its start until it serves: `rabbitmq=40s`
    #[arg(long, value_name = "PROGRAM=TIME", value_parser = boot, add = complete::programs(Program::ALL))]
    boot: Vec<(String, u64)>,
    /// How long clients wait for an answer before they reconnect [default: 10s]
    #[arg(long, value_name = "TIME", value_parser = duration)]
    client: Option<u64>,
    /// How many sets of two or of three failures are tried for an entry at most [default: 50000]
    #[arg(long, value_name = "N")]
    sets: Option<NonZeroUsize>,
    /// Correct what a file is, as with `hacc lint`
    #[arg(long, value_name = "PATH=KIND@NAME", value_parser = Mapping::parse)]
    map: Vec<Mapping>,
    /// State which files are started together, as with `hacc lint`
    #[arg(long, value_name = "PATH,PATH", value_parser = Mapping::deployment)]
    deployment: Vec<Mapping>,
    #[command(flatten)]
    pub(super) ansible: Playbook,
}

/// The form of the answer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum Format {
    /// For people
    #[default]
    Text,
    /// For programs
    Json,
    /// For wikis and pull requests
    Markdown,
    /// The picture of `hacc graph`, with the single points of failure
    Svg,
}

pub(super) fn duration(text: &str) -> Result<u64, String> {
    amount(Type::Duration, text).ok_or_else(|| "write a time with its unit, such as 500ms, 40s or 2m".to_owned())
}

fn boot(text: &str) -> Result<(String, u64), String> {
    let (program, time) = text.split_once('=').ok_or("write a program and its time, such as rabbitmq=40s")?;
    let time = duration(time)?;
    if Inputs::default().set_boot(program, time) {
        Ok((program.to_owned(), time))
    } else {
        Err(complete::program_list(Program::ALL))
    }
}

/// A topology, or one deployment of hand-written files.
struct Cluster {
    /// The name of the deployment.
    name: Option<String>,
    is_aside: bool,
    system: System,
    derived: Derived,
    findings: Outcome,
}

/// What is asked about.
struct Subject {
    clusters: Vec<Cluster>,
    cover: Cover,
    /// What could not be read.
    errors: Vec<Diagnostic>,
}

pub(super) fn run(arguments: &Arguments, world: &dyn World, output: &Output) -> Exit {
    let adopted = files::among(world, &arguments.paths, &arguments.map);
    let mut sources = SourceMap::new();
    let (own, meant) = match arguments.paths.as_slice() {
        paths if adopted.len() == paths.len() => match of_files(arguments, world, &mut sources) {
            Ok(found) => found,
            Err(errors) => return failed(output, &sources, &errors),
        },
        [path] => (None, topologies::of_files(world, &[path.as_path()])),
        paths => {
            let first = paths.iter().find(|path| !adopted.contains(path)).map_or("", |path| path.as_str());
            return failed(output, &sources, &[several(first)]);
        }
    };
    let (pieces, meant): (Vec<Meant>, Vec<Meant>) = meant.into_iter().partition(|meant| meant.is_piece);
    if let (Some(piece), None, []) = (pieces.first(), &own, meant.as_slice()) {
        let error = Diagnostic::new("missing-node", format!("{} is a piece, not a cluster", piece.path));
        return failed(output, &sources, &[error.help("prove a topology that uses it")]);
    }
    // Beside a topology, files without an entry are its scripts and images.
    let mut exits = Vec::from_iter(own.and_then(|own| answer(arguments, own, !meant.is_empty(), (&sources, output))));
    let is_one = exits.len() + meant.len() == 1;
    if !is_one && matches!(arguments.format, Format::Json | Format::Svg) {
        // These formats hold one cluster: that of the hand-written files, if they have one.
        let errors: Vec<_> = meant.iter().map(|meant| several(meant.path.as_str())).collect();
        let Some(exit) = exits.pop() else { return failed(output, &sources, &errors) };
        let warnings: Vec<_> = errors.iter().map(|error| format!("not checked: {}", error.message)).collect();
        output::warn(&warnings);
        return exit;
    }
    for Meant { path, .. } in meant {
        if !is_one {
            output::result(&format!("\nThe topology `{}`:\n\n", path.as_str().escape_debug()));
        } else if !adopted.is_empty() {
            output::say(&format!("hacc: checking the topology `{}`\n", path.as_str().escape_debug()));
        }
        let mut sources = SourceMap::new();
        exits.extend(match of_topology(world, &path, &mut sources) {
            Ok(subject) => answer(arguments, subject, false, (&sources, output)),
            Err(errors) => Some(failed(output, &sources, &errors)),
        });
    }
    exits.into_iter().max_by_key(|exit| exit.code()).unwrap_or(Exit::Failed)
}

fn several(topology: &str) -> Diagnostic {
    let message = format!("{topology} is a topology, which is a cluster of its own: prove it alone");
    Diagnostic::new("several-clusters", message)
}

fn failed(output: &Output, sources: &SourceMap, errors: &[Diagnostic]) -> Exit {
    if !errors.is_empty() {
        output.errors(sources, errors);
    }
    Exit::Failed
}

/// Prints the proof of each cluster. `None`: it `is_optional`, and has no entry.
fn answer(
    arguments: &Arguments,
    subject: Subject,
    is_optional: bool,
    (sources, output): (&SourceMap, &Output),
) -> Option<Exit> {
    if !subject.errors.is_empty() {
        output.errors(sources, &subject.errors);
    }
    let mut inputs = Inputs::default();
    inputs.client = arguments.client.unwrap_or(inputs.client);
    inputs.sets = arguments.sets.map_or(inputs.sets, NonZeroUsize::get);
    for (program, time) in &arguments.boot {
        inputs.set_boot(program, *time);
    }
    let failures = usize::from(arguments.failures);
    let Subject { clusters, cover, errors } = &subject;
    let told = |missed: &Missed<'_>| (if missed.is_unknown() { Level::Warning } else { Level::Error }, missed.told());
    let proofs: Vec<(Proof, Vec<(Level, Diagnostic)>)> =
        threads::map(clusters.iter().collect(), |cluster: &Cluster| {
            let Cluster { system, derived, findings, .. } = cluster;
            let defects = findings.defects();
            let proof = prove(system, derived, &defects, &Question { failures, kind: None, inputs });
            let missed: Vec<_> = missed(system, derived, &defects, inputs).iter().map(told).collect();
            (proof, missed)
        });
    let has_entries = proofs.iter().any(|(proof, _)| !proof.entries.is_empty());
    if is_optional && !has_entries && errors.is_empty() {
        return None;
    }
    if !has_entries {
        output::say("hacc: no port is published for other machines, and there is no VIP: clients have no entry\n");
    }
    if proofs.iter().flat_map(|(proof, _)| &proof.entries).any(|proved| !proved.complete) {
        let sets = inputs.sets;
        output::say(&format!("hacc: not all sets of failures were tried (limit: {sets}); raise it with `--sets N`\n"));
    }
    let answers = clusters.iter().zip(&proofs).map(|(cluster, (proof, missed))| Answer {
        sources,
        cover,
        system: &cluster.system,
        deployment: cluster.name.as_deref(),
        failures,
        proof,
        missed,
        verbose: arguments.verbose,
    });
    let answers: Vec<Answer<'_>> = answers.collect();
    print(arguments.format, clusters, &answers);
    // What is set aside counts only if nothing else has an entry.
    let all = || clusters.iter().zip(&answers);
    let serves = all().any(|(cluster, answer)| !cluster.is_aside && !answer.proof.entries.is_empty());
    let is_fine = all().all(|(cluster, answer)| serves && cluster.is_aside || is_proven(answer));
    let exit = match (errors.is_empty(), has_entries && is_fine) {
        (false, _) => Exit::Failed,
        (true, false) => Exit::Findings,
        (true, true) => Exit::Fine,
    };
    drop(answers);
    leave((subject, proofs));
    Some(exit)
}

/// Whether each entry survives, or is as expected.
fn is_proven(Answer { system, proof, missed, .. }: &Answer<'_>) -> bool {
    // What the topology expects of an entry replaces the question.
    let expected = |names: &[String]| system.expects.iter().any(|expect| names.contains(&expect.entry.value));
    let survives = |proved: &Proved| expected(&proved.entry.names) || proved.verdict == Verdict::Yes;
    let failing: Vec<_> = proof.entries.iter().filter(|proved| !survives(proved)).collect();
    // Its row can equal that of an entry which passes.
    for proved in failing.iter().filter(|_| !system.expects.is_empty()) {
        let name = proved.entry.name.escape_debug();
        output::say(&format!(
            "hacc: `{name}` has no `expect`, so it has to survive every kind of failure; to ask for less, write one with kind=\n"
        ));
    }
    failing.is_empty() && missed.is_empty()
}

/// Prints the deployments with a redundant entry, or else those that are not set aside; a line names the others.
fn print(format: Format, clusters: &[Cluster], answers: &[Answer<'_>]) {
    if format == Format::Json {
        output::result(&report::proof_json(answers));
        return;
    }
    let tier = |n: usize| match answers[n].proof.entries.as_slice() {
        [] => 3,
        all if answers[n].verbose || all.iter().any(|proved| proved.is_of_cluster) => 0,
        _ => 1 + u8::from(clusters[n].is_aside),
    };
    let Some(first) = (0..answers.len()).min_by_key(|n| tier(*n)) else { return };
    let others = (0..answers.len()).filter(|n| *n != first && !answers[*n].proof.entries.is_empty());
    let (shown, hidden): (Vec<usize>, Vec<usize>) =
        others.partition(|n| format != Format::Svg && tier(*n) == tier(first));
    let is_alone = shown.is_empty() && hidden.is_empty();
    let name = |n: &usize| format!("`{}`", answers[*n].deployment.unwrap_or_default().escape_debug());
    for n in [first].into_iter().chain(shown) {
        let answer = &answers[n];
        if !is_alone && format != Format::Svg {
            output::result(&format!("{}The deployment {}:\n\n", if n == first { "" } else { "\n" }, name(&n)));
        }
        output::result(&match format {
            Format::Markdown => report::proof_markdown(answer),
            Format::Svg => report::svg_of_points(answer.system, &clusters[n].derived, single_points(answer.proof)),
            Format::Text | Format::Json => report::proof_text(answer, Results::detect().style()),
        });
    }
    if hidden.is_empty() {
        return;
    }
    let names = hidden.iter().take(LISTED).map(name).collect::<Vec<_>>().join(", ");
    let more = if hidden.len() > LISTED { format!(" and {} more", hidden.len() - LISTED) } else { String::new() };
    if format == Format::Svg {
        output::say(&format!(
            "hacc: the picture shows {}; name the files of another one: {names}{more}\n",
            name(&first)
        ));
    } else {
        output::result(&format!(
            "\nNo table, because not redundant or set aside: {names}{more}; `--verbose` shows them\n"
        ));
    }
}

fn single_points(proof: &Proof) -> BTreeSet<Thing> {
    let single = proof.entries.iter().flat_map(|proved| &proved.breaking).filter(|breaking| breaking.size == 1);
    let things = single.flat_map(|breaking| breaking.things.iter().copied());
    things.chain(proof.singles.iter().copied().map(Thing::Unit)).collect()
}

/// Reads the hand-written files, if there are any, and finds the topologies among them.
fn of_files(
    arguments: &Arguments,
    world: &dyn World,
    sources: &mut SourceMap,
) -> Result<(Option<Subject>, Vec<Meant>), Vec<Diagnostic>> {
    let world = &arguments.ansible.over(world);
    let map = [arguments.map.as_slice(), &arguments.deployment].concat();
    let read = readers::read(world, &arguments.paths, &map, sources);
    let each = lint_each(&read, sources);
    let mut errors = read.folder.errors.clone();
    errors.extend(each.iter().flat_map(|findings| &findings.errors).cloned());
    ansible::hint(world, &read.folder, "prove");
    let (found, stray) = topologies::in_folder(world, &read.folder, &arguments.paths);
    let nothing = files::nothing_read(&arguments.map, &read.folder, &arguments.paths, !found.is_empty());
    let is_empty = read.folder.files.is_empty();
    if !nothing.is_empty() || (is_empty && !errors.is_empty()) {
        output::say(&nothing);
        output::warn(crate::report::unchecked_line(&stray).as_slice());
        return Err(errors);
    }
    if !is_empty {
        output::say(&files::summary(&read.folder, sources, "hacc lint --explain-inputs"));
    }
    output::warn(crate::report::unchecked_line(&[read.unchecked(), stray].concat()).as_slice());
    if is_empty {
        return Ok((None, found));
    }
    let wrong = read.folder.errors.iter();
    let mut gaps: Vec<Gap> = wrong
        .map(|error| Gap::new(Part::All, error.labels.first().map_or(Span::NONE, |label| label.span), &error.message))
        .collect();
    let tasks =
        world.rendered().into_iter().flat_map(|all| &all.unread).filter(|(path, _)| sources.template(path).is_none());
    gaps.extend(
        tasks.map(|(path, _)| Gap::new(Part::All, Span::NONE, format!("hacc could not follow all of `{path}`"))),
    );
    let all: Vec<_> = read.deployments.iter().zip(&read.adopted).zip(each).collect();
    let clusters = threads::map(all, |((deployment, adopted), findings)| {
        let mut system = adopted.for_proof();
        Unknowns::of(&adopted.folder).add_gaps(&mut system);
        system.gaps.extend(gaps.iter().cloned());
        let (name, derived) = (Some(deployment.name().to_owned()), Derived::of(&system));
        Cluster { name, is_aside: deployment.is_aside(), system, derived, findings }
    });
    let cover = Cover::new(sources, &read.secret_places());
    leave(read);
    Ok((Some(Subject { clusters, cover, errors }), found))
}

fn of_topology(world: &dyn World, path: &Utf8Path, sources: &mut SourceMap) -> Result<Subject, Vec<Diagnostic>> {
    let path = &super::resolved(path);
    let lock = LockFile::read(world, sources, path)?;
    let (topology, _) = topology::load_documents(world, path, &lock.lock, sources)?;
    let hidden = redact::literals(&topology);
    let mut system = topology::build(&topology, &lock.lock)?.system;
    read_beside(&mut system, world, path);
    let derived = Derived::of(&system);
    // The expectations are checked once, with the times of the command line.
    let expects = std::mem::take(&mut system.expects);
    let findings = lint::run(&system, &derived);
    system.expects = expects;
    let cover = Cover::new(sources, &hidden);
    leave(topology);
    let cluster = Cluster { name: None, is_aside: false, system, derived, findings };
    Ok(Subject { clusters: vec![cluster], cover, errors: Vec::new() })
}
