//! The definitions of brokers: virtual hosts with their content.

use rustc_hash::FxHashMap;

use crate::source::{Span, Spanned};
use crate::system::{BindingClaim, Component, Definitions, Id, ParameterClaim, Program, SHOVEL, UserClaim, VhostClaim};
use crate::values::{BindingTarget, PolicyValue};

use super::super::items::{FactValue, Grade, Item, Kind, What, list, number, text, value, yes};
use super::super::labels::{PASSWORD, SERVER_NAME, TO};
use super::Painter;
use super::secrets::careful;

/// The key with the type of the queue in which an upstream keeps messages.
pub(in super::super) const QUEUE_TYPE: &str = "queue-type";

impl<'a> Painter<'a, '_> {
    /// The definitions of the cluster `id`; `default` is the type of queues that name none.
    pub(super) fn definitions(&mut self, id: Id<Component>, default: &'a str) {
        let Some(held) = self.definitions.remove(&id) else { return };
        for vhost in &held.vhosts {
            let thing = self.part(id, Kind::Vhost, &vhost.name.value, vhost.span);
            self.things.push(thing);
        }
        self.users(&held.users, id);
        self.contents(&held, id, default);
    }

    /// Users: several mentions are one user.
    fn users(&mut self, users: &[&'a UserClaim], id: Id<Component>) {
        let system = self.system;
        let mut known: FxHashMap<&str, usize> = FxHashMap::default();
        for user in users {
            let name = user.name.value.as_str();
            let next = self.things.len();
            let index = *known.entry(name).or_insert(next);
            if index == next {
                let thing = self.part(id, Kind::User, name, user.span);
                self.things.push(thing);
            }
            let thing = &mut self.things[index];
            if thing.get(PASSWORD).is_none() {
                thing.holds(system, PASSWORD, &user.password, text);
            }
            if thing.get("tags").is_none() {
                thing.holds(system, "tags", &user.tags, |tags| list(tags.split(',').map(str::trim)));
            }
            self.permission(user, id);
        }
    }

    fn permission(&mut self, user: &'a UserClaim, id: Id<Component>) {
        let (Some(permission), Some(vhost)) = (&user.permission, user.vhost) else { return };
        let mut thing = self.inside(vhost, id, Kind::Permission, &user.name.value, user.span);
        for (what, pattern) in
            [("configure", &permission.configure), ("write", &permission.write), ("read", &permission.read)]
        {
            thing.written(what, Some(pattern), text);
        }
        self.things.push(thing);
    }

    /// The content of the vhosts; `default` is the type of queues that name none.
    fn contents(&mut self, held: &Definitions<'a>, id: Id<Component>, default: &'a str) {
        let system = self.system;
        for policy in &held.policies {
            let mut thing = self.inside(policy.vhost, id, Kind::Policy, &policy.policy.value, policy.span);
            thing.holds(system, "pattern", &policy.pattern, text);
            thing.holds(system, "apply-to", &policy.apply_to, text);
            thing.holds(system, "priority", &policy.priority, number);
            arguments(&mut thing, &policy.definition);
            self.things.push(thing);
        }
        for queue in &held.queues {
            let mut thing = self.inside(queue.vhost, id, Kind::Queue, &queue.name.value, queue.span);
            if queue.kind.known().is_some() {
                thing.holds(system, "type", &queue.kind, |kind| FactValue::Text(kind.word()));
            } else if queue.argument("x-queue-type").is_none() {
                // An upgrade changes it, and existing queues keep the old one.
                thing.tell("type", FactValue::Text(queue.effective_type(default)), queue.span, Grade::Written);
            }
            thing.holds(system, "durable", &queue.durable, yes);
            thing.holds(system, "auto-delete", &queue.auto_delete, yes);
            arguments(&mut thing, &queue.arguments);
            self.things.push(thing);
        }
        for exchange in &held.exchanges {
            let mut thing = self.inside(exchange.vhost, id, Kind::Exchange, &exchange.name.value, exchange.span);
            thing.holds(system, "type", &exchange.kind, text);
            thing.holds(system, "durable", &exchange.durable, yes);
            thing.holds(system, "auto-delete", &exchange.auto_delete, yes);
            thing.holds(system, "internal", &exchange.internal, yes);
            arguments(&mut thing, &exchange.arguments);
            self.things.push(thing);
        }
        for binding in &held.bindings {
            self.binding(binding, id);
        }
        for parameter in &held.parameters {
            self.link(parameter, id);
        }
    }

    /// A shovel or an upstream.
    fn link(&mut self, parameter: &'a ParameterClaim, id: Id<Component>) {
        let Some(link) = parameter.link.as_deref() else { return };
        let is_shovel = parameter.component.value == SHOVEL;
        let kind = if is_shovel { Kind::Shovel } else { Kind::Upstream };
        let mut thing = self.part(id, kind, &parameter.name.value, parameter.span);
        thing.key = thing.key.within(&parameter.vhost.value);
        if let Some(forward) = link.forwards.first().map(|forward| &self.system.forwards[*forward]) {
            let to = match link.other {
                Some(_) => self.service(&forward.to.value, Program::Rabbitmq),
                None => text(&forward.to.value),
            };
            thing.tell(if link.inward { "from" } else { TO }, to, forward.to.span, Grade::Written);
            thing.written("via", forward.via.as_ref(), text);
        }
        thing.written("vhost", Some(&link.vhost), text);
        thing.written("user", Some(&link.user), text);
        if let Some(secret) = link.password.secret().filter(|_| link.password.is_written()) {
            let secret = FactValue::From("secret", &self.system.secrets[secret].name.value);
            thing.tell(PASSWORD, secret, link.password.span(), Grade::Written);
        }
        thing.tell("tls", FactValue::Yes(link.tls), parameter.span, Grade::Written);
        if let Some(name) = link.server_name.as_ref().filter(|_| link.tls) {
            thing.tell(SERVER_NAME, FactValue::Text(name), parameter.span, Grade::Written);
        }
        for (key, said) in &parameter.definition {
            let what = match key.value.as_str() {
                "src-queue" if link.inward => "other-queue",
                "dest-queue" if link.inward => "queue",
                "src-queue" => "queue",
                "dest-queue" => "other-queue",
                "src-prefetch-count" | "prefetch-count" => "prefetch",
                "reconnect-delay" => "reconnect",
                "max-hops" => "max-hops",
                QUEUE_TYPE => QUEUE_TYPE,
                // Always the same.
                _ => continue,
            };
            thing.tell(what, value(&said.value), said.span, Grade::Written);
        }
        self.things.push(thing);
    }

    /// A binding has no facts: all of it is part of its key.
    fn binding(&mut self, binding: &'a BindingClaim, id: Id<Component>) {
        let (kind, to) = match &binding.to {
            BindingTarget::Queue(queue) => (Kind::ToQueue, queue),
            BindingTarget::Exchange(exchange) => (Kind::ToExchange, exchange),
        };
        let mut thing = self.inside(binding.vhost, id, kind, &binding.from.value, binding.span);
        thing.key.to = (&to.value, binding.key.known().map_or("", String::as_str));
        self.things.push(thing);
    }

    fn inside(&self, vhost: Id<VhostClaim>, id: Id<Component>, kind: Kind, name: &'a str, span: Span) -> Item<'a> {
        let mut thing = self.part(id, kind, name, span);
        thing.key = thing.key.within(self.system.vhost(vhost));
        thing
    }
}

fn arguments<'a>(thing: &mut Item<'a>, all: &'a [(Spanned<String>, Spanned<PolicyValue>)]) {
    for (key, said) in all {
        let key = key.value.as_str();
        let shown = match &said.value {
            PolicyValue::Text(text) => careful(key, text),
            other => value(other),
        };
        thing.tell(What("", key), shown, said.span, Grade::Written);
    }
}
