//! Lets the installed ansible-core render the files of a playbook, with the program in `stdlib/render/`.
//!
//! Lookups and plugins of a repository can run code. So only an option of the command line leads here.

mod process;
mod reply;

use std::collections::BTreeMap;
use std::time::Duration;

use camino::Utf8PathBuf;

use crate::readers::folder::{program_words, settings_of_programs};
use crate::source::Rendered;
use crate::world::World;

macro_rules! modules {
    ($($name:literal),*) => { &[$(($name, include_str!(concat!("../../stdlib/render/", $name, ".py")))),*] };
}

const BOOT: &str = include_str!("../../stdlib/render/boot.py");
const MODULES: &[(&str, &str)] =
    modules!("main", "compat", "facts", "scope", "template", "tasks", "files", "edits", "walk");

/// What to render. The fields are the options of `ansible-playbook`.
#[derive(Debug)]
pub struct Request<'a> {
    /// The playbooks, in order.
    pub playbooks: &'a [Utf8PathBuf],
    /// Empty for the inventory of `ansible.cfg`.
    pub inventories: &'a [Utf8PathBuf],
    /// `name=value`, JSON or `@FILE`.
    pub extra_vars: &'a [String],
    /// Files with the passwords of vaults.
    pub vault_password_files: &'a [Utf8PathBuf],
    /// Fact caches, and files with facts.
    pub facts: &'a [Utf8PathBuf],
}

/// The files of all hosts, and warnings about tasks that were left out. A failure is among the errors of the result.
pub fn render(world: &dyn World, request: &Request<'_>, limit: Duration) -> (Rendered, Vec<String>) {
    let texts = |paths: &[Utf8PathBuf]| paths.iter().map(ToString::to_string).collect::<Vec<_>>();
    let input = serde_json::json!({
        "modules": MODULES.iter().copied().collect::<BTreeMap<_, _>>(),
        "playbooks": texts(request.playbooks),
        "inventories": texts(request.inventories),
        "extra_vars": request.extra_vars,
        "vault_password_files": texts(request.vault_password_files),
        "facts": texts(request.facts),
        "wanted": program_words().collect::<Vec<_>>(),
        "settings": settings_of_programs().collect::<Vec<_>>(),
    });
    let mut named = request.facts.iter().chain(request.vault_password_files);
    let absent = named.find(|path| world.mode(path).is_err());
    let output = absent
        .map_or_else(|| process::python(world, limit), |path| Err(format!("there is no `{path}`: check the path")))
        .and_then(|mut python| process::output(python.args(["-B", "-c", BOOT]), input.to_string(), limit));
    output
        .and_then(|bytes| reply::read(world, request, &bytes))
        .unwrap_or_else(|message| (Rendered { errors: vec![(message, None)], ..Rendered::default() }, Vec::new()))
}
