use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// A name with `_` is not a host name (RFC 952, RFC 1123), and some clients refuse it.
pub const RULE: Rule = Rule {
    name: "service-name-underscore",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/service-name-underscore.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for service in system.services.values() {
        let unit = &system.units[service.unit];
        if unit.addresses.is_empty() || !service.name.contains('_') {
            continue;
        }
        sink.finding(format!("`{}` is not a valid host name", service.name))
            .confidence(Confidence::Possible)
            .label(service.span, "`_` is not allowed in host names")
            .note(
                "other containers connect to this name. Docker resolves it, but some clients refuse it: Java's `URI` \
                 finds no host in `amqp://my_broker`",
            )
            .help_in_files("write `-` instead")
            .emit();
    }
}
