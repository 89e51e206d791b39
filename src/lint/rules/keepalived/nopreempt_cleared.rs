use crate::lint::members::{by_place, names, place};
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Fact, Form};

/// nopreempt that keepalived ignores: with state MASTER, and with priority 255 (seen with 2.1.5 to 2.3.4).
pub const RULE: Rule = Rule {
    name: "nopreempt-cleared",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/nopreempt-cleared.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let found = by_place(context, |claim| {
        claim.nopreempt.known().filter(|waits| **waits)?;
        let master = claim.state.known().is_some_and(|state| state == "MASTER");
        let owner = claim.priority.known() == Some(&255);
        let (at, written) =
            if master { (claim.state.span(), claim.state.is_written()) } else { (claim.priority.span(), false) };
        // With nopreempt, the others wait until this member is gone: a lower priority changes nothing.
        let weight = claim.weights().find(|weight| weight.known().is_some_and(|weight| *weight != 0));
        let weight = weight.filter(|_| master && context.system.form == Form::Files).map_or(Span::NONE, Fact::span);
        (master || owner).then(|| (place(&claim.nopreempt, claim.span), (at, master, written, weight)))
    });
    for (span, (at, master, written, weight), who) in found {
        let because = match (master, context.system.form) {
            (true, Form::Topology) => "state=\"MASTER\"",
            (true, Form::Files) => "`state MASTER`",
            (false, Form::Topology) => "priority=255",
            (false, Form::Files) => "`priority 255`",
        };
        sink.finding(format!("keepalived ignores nopreempt at {}, because of {because}", names(&who)))
            .label(at, format!("{because} here"))
            .label(span, "nopreempt here: ignored")
            .label(weight, "where nopreempt works, a check with a weight does not move the VIP")
            .note("every recovery is a second outage: the recovered member takes the VIP back at once")
            .help(if master {
                "leave state= out: all members start as BACKUP, and the highest priority decides"
            } else {
                "leave nopreempt out for the owner of the address, or give it a priority below 255"
            })
            .help_in_files(if weight.is_some() {
                "write `state BACKUP` for every member, and remove the `weight`: a failed check is then a FAULT"
            } else if master {
                "write `state BACKUP` for every member: the highest priority decides which one holds the VIP"
            } else {
                "remove `nopreempt`, or give the member a priority below 255"
            })
            .fix((master && written).then(|| begin_as_backup(at, "\"BACKUP\"")))
            .fix_in_files((master && written).then(|| begin_as_backup(at, "BACKUP")))
            .emit();
    }
}

fn begin_as_backup(at: Span, state: &str) -> Fix {
    Fix { title: "start as BACKUP, as all members do".to_owned(), safe: false, edits: vec![(at, state.to_owned())] }
}
