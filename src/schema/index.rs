//! Every name that a topology declares, and every place that refers to one.

use rustc_hash::FxHashMap;

use crate::source::Span;
use crate::syntax::{Node, Value, content};

use super::value::is_elsewhere;
use super::{RefKind, Schema, Shape, Slot, Type};

/// A name at one place of a topology.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mention<'d> {
    /// What has the name.
    pub thing: Thing<'d>,
    /// The component in which it is written; of other nodes their own name.
    pub within: &'d str,
    /// The place of the name, without quotes.
    pub span: Span,
    /// The place of the whole value: of `mq/amqp` it holds two names.
    pub value: Span,
    /// The node that declares it; `None` for references.
    pub declared: Option<Span>,
}

/// Something that has a name. Equal things are one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Thing<'d> {
    /// What it is.
    pub kind: RefKind,
    /// The component to which it belongs, if others may have the same name elsewhere: of ports and VIPs.
    pub owner: &'d str,
    /// Its name.
    pub name: &'d str,
}

/// The names in all nodes of a topology, in the order of the text. Parts that the language does not know are left out.
#[must_use]
pub fn mentions<'d>(schema: &Schema, nodes: impl Iterator<Item = Node<'d>>) -> Vec<Mention<'d>> {
    let (mut found, mut expects) = (Vec::new(), Vec::new());
    for node in nodes {
        expects.extend(node.arg(0).filter(|_| node.name() == "expect"));
        let owner = node.arg(0).and_then(Value::as_str).unwrap_or("");
        within(schema, schema.document(), node, owner, &mut found);
    }
    if !expects.is_empty() {
        entries(&expects, &mut found);
        found.sort_by_key(|mention| mention.span.start);
    }
    found
}

/// Adds the names in entries of `expect`: `amqp`, `lb/entry`, `lb/entry amqp`. Only the declarations tell ports from VIPs.
fn entries<'d>(values: &[Value<'d>], found: &mut Vec<Mention<'d>>) {
    // By component and name, and by name alone; `None`: several things have it.
    let mut declared: FxHashMap<(&str, &str), Option<Thing<'d>>> = FxHashMap::default();
    for thing in found.iter().filter(|mention| mention.declared.is_some()).map(|mention| mention.thing) {
        for owner in [thing.owner, ""].into_iter().filter(|_| matches!(thing.kind, RefKind::Port | RefKind::Vip)) {
            declared.entry((owner, thing.name)).and_modify(|one| *one = None).or_insert(Some(thing));
        }
    }
    for value in values {
        let Some((text, start)) = written(*value) else { continue };
        let mut add = |thing: Thing<'d>, from: usize| {
            let span = Span::new(start + offset(from), start + offset(from + thing.name.len()));
            found.push(Mention { thing, within: "", span, value: value.span(), declared: None });
        };
        let (owner, names) = text.split_once('/').unwrap_or(("", text));
        if !owner.is_empty() {
            add(Thing { kind: RefKind::Component, owner: "", name: owner }, 0);
        }
        let mut from = text.len() - names.len();
        for name in names.split(' ') {
            if let Some(Some(thing)) = declared.get(&(owner, name)) {
                add(*thing, from);
            }
            from += name.len() + 1;
        }
    }
}

/// The text of a value, and its offset. With escapes, the places of its parts are not known; no valid name has one.
fn written(value: Value<'_>) -> Option<(&str, u32)> {
    let inner = content(value.raw());
    let text = value.as_str().filter(|text| *text == inner && !text.is_empty())?;
    Some((text, value.span().start + offset(inner.as_ptr() as usize - value.raw().as_ptr() as usize)))
}

/// The calls are as deep as the schema.
fn within<'d>(schema: &Schema, parent: &Shape, node: Node<'d>, owner: &'d str, found: &mut Vec<Mention<'d>>) {
    let Some(shape) = schema.child(parent, node.name()) else { return };
    let last = shape.args.last().filter(|last| last.many);
    for (n, value) in node.args().enumerate() {
        if let Some(slot) = shape.args.get(n).or(last) {
            mention(slot, value, node, owner, found);
        }
    }
    for prop in node.props() {
        if let Some(slot) = shape.prop(prop.key()) {
            mention(slot, prop.value(), node, owner, found);
        }
    }
    for child in node.children() {
        within(schema, shape, child, owner, found);
    }
}

fn mention<'d>(slot: &Slot, value: Value<'d>, node: Node<'d>, within: &'d str, found: &mut Vec<Mention<'d>>) {
    let Some((text, start)) = written(value) else { return };
    let mut add = |kind, owner, name: &'d str, from: usize| {
        let start = start + offset(from);
        let declared = slot.declares.map(|_| node.span());
        let span = Span::new(start, start + offset(name.len()));
        found.push(Mention { thing: Thing { kind, owner, name }, within, span, value: value.span(), declared });
    };
    match (slot.declares, slot.ty) {
        (Some(kind), _) | (None, Type::Ref(kind)) => match kind {
            RefKind::Service if is_elsewhere(text) => {}
            RefKind::Service => {
                let (component, port) = text.split_once('/').unwrap_or((text, ""));
                add(RefKind::Component, "", component, 0);
                if !port.is_empty() {
                    add(RefKind::Port, component, port, component.len() + 1);
                }
            }
            // `via=` names a VIP of the component in `to=` or `from=`.
            RefKind::Vip if slot.declares.is_none() => {
                let to = node.prop("to").or_else(|| node.prop("from")).and_then(|to| to.value().as_str()).unwrap_or("");
                add(kind, to.split('/').next().unwrap_or(""), text, 0);
            }
            RefKind::Port | RefKind::Vip => add(kind, within, text, 0),
            RefKind::Rule => {}
            RefKind::Host | RefKind::Network | RefKind::Secret | RefKind::Node | RefKind::Component => {
                add(kind, "", text, 0);
            }
        },
        _ => {}
    }
}

fn offset(at: usize) -> u32 {
    u32::try_from(at).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::source::SourceMap;
    use crate::syntax;

    #[test]
    fn references_name_what_is_declared() {
        const TEXT: &str = r#"
            host "vm" address="10.0.0.1"
            secret "app" generate=24
            rabbitmq "mq" on="vm" cookie="app" { node "mq1"; }
            haproxy lb { node "lb1"; listen "amqp" to=mq/amqp { server "mq1"; }; vip "front" "10.0.0.2" prefer="lb1"; }
            nginx "edge" { stream "amqp" to="lb/amqp" via="front" { publish "amqp"; }; stream "db" to="10.0.0.9:3306"; }
        "#;
        let mut sources = SourceMap::new();
        let id = sources.add("topo.kdl", TEXT).unwrap();
        let (document, _) = syntax::read(sources.get(id));
        let all = mentions(Schema::builtin(), document.nodes());
        for mention in &all {
            assert_eq!(sources.text_of(mention.span), Some(mention.thing.name));
        }
        let count = |kind, owner, name| {
            let thing = Thing { kind, owner, name };
            let of: Vec<_> = all.iter().filter(|mention| mention.thing == thing).collect();
            (of.iter().filter(|mention| mention.declared.is_some()).count(), of.len())
        };
        assert_eq!(count(RefKind::Host, "", "vm"), (1, 2));
        assert_eq!(count(RefKind::Secret, "", "app"), (1, 2));
        assert_eq!(count(RefKind::Component, "", "mq"), (1, 2));
        assert_eq!(count(RefKind::Component, "", "lb"), (1, 2));
        assert_eq!(count(RefKind::Node, "", "mq1"), (1, 2));
        assert_eq!(count(RefKind::Node, "", "lb1"), (1, 2));
        assert_eq!(count(RefKind::Port, "lb", "amqp"), (1, 2));
        assert_eq!(count(RefKind::Port, "mq", "amqp"), (0, 1), "RabbitMQ's own");
        assert_eq!(count(RefKind::Vip, "lb", "front"), (1, 2));
    }
}
