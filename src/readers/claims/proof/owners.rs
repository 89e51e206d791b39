//! Which part each file and each service configures.

use rustc_hash::FxHashSet;

use super::{Builder, Container};
use crate::readers::compose::Pair;
use crate::readers::folder::FileType;
use crate::source::Span;
use crate::system::Part;

/// Sorted by place. A file that configures no member has no owner.
pub(super) fn all(builder: &Builder<'_>, containers: &[Container<'_>]) -> Vec<(Span, Part)> {
    let folder = builder.folder;
    let file_at = |at: Span| folder.file_at(at).map(|file| file.span);
    let mut owners = Vec::new();
    for (member, &unit) in builder.machines.members.iter().zip(&builder.units) {
        let sidecars: Vec<_> = builder.files_of(member).filter(|file| file.kind.is_sidecar).collect();
        let runtime = builder.runtime(member);
        for used in &member.files {
            let file = &folder.files[used.file];
            let name = used.at.as_ref().unwrap_or(&file.path).file_name().unwrap_or_default();
            let is_check = file.kind == FileType::SHELL
                && runtime.as_ref().is_none_or(|of| !of.scripts().contains(&used.file))
                && sidecars.iter().any(|of| of.mentions(name));
            owners.push((
                file.span,
                if file.kind.is_sidecar || is_check { Part::Keepalived(unit) } else { Part::Unit(unit) },
            ));
        }
    }
    // A machine that only a condition of keepalived names is no member.
    owners.extend(builder.system.vrrps.values().filter_map(|of| Some((file_at(of.span)?, Part::Keepalived(of.unit)))));
    for project in containers.chunk_by(|a, b| a.project == b.project) {
        let dotenv = project[0].runtime.project.model.variables.iter().flat_map(places).reduce(Span::to);
        for Container { unit, runtime, .. } in project {
            let service = runtime.service;
            let own = service.places.iter().copied().chain([service.name.span]);
            let files = own.clone().chain(runtime.instructions.first().map(|first| first.span)).filter_map(file_at);
            let overlays = runtime.project.files.iter().map(|file| folder.files[*file].span);
            let all = own.chain(files).chain(overlays).chain(dotenv).chain(service.environment.iter().flat_map(places));
            owners.extend(all.map(|at| (at, Part::Unit(*unit))));
        }
    }
    // Operators load some definitions and run some scripts by hand.
    let (system, owned): (_, FxHashSet<_>) = (&builder.system, owners.iter().map(|(at, _)| *at).collect());
    let objects = (system.policies.values().map(|of| (of.span, of.cluster)))
        .chain(system.queues.values().map(|of| (of.span, of.cluster)))
        .chain(system.vhosts.values().filter_map(|of| Some((of.queue_type.stated()?.span(), of.cluster))))
        .chain(system.exchanges.values().map(|of| (of.span, of.cluster)))
        .chain(system.bindings.values().map(|of| (of.span, of.cluster)))
        .chain(system.parameters.values().map(|of| (of.span, of.cluster)))
        .chain(system.users.values().map(|of| (of.span, of.cluster)));
    for (at, cluster) in objects {
        // A script of a setup job configures the brokers too.
        let file = folder.file_at(at).filter(|file| file.kind == FileType::SHELL || !owned.contains(&file.span));
        owners.extend(file.map(|file| (file.span, Part::Component(cluster))));
    }
    owners.sort_unstable();
    owners.dedup();
    owners
}

fn places(pair: &Pair) -> impl Iterator<Item = Span> {
    pair.value.iter().chain([&pair.name]).map(|text| text.span).filter(|at| at.is_some())
}
