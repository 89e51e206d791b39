use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// YAML 1.1 reads `22:22` as a number to the base 60.
pub const RULE: Rule = Rule {
    name: "port-read-as-number",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/port-read-as-number.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for port in context.system.services.values().flat_map(|service| &service.misread) {
        sink.finding(format!("docker-compose 1.x reads this port as the number {}", port.value))
            .confidence(Confidence::Likely)
            .label(port.span, "not in quotes")
            .note(if port.value > 65_535 {
                "in YAML 1.1, a number below 60 after a colon makes one number to the base 60 of both. docker-compose \
                 then refuses the port, because it is above 65535; `docker compose` does not"
            } else {
                "in YAML 1.1, a number below 60 after a colon makes one number to the base 60 of both. docker-compose \
                 then publishes another port; `docker compose` does not"
            })
            .help_in_files("write the port in quotes")
            .emit();
    }
}
