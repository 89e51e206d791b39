//! VIPs: why one does not move, how long a move takes, and what is known of the checks.

pub(super) mod differences;
pub(super) mod stays;
mod times;

use crate::derive::availability::{Notices, is_reversed};
use crate::source::Span;
use crate::system::{Gap, System};

/// The settings and checks of keepalived whose effect is not known.
pub(super) fn gaps(_system: &System) -> Vec<Gap> {
    Vec::new()
}

/// What keepalived tracks, and what hacc takes it to notice.
pub(super) fn assumptions(system: &System, found: &mut Vec<(String, Span)>) {
    for claim in system.vrrps.values() {
        let tracks = claim.tracks.iter().map(|track| track.tried.as_ref());
        for (n, check) in claim.check.iter().map(Some).chain(tracks).enumerate() {
            let Some((command, at)) = check.and_then(|of| Some((of.script.known()?, of.script.span()))) else {
                continue;
            };
            let taken = match (Notices::of(system, claim, n), Notices::by_command(command)) {
                (Notices::Nothing, _) => "is taken to pass whatever HAProxy does",
                (Notices::End, _) => "only notices a process that has ended",
                (Notices::Silence, Some(_)) => "is taken to fail if HAProxy ends or does not answer",
                (Notices::Silence, None) => "was not read: taken to fail if HAProxy ends or does not answer",
            };
            found.push((format!("the check `{command}` {taken}"), at));
        }
        let name = &system.units[claim.unit].name.value;
        for weight in claim.weights().filter(|weight| weight.known().is_none() && claim.synced.is_none()) {
            let taken = if is_reversed(weight) {
                "has `reverse`: taken to leave its priority as it is written"
            } else {
                "is not known: a failure there is taken to release the VIP"
            };
            found.push((format!("a weight of `{name}` {taken}"), weight.span()));
        }
    }
}
