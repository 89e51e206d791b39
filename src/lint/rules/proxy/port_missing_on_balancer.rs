use std::collections::BTreeMap;

use crate::lint::balancers::{Balancer, teams};
use crate::lint::members::{few, names};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// Balancers that share a VIP forward different ports.
pub const RULE: Rule = Rule {
    name: "port-missing-on-balancer",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: true,
    page: include_str!("../../../../docs/rules/port-missing-on-balancer.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for team in teams(context) {
        let mut ports: BTreeMap<i64, Vec<&Balancer<'_>>> = BTreeMap::new();
        for balancer in &team.balancers {
            for port in balancer.forwards.keys() {
                ports.entry(*port).or_default().push(balancer);
            }
        }
        for (port, with) in ports {
            let lack = |balancer: &&Balancer<'_>| balancer.is_complete && !balancer.listens.contains(&port);
            let without: Vec<&Balancer<'_>> = team.balancers.iter().filter(lack).collect();
            let Some(at) = with.first().and_then(|with| with.forwards.get(&port)).filter(|_| !without.is_empty())
            else {
                continue;
            };
            let lacking: Vec<&str> = without.iter().map(|balancer| balancer.name).collect();
            let verb = if lacking.len() == 1 { "does" } else { "do" };
            sink.finding(format!("{} {verb} not listen on port {port} of {}", names(&lacking), team.vip))
                .confidence(Confidence::Likely)
                .label(at.place, format!("`{}` forwards this port", with[0].name))
                .labels(few(without.iter().map(|of| (of.at, format!("`{}` forwards only other ports", of.name)))))
                .note(format!(
                    "when {} moves there, clients of port {port} are refused, although the servers are healthy",
                    team.vip
                ))
                .help_in_files("give all balancers of a VIP the same sections")
                .emit();
        }
    }
}
