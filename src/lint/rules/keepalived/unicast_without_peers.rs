use crate::lint::members::{by_place, names, place};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Form;

/// A member with unicast settings, but without peers: it sends its adverts by multicast.
pub const RULE: Rule = Rule {
    name: "unicast-without-peers",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/unicast-without-peers.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let found = by_place(context, |claim| {
        if !claim.peers.is_empty() {
            return None;
        }
        let asked = claim.unicast.is_written() && claim.unicast.known() == Some(&true);
        let hops = claim.unicast_ttl.known().is_some();
        let fact = if asked { place(&claim.unicast, claim.span) } else { place(&claim.unicast_ttl, claim.span) };
        (asked || hops).then_some((fact, asked))
    });
    for (span, asked, who) in found {
        let files = context.system.form == Form::Files;
        let (label, help) = if asked && files {
            ("without the address of another member", "")
        } else if asked {
            ("there is no other member", "add a second node, or leave unicast= out")
        } else {
            ("applies only to unicast", "write unicast=#true, or leave unicast-ttl= out")
        };
        sink.finding(format!("adverts of {} go by multicast, despite a setting for unicast", names(&who)))
            .label(span, label)
            .note("without peers, keepalived sends the adverts to 224.0.0.18, where other hosts can receive them")
            .help(help)
            .help_in_files("list the addresses of all other members in `unicast_peer`")
            .emit();
    }
}
