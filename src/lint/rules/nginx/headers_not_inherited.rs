use crate::lint::members::names;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink, effects};
use crate::system::line::nginx::NginxEffect;

/// A block of nginx sets a header, and so loses all headers of the blocks around it.
pub const RULE: Rule = Rule {
    name: "headers-not-inherited",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/headers-not-inherited.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    /// How the names of headers begin whose loss breaks an application or its protection.
    const NEEDED: [&str; 7] = [
        "host",
        "x-forwarded-",
        "x-real-ip",
        "access-control-allow-origin",
        "content-security-policy",
        "strict-transport-security",
        "x-frame-options",
    ];
    let dropped = effects::nginx(context, |effect| match effect {
        NginxEffect::HeadersDropped { directive, headers, repeats_others } => {
            Some((*directive, headers, *repeats_others))
        }
        _ => None,
    });
    for ((directive, headers, repeats_others), lines) in dropped {
        let is_needed = headers.iter().any(|name| NEEDED.iter().any(|start| name.to_lowercase().starts_with(start)));
        let (level, who) =
            if directive == "add_header" { (Level::Advice, "clients") } else { (Level::Warning, "the servers") };
        sink.finding(format!("this block does not inherit {}", names(headers)))
            .level(level)
            .confidence(if is_needed && !repeats_others { Confidence::Likely } else { Confidence::Possible })
            .labels(lines.labels("replaces all outer headers", "not inherited"))
            .note(format!("{who} do not get these values: only a block without any `{directive}` inherits them"))
            .help_in_files("repeat the outer headers in this block, or `include` one file with them in both")
            .emit();
    }
}
