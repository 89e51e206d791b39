use std::collections::BTreeSet;

use crate::lint::members::place;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::schema::{self, Range};
use crate::source::Span;

/// What Consul and the readers of a registration accept. TTL as seen with Consul 1.8.7, which refuses a session of less
/// than 10 s or more than 24 h; weights and counts as nginx reads them, with times in whole seconds in the JSON value.
pub const RULE: Rule = Rule {
    name: "registration-out-of-range",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/registration-out-of-range.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let range = |property| schema::range("application/register", property);
    let (ttls, weights, fails) = (range("ttl"), range("weight"), range("max-fails"));
    let (timeouts, looks) = (range("fail-timeout"), range("check-every"));
    let mut judge = Judge { seen: BTreeSet::new(), sink };
    for claim in context.system.registers.values() {
        if let Some(ttl) = claim.ttl.known().filter(|ttl| !ttls.contains(**ttl)) {
            let help = if ttls.is_above(*ttl) { "write ttl=\"10s\" or more" } else { "write ttl=\"24h\" or less" };
            let note = "no instance is ever registered, because Consul refuses the session";
            judge.say("ttl=", ttls, note, help, place(&claim.ttl, claim.span));
        }
        if claim.weight.known().is_some_and(|weight| !weights.contains(*weight)) {
            let note = "readers of the registration refuse the value, or use a weight of 1 instead";
            let help = "write a weight of 1 or more; to deregister an instance, stop its register container";
            judge.say("weight=", weights, note, help, place(&claim.weight, claim.span));
        }
        if claim.max_fails.known().is_some_and(|count| !fails.contains(*count)) {
            let note = "readers of the registration refuse the value, or use their own default instead";
            judge.say("max-fails=", fails, note, "write max-fails=2", place(&claim.max_fails, claim.span));
        }
        if claim.fail_timeout.known().is_some_and(|ms| !timeouts.contains(*ms)) {
            let note = "the registration holds whole seconds, so this value would be rounded up";
            judge.say(
                "fail-timeout=",
                timeouts,
                note,
                "write fail-timeout=\"10s\"",
                place(&claim.fail_timeout, claim.span),
            );
        }
        if claim.check_every.known().is_some_and(|ms| !looks.contains(*ms)) {
            let note = "every health check starts two processes; a dead instance is noticed after two failed checks";
            judge.say("check-every=", looks, note, "write check-every=\"2s\"", place(&claim.check_every, claim.span));
        }
    }
}

struct Judge<'s> {
    seen: BTreeSet<Span>,
    sink: &'s mut Sink,
}

impl Judge<'_> {
    fn say(&mut self, property: &str, range: &Range, note: &str, help: &str, at: Span) {
        if self.seen.insert(at) {
            self.sink
                .finding(format!("{property} of a registration is out of range"))
                .label(at, range.to_string())
                .note(note.to_owned())
                .help(help.to_owned())
                .emit();
        }
    }
}
