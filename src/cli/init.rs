use std::io::ErrorKind;

use camino::{Utf8Path, Utf8PathBuf};

use super::build::OUT;
use super::{Exit, next, output};
use crate::store;
use crate::world::why;

/// Write a commented topology to start from.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The file to write; it must not exist
    #[arg(default_value = "topo.kdl")]
    file: Utf8PathBuf,
    /// The name of the topology; by default that of the file's folder
    #[arg(long)]
    name: Option<String>,
}

/// The file to start from; the name of the topology replaces `my-cluster`.
const STARTER: &str = include_str!("../../stdlib/init.kdl");

pub(super) fn run(arguments: &Arguments) -> Exit {
    let file = &arguments.file;
    let name = arguments.name.clone().or_else(|| folder_name(file)).unwrap_or_else(|| "my-cluster".to_owned());
    let text = match starter(&name) {
        Ok(text) => text,
        Err(why) => {
            output::say(&format!("hacc: {why}\n"));
            return Exit::Failed;
        }
    };
    match store::create(file, &text) {
        Ok(()) => {
            let [local, remote] = [true, false].map(|local| next::apply(file, OUT.into(), local));
            output::result(&format!(
                "{file} written\nNEXT\n  start the cluster on this machine: {local}\n  \
                 or give the host its address= and ssh=\"USER@HOST\", and start it there: {remote}\n"
            ));
            Exit::Fine
        }
        Err(error) => {
            let why = match error.kind() {
                ErrorKind::AlreadyExists => "exists already; nothing was written".to_owned(),
                ErrorKind::NotFound => "cannot be written: its folder does not exist".to_owned(),
                _ => format!("cannot be written: {}", why(&error)),
            };
            output::say(&format!("hacc: {file} {why}\n"));
            Exit::Failed
        }
    }
}

/// The starter with another name in it; its comments stay.
fn starter(name: &str) -> Result<String, String> {
    let mut document: kdl::KdlDocument = STARTER.parse().map_err(|_| "the starter file is broken".to_owned())?;
    let valid = !name.is_empty()
        && name.len() <= 63
        && name.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-')
        && !name.starts_with('-')
        && !name.ends_with('-');
    if !valid {
        return Err(format!(
            "`{}` cannot name a topology: use lower-case letters, digits and `-` (`--name NAME`)",
            name.escape_debug()
        ));
    }
    if let Some(entry) = document.get_mut("topology").and_then(|node| node.entry_mut(0)) {
        *entry = kdl::KdlEntry::new(name);
        entry.set_format(kdl::KdlEntryFormat {
            value_repr: format!("\"{name}\""),
            leading: " ".to_owned(),
            ..kdl::KdlEntryFormat::default()
        });
    }
    Ok(document.to_string())
}

/// A name for the topology from that of the folder; `None` if no part of it can be used.
fn folder_name(file: &Utf8Path) -> Option<String> {
    let folder = match file.parent().filter(|parent| !parent.as_str().is_empty()) {
        Some(parent) => parent.canonicalize_utf8().ok()?,
        None => Utf8PathBuf::from_path_buf(std::env::current_dir().ok()?).ok()?,
    };
    let name: String = folder
        .file_name()?
        .to_ascii_lowercase()
        .chars()
        .map(|c| if c.is_ascii_lowercase() || c.is_ascii_digit() { c } else { '-' })
        .take(63)
        .collect();
    let name = name.trim_matches('-').to_owned();
    (!name.is_empty()).then_some(name)
}
