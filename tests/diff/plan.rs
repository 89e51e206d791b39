//! For a healthy cluster, `hacc apply` does what `hacc diff` prints.

use std::collections::BTreeSet;

use hacc::operate::live::{Member, State};
use hacc::operate::planner::{Change, Findings, Health, Journal, Observed, Route, Wanted, members, preview};

use super::pairs::CHANGES;
use crate::common::sweep::scaled;

#[test]
fn the_plan_has_the_ids_and_commands_of_the_steps() {
    let mut steps = 0;
    for change in CHANGES.iter() {
        let Some(compared) = change.compared.as_ref().ok().filter(|of| !of.difference.impact.refused) else { continue };
        let impact = &compared.difference.impact;
        let printed: Vec<_> = impact.steps.iter().map(|step| (step.id.clone(), step.commands())).collect();
        assert_eq!(printed.iter().map(|(id, _)| id).collect::<BTreeSet<_>>().len(), printed.len(), "{}", change.title);

        let (route, members) = (Route::of(compared.old, compared.new, impact.clone()), members(compared.new));
        let healthy = Member { state: State::Healthy, ..Member::default() };
        let health = Health(route.members.keys().map(|place| (place.clone(), healthy.clone())).collect());
        let (journal, routes, none, findings) =
            (Journal::default(), [(1, &route)], BTreeSet::new(), Findings::default());
        let wanted = Change {
            journal: &journal,
            generation: 2,
            members: &members,
            routes: &routes,
            lost: &none,
            wiped: &none,
            health: &health,
            findings: &findings,
        };
        let wanted = Wanted::change(&wanted).unwrap();
        let plan = preview(&wanted, Observed::of(&wanted, &health))
            .unwrap_or_else(|stop| panic!("{}: {stop:?}", change.title));
        // With packages, files that need no step still have to be installed.
        let tasks = plan.tasks.into_iter().filter(|task| !task.id.starts_with("repair-files/"));
        let planned: Vec<(String, Vec<String>)> =
            tasks.map(|task| (task.id, task.commands.into_iter().map(|of| of.script).collect())).collect();
        assert_eq!(planned, printed, "{}, back: {}", change.title, change.is_back);
        assert_eq!(plan.outages, none, "{}, back: {}", change.title, change.is_back);
        steps += planned.len();
    }
    assert!(steps > scaled(1000, 2), "{steps}");
}
