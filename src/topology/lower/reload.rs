use rustc_hash::FxHashSet;

use crate::diagnostic::Diagnostic;
use crate::source::{Span, Spanned};

use super::super::Reload;
use super::{At, Lowering};

/// The folders in the container that `reload` mounts, each once; without those that it reports itself.
pub(super) fn mounted(application: At<'_>) -> Vec<Spanned<String>> {
    let mut seen = FxHashSet::default();
    let folders = application.children("reload").filter_map(|at| at.prop("at").path());
    folders.filter(|at| can_be_mounted(&at.value) && seen.insert(at.value.trim_end_matches('/').to_owned())).collect()
}

fn can_be_mounted(folder: &str) -> bool {
    let folder = folder.trim_end_matches('/');
    folder.starts_with('/') && folder != "/etc/hacc" && !folder.contains(':')
}

impl Lowering<'_> {
    /// `reload` in an application; `start`: whether hacc knows the command that it has to restart.
    pub(super) fn reloads(&mut self, at: At<'_>, start: bool) -> Vec<Reload> {
        let mut reloads: Vec<Reload> = Vec::new();
        for at in at.children("reload") {
            let (Some(watch), Some(inside)) = (at.prop("watch").path(), at.prop("at").path()) else { continue };
            let wrong = |message: String, span: Span, label: &str, help: &str| {
                Diagnostic::new("reload-folder", message).label(span, label).help(help)
            };
            let folder = inside.value.trim_end_matches('/');
            let problem = if !start {
                Some(
                    Diagnostic::new("reload-without-start", "`reload` cannot restart an unknown command")
                        .label(at.node.name_span(), "restarts the command in start=")
                        .help(
                            "write start= with the default command of the image (docker inspect shows it as Entrypoint \
                             and Cmd)",
                        ),
                )
            } else if !can_be_mounted(folder) {
                Some(wrong(
                    format!("Docker cannot mount a folder at `{}`", inside.value),
                    inside.span,
                    "has to begin with `/`, without `:`; /etc/hacc is taken",
                    "write the path in the container, such as at=\"/var/www/src\"",
                ))
            } else if watch.value.contains(':') {
                Some(wrong(
                    format!("Docker cannot mount the folder `{}`", watch.value),
                    watch.span,
                    "`:` ends the path",
                    "give the folder another name",
                ))
            } else {
                reloads.iter().find(|other| other.at.value.trim_end_matches('/') == folder).map(|other| {
                    wrong(
                        format!("two folders are mounted at `{folder}`"),
                        inside.span,
                        "the second one",
                        "write another at= in one of them",
                    )
                    .label(other.at.span, "the first one")
                })
            };
            self.found.extend(problem);
            reloads.push(Reload { watch, at: inside });
        }
        reloads
    }
}
