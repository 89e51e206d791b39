//! `hacc build --ansible DIR`: inventory and playbook, in a folder of their own beside the files of the hosts.

use camino::{Utf8Path, Utf8PathBuf};

use crate::diagnostic::Diagnostic;
use crate::digest::{self, hex};
use crate::emit::{self, Tree};
use crate::inputs::{FOR_ANSIBLE, GENERATOR, Target};
use crate::store::{Facts, Options, Out, Outcome, OutputDir, Run};
use crate::system::System;
use crate::world::{from_to, plain};

use super::Request;

/// A playbook that can be written.
pub(super) struct Playbook<'a> {
    folder: Out<'a>,
    tree: Tree,
    facts: Facts,
}

impl<'a> Playbook<'a> {
    /// Prepares it, if it was requested, before anything is written.
    ///
    /// # Errors
    /// If it cannot be written there.
    pub(super) fn prepare(request: &Request<'a>, system: &System) -> Result<Option<Self>, Vec<Diagnostic>> {
        let Some(folder) = request.ansible else { return Ok(None) };
        if request.target != Target::Docker {
            let refused = Diagnostic::new("ansible-target", "a playbook is for hosts, not for Kubernetes");
            return Err(vec![refused.help("leave out --ansible or --target")]);
        }
        let here = std::env::current_dir().ok().and_then(|here| Utf8PathBuf::from_path_buf(here).ok());
        let here = here.unwrap_or_else(|| "/".into());
        // The system follows links before `..`.
        let place = without_links(&here.join(folder));
        if place.starts_with(without_links(&here.join(request.out))) {
            let out = request.out;
            let refused =
                Diagnostic::new("out-unusable", format!("`{folder}` is in `{out}`, the folder of the hosts' files"))
                    .note("the playbook would take its own files for those of the hosts; nothing was written");
            return Err(vec![refused.help("name a folder beside it with `--ansible`")]);
        }
        let out = from_to(&here, &place, request.out);
        let tree = emit::ansible(system, out.as_str())?;
        let facts = Facts {
            generator: GENERATOR.to_owned(),
            topology: format!("{}{FOR_ANSIBLE}", system.name.value),
            model: hex(&digest::of(tree.iter().map(|artifact| artifact.text().into_owned()))),
            // Only that something is there: the hosts' folder has the topology.
            said: format!("topology \"{}\"\n", system.name.value).into(),
            ..Facts::default()
        };
        let folder = Out { path: folder, option: "--ansible" };
        let dry = Options { run: Run::Dry, ..Options::default() };
        OutputDir::look(folder, None).and_then(|dir| dir.write(&tree, &facts, dry))?;
        Ok(Some(Self { folder, tree, facts }))
    }

    /// Writes it, unless nothing is to be written.
    ///
    /// # Errors
    /// If the disk cannot be written.
    pub(super) fn write(self, options: Options) -> Result<Outcome, Vec<Diagnostic>> {
        let dir = if options.run == Run::Real {
            OutputDir::open(self.folder, None)
        } else {
            OutputDir::look(self.folder, None)
        };
        dir.and_then(|dir| dir.write(&self.tree, &self.facts, options))
    }
}

/// Where a path leads, as far as it exists.
fn without_links(path: &Utf8Path) -> Utf8PathBuf {
    let found = path.ancestors().find_map(|above| Some((above, above.canonicalize_utf8().ok()?)));
    let place = found.map(|(above, real)| real.join(path.strip_prefix(above).unwrap_or(path)));
    plain(&place.unwrap_or_else(|| path.to_owned()))
}
