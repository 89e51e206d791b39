use rustc_hash::FxHashMap;

use crate::system::{Component, Fact, Id, InitClaim, Program, Transport, USUAL_WEIGHT, Unit};

use super::super::items::{FactValue, Grade, ItemFact, Kind, What, number, text, time, yes};
use super::super::labels::ENCRYPT;
use super::Painter;
use super::secrets::command;

impl<'a> Painter<'a, '_> {
    pub(super) fn consul(&mut self, id: Id<Component>) {
        let mut thing = self.component(id);
        for unit in &self.system.components[id].units {
            let Some(claim) = self.consuls[unit.index()] else { continue };
            self.by_member(&mut thing, *unit, "datacenter", &claim.datacenter, text);
            self.by_member(&mut thing, *unit, ENCRYPT, &claim.gossip, text);
            self.by_member(&mut thing, *unit, "acl", &claim.acl, text);
            let expect = &claim.bootstrap_expect;
            self.by_member(&mut thing, *unit, "bootstrap-expect", expect, number);
        }
        if let Some(stage) = self.system.consul_stages.get(&id) {
            thing.tell(What("stage", ""), FactValue::Text(stage.value.word()), stage.span, Grade::Written);
        }
        self.things.push(thing);
    }

    pub(super) fn application(&mut self, id: Id<Component>) {
        let mut thing = self.component(id);
        let system = self.system;
        let Some(claim) = self.applications[id.index()] else { return };
        thing.claimed((system, ""), "start", &claim.start, command);
        self.own(&mut thing, claim);
        let operations = system.operations.get(&id);
        if let Some(operations) = operations {
            self.operations(&mut thing, operations);
        }
        for reload in &claim.reloads {
            let watch = FactValue::Text(&reload.watch.value);
            thing.tell(What("reload at", &reload.at.value), watch, reload.watch.span, Grade::Written);
        }
        let own: FxHashMap<Id<Unit>, &Fact<i64>> = claim.weights.iter().map(|(unit, weight)| (*unit, weight)).collect();
        for unit in &system.components[id].units {
            let is_service = system.components[id].program == Program::Service;
            for (n, port) in system.units[*unit].listens.iter().enumerate() {
                let listen = &system.listens[*port];
                let what = if is_service || n > 0 { What("port", &listen.name) } else { "port".into() };
                self.by_member(&mut thing, *unit, what, &listen.port, number);
                if listen.transport == Transport::TcpAndUdp {
                    let what = What("transport of port", &listen.name);
                    self.by_member(&mut thing, *unit, what, &listen.port, |_| FactValue::Text("TCP and UDP"));
                }
            }
            if is_service {
                continue;
            }
            let member = self.names.of(system, *unit);
            // That of the registration is reported there.
            let usual =
                self.registers[unit.index()].and_then(|claim| claim.weight.known()).copied().unwrap_or(USUAL_WEIGHT);
            let (weight, span, grade) = match own.get(unit) {
                Some(weight) => (weight.known().copied().unwrap_or(usual), weight.span(), Grade::Written),
                None => (usual, system.units[*unit].name.span, Grade::Chosen),
            };
            thing.facts.push(ItemFact { what: "weight".into(), member, value: FactValue::Number(weight), span, grade });
        }
        self.things.push(thing);
        self.register(id);
        if let Some(init) = &claim.init {
            self.init(init, id);
        }
    }

    fn register(&mut self, id: Id<Component>) {
        let system = self.system;
        let mut claims = system.components[id].units.iter().filter_map(|unit| self.registers[unit.index()]);
        let Some(claim) = claims.next() else { return };
        let mut thing = self.part(id, Kind::Register, "", claim.span);
        let registry = self.names.component(&system.components[claim.registry].name.value);
        thing.tell("registry", FactValue::Text(registry), claim.span, Grade::Written);
        thing.holds(system, "key", &claim.key, text);
        // An instance may have its own weight, which is reported there.
        let shared = std::iter::once(claim).chain(claims).map(|claim| &claim.weight);
        match shared.clone().find(|weight| claim.span.covers(weight.span())) {
            Some(weight) => thing.inherits(system, "weight", weight, number),
            None => thing.tell("weight", FactValue::Number(1), claim.span, Grade::Chosen),
        }
        thing.holds(system, "max-fails", &claim.max_fails, number);
        thing.holds(system, "fail-timeout", &claim.fail_timeout, time);
        thing.holds(system, "ttl", &claim.ttl, time);
        thing.holds(system, "check-every", &claim.check_every, time);
        self.things.push(thing);
    }

    fn init(&mut self, init: &'a InitClaim, id: Id<Component>) {
        let system = self.system;
        let mut thing = self.part(id, Kind::Init, "", init.span);
        thing.holds(system, "env", &init.env, text);
        thing.holds(system, "type", &init.kind, text);
        thing.holds(system, "script", &init.script, text);
        thing.holds(system, "ext-init", &init.ext_init, yes);
        self.things.push(thing);
    }
}
