//! The steps of [`crate::diff`] from one generation to the target, for a cluster that runs only that generation.

use std::collections::{BTreeMap, BTreeSet};

use super::{Command, Kind, Member, Members, Place, Task};
use crate::commands::{Action, Manual, Request};
use crate::diff::Side;
use crate::diff::impact::{BELOW_FLOOR, Class, DataChange, Impact, Purpose, Step, Unserved};
use crate::operate::member::members_of_change;
use crate::system::Program;

/// The way from one generation to the target.
#[derive(Clone, Debug, Default)]
pub struct Route {
    /// The members of that generation.
    pub members: Members,
    /// The hosts that have lost its files.
    pub unknown_on: BTreeSet<String>,
    /// Its steps, in order.
    pub tasks: Vec<Task>,
    /// The steps that destroy data, each with the data in words.
    pub deletions: Vec<(Task, &'static str)>,
    /// The members whose new files need no step.
    pub unaffected: BTreeSet<Place>,
    /// As [`Impact::data`].
    pub data: Vec<DataChange>,
    /// As [`Impact::outages`].
    pub outages: Vec<String>,
    /// As [`Impact::unserved`].
    pub unserved: Vec<Unserved>,
    /// As [`Impact::refused`], or [`Impact::crosses_floor`].
    pub refused: bool,
}

impl Route {
    /// `impact` is that of the change from `old` to `new`.
    pub fn of(old: &Side, new: &Side, impact: Impact<'_>) -> Self {
        let (before, after) = members_of_change(old, new, &impact);
        let member = |place: &Place| before.get(place).or_else(|| after.get(place));
        let mut tasks: Vec<Task> = impact.steps.iter().map(|step| task(step, &before, new)).collect();
        for task in tasks.iter_mut().filter(|task| task.kind == Kind::Restart) {
            let mut components = task.subjects.iter().filter_map(|place| after.get(place));
            task.any_order = components.all(|of| !impact.fixed_order.contains(&of.component.as_str()));
        }
        count_kept(&mut tasks, before.keys().cloned().collect(), member);
        // Members that stop together are an announced outage, also while one that leaves still runs.
        for (task, step) in tasks.iter_mut().zip(&impact.steps) {
            if matches!((step.purposes.first(), step.actions.first()), (Some(Purpose::Stop(_)), Some(Action::Pause(_))))
            {
                task.keeps.values_mut().for_each(|kept| *kept = 0);
            }
        }
        let has_moves = impact.data.iter().any(|of| of.last_copy && of.is_move);
        let (mut unaffected, mut risky) = (BTreeSet::new(), BTreeSet::new());
        let versions = [&before, &after]
            .map(|all| all.values().map(|member| (&member.component, member.version)).collect::<BTreeMap<_, _>>());
        for effect in &impact.effects {
            let place = Place::new(&effect.host, &effect.service);
            unaffected.extend((effect.class == Class::Nothing).then(|| place.clone()));
            let Some(of) = member(&place).filter(|member| member.has_data) else { continue };
            let [from, to] = versions.each_ref().map(|all| *all.get(&of.component)?);
            let has_other_image = effect.class == Class::Recreate
                && effect.because.iter().any(|of| ["image", "Dockerfile"].contains(&&*of.what));
            // hacc does not know what the image of a service does to its data. RabbitMQ supports no downgrade at all.
            let is_risky = effect.class == Class::DataLost && has_moves
                || of.program == Program::Service && has_other_image
                || of.program.is_store() && to.zip(from).is_some_and(|(to, from)| to < from);
            risky.extend(is_risky.then_some(place));
        }
        let losing: BTreeSet<&String> =
            impact.data.iter().filter(|of| of.irreversible).map(|of| &of.component).collect();
        for task in &mut tasks {
            let starts_risky = task.places(|of| &of.starts).any(|place| risky.contains(&place));
            let loses = matches!(task.kind, Kind::Restart | Kind::Configure)
                && task.subjects.iter().filter_map(member).any(|of| losing.contains(&of.component));
            task.irreversible |= starts_risky || loses;
        }
        let deletions = impact.destructive.iter();
        let deletions =
            deletions.map(|of| (Task { kind: Kind::Destroy, ..task(&of.step, &before, new) }, of.destroys)).collect();
        let (Impact { data, outages, unserved, refused, crosses_floor, .. }, unknown_on) = (impact, BTreeSet::new());
        let (refused, outages) = if crosses_floor { (true, vec![BELOW_FLOOR.to_owned()]) } else { (refused, outages) };
        Self { members: before, unknown_on, tasks, deletions, unaffected, data, outages, unserved, refused }
    }
}

fn task(step: &Step<'_>, old: &Members, new: &Side) -> Task {
    let kind = match step.purposes.first() {
        _ if step.is_manual() => Kind::Manual,
        Some(Purpose::Prepare(_)) => Kind::Prepare,
        Some(Purpose::Configure(_) | Purpose::ForgetRemoved(_)) => Kind::Configure,
        Some(Purpose::Reload(_) | Purpose::UpdateMembers(_)) => Kind::Reload,
        Some(Purpose::Restart { .. } | Purpose::Recreate { .. }) => Kind::Restart,
        Some(Purpose::EnableFlagsFor { .. }) => Kind::Upgrade,
        Some(
            Purpose::Complete(_)
            | Purpose::Import
            | Purpose::RevokeTokens
            | Purpose::Delete { .. }
            | Purpose::EnableFlags { .. }
            | Purpose::Refill { .. },
        ) => Kind::Complete,
        _ => Kind::Membership,
    };
    let services = || step.services.iter().map(|service| Place::new(step.host, service));
    let mut waits: BTreeSet<Place> = step.waits.iter().map(|wait| Place::new(wait.host, wait.service)).collect();
    // One without a health check has to run, at least.
    waits.extend(services().filter(|_| kind == Kind::Restart));
    let command = |(action, script)| Command::of(&step.platform, action, script);
    let mut task = Task {
        id: step.id.clone(),
        host: step.host.to_owned(),
        what: step.description(new),
        kind,
        services: step.services.iter().map(|name| (*name).to_owned()).collect(),
        // The planner observes the end of a task itself.
        commands: step.script().into_iter().filter(|(of, _)| !matches!(of, Action::AwaitEnd(_))).map(command).collect(),
        waits,
        irreversible: step.is_irreversible(),
        address: step
            .actions
            .iter()
            .find_map(|of| if let Action::Manual(Manual::Readdress(ip)) = of { Some(*ip) } else { None }),
        ..Task::default()
    };
    let forgotten = step.actions.iter().filter_map(|action| match action {
        Action::Exec(_, Request::Forget(broker)) => old.keys().find(|place| place.service == *broker).cloned(),
        _ => None,
    });
    task.subjects = task.changed().chain(task.places(|of| &of.removes)).chain(forgotten).collect();
    if task.subjects.is_empty() {
        task.subjects.extend(services());
    }
    task
}

/// Fills in [`Task::keeps`]. `up` are the members that run before the first task.
///
/// A gate asks for no more members than that: the route announces the outages that no order avoids.
pub(super) fn count_kept<'m>(
    tasks: &mut [Task],
    mut up: BTreeSet<Place>,
    member: impl Fn(&Place) -> Option<&'m Member>,
) {
    // The members that are stopped, each with the task that did so and the fewest other nodes since.
    let mut stopped: BTreeMap<Place, (usize, usize)> = BTreeMap::new();
    for n in 0..tasks.len() {
        let stops: Vec<Place> = tasks[n].places(|of| &of.stops).filter(|place| up.remove(place)).collect();
        let others = |place: &Place| {
            up.iter().filter(|other| member(place).zip(member(other)).is_some_and(|(a, b)| a.is_peer(b))).count()
        };
        for (place, (_, fewest)) in &mut stopped {
            *fewest = others(place).min(*fewest);
        }
        for place in stops {
            tasks[n].keeps.insert(place.service.clone(), others(&place));
            stopped.insert(place.clone(), (n, others(&place)));
        }
        for place in tasks[n].places(|of| &of.starts).collect::<Vec<_>>() {
            if let Some((by, fewest)) = stopped.remove(&place) {
                tasks[by].keeps.insert(place.service.clone(), fewest);
            }
            up.insert(place);
        }
    }
}
