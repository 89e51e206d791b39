//! Tasks for members that do not run what their files say.

use std::collections::BTreeSet;

use super::spare_replica;
use crate::operate::Cluster;
use crate::operate::live::{Live, Repair};
use crate::operate::member::{Member, Place, Runner};
use crate::operate::observe::{Health, Observer};
use crate::operate::task::{Command, Kind, Task};

impl Cluster<'_> {
    /// Appends a task for each of the `staying` members that differs, unless `tasks` recreate it. Returns the outages.
    pub(in crate::operate) fn repair_drift(
        &self,
        tasks: &mut Vec<Task>,
        live: &Live,
        staying: &BTreeSet<Place>,
        observer: &Observer,
    ) -> Vec<String> {
        // During a change, the folder of a host is ahead of its members.
        if self.journal.runs.iter().any(|run| Some(run.generation) != self.journal.installed()) {
            return Vec::new();
        }
        let (health, mut outages) = (Health::of(live), Vec::new());
        let started: BTreeSet<Place> = tasks.iter().flat_map(|task| task.places(|of| &of.starts)).collect();
        let places = staying.iter().filter(|place| !self.journal.drained.contains(&place.host));
        let mut differing: Vec<_> =
            places.filter_map(|of| Some((of, observer.members.get(of)?, live.repairs.get(&of.service)?))).collect();
        differing.sort_by_key(|(place, member, _)| (member.rank, health.turn(place)));
        for (place, member, found) in differing {
            let mut repairs: BTreeSet<Repair> = found.iter().map(|(repair, _)| *repair).collect();
            let irreversible = member.has_storage && repairs.contains(&Repair::Replace);
            if started.contains(place) {
                for task in tasks.iter_mut().filter(|task| task.places(|of| &of.starts).any(|of| of == *place)) {
                    // A compose file that was edited or built in place says nothing about the container.
                    task.irreversible |= irreversible && self.has_installed_compose(&place.host);
                }
                repairs.retain(|of| matches!(member.runner, Runner::Systemd(_)) && *of >= Repair::Reload);
            }
            let Some((kind, verb, command)) = command(place, member, &repairs) else { continue };
            let why: Vec<&str> = found.iter().map(|(_, what)| what.as_str()).collect();
            let what = format!("{verb} {}, which differs: {}", place.service, why.join(", "));
            let mut task = Task { irreversible, ..Task::single(place, kind, what, command) };
            if kind == Kind::Restart {
                task.commands.splice(0..0, spare_replica(place, staying, observer));
                let peers = observer.peers(place, staying).len();
                if !member.is_register && peers <= member.needed(peers) {
                    outages.push(format!("`{}` is unavailable while `{}` restarts", member.component, place.service));
                }
            }
            tasks.push(task);
        }
        outages
    }

    fn has_installed_compose(&self, host: &str) -> bool {
        let path = format!("{host}/docker-compose.yml");
        self.present(&path) == self.base().files.0.get(&path)
    }
}

fn command(place: &Place, member: &Member, repairs: &BTreeSet<Repair>) -> Option<(Kind, &'static str, Command)> {
    let (node, strongest) = (&place.service, *repairs.last()?);
    let restarting = |script| Command { files: vec![node.clone()], ..Command::restarting(place, script) };
    let Runner::Systemd(units) = &member.runner else {
        let build = if repairs.contains(&Repair::Rebuild) { " --build" } else { "" };
        let script = format!("docker compose up -d --no-deps --force-recreate{build} {node}");
        return Some((Kind::Restart, "recreate", restarting(script)));
    };
    let line = |repair: &Repair| match repair {
        Repair::Enable => Some(format!("systemctl enable {units}")),
        Repair::Install => Some(format!("./install {node}")),
        Repair::Reload => Some(format!("systemctl reload {}", member.program.info().package.service)),
        Repair::Reset => Some(format!(
            "for unit in {units}; do \
             for key in $(sed -n 's/=.*//p' /etc/systemd/system/$unit.service.d/hacc.conf); do for top in etc run; do \
             file=/$top/systemd/system.control/$unit.service.d/50-$key.conf; [ ! -f $file ] || mv $file $file.off; \
             done; done; done"
        )),
        _ => None,
    };
    let restart =
        (strongest >= Repair::Reset).then(|| format!("systemctl daemon-reload && {}", member.runner.restart()));
    let script = repairs.iter().filter_map(line).chain(restart).collect::<Vec<_>>().join(" && ");
    Some(match strongest {
        Repair::Enable => (Kind::Reload, "enable", Command::new(script)),
        Repair::Reload if !repairs.contains(&Repair::Install) => (Kind::Reload, "reload", Command::new(script)),
        Repair::Install | Repair::Reload => (Kind::Restart, "reinstall", restarting(script)),
        _ => (Kind::Restart, "restart", restarting(script)),
    })
}
