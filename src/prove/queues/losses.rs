//! Which confirmed data failures can destroy.

use crate::derive::availability::{Minority, majority};
use crate::source::Span;
use crate::system::{Form, Program};

use super::copies::Kind;
use crate::prove::search::{Failed, Search};
use crate::prove::{Fault, Loss};

/// What these failures can destroy behind an entry.
pub(in crate::prove) fn losses(search: &Search<'_, '_>, set: &[Failed]) -> Vec<Loss> {
    let system = search.system();
    let mut lost = Vec::new();
    let mut lose = |what: String, at: Span| {
        let after: Vec<String> = set.iter().map(|(thing, fault)| thing.fails(*fault, system)).collect();
        lost.push(Loss { what, after: after.join(", and "), at });
    };
    for cluster in &search.touched.ends {
        let component = &system.components[*cluster];
        let (name, size) = (&component.name.value, component.units.len());
        let count = |is: fn(Fault) -> bool| -> usize {
            set.iter().filter(|(_, fault)| is(*fault)).map(|(thing, fault)| search.down(*cluster, *thing, *fault)).sum()
        };
        // A machine that is lost takes its disks along.
        let disks = count(|fault| matches!(fault, Fault::Disk | Fault::Lost));
        if component.program != Program::Rabbitmq {
            if let Some(contents) = component.program.info().contents.filter(|_| disks >= majority(size)) {
                lose(format!("{contents} in `{name}`"), component.name.span);
            }
            continue;
        }
        for copies in search.times.queues.copies.get(cluster).into_iter().flatten() {
            let what = format!("messages of {}", copies.what);
            match copies.kind {
                _ if disks > copies.tolerates() => lose(what, copies.at),
                // A mirror that was down has only the messages since then, until an operator synchronises it.
                Kind::Mirrored(false) if count(|_| true) > 1 => {
                    lose(format!("{what} that are older than the last restart of a mirror"), copies.at);
                }
                _ => {}
            }
        }
        let is_cut = |(thing, fault): &Failed| {
            matches!(fault, Fault::Link(_) | Fault::Cable) && search.down(*cluster, *thing, *fault) > 0
        };
        // The membership check keeps clients away from a minority, except for one of two brokers.
        let is_used = system.form == Form::Files || size == 2;
        if size > 1 && is_used && set.iter().any(is_cut) && search.of.clusters.minority(*cluster) == Minority::GoesOn {
            lose("messages that a disconnected broker still accepts".to_owned(), component.name.span);
        }
    }
    lost
}
