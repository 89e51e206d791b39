//! Services and networks that a project names and does not define. Compose checks this after it has merged all files
//! (`checkConsistency` of compose-go), so nothing is said where another file can be among them.

use camino::Utf8Path;
use rustc_hash::FxHashSet;

use super::Project;
use crate::adopt::compose::Text;
use crate::diagnostic::Diagnostic;

/// What Compose refuses. `is_default`: for each project, whether Compose reads it if no file is named.
pub(super) fn problems(projects: &[Project], is_default: &[bool]) -> Vec<Diagnostic> {
    // By the folder below which it may count; `-f` can add any other file to any project.
    let mut defined: FxHashSet<(Option<&Utf8Path>, &str, &str)> = FxHashSet::default();
    for (project, is_default) in projects.iter().zip(is_default) {
        let (folder, model) = (is_default.then_some(project.folder.as_path()), &project.model);
        defined.extend(model.services.iter().map(|service| (folder, "service", service.name.written())));
        defined.extend(model.networks.iter().map(|network| (folder, "network", network.key.written())));
    }
    let (mut found, mut seen) = (Vec::new(), FxHashSet::default());
    for (project, _) in projects.iter().zip(is_default).filter(|(of, default)| **default && of.model.is_complete) {
        // Compose does not look at a service whose profile is not active.
        for service in project.model.services.iter().filter(|service| service.profiles.is_empty()) {
            let needed = service.depends_on.iter();
            let needed = needed.filter(|on| on.required.as_ref().is_none_or(|flag| flag.value == Some(true)));
            let networks = service.networks.iter().filter(|on| on.network.known() != Some("default"));
            let named = needed.map(|on| ("service", &on.service)).chain(networks.map(|on| ("network", &on.network)));
            for (kind, text) in named {
                let Some(name) = text.known().filter(|name| !name.contains('$')) else { continue };
                let mut folders = project.folder.ancestors().map(Some).chain([None]);
                if !folders.any(|folder| defined.contains(&(folder, kind, name))) && seen.insert(text.span) {
                    found.push(problem(&service.name, kind, text));
                }
            }
        }
    }
    found
}

fn problem(service: &Text, kind: &str, name: &Text) -> Diagnostic {
    let message =
        format!("`{}` needs the {kind} `{}`, which the project does not define", service.written(), name.written());
    let help = match kind {
        "network" => "correct the name, or add it to `networks` at the top level; with `external: true` if it exists",
        _ => "write the key of a service of this project, not the name of its container; or remove it",
    };
    Diagnostic::new("compose-undefined", message).label(name.span, format!("unknown {kind}")).help(help)
}
