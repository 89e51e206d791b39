use std::fmt::Write as _;
use std::fs;
use std::io::ErrorKind;

use camino::{Utf8Path, Utf8PathBuf};
use clap::builder::PossibleValuesParser;
use ipnet::Ipv4Net;

use super::build::OUT;
use super::output::{self, Output};
use super::{Exit, next, progress};
use crate::build::gitignore;
use crate::check::check;
use crate::diagnostic::Diagnostic;
use crate::source::SourceMap;
use crate::starter::{self, EXAMPLES, Example, Machine, Part};
use crate::system::Lock;
use crate::world::{World, why};
use crate::{operate, store};

/// Write a commented topology to start from.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The file to write; it must not exist
    #[arg(default_value = "topo.kdl")]
    file: Utf8PathBuf,
    /// The name of the topology; by default that of the file's folder
    #[arg(long)]
    name: Option<String>,
    /// A host for the cluster, as ssh reaches it; name three or more. Nothing is changed there
    #[arg(long = "host", value_name = "[USER@]HOST", value_delimiter = ',')]
    hosts: Vec<String>,
    /// Use the addresses of the hosts in this range [default: their private network]
    #[arg(long, value_name = "CIDR", requires = "hosts")]
    network: Option<Ipv4Net>,
    /// What the hosts run
    #[arg(long = "with", value_name = "PART", value_delimiter = ',', requires = "hosts", default_value = "rabbitmq")]
    parts: Vec<Part>,
    /// Start from this example, with its files
    #[arg(long, value_name = "NAME", conflicts_with = "hosts",
          value_parser = PossibleValuesParser::new(EXAMPLES.iter().map(|example| example.name)))]
    example: Option<String>,
}

/// Why nothing was written.
enum Refusal {
    Arguments(String),
    Hosts(Vec<Diagnostic>),
}

pub(super) fn run(arguments: &Arguments, world: &dyn World, output: &Output) -> Exit {
    let example = EXAMPLES.iter().find(|of| arguments.example.as_deref() == Some(of.name));
    let done = name(arguments).and_then(|name| match example {
        Some(example) => from_example(&arguments.file, &name, example, world),
        None if arguments.hosts.is_empty() => for_one_host(&arguments.file, &name),
        None => for_hosts(arguments, &name).inspect(|_| report_findings(&arguments.file, world, output)),
    });
    match &done {
        Ok(text) => output::result(text),
        Err(Refusal::Arguments(why)) => output::say(&format!("hacc: {why}\n")),
        Err(Refusal::Hosts(errors)) => output.errors(&SourceMap::new(), errors),
    }
    if done.is_ok() { Exit::Fine } else { Exit::Failed }
}

fn for_one_host(file: &Utf8Path, name: &str) -> Result<String, Refusal> {
    let topology = starter::for_one_host(name);
    let support = starter::past_support(&topology);
    write(&[(file.to_owned(), topology)])?;
    let [local, remote] = [true, false].map(|local| next::apply(file, OUT.into(), local));
    Ok(format!(
        "{file} written\n{support}NEXT\n  start the cluster on this machine: {local}\n  \
         or give the host its address= and ssh=\"USER@HOST\", and start it there: {remote}\n"
    ))
}

fn for_hosts(arguments: &Arguments, name: &str) -> Result<String, Refusal> {
    let (file, hosts) = (&arguments.file, &arguments.hosts);
    require_free(file)?;
    starter::require_hosts(hosts).map_err(Refusal::Hosts)?;
    progress::show("asking the hosts");
    let outputs = operate::inspect(hosts);
    progress::end();
    let outputs = outputs.map_err(Refusal::Hosts)?;
    let machines: Vec<Machine> = hosts.iter().zip(&outputs).map(|(host, output)| Machine::read(host, output)).collect();
    let topology = starter::for_hosts(name, &machines, arguments.network, &arguments.parts.iter().copied().collect())
        .map_err(Refusal::Hosts)?;
    let support = starter::past_support(&topology.text);
    write(&[(file.clone(), topology.text)])?;
    let (notes, apply) = (topology.notes.join("\n  "), next::apply(file, OUT.into(), false));
    Ok(format!(
        "{file} written; nothing was changed on the hosts\n  {notes}\n{support}NEXT\n  start the cluster: {apply}\n"
    ))
}

/// The addresses of real machines can have findings that no choice of hacc avoids.
fn report_findings(file: &Utf8Path, world: &dyn World, output: &Output) {
    let mut sources = SourceMap::new();
    match check(world, file, &Lock::default(), &mut sources) {
        Ok(checked) if checked.findings.likely().next().is_none() => {}
        Ok(checked) => output.report(&sources, &checked.hidden, &output::items(&checked.findings), 0),
        Err(errors) => output.errors(&sources, &errors),
    }
}

fn from_example(file: &Utf8Path, name: &str, example: &Example, world: &dyn World) -> Result<String, Refusal> {
    let mut files = example.files(file, name);
    files.extend(example.certificates(file).map_err(|error| {
        Refusal::Arguments(format!(
            "the certificates of the example cannot be created: {error}. Nothing was written. It needs OpenSSL 1.1.1 or newer"
        ))
    })?);
    write(&files)?;
    let (mut text, mut warnings) = (String::new(), Vec::new());
    for (path, _) in &files {
        let _ = writeln!(text, "{path} written");
        if is_key(path) {
            gitignore::file(path, world, &mut warnings);
        }
    }
    output::warn(&warnings);
    text += &starter::past_support(&files.iter().map(|(_, text)| text.as_str()).collect::<String>());
    text += "NEXT\n";
    if let Some(step) = example.first {
        let _ = writeln!(text, "  {step}");
    }
    let topology = files.first().map_or(file, |(path, _)| path);
    let how = if example.is_on_loopback() {
        "start the cluster on this machine"
    } else if example.is_local() {
        "give the host the address= of this machine, and start the cluster"
    } else {
        "replace the sample addresses, give each host ssh=\"USER@HOST\", and start the cluster"
    };
    // Environments cannot share an output folder.
    let out = if topology == file { OUT.into() } else { topology.with_file_name(OUT) };
    let _ = writeln!(text, "  {how}: {}", next::apply(topology, &out, example.is_local()));
    Ok(text)
}

fn is_key(path: &Utf8Path) -> bool {
    path.extension() == Some("key")
}

fn require_free(file: &Utf8Path) -> Result<(), Refusal> {
    if file.symlink_metadata().is_ok() { Err(unwritable(file, &ErrorKind::AlreadyExists.into())) } else { Ok(()) }
}

fn unwritable(file: &Utf8Path, error: &std::io::Error) -> Refusal {
    Refusal::Arguments(match error.kind() {
        ErrorKind::AlreadyExists => format!("{file} exists already; nothing was written"),
        ErrorKind::NotFound => format!("{file} cannot be written: its folder does not exist"),
        _ => format!("{file} cannot be written: {}", why(error)),
    })
}

/// Writes all files or none. For several, it creates missing folders of one level.
fn write(files: &[(Utf8PathBuf, String)]) -> Result<(), Refusal> {
    files.iter().try_for_each(|(path, _)| require_free(path))?;
    let mut created: Vec<&Utf8Path> = Vec::new();
    for (path, text) in files {
        created.extend(path.parent().filter(|folder| files.len() > 1 && fs::create_dir(folder).is_ok()));
        if let Err(error) = store::create_with_mode(path, text, if is_key(path) { 0o600 } else { 0o666 }) {
            for path in created.iter().rev() {
                let _ = fs::remove_file(path).or_else(|_| fs::remove_dir(path));
            }
            return Err(unwritable(path, &error));
        }
        created.push(path);
    }
    Ok(())
}

/// The name of the topology: the given one, or one from that of the folder.
fn name(arguments: &Arguments) -> Result<String, Refusal> {
    match &arguments.name {
        Some(name) if starter::name_from(name).as_ref() == Some(name) => Ok(name.clone()),
        Some(name) => Err(Refusal::Arguments(format!(
            "`{}` cannot name a topology: use lower-case letters, digits and `-` (`--name NAME`)",
            name.escape_debug()
        ))),
        None => {
            let folder =
                arguments.file.parent().filter(|parent| !parent.as_str().is_empty()).unwrap_or(Utf8Path::new("."));
            let name = folder.canonicalize_utf8().ok().and_then(|folder| starter::name_from(folder.file_name()?));
            Ok(name.unwrap_or_else(|| starter::NAME.to_owned()))
        }
    }
}
