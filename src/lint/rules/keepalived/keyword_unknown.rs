use crate::lint::{Check, Context, Fix, Level, Rule, Sink};
use crate::system::Ignored;

/// A misspelt keyword of keepalived, which then ignores the line or the whole block.
pub const RULE: Rule = Rule {
    name: "keyword-unknown",
    level: Level::Error,
    page: include_str!("../../../../docs/rules/keyword-unknown.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let mut seen = rustc_hash::FxHashSet::default();
    for claim in context.system.ignored.values() {
        let Ignored::Keyword { meant, block } = claim.why else { continue };
        let word = &claim.word;
        if !seen.insert(word.span) {
            continue;
        }
        let name = &context.system.units[claim.unit].name.value;
        let effect = match meant {
            "vrrp_instance" => format!("`{name}` never holds the addresses of this instance"),
            "vrrp_script" => format!("`{name}` has no such check, and keeps the VIP when its service is dead"),
            "virtual_ipaddress" => format!("`{name}` never adds these addresses"),
            "virtual_router_id" => "keepalived stops when it starts, because the instance has no VRID".to_owned(),
            _ if block => "nothing in this block has an effect".to_owned(),
            _ => "keepalived uses its default in place of this value".to_owned(),
        };
        sink.finding(format!("keepalived has no keyword `{}`", word.value))
            .label(word.span, format!("probably meant: `{meant}`"))
            .note(format!("{effect}: it only logs \"Unknown keyword\""))
            .help_in_files(format!("write `{meant}`"))
            .fix_in_files(Some(Fix {
                title: format!("write `{meant}`"),
                safe: false,
                edits: vec![(word.span, meant.to_owned())],
            }))
            .emit();
    }
}
