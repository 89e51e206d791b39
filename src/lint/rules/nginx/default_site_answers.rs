use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink, effects};
use crate::system::line::nginx::NginxEffect;

/// The welcome page of the nginx image gets the requests for a site.
pub const RULE: Rule = Rule {
    name: "default-site-answers",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/default-site-answers.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let hidden = effects::nginx(context, |effect| match effect {
        NginxEffect::DefaultSite { is_first } => Some(*is_first),
        _ => None,
    });
    for (is_first, lines) in hidden {
        sink.finding("the `default.conf` of the image gets requests for this server")
            .confidence(Confidence::Likely)
            .level(if is_first { Level::Warning } else { Level::Advice })
            .labels(lines.labels("port 80, without a name of its own", "does not replace `default.conf`"))
            .note(if is_first {
                "clients get the welcome page or 404: `default.conf` comes first, so it is the default server"
            } else {
                "requests for `localhost` get the welcome page or 404: `default.conf` has this name"
            })
            .help_in_files("put the site at /etc/nginx/conf.d/default.conf, or remove that file")
            .emit();
    }
}
