use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::System;

/// Texts that are longer than the protocol or the system allows.
pub const RULE: Rule = Rule {
    name: "value-too-long",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/value-too-long.md"),
    check: Check::Claims(check),
};

/// Bytes of a name: AMQP 0-9-1 sends those of vhosts, queues and exchanges, and routing keys, as short strings (4.2.5.3).
const NAME: usize = 255;

/// Bytes of one argument or variable (`NAME=VALUE`) of a new process, with the zero at its end: `MAX_ARG_STRLEN` of Linux
/// (execve(2)).
const ARGUMENT: usize = 131_072;

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (what, length, span) in names(context.system).filter(|(_, length, _)| *length > NAME) {
        sink.finding(format!("the {what} has {length} bytes"))
            .label(span, format!("at most {NAME}"))
            .note("no client can use it: AMQP sends its length in one byte")
            .help("write a shorter one")
            .emit();
    }
    for claim in context.system.applications.values() {
        let variables = claim.env.iter();
        let variables =
            variables.filter_map(|(name, value)| Some((name.value.len() + 1 + value.known()?.len(), value.span())));
        let start = claim.start.known().map(|start| (start.len(), claim.start.span()));
        for (length, span) in variables.chain(start).filter(|(length, _)| *length >= ARGUMENT) {
            sink.finding(format!("a start command or variable of {length} bytes is too long for Linux"))
                .label(span, "less than 128 KiB, with the name of the variable")
                .note("the container does not start: argument list too long")
                .help("put the text into a file of the image, and name the file here")
                .emit();
        }
    }
}

/// The names and keys that clients send to brokers: what it is, its length in bytes, and its place.
fn names(system: &System) -> impl Iterator<Item = (&'static str, usize, Span)> {
    let vhosts = system.vhosts.values().map(|vhost| ("name of a vhost", vhost.name.value.len(), vhost.name.span));
    let queues = system.queues.values().map(|queue| ("name of a queue", queue.name.value.len(), queue.name.span));
    let exchanges = system.exchanges.values().map(|of| ("name of an exchange", of.name.value.len(), of.name.span));
    let keys = system.bindings.values().filter_map(|binding| Some((binding.key.known()?.len(), binding.key.span())));
    vhosts.chain(queues).chain(exchanges).chain(keys.map(|(length, span)| ("key of a binding", length, span)))
}
