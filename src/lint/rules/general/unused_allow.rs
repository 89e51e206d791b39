use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::{Allow, Form, Scope};

/// An `allow` that accepts nothing.
pub const RULE: Rule = Rule {
    name: "unused-allow",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/unused-allow.md"),
    check: Check::Allows(check),
};

fn check(context: &Context<'_>, unused: &[&Allow], sink: &mut Sink) {
    // An unknown name is a separate error. Only the findings of this rule can need an `allow` of this rule.
    let known = |allow: &&&Allow| allow.rule.value != RULE.name && crate::lint::rule(&allow.rule.value).is_some();
    for allow in unused.iter().filter(known) {
        let scope = match allow.scope {
            Scope::Topology => "in this topology",
            Scope::File(file) if !(file.start..=file.end).contains(&allow.span.start) => "in these files",
            Scope::File(_) => "in this file",
            Scope::Node(_) => "in this node",
            Scope::Line(line) if line.start > allow.span.end => "on the next line",
            Scope::Line(_) => "on this line",
        };
        sink.finding(format!("`{}` is allowed, but not found {scope}", allow.rule.value))
            // The other file of a mistake may not be among those that were named.
            .level(if context.system.form == Form::Files { Level::Advice } else { Level::Warning })
            .label(allow.rule.span, "accepts nothing")
            .note("hacc would not report the next mistake of this kind")
            .help("remove the `allow`")
            .help_in_files("remove the allow, if hacc has read all files of the cluster")
            .fix(Some(Fix {
                title: "remove the `allow`".to_owned(),
                safe: true,
                edits: vec![(allow.span, String::new())],
            }))
            .emit();
    }
}
