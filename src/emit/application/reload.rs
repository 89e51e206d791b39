use camino::Utf8Path;
use serde::Serialize;

use crate::emit::compose::{Service, Watched};
use crate::emit::draft::{Draft, Provenance};
use crate::values::Reload;

/// The variables of the script.
#[derive(Serialize)]
struct Script<'a> {
    folders: Vec<&'a str>,
}

/// Makes an instance restart when its files change: the script runs first in its container.
pub(super) fn reload(reloads: &[Reload], folder: &str, from: &Provenance, service: &mut Service) -> Option<Draft> {
    if reloads.is_empty() {
        return None;
    }
    for reload in reloads {
        let at = inside(reload);
        // The compose file is in the folder of its host, in the output folder.
        let source = Utf8Path::new("../..").join(reload.watch.value.trim_end_matches('/')).into_string();
        // The application cannot write there: each write would restart it.
        service.volumes.push(format!("{source}:{at}:ro"));
        service.watched.push(Watched { source, target: at.to_owned() });
    }
    service.entrypoint = Some(vec!["/etc/hacc/reload"]);
    let script = Script { folders: reloads.iter().map(inside).collect() };
    Some(Draft::new(format!("{folder}/reload"), "application/reload", &script, from).script())
}

fn inside(reload: &Reload) -> &str {
    reload.at.value.trim_end_matches('/')
}
