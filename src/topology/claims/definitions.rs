//! What a cluster has from its first start: virtual hosts with their content.

use crate::source::{Span, Spanned};
use crate::system::{BindingClaim, Component, ExchangeClaim, Fact, Id, PolicyClaim, QueueClaim, UserClaim, VhostClaim};
use crate::topology::{Binding, Exchange, Policy, Queue, Rabbitmq, User, Vhost};
use crate::values::BindingTarget;

use super::names::Names;
use super::{Builder, defaults, written_or};

impl Builder<'_> {
    pub(super) fn definitions(&mut self, rabbitmq: &Rabbitmq, cluster: Id<Component>) {
        for user in &rabbitmq.users {
            self.user(user, cluster, None);
        }
        for vhost in &rabbitmq.vhosts {
            let claim = VhostClaim { cluster, name: vhost.name.clone(), queue_type: Fact::absent(), span: vhost.span };
            let id = self.system.vhosts.push(claim);
            for user in &vhost.users {
                self.user(user, cluster, Some(id));
            }
            self.system.policies.extend(vhost.policies.iter().map(|of| policy(of, cluster, id)));
            self.system.queues.extend(vhost.queues.iter().map(|of| queue(of, cluster, id)));
            self.system.exchanges.extend(vhost.exchanges.iter().map(|of| exchange(of, cluster, id)));
            self.system.bindings.extend(vhost.bindings.iter().map(|of| binding(of, cluster, id)));
            self.ends_of_bindings(vhost);
        }
    }

    fn user(&mut self, user: &User, cluster: Id<Component>, vhost: Option<Id<VhostClaim>>) {
        let password = match &user.password {
            Some(password) => self.secret_fact(password),
            None => Fact::absent(),
        };
        let tags = match &user.tags {
            Some(tags) => Fact::written(tags.value.clone(), tags.span),
            None => Fact::absent(),
        };
        let (name, permission) = (user.name.clone(), user.permission.clone());
        self.system.users.push(UserClaim { cluster, name, password, tags, vhost, permission, span: user.span });
    }

    /// Reports bindings whose exchange or queue does not exist.
    fn ends_of_bindings(&mut self, vhost: &Vhost) {
        let mut queues = Names::new("queue", "unknown-queue");
        vhost.queues.iter().for_each(|queue| queues.add(&queue.name, ()));
        let mut exchanges = Names::new("exchange", "unknown-exchange");
        vhost.exchanges.iter().for_each(|exchange| exchanges.add(&exchange.name, ()));
        for binding in &vhost.bindings {
            let (names, to) = match &binding.to {
                BindingTarget::Queue(queue) => (&queues, queue),
                BindingTarget::Exchange(exchange) => (&exchanges, exchange),
            };
            // RabbitMQ has exchanges of its own.
            let own = |name: &str| name.starts_with("amq.");
            if !own(&binding.from.value) {
                exchanges.resolve(&binding.from, &mut self.problems);
            }
            if !(own(&to.value) && matches!(binding.to, BindingTarget::Exchange(_))) {
                names.resolve(to, &mut self.problems);
            }
        }
    }
}

/// What is written, else the default of this kind.
fn or<T: Clone>(written: Option<&Spanned<T>>, default: &T, at: Span) -> Fact<T> {
    written_or(written, default.clone(), at)
}

fn policy(of: &Policy, cluster: Id<Component>, vhost: Id<VhostClaim>) -> PolicyClaim {
    PolicyClaim {
        cluster,
        vhost,
        policy: of.name.clone(),
        pattern: Fact::written(of.pattern.value.clone(), of.pattern.span),
        apply_to: or(of.apply_to.as_ref(), &defaults::POLICY_APPLY_TO, of.name.span),
        priority: or(of.priority.as_ref(), &defaults::POLICY_PRIORITY, of.name.span),
        definition: of.definition.clone(),
        span: of.span,
    }
}

fn queue(of: &Queue, cluster: Id<Component>, vhost: Id<VhostClaim>) -> QueueClaim {
    QueueClaim {
        cluster,
        vhost,
        name: of.name.clone(),
        kind: match of.kind {
            Some(kind) => Fact::written(kind.value, kind.span),
            None => Fact::absent(),
        },
        durable: or(of.durable.as_ref(), &defaults::QUEUE_DURABLE, of.name.span),
        auto_delete: or(of.auto_delete.as_ref(), &defaults::QUEUE_AUTO_DELETE, of.name.span),
        arguments: of.arguments.clone(),
        span: of.span,
    }
}

fn exchange(of: &Exchange, cluster: Id<Component>, vhost: Id<VhostClaim>) -> ExchangeClaim {
    ExchangeClaim {
        cluster,
        vhost,
        name: of.name.clone(),
        kind: or(of.kind.as_ref(), &defaults::EXCHANGE_TYPE, of.name.span),
        durable: or(of.durable.as_ref(), &defaults::EXCHANGE_DURABLE, of.name.span),
        auto_delete: or(of.auto_delete.as_ref(), &defaults::EXCHANGE_AUTO_DELETE, of.name.span),
        internal: or(of.internal.as_ref(), &defaults::EXCHANGE_INTERNAL, of.name.span),
        arguments: of.arguments.clone(),
        span: of.span,
    }
}

fn binding(of: &Binding, cluster: Id<Component>, vhost: Id<VhostClaim>) -> BindingClaim {
    BindingClaim {
        cluster,
        vhost,
        from: of.from.clone(),
        to: of.to.clone(),
        key: or(of.key.as_ref(), &String::new(), of.from.span),
        span: of.span,
    }
}
