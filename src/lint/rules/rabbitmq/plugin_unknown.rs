use crate::lint::brokers::{ANY_RELEASE, has_own_image, is_newer, release};
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::releases::{Plugin, near_plugin, rabbitmq_plugin, stops_hint};
use crate::system::Form;

/// A plugin that the release does not have. The broker boots without it, silently (measured with 3.10.8 to 4.3.6).
pub const RULE: Rule = Rule {
    name: "plugin-unknown",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/plugin-unknown.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for claim in system.plugins.values() {
        let any = (system.form == Form::Files).then_some((ANY_RELEASE, claim.name.span));
        let Some((version, at)) = release(system, claim.cluster).or(any) else { continue };
        let name = claim.name.value.as_str();
        let own_image = system.form == Form::Files || has_own_image(system, claim.cluster);
        match rabbitmq_plugin(name, version) {
            Plugin::Open => {}
            Plugin::Later(first) => sink
                .finding(format!("RabbitMQ {version} does not have the plugin `{name}`"))
                .label(claim.name.span, format!("available from {first} on, or earlier"))
                .label(at, "the release")
                .note(
                    "the broker boots without the plugin and without an error message: what the plugin should do is \
                     missing",
                )
                .help(format!(
                    "write version=\"{first}\" or newer, or leave it out{}",
                    stops_hint("rabbitmq", version, first)
                ))
                .help_in_files(format!(
                    "install RabbitMQ {first} or newer, or leave it out{}",
                    stops_hint("rabbitmq", version, first)
                ))
                .emit(),
            Plugin::Unknown => {
                let near = near_plugin(name);
                // A custom image may have community plugins, and a newer release new ones.
                let draft = sink.finding(format!("no release of RabbitMQ has the plugin `{name}`"));
                let draft = match (own_image || is_newer(version), near) {
                    (true, None) => continue,
                    (true, Some(_)) => draft.level(Level::Warning).confidence(Confidence::Likely),
                    (false, _) => draft,
                };
                draft
                    .label(claim.name.span, "not a plugin of the official image")
                    .note(
                        "the broker boots without the plugin and without an error message: what the plugin should do \
                         is missing",
                    )
                    .help(match near {
                        Some(near) => format!("did you mean `{near}`?"),
                        None => "write image= with an image that contains it, or leave it out".to_owned(),
                    })
                    .help_in_files(format!("did you mean `{}`?", near.unwrap_or_default()))
                    .fix(near.filter(|near| *near == format!("rabbitmq_{name}")).map(|near| Fix {
                        title: format!("write {near}"),
                        safe: true,
                        edits: vec![(claim.name.span, format!("\"{near}\""))],
                    }))
                    .emit();
            }
        }
    }
}
