//! Things and their facts, without copies of values: both sides are borrowed, and only differences are written out.

use std::collections::BTreeSet;
use std::fmt;
use std::net::IpAddr;

use ipnet::Ipv4Net;

use crate::redact::may_stand_for;
use crate::source::{Span, Spanned};
use crate::system::{Fact, Origin, Program, System, Value};
use crate::values::{Plain, PolicyValue, Version, duration, size};

/// The kind of a thing, in the order in which changes are reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Kind {
    Topology,
    Host,
    Network,
    Component(Program),
    /// A member of a component. Its facts are those of the component: many members have the same.
    Unit,
    Vip,
    Listen,
    Stream,
    Http,
    Stats,
    Vhost,
    User,
    Permission,
    Policy,
    Queue,
    Exchange,
    ToQueue,
    ToExchange,
    Shovel,
    Upstream,
    Plugin,
    Register,
    Init,
    Secret,
}

/// The key by which a thing is matched on both sides. Names of the old side are replaced by those on the new side.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Key<'a> {
    pub(super) kind: Kind,
    /// The component it belongs to.
    pub(super) component: &'a str,
    /// Its virtual host.
    pub(super) vhost: &'a str,
    pub(super) name: &'a str,
    /// Only for bindings: the destination, and the routing key.
    pub(super) to: (&'a str, &'a str),
}

impl<'a> Key<'a> {
    pub(super) const fn new(kind: Kind, component: &'a str, name: &'a str) -> Self {
        Self { kind, component, vhost: "", name, to: ("", "") }
    }

    pub(super) const fn within(self, vhost: &'a str) -> Self {
        Self { vhost, ..self }
    }

    /// Whether everything exists of which this thing is part: it is added and removed with those.
    pub(super) fn has_parents(self, exists: impl Fn(Self) -> bool) -> bool {
        let component = |program| Self::new(Kind::Component(program), self.component, "");
        self.parents().all(&exists) || (self.kind == Kind::Vip && exists(component(Program::Nginx)))
    }

    fn parents(self) -> impl Iterator<Item = Self> {
        let program = match self.kind {
            Kind::Topology | Kind::Host | Kind::Network | Kind::Secret | Kind::Component(_) | Kind::Unit => None,
            Kind::Vip | Kind::Listen | Kind::Stats => Some(Program::Haproxy),
            Kind::Stream | Kind::Http => Some(Program::Nginx),
            Kind::Register | Kind::Init => Some(Program::Application),
            _ => Some(Program::Rabbitmq),
        };
        let of = |kind, name| Self::new(kind, self.component, name);
        // RabbitMQ's own exchanges always exist.
        let end = |kind, name: &'a str| (!name.starts_with("amq.")).then(|| of(kind, name).within(self.vhost));
        let vhost = Some(of(Kind::Vhost, self.vhost));
        let within = match self.kind {
            Kind::Permission => [vhost, Some(of(Kind::User, self.name)), None],
            Kind::Policy | Kind::Queue | Kind::Exchange | Kind::Shovel | Kind::Upstream => [vhost, None, None],
            Kind::ToQueue => [vhost, end(Kind::Exchange, self.name), end(Kind::Queue, self.to.0)],
            Kind::ToExchange => [vhost, end(Kind::Exchange, self.name), end(Kind::Exchange, self.to.0)],
            _ => [None; 3],
        };
        let component = program.map(|program| of(Kind::Component(program), ""));
        component.into_iter().chain(within.into_iter().flatten())
    }
}

/// A thing and its facts.
#[derive(Debug)]
pub(super) struct Item<'a> {
    pub(super) key: Key<'a>,
    /// What reports call it, if that is not its name: the address of a VIP.
    pub(super) title: Option<IpAddr>,
    /// Only for VIPs: the member that holds the addresses while all are healthy, and whether it waits for them; if the
    /// files decide that.
    pub(super) holder: Option<(&'a str, bool)>,
    pub(super) span: Span,
    pub(super) facts: Vec<ItemFact<'a>>,
}

/// One fact of a thing, or of one member of it.
#[derive(Clone, Debug)]
pub(super) struct ItemFact<'a> {
    pub(super) what: What<'a>,
    /// The member with this fact; empty: all.
    pub(super) member: &'a str,
    pub(super) value: FactValue<'a>,
    pub(super) span: Span,
    pub(super) grade: Grade,
}

/// The name of a fact: a word, and what it is about (`weight of server`, `mq3`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct What<'a>(pub(super) &'static str, pub(super) &'a str);

impl From<&'static str> for What<'_> {
    fn from(word: &'static str) -> Self {
        Self(word, "")
    }
}

impl fmt::Display for What<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let gap = if self.0.is_empty() || self.1.is_empty() { "" } else { " " };
        write!(f, "{}{gap}{}", self.0, self.1)
    }
}

/// Where a value comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Grade {
    /// It is written in the topology.
    Written,
    /// hacc allocated it once. It is added and removed with something else.
    Allocated,
    /// hacc chose it, by rule: if two choices differ, something else in the topology changed.
    Chosen,
}

/// A value, as far as it has to be compared and shown.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum FactValue<'a> {
    Text(&'a str),
    Owned(String),
    Number(i64),
    /// Milliseconds.
    Time(u64),
    /// Bytes.
    Size(u64),
    Yes(bool),
    Ip(IpAddr),
    Net(Ipv4Net),
    Version(Version),
    Access(Access),
    /// A port of a component.
    Service(&'a str, &'a str),
    /// A source and its name: `variable`, `MQ_PASSWORD`.
    From(&'static str, &'a str),
    /// Pages for errors: the status and the file of each.
    Pages(BTreeSet<(i64, &'a str)>),
    /// A possible secret: compared, never shown.
    Hidden(&'a str),
}

/// The addresses on which a component with host networking listens.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Access {
    Wide,
    Narrow,
}

impl<'a> From<Plain<'a>> for FactValue<'a> {
    fn from(plain: Plain<'a>) -> Self {
        match plain {
            Plain::Number(number) => Self::Number(number),
            Plain::Time(ms) => Self::Time(ms),
            Plain::Yes(yes) => Self::Yes(yes),
            Plain::Text(text) => Self::Text(text),
            Plain::Ip(ip) => Self::Ip(ip),
        }
    }
}

impl FactValue<'_> {
    /// Whether it lacks a part that an output folder does not store, and the rest is as in `other`.
    pub(super) fn may_stand_for(&self, other: &Self) -> bool {
        let [stored, other] = [self, other].map(|value| match value {
            Self::Hidden(text) | Self::Text(text) => *text,
            Self::Owned(text) => text.as_str(),
            _ => "",
        });
        may_stand_for(stored, other)
    }
}

impl fmt::Display for FactValue<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Text("") => f.write_str("\"\""),
            Self::Text(text) => f.write_str(text),
            Self::Owned(text) => f.write_str(text),
            Self::Number(number) => write!(f, "{number}"),
            Self::Time(ms) => f.write_str(&duration(*ms)),
            Self::Size(bytes) => f.write_str(&size(*bytes)),
            Self::Yes(yes) => f.write_str(if *yes { "yes" } else { "no" }),
            Self::Ip(ip) => write!(f, "{ip}"),
            Self::Net(net) => write!(f, "{net}"),
            Self::Version(version) => write!(f, "{version}"),
            Self::Access(Access::Wide) => f.write_str("every address of its hosts"),
            Self::Access(Access::Narrow) => f.write_str("its networks and 127.0.0.1"),
            Self::Service(name, "") => f.write_str(name),
            Self::Service(name, port) => write!(f, "{name}/{port}"),
            Self::From(source, "") => f.write_str(source),
            Self::From(source, name) => write!(f, "{source} {name}"),
            Self::Pages(pages) => {
                f.write_str(&Vec::from_iter(pages.iter().map(|(status, file)| format!("{status} {file}"))).join(", "))
            }
            Self::Hidden(_) => f.write_str("(not shown)"),
        }
    }
}

// As facts hold them: by reference.

#[allow(clippy::trivially_copy_pass_by_ref)]
pub(super) const fn number<'a>(number: &i64) -> FactValue<'a> {
    FactValue::Number(*number)
}

#[allow(clippy::trivially_copy_pass_by_ref)]
pub(super) const fn time<'a>(ms: &u64) -> FactValue<'a> {
    FactValue::Time(*ms)
}

#[allow(clippy::trivially_copy_pass_by_ref)]
pub(super) const fn yes<'a>(yes: &bool) -> FactValue<'a> {
    FactValue::Yes(*yes)
}

#[allow(clippy::ptr_arg)]
pub(super) const fn text(text: &String) -> FactValue<'_> {
    FactValue::Text(text.as_str())
}

/// A value of a policy, a queue or a setting.
pub(super) fn value(value: &PolicyValue) -> FactValue<'_> {
    match value {
        PolicyValue::Text(text) => FactValue::Text(text),
        PolicyValue::Integer(number) => FactValue::Number(*number),
        PolicyValue::Bool(yes) => FactValue::Yes(*yes),
        PolicyValue::List(parts) => FactValue::Owned(parts.join(", ")),
    }
}

/// Sorted texts, for lists whose order has no meaning.
pub(super) fn list<T: ToString>(items: impl Iterator<Item = T>) -> FactValue<'static> {
    let mut items: Vec<String> = items.map(|item| item.to_string()).collect();
    items.sort_unstable();
    items.dedup();
    FactValue::Owned(items.join(", "))
}

impl<'a> Item<'a> {
    pub(super) const fn new(key: Key<'a>, span: Span) -> Self {
        Self { key, title: None, holder: None, span, facts: Vec::new() }
    }

    pub(super) fn tell(&mut self, what: impl Into<What<'a>>, value: FactValue<'a>, span: Span, grade: Grade) {
        self.facts.push(ItemFact { what: what.into(), member: "", value, span, grade });
    }

    /// Adds a written value, if there is one.
    pub(super) fn written<T>(
        &mut self,
        what: impl Into<What<'a>>,
        written: Option<&'a Spanned<T>>,
        say: impl FnOnce(&'a T) -> FactValue<'a>,
    ) {
        if let Some(written) = written {
            self.tell(what, say(&written.value), written.span, Grade::Written);
        }
    }

    /// Adds the claim of one member, or of all (`member` is empty).
    pub(super) fn claimed<T>(
        &mut self,
        (system, member): (&'a System, &'a str),
        what: impl Into<What<'a>>,
        fact: &'a Fact<T>,
        say: impl FnOnce(&'a T) -> FactValue<'a>,
    ) {
        let value = match &fact.value {
            Value::Known(value) => say(value),
            Value::Absent => return,
            Value::Unresolved(text) | Value::Invalid(text) => FactValue::Text(text),
            Value::Opaque(id) => FactValue::Text(&system.secrets[*id].name.value),
        };
        let grade = match fact.origin {
            Origin::Written(_) | Origin::Inferred { .. } => Grade::Written,
            Origin::Allocated(_) => Grade::Allocated,
            Origin::Chosen(_) | Origin::Default => Grade::Chosen,
        };
        self.facts.push(ItemFact { what: what.into(), member, value, span: fact.span(), grade });
    }

    /// Adds a claim of the whole thing; hacc's own choice is shown at the place of the thing.
    pub(super) fn holds<T>(
        &mut self,
        system: &'a System,
        what: impl Into<What<'a>>,
        fact: &'a Fact<T>,
        say: impl FnOnce(&'a T) -> FactValue<'a>,
    ) {
        let next = self.facts.len();
        self.claimed((system, ""), what, fact, say);
        if let Some(told) = self.facts.get_mut(next).filter(|told| told.grade == Grade::Chosen) {
            told.span = self.span;
        }
    }

    /// The same for a value that can also be written for several things together: it is reported there, and counts as
    /// chosen here.
    pub(super) fn inherits<T>(
        &mut self,
        system: &'a System,
        what: impl Into<What<'a>>,
        fact: &'a Fact<T>,
        say: impl FnOnce(&'a T) -> FactValue<'a>,
    ) {
        let next = self.facts.len();
        self.holds(system, what, fact, say);
        if let Some(told) = self.facts.get_mut(next).filter(|told| !self.span.covers(told.span)) {
            (told.grade, told.span) = (Grade::Chosen, self.span);
        }
    }

    /// The value of a fact that all members share, or that belongs to the thing itself.
    pub(super) fn get(&self, what: &'static str) -> Option<&FactValue<'a>> {
        self.facts.iter().find(|fact| fact.what == What(what, "")).map(|fact| &fact.value)
    }
}
