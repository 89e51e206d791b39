//! The alerts that count the healthy members of any component, and its primaries.

use serde_json::{Value, json};

use crate::derive::monitoring::View;
use crate::emit::milliseconds;
use crate::releases::consul_has;
use crate::system::{JOB, MetricsSource, Program};

use super::group::Group;

impl Group<'_> {
    /// The health of each member, 1 or 0, and the condition that there is no primary. Without a source the first is
    /// empty, and the alerts of the source fire instead.
    fn health(&mut self, view: &View) -> (String, Option<String>) {
        match view {
            View::Scraped(_) => self.own_health(),
            View::Checked { by, members, primary } => {
                let servers = self.servers_up(*by, [members.as_str()]);
                (
                    format!("max by (member) (label_replace({servers}, \"member\", \"$1\", \"server\", \"(.*)\"))"),
                    primary.as_ref().map(|name| format!("max({}) == 0", self.servers_up(*by, [name.as_str()]))),
                )
            }
        }
    }

    /// The number of its healthy members, as a witness. Those that Prometheus cannot see count as healthy.
    pub(super) fn votes(mut self) -> String {
        let (monitored, size) = (self.monitored, self.size);
        match monitored.views.get(&self.id) {
            Some(view) => format!("(sum({}) or vector({size}))", self.health(view).0),
            None => size.to_string(),
        }
    }

    /// `witnesses` are the [votes](Self::votes) of each witness.
    pub(super) fn members(&mut self, view: &View, witnesses: impl Iterator<Item = String>) {
        let (health, no_primary) = self.health(view);
        let (size, needs) = (self.size, self.needs);
        let is_witness = self.tables.application_of.get(&self.id).is_some_and(|of| of.own.witness_of.is_some());
        self.alert("MemberDown", (size > 1 || is_witness).then(|| format!("{health} == 0")));
        if is_witness {
            return;
        }
        let votes = std::iter::once(format!("sum({health})")).chain(witnesses).collect::<Vec<_>>().join(" + ");
        if 1 < needs && needs < size {
            // A Consul server that is cut off from the others still answers Prometheus.
            let autopilot =
                (self.component.program == Program::Consul && self.monitored.is_scraped(self.id)).then(|| {
                    let (job, leader) = (self.job(self.id), self.consul_leader());
                    format!("count(consul_autopilot_failure_tolerance{{{job}}} == 0 and {leader})")
                });
            self.alert("QuorumAtRisk", [format!("{votes} == {needs}")].into_iter().chain(autopilot));
        }
        self.alert("QuorumLost", (needs > 1).then(|| format!("{votes} < {needs}")));
        // Witnesses have no data, even if their votes are enough.
        let has_votes_left = needs <= (size - self.component.units.len()).max(1);
        self.alert("AllMembersDown", has_votes_left.then(|| format!("sum({health}) < 1")));
        self.alert("NoPrimary", no_primary);
        let archive = self.tables.system.operations.get(&self.id).and_then(|of| of.archive_fails.as_ref());
        let archive =
            archive.filter(|_| matches!(view, View::Scraped(_))).map(|of| of.replace(JOB, &self.job(self.id)));
        self.alert("ArchiveFailing", archive);
    }

    /// Only the leader measures its contact with the others. Which servers report the gauges of autopilot differs between releases.
    fn consul_leader(&self) -> String {
        let (job, window) = (self.job(self.id), milliseconds(3 * self.every));
        if self.component.release.version.known().is_some_and(|version| !consul_has("metrics-of-raft", *version)) {
            return format!("consul_server_isLeader{{{job}}} == 1");
        }
        format!("changes(consul_raft_leader_lastContact_count{{{job}}}[{window}]) > 0")
    }

    /// Adds the main job. Returns the health of each member, and the condition that there is no primary.
    fn own_health(&mut self) -> (String, Option<String>) {
        let declared = self.tables.system.operations.get(&self.id).and_then(|of| of.metrics.as_ref());
        let declared = declared.map(|metrics| &metrics.source);
        let job = match (self.component.program, declared) {
            (Program::Consul, _) => self.scrape("", "/v1/agent/metrics", &json!({"format": ["prometheus"]})),
            (_, Some(MetricsSource::Scraped { path, .. })) => self.scrape("", path, &Value::Null),
            _ => self.scrape("", &self.metrics_path(), &Value::Null),
        };
        let (healthy, primary) = match (self.component.program, declared) {
            (Program::Rabbitmq, _) if self.needs > 1 => (Some(format!("{} >= {}", self.peers(), self.needs - 1)), None),
            (Program::Consul, _) if self.needs > 1 => (None, Some(self.consul_leader())),
            (_, Some(MetricsSource::Scraped { healthy, primary, .. })) => {
                [healthy, primary].map(|text| text.as_ref().map(|text| text.replace(JOB, &job))).into()
            }
            _ => (None, None),
        };
        let health = match healthy {
            Some(healthy) => format!("max by (member) (up{{{job}}} and on (member) ({healthy}) or 0 * up{{{job}}})"),
            None => format!("max by (member) (up{{{job}}})"),
        };
        (health, primary.map(|primary| format!("count(up{{{job}}}) unless count({primary})")))
    }
}
