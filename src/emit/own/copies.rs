//! The files beside a topology that native Compose keys name. The containers of a host share one copy of each.

use std::collections::BTreeMap;

use crate::diagnostic::Diagnostic;
use crate::emit::{Artifact, Keep, rule};
use crate::redact::Privacy;
use crate::system::System;
use crate::system::native::{LocalFile, Usage};

use super::UserFiles;

/// Each file with the name of its host, once for each usage.
pub(super) fn named(system: &System) -> impl Iterator<Item = (&str, &LocalFile)> {
    let mut all = BTreeMap::new();
    for (unit, natives) in &system.natives {
        let host = system.hosts[system.units[*unit].host].name.value.as_str();
        for file in natives.iter().flat_map(|native| &native.content.files) {
            all.entry((file.usage, host, file.copy.as_str())).or_insert((host, file));
        }
    }
    all.into_values()
}

pub(in crate::emit) fn copies(system: &System, files: &UserFiles) -> Result<Vec<Artifact>, Vec<Diagnostic>> {
    let mut made: BTreeMap<String, Artifact> = BTreeMap::new();
    for (host, file) in named(system) {
        for (name, body) in files.native.get(&file.path.value).into_iter().flatten() {
            let path = format!("{host}/{}/{name}", file.copy).trim_end_matches('/').to_owned();
            let mut artifact = Artifact::new(&path, body.clone(), format!("host/{host}")).map_err(|error| {
                let problem = Diagnostic::new("path-refused", format!("`{path}` cannot be a path: {error}"));
                vec![problem.label(file.path.span, "has this file").help("rename the file")]
            })?;
            artifact.template = if file.usage == Usage::Build { "docker/image" } else { "docker/files" };
            artifact.apply = rule(artifact.template).apply;
            if file.usage == Usage::Variables && !made.contains_key(&path) {
                artifact.mode = 0o600;
            } else if body.starts_with(b"#!") || body.starts_with(b"\x7fELF") {
                artifact.mode = 0o755;
            }
            let privacy = files.privacy_of(&file.path.value, name, body);
            artifact.is_withheld = privacy != Privacy::Open || file.usage == Usage::Variables;
            if privacy == Privacy::Private {
                artifact.mode &= 0o700;
            }
            // A writable folder may hold a database, which a later build must not overwrite.
            if (file.usage == Usage::Writable && !name.is_empty())
                || made.get(&path).is_some_and(|of| of.keep == Keep::Seeded)
            {
                artifact.keep = Keep::Seeded;
            }
            made.insert(path, artifact);
        }
    }
    Ok(made.into_values().collect())
}
