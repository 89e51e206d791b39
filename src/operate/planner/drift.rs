//! The task for a member that does not run what its files say.

use std::borrow::Cow;
use std::collections::BTreeSet;

use super::repair::{Findings, spare_replica};
use super::{Kind, Node, Task};
use crate::commands::{Action, UnitChange};
use crate::operate::live::Repair;

/// Appends it, unless `tasks` recreate the member. Its component has so many `nodes`.
pub(super) fn repair_drift(tasks: &mut Vec<Cow<'_, Task>>, node: &Node<'_>, findings: &Findings, nodes: usize) {
    let (Node { place, member, .. }, found) = (*node, &findings.drift[&node.place.service]);
    let mut repairs: BTreeSet<Repair> = found.iter().map(|(repair, _)| *repair).collect();
    let irreversible = member.has_storage && repairs.contains(&Repair::Replace);
    for task in tasks.iter_mut().filter(|task| task.places(|of| &of.starts).any(|of| of == *place)) {
        task.to_mut().irreversible |= irreversible && !findings.other_compose.contains(&place.host);
        repairs.retain(|of| member.is_packaged() && *of >= Repair::Reload);
    }
    let Some((kind, verb, mut actions)) = actions(&place.service, member.is_packaged(), &repairs) else { return };
    actions.splice(0..0, spare_replica(place, member, nodes).filter(|_| kind == Kind::Restart));
    let why: Vec<&str> = found.iter().map(|(_, what)| what.as_str()).collect();
    let what = format!("{verb} {}, which differs: {}", place.service, why.join(", "));
    let task = Task::repair("repair-drift", (place, member), kind, what, &actions);
    tasks.push(Cow::Owned(Task { irreversible, any_order: kind == Kind::Restart, ..task }));
}

fn actions<'a>(
    node: &'a str,
    is_packaged: bool,
    repairs: &BTreeSet<Repair>,
) -> Option<(Kind, &'static str, Vec<Action<'a>>)> {
    let strongest = *repairs.last()?;
    let start = Action::Start {
        services: vec![node],
        build: repairs.contains(&Repair::Rebuild),
        recreate: true,
        upgrade: false,
    };
    if !is_packaged {
        return Some((Kind::Restart, "recreate", vec![start]));
    }
    let action = |repair: &Repair| match repair {
        Repair::Enable => Some(Action::Units(node, UnitChange::Enable)),
        Repair::Install => Some(start.clone()),
        Repair::Reload => Some(Action::Units(node, UnitChange::Reload)),
        Repair::Reset => Some(Action::Units(node, UnitChange::ResetProperties)),
        _ => None,
    };
    let restart = [Action::Units(node, UnitChange::ReadUnitFiles), Action::Restart(node)];
    let actions =
        repairs.iter().filter_map(action).chain(restart.into_iter().filter(|_| strongest >= Repair::Reset)).collect();
    Some(match strongest {
        Repair::Enable => (Kind::Reload, "enable", actions),
        Repair::Reload if !repairs.contains(&Repair::Install) => (Kind::Reload, "reload", actions),
        Repair::Install | Repair::Reload => (Kind::Restart, "reinstall", actions),
        _ => (Kind::Restart, "restart", actions),
    })
}
