//! What `hacc status` answers, for people and programs.

mod json;
mod text;

use crate::operate::DriftKind;
use crate::operate::live::ProblemKind;
use crate::operate::status::{Issue, Kind, Status};
use crate::prove::Forecast;

/// A status, with what is needed to show it.
#[derive(Debug)]
pub struct StatusReport<'a> {
    /// The status.
    pub status: &'a Status,
    /// The hosts of `--without`, and the answer.
    pub without: Option<(&'a [&'a str], &'a Forecast)>,
    /// What other commands need to reach the same cluster, each word after a blank: ` prod.kdl --local`.
    pub arguments: &'a str,
}

impl StatusReport<'_> {
    /// What to do about an issue.
    fn help(&self, issue: &Issue) -> String {
        let run = |command: &str| format!("run `hacc {command}{}`", self.arguments);
        let apply = run("apply");
        match issue.kind {
            Kind::NotInstalled => format!("{apply} to install and start the cluster"),
            Kind::Unreachable => "check that the host runs, and that `ssh` reaches it without a prompt".into(),
            Kind::Member => format!("read the member's log on its host; {apply} to start what is down"),
            Kind::Drained => {
                format!(
                    "after the maintenance, {}",
                    run(&format!("undrain {}", issue.host.as_deref().unwrap_or("HOST")))
                )
            }
            Kind::Live(kind) => match kind {
                ProblemKind::Unavailable | ProblemKind::Primary => {
                    "start the members that are down; if all run, read their logs".into()
                }
                ProblemKind::Vip => "check that the balancers are healthy, and that VRRP passes between them".into(),
                ProblemKind::Partition => "check the network and the firewalls between the members".into(),
                ProblemKind::Alarm => "consume or purge long queues, or give the broker more memory or disk".into(),
                ProblemKind::Replicas => "start the members that are down, and wait until they have caught up".into(),
                ProblemKind::ServerDown => "check the server, and the network between it and the proxy".into(),
                ProblemKind::Certificate => format!("replace the certificate's files, and {apply}"),
                ProblemKind::MissingDefinition => format!("{apply} to import the definitions again"),
                ProblemKind::Undeclared => "add it to the topology, or delete it from the cluster".into(),
                ProblemKind::Unknown => "try again; if it persists, read the member's log on its host".into(),
            },
            Kind::Drift(DriftKind::NotOwned) => format!("{} for the ways out", run("apply --dry-run")),
            Kind::Drift(DriftKind::ReturnedHost) => format!("{apply} to stop the old members there"),
            Kind::Drift(DriftKind::StaleCheckout) => "get the newer topology and secrets".to_owned(),
            Kind::Drift(DriftKind::NotApplied) => format!("{apply}; it shows the steps, and asks first"),
            Kind::Drift(DriftKind::EditedFile) => {
                format!("to keep the edit, put it into the topology; {apply} to restore the file")
            }
            Kind::Drift(DriftKind::Unfinished) => {
                format!("to continue a change, {apply}; to undo it, or to continue a rollback, {}", run("rollback"))
            }
            Kind::Drift(DriftKind::Locked) => format!("wait for that command; if it has ended, {}", run("unlock")),
        }
    }
}
