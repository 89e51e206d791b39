use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// A file of `tls` is missing, or lacks its part.
pub const RULE: Rule = Rule {
    name: "tls-file-unusable",
    level: Level::Warning,
    category: Category::Checkout,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/tls-file-unusable.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for file in &context.system.certificates.unusable {
        sink.finding(file.problem.clone())
            // A checkout usually lacks private keys on purpose.
            .level(if file.may_be_withheld { Level::Advice } else { Level::Warning })
            .label(file.span, format!("the {} of TLS", file.part.word()))
            .note("hacc build refuses the topology here, and lint cannot check the file")
            .help(file.help)
            .emit();
    }
}
