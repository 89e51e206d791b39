//! On which brokers the commands of scripts run, and which brokers they join.

use rustc_hash::{FxHashMap, FxHashSet};

use super::super::broker::Broker;
use super::super::calls::{Call, Tool};
use super::super::names::{Names, Surroundings, of_script};
use super::{Brokers, Found, Index, Join};
use crate::readers::among;
use crate::source::Spanned;

impl<'f> Brokers<'f> {
    /// The brokers on which a call certainly runs.
    fn runs_on(&self, index: &Index<'f>, call: &Call) -> Vec<usize> {
        let script = &self.folder.files[call.file];
        let scopes = || of_script(&script.path);
        if !call.containers.is_empty() {
            let named = |name: &String| {
                // Compose makes `shop-mq1-1` of the service `mq1`.
                let service = name.strip_suffix("-1").or_else(|| name.strip_suffix("_1")).unwrap_or(name);
                let ends = service.match_indices(['-', '_']).map(|(at, _)| &service[at + 1..]);
                std::iter::once(name.as_str()).chain(ends).find_map(|name| index.hosts.find(scopes(), name))
            };
            return call.containers.iter().filter_map(named).collect();
        }
        if let Some(node) = call.value(&["n", "node"]).filter(|_| call.tool != Tool::Admin) {
            return index.nodes.find(scopes(), &node.value).into_iter().collect();
        }
        if call.tool != Tool::Admin && call.option("n").or(call.option("node")).is_some() {
            return Vec::new();
        }
        if let Some(member) = call.member {
            return self.all.binary_search_by_key(&member, |broker| broker.member).into_iter().collect();
        }
        index.scripts.get(&script.source).cloned().unwrap_or_default()
    }

    /// Brokers that a script joins. If it does not tell which ones, those are meant that run beside the other one, and that no other
    /// script joins.
    pub(super) fn join_by_scripts(&mut self, index: &Index<'f>) {
        let mut open = Vec::new();
        for number in 0..self.calls.len() {
            let call = &self.calls[number];
            if !call.is(Tool::Control, "join_cluster") {
                continue;
            }
            let Some(node) = call.word(1) else {
                self.join_by_variable(index, number);
                continue;
            };
            let brokers = self.runs_on(index, call);
            let (name, scopes) = (&node.text.value, || of_script(&self.folder.files[call.file].path));
            let host = name.rsplit('@').next().unwrap_or_default();
            let past = || {
                index
                    .hosts
                    .find(scopes(), host)
                    .map(|to| if self.all[to].is_unnamed() { Found::To(to) } else { Found::Past(to) })
            };
            let by_script =
                || index.nodes.find(scopes(), name).map(Found::To).or_else(past).unwrap_or(Found::Elsewhere);
            let to = brokers.first().map_or_else(by_script, |first| self.lead(index, *first, name));
            let to = if node.is_assumed { to.broker().map_or(Found::Elsewhere, Found::To) } else { to };
            if brokers.is_empty() {
                open.push(self.joins.len());
            }
            self.add_join(Join { call: Some(number), node: node.text.clone(), brokers, to });
        }
        let joined: FxHashSet<usize> = self.joins.iter().flat_map(|join| join.brokers.iter().copied()).collect();
        let mut beside: FxHashMap<(usize, &str), Vec<usize>> = FxHashMap::default();
        let like = |broker: &Broker<'f>| Some((broker.service?.0, broker.image?.name()));
        for (number, broker) in self.all.iter().enumerate().filter(|(number, _)| !joined.contains(number)) {
            if let Some(like) = like(broker) {
                beside.entry(like).or_default().push(number);
            }
        }
        for join in open {
            let Some(to) = self.joins[join].to.broker() else { continue };
            let brokers = like(&self.all[to]).and_then(|like| beside.remove(&like)).unwrap_or_default();
            let brokers: Vec<usize> = brokers.into_iter().filter(|broker| *broker != to).collect();
            for broker in &brokers {
                self.join(*broker, to);
            }
            self.joins[join].brokers = brokers;
        }
    }

    /// Brokers that run one script, which joins each of them to the host in a variable of its service.
    fn join_by_variable(&mut self, index: &Index<'f>, call: usize) {
        let Some((before, variable)) = self.calls[call].host_in.clone() else { return };
        for broker in self.runs_on(index, &self.calls[call]) {
            let Some(host) = self.all[broker].env(&variable) else { continue };
            let name = format!("{before}{}", host.text);
            let to = match self.lead(index, broker, &name) {
                _ if host.is_open || among("0 false no none null", &host.text) => Found::Elsewhere,
                Found::Past(other) if before.contains('$') => Found::To(other),
                to => to,
            };
            self.add_join(Join { call: Some(call), node: Spanned::new(name, host.span), brokers: vec![broker], to });
        }
    }

    /// Finds the cluster that each call concerns: that of its containers, else the only one that is nearest to the script.
    pub(super) fn assign(&mut self, index: &Index<'f>) {
        let mut near = Names::default();
        for (number, broker) in self.all.iter().enumerate() {
            near.add(Surroundings::of(self.folder, broker), "", self.roots[number]);
        }
        for number in 0..self.calls.len() {
            let call = &self.calls[number];
            let root = match self.runs_on(index, call).first() {
                Some(broker) => Some(self.roots[*broker]),
                None if !call.containers.is_empty() => None,
                None => near.find(of_script(&self.folder.files[call.file].path), ""),
            };
            self.calls[number].root = root;
        }
    }
}
