use camino::Utf8Path;
use rustc_hash::FxHashSet;

use crate::diagnostic::Diagnostic;
use crate::source::{Span, Spanned};
use crate::world::plain;

use super::super::Reload;
use super::{At, Lowering};

/// The folders in the container that `reload` mounts, each once; without those that it reports itself.
pub(super) fn mounted(application: At<'_>) -> Vec<Spanned<String>> {
    let mut seen = FxHashSet::default();
    let folders = application.children("reload").filter_map(inside);
    folders.filter(|at| can_be_mounted(&at.value) && seen.insert(at.value.trim_end_matches('/').to_owned())).collect()
}

/// The folder in the container: by default one with the name of the watched folder, below `/srv`.
fn inside(reload: At<'_>) -> Option<Spanned<String>> {
    if reload.prop("at").is_written() {
        return reload.prop("at").path();
    }
    let watch = reload.prop("watch").path()?;
    let name = Utf8Path::new(&watch.value).file_name().filter(|name| !name.contains(':')).unwrap_or("src");
    Some(Spanned::new(format!("/srv/{name}"), watch.span))
}

/// Whether a folder is that of the topology, one above it, or in the usual output folder.
fn has_secrets(folder: &str) -> bool {
    let folder = plain(Utf8Path::new(folder));
    folder.starts_with("out") || folder.iter().all(|part| matches!(part, "." | ".."))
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
            let (Some(watch), Some(inside)) = (at.prop("watch").path(), inside(at)) else { continue };
            let wrong = |message: String, span: Span, label: &str, help: &str| {
                Diagnostic::new("reload-folder", message).label(span, label).help(help.to_owned())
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
            } else if has_secrets(&watch.value) {
                Some(wrong(
                    format!("the application would get the secrets of the cluster with `{}`", watch.value),
                    watch.span,
                    "holds the secret store, or the built files",
                    "move the files of the application into a folder of their own, and name it: watch=\"src\"",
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
