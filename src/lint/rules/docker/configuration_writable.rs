use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// A container can change the configuration that it reads.
pub const RULE: Rule = Rule {
    name: "configuration-writable",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/configuration-writable.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for service in system.services.values() {
        let name = &system.units[service.unit].name.value;
        for at in &service.writable {
            sink.finding(format!("`{name}` can change its own configuration"))
                // Some programs write there on purpose.
                .confidence(Confidence::Possible)
                .label(*at, "mounted without `:ro`")
                .note(
                    "who takes over the program can change the file on the host. The change stays after a restart, and \
                     applies to every container that mounts the file",
                )
                .help_in_files("add `:ro` to the volume")
                .emit();
        }
    }
}
