use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::{Ignored, KeywordHint};

/// A word that keepalived does not know at its place. It ignores the line or the whole block.
pub const RULE: Rule = Rule {
    name: "keyword-unknown",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/keyword-unknown.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let mut seen = rustc_hash::FxHashSet::default();
    for claim in context.system.ignored.values() {
        let Ignored::Keyword { hint, block, is_fatal } = &claim.why else { continue };
        let word = &claim.word;
        if !seen.insert(word.span) {
            continue;
        }
        let name = &context.system.units[claim.unit].name.value;
        let meant = if let KeywordHint::Meant(meant) = hint { Some(*meant) } else { None };
        let effect = match meant.unwrap_or(&word.value) {
            "vrrp_instance" => format!("`{name}` never holds the addresses of this instance"),
            "vrrp_script" => format!("`{name}` has no such check, and keeps the VIP when its service is dead"),
            "virtual_ipaddress" => format!("`{name}` never adds these addresses"),
            "virtual_router_id" => "keepalived stops when it starts, because the instance has no VRID".to_owned(),
            _ if *block => "nothing in this block has an effect".to_owned(),
            _ if meant.is_none() => "keepalived ignores the line".to_owned(),
            _ => "keepalived uses its default in place of this value".to_owned(),
        };
        let (message, label, help) = texts(&word.value, hint);
        sink.finding(message)
            .level(if *is_fatal { Level::Error } else { Level::Warning })
            .label(word.span, label)
            .note(format!("{effect}: it only logs \"Unknown keyword\""))
            .help_in_files(help)
            .fix_in_files(meant.map(|meant| Fix {
                title: format!("write `{meant}`"),
                safe: false,
                edits: vec![(word.span, meant.to_owned())],
            }))
            .emit();
    }
}

/// The message, the label and the help.
fn texts(word: &str, hint: &KeywordHint) -> (String, String, String) {
    let unknown = format!("keepalived has no keyword `{word}`");
    match hint {
        KeywordHint::Meant(meant) => (unknown, format!("probably meant: `{meant}`"), format!("write `{meant}`")),
        KeywordHint::Belongs(places) => (
            format!("{unknown} at this place"),
            "in the wrong block".to_owned(),
            format!("write it {}; or remove it", places.join(" or ")),
        ),
        KeywordHint::Since(release) => (
            format!("{unknown} in this release"),
            format!("new in {release}"),
            "use a newer image, or remove the line".to_owned(),
        ),
        KeywordHint::Until(release) => {
            (format!("{unknown} any more"), format!("removed after {release}"), "remove the line".to_owned())
        }
        // The word can be a part of a password.
        KeywordHint::None => (
            "this line begins with no keyword of keepalived".to_owned(),
            "unknown up to keepalived 2.4".to_owned(),
            "remove the line, or begin it with `#`".to_owned(),
        ),
    }
}
