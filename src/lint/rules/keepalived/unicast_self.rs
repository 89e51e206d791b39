use crate::lint::members::{by_place, names, place};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Form;

/// A member that has its own address among its peers: this does no harm (measured), but often the list was copied.
pub const RULE: Rule = Rule {
    name: "unicast-self",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/unicast-self.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let found = by_place(context, |claim| {
        let own = system.units[claim.unit].addresses.iter().map(|id| &system.addresses[*id]);
        let own = own.filter(|address| address.segment == claim.segment).filter_map(|address| address.ip.known());
        let source = claim.source.known().filter(|_| context.system.form == Form::Files);
        let own = own.chain(source).find_map(|ip| claim.peers.iter().find(|peer| peer.known() == Some(ip)))?;
        Some((place(own, claim.span), own.known().copied()))
    });
    for (span, ip, who) in found {
        let ip = ip.map_or_else(String::new, |ip| format!(" {ip}"));
        sink.finding(format!("adverts of {} also go to their sender", names(&who)))
            .confidence(Confidence::Possible)
            .label(span, format!("its own address{ip}"))
            .note("keepalived discards its own adverts, but the list shows one peer more than there are")
            .help_in_files("remove it from `unicast_peer`")
            .help("remove all `peer` nodes: each member then gets the addresses of all others")
            .emit();
    }
}
