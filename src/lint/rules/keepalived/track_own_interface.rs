use crate::derive::availability::own_interface;
use crate::lint::members::{by_place, names};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Form;
use crate::values::Tracked;

/// keepalived always tracks the interface on which a member sends its adverts, with FAULT. It ignores a `track` of this
/// interface (seen with 2.1.5 to 2.3.4).
pub const RULE: Rule = Rule {
    name: "track-own-interface",
    level: Level::Warning,
    category: Category::Pedantic,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/track-own-interface.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let found = by_place(context, |claim| {
        let own = own_interface(context.system, claim)?;
        // Without a weight, a failure has the same effect. Many files have such a line.
        let files = context.system.form == Form::Files;
        let tracks = claim.tracks.iter().filter(|track| track.what == Tracked::Interface);
        let tracks = tracks.filter(|track| !files || track.weight.known().is_some_and(|weight| *weight != 0));
        let track = tracks.into_iter().find(|track| track.name.known().is_some_and(|name| name == own))?;
        Some((track.name.span(), (own, claim.interface.span())))
    });
    for (span, (interface, at), who) in found {
        sink.finding(format!("`{interface}` is tracked by {}, although it is the interface of the VIP", names(&who)))
            .label(span, "ignored")
            .label(at, "the interface of the VIP")
            .note(
                "keepalived ignores this entry and its weight (\"Ignoring track_interface\"): if the interface goes \
                 down, the member always goes into FAULT",
            )
            .help_in_files(
                "remove it from `track_interface`; track the interfaces of other networks that the service needs",
            )
            .help("leave this `track` out; track the interfaces of other networks that the service needs")
            .emit();
    }
}
