use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::SHOVEL;

/// A shovel or an upstream that acknowledges messages before the other cluster has them.
pub const RULE: Rule = Rule {
    name: "link-loses-messages",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/link-loses-messages.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for claim in context.system.parameters.values() {
        let Some(mode) = claim.get("ack-mode") else { continue };
        let lost = match mode.value.line().as_str() {
            "no-ack" => "all messages that are on their way, up to a thousand and more",
            "on-publish" => "messages that were sent, but not yet stored there",
            _ => continue,
        };
        let what = if claim.component.value == SHOVEL { "shovel" } else { "upstream" };
        sink.finding(format!("{what} `{}` loses messages when a connection fails", claim.name.value))
            .label(mode.span, "deletes a message before the other cluster has confirmed it")
            .note(format!("a failed connection, or a restart of a broker, loses {lost}"))
            .help_in_files("write `on-confirm`, or leave `ack-mode` out")
            .emit();
    }
}
