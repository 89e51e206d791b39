use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// A name of a virtual host that clients often write incorrectly.
pub const RULE: Rule = Rule {
    name: "vhost-name-awkward",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/vhost-name-awkward.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    // Files can name vhosts that they do not declare.
    for claim in context.system.vhosts.values().filter(|claim| claim.name.span.is_some()) {
        let name = claim.name.value.as_str();
        if name.trim() != name || name.is_empty() {
            sink.finding("the name of a vhost is empty, or begins or ends with a space")
                .confidence(Confidence::Likely)
                .label(claim.name.span, "easy to overlook")
                .note("RabbitMQ refuses clients that leave out the space: for AMQP, this is another name")
                .help("write a name without a space at its beginning or end")
                .help_in_files("write a name without a space at its beginning or end")
                .emit();
        } else if name != "/" && name.contains('/') {
            sink.finding(format!("the name of vhost `{name}` has a slash"))
                .level(Level::Advice)
                .confidence(Confidence::Possible)
                .label(claim.name.span, "written as %2F in a URI")
                .note(
                    "amqp://HOST/shop means the vhost `shop`; amqp://HOST//shop means `/shop` for some clients, and no \
                     vhost for others",
                )
                .help("leave the slash out: vhosts are not paths, and only the default vhost `/` needs one")
                .help_in_files("leave the slash out: vhosts are not paths, and only the default vhost `/` needs one")
                .emit();
        }
    }
}
