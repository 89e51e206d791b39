//! Native lines in `keepalived.conf`.

use rustc_hash::FxHashMap;

use crate::emit::Emitter;
use crate::system::native::Statement;
use crate::system::{Id, Unit};

use super::{Pending, among, overlay};

/// The lists that hacc writes.
const LISTS: &str = "track_script track_interface track_process virtual_ipaddress unicast_peer";

pub(super) fn merge(file: &mut Vec<Statement>, pending: &mut Pending<'_>, emitter: &Emitter<'_>, unit: Id<Unit>) {
    let system = emitter.system;
    let claims = emitter.vrrps_of.get(&unit).into_iter().flatten().map(|id| &system.vrrps[*id]);
    let vips: FxHashMap<&str, &str> = claims
        .filter_map(|of| Some((of.instance.known()?.as_str(), system.vips[of.declared?].name.value.as_str())))
        .collect();
    for section in &mut *file {
        let mut layers = pending.take(section.word(0), vips.get(section.word(1)).copied().unwrap_or_default());
        let Some(lines) = &mut section.block else { continue };
        for name in LISTS.split(' ') {
            let mut lists = lines.iter_mut().chain(layers.iter_mut().flatten()).filter(|line| line.word(0) == name);
            let Some(entries) = lists.next().and_then(|first| first.block.as_mut()) else { continue };
            let added = lists.filter_map(|list| list.block.take()).flatten().collect();
            overlay(entries, [added, Vec::new()], |entry| entry.word(0).split('/').next().map(str::to_owned));
        }
        for layer in &mut layers {
            layer.retain(|line| line.block.is_some() || !among(LISTS, line.word(0)));
        }
        overlay(lines, layers, |line| Some(line.word(0).replace("nopreempt", "preempt")));
    }
    overlay(file, pending.take("keepalived", ""), |block| Some(block.words.join(" ")));
    // keepalived knows only the scripts above an instance.
    file.sort_by_key(|block| among("vrrp_instance vrrp_sync_group", block.word(0)));
}
