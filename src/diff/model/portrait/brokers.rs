use std::collections::BTreeMap;

use crate::derive::BrokerConf;
use crate::emit::limits;
use crate::source::Span;
use crate::system::{Component, Id, SettingClaim, System};
use crate::values::{NodeKind, PolicyValue};

use super::super::items::{FactValue, Grade, Item, Kind, What, text, value};
use super::super::labels::COOKIE;
use super::secrets::careful;
use super::{Painter, tls};

impl Painter<'_, '_> {
    pub(super) fn rabbitmq(&mut self, id: Id<Component>) {
        let mut thing = self.component(id);
        let Some(of) = self.confs.remove(&id) else { return };
        conf(&mut thing, &of);
        ports(&mut thing, self.system, &of);
        let kind = |kind: &NodeKind| FactValue::Text(if *kind == NodeKind::Ram { "ram" } else { "disc" });
        for unit in &self.system.components[id].units {
            let Some((cookie, broker)) = self.brokers[unit.index()] else { continue };
            self.by_member(&mut thing, *unit, COOKIE, &cookie.cookie, text);
            self.by_member(&mut thing, *unit, "kind", &broker.kind, kind);
            if let Some(claim) = broker.tls.as_deref() {
                tls::of_member(&mut thing, (self.system, self.names.of(self.system, *unit)), "tls", claim);
            }
        }
        self.things.push(thing);
        for plugin in of.plugins.iter().copied() {
            let thing = self.part(id, Kind::Plugin, &plugin.value, plugin.span);
            self.things.push(thing);
        }
        self.definitions(id, of.queue_type());
    }
}

/// The ports that every broker has for clients, and others if `port` gives them a number.
fn ports<'a>(thing: &mut Item<'a>, system: &'a System, of: &BrokerConf<'a>) {
    let listens = of.component.units.first().into_iter().flat_map(|unit| &system.units[*unit].listens);
    let listens = listens.map(|id| &system.listens[*id]);
    for listen in listens.filter(|listen| listen.is_moved() || matches!(listen.name.as_str(), "amqp" | "management")) {
        let grade = if listen.is_moved() { Grade::Written } else { Grade::Chosen };
        if let Some(port) = listen.port.known() {
            thing.tell(What("port", &listen.name), FactValue::Number(*port), listen.port.span(), grade);
        }
    }
}

/// The settings of rabbitmq.conf: from properties, or from `set` lines, which have precedence.
fn conf<'a>(thing: &mut Item<'a>, of: &BrokerConf<'a>) {
    let at = thing.span;
    let place = |property| {
        of.property(property).map_or((at, Grade::Chosen), |claim: &SettingClaim| (claim.value.span, Grade::Written))
    };
    let mut lines: BTreeMap<&'a str, (What<'a>, FactValue<'a>, (Span, Grade))> = BTreeMap::new();
    let heartbeat = FactValue::Time(u64::try_from(of.heartbeat()).unwrap_or_default().saturating_mul(1_000));
    lines.insert("heartbeat", ("heartbeat".into(), heartbeat, place("heartbeat")));
    let handling = of.property("partition-handling").and_then(|claim| match &claim.value.value {
        PolicyValue::Text(word) => Some(word.as_str()),
        _ => None,
    });
    if let Some(word) = handling.or(of.component.defaults.partition_handling.known().copied()) {
        let told = ("partition-handling".into(), FactValue::Text(word), place("partition-handling"));
        lines.insert("cluster_partition_handling", told);
    }
    let (memory, disk) = limits(of);
    if let Some(memory) = memory {
        let told = ("memory-watermark".into(), FactValue::Size(memory), place("memory-watermark"));
        lines.insert("vm_memory_high_watermark.absolute", told);
    }
    let told = ("disk-free-limit".into(), FactValue::Size(disk), place("disk-free-limit"));
    lines.insert("disk_free_limit.absolute", told);
    for setting in of.set() {
        let key = setting.key.value.as_str();
        let (what, said) = line(key, &setting.value.value);
        lines.insert(key, (what, said, (setting.value.span, Grade::Written)));
    }
    for (what, said, (span, grade)) in lines.into_values() {
        thing.tell(what, said, span, grade);
    }
}

/// A line of rabbitmq.conf, under the name of the equivalent property if there is one.
fn line<'a>(key: &'a str, said: &'a PolicyValue) -> (What<'a>, FactValue<'a>) {
    // Only the text counts: "5" is 5, and "05" is not.
    let number = said.whole().filter(|number| number.to_string() == said.line());
    let whole = number.and_then(|number| u64::try_from(number).ok());
    match (key, whole, said) {
        ("heartbeat", Some(seconds), _) => ("heartbeat".into(), FactValue::Time(seconds.saturating_mul(1_000))),
        ("vm_memory_high_watermark.absolute", Some(bytes), _) => ("memory-watermark".into(), FactValue::Size(bytes)),
        ("disk_free_limit.absolute", Some(bytes), _) => ("disk-free-limit".into(), FactValue::Size(bytes)),
        ("cluster_partition_handling", _, PolicyValue::Text(word)) => {
            ("partition-handling".into(), FactValue::Text(word))
        }
        (_, _, PolicyValue::Text(text)) => {
            (What("set", key), number.map_or_else(|| careful(key, text), FactValue::Number))
        }
        (_, _, PolicyValue::Bool(yes)) => (What("set", key), FactValue::Text(if *yes { "true" } else { "false" })),
        _ => (What("set", key), value(said)),
    }
}
