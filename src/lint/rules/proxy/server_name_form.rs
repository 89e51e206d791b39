use crate::lint::patterns::fault;
use crate::lint::proxies::proxies;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// Each server name must be a host name. nginx accepts nearly every text (seen with 1.22.1: `a b`, `a*b` and `é.x`
/// pass its own test) and compares it with the name that the browser sends.
pub const RULE: Rule = Rule {
    name: "server-name-form",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/server-name-form.md"),
    check: Check::Claims(check),
};

/// The longest host name (RFC 1035).
const LONGEST: usize = 253;

fn check(context: &Context<'_>, sink: &mut Sink) {
    for proxy in proxies(context) {
        let wrong = proxy.names().find_map(|name| Some((name, wrong(name)?)));
        let Some((name, (label, help))) = wrong else { continue };
        let note = if name.starts_with('~') {
            "nginx does not start, because it cannot compile the regular expression"
        } else {
            "nginx may start, but no request matches this name, and clients get 404"
        };
        sink.finding("no request can match this server name")
            .label(proxy.server_name.span(), label)
            .note(note)
            .help(help)
            .emit();
    }
}

/// What is wrong with a name, and what to do.
fn wrong(text: &str) -> Option<(&'static str, &'static str)> {
    const FORM: &str =
        "write a host name, such as \"shop.example\" or \"*.shop.example\"; leave it out to accept any name";
    // nginx compiles a regular expression when it starts, and does not start where it cannot (seen with 1.22.1).
    if let Some(expression) = text.strip_prefix('~').filter(|expression| !expression.is_empty()) {
        return fault(expression)
            .map(|fault| (fault, "write a regular expression that PCRE can read, or the name itself"));
    }
    if text == "_" {
        return None;
    }
    if text.contains([',', ';']) {
        return Some(("not a host name", "separate several names by spaces"));
    }
    if text.contains([':', '/']) {
        return Some((
            "more than a host name",
            "write only the name: the port belongs in port=, and a path cannot be selected",
        ));
    }
    if !text.is_ascii() {
        return Some(("not ASCII", "write the name as browsers send it, `xn--…` (Punycode)"));
    }
    if text.len() > LONGEST {
        return Some(("longer than any host name", FORM));
    }
    // A star stands for whole labels at one end; a leading dot is short for the name with and without one.
    let plain =
        text.strip_prefix("*.").or_else(|| text.strip_suffix(".*")).or_else(|| text.strip_prefix('.')).unwrap_or(text);
    let label =
        |label: &str| !label.is_empty() && label.bytes().all(|b| b.is_ascii_alphanumeric() || matches!(b, b'-' | b'_'));
    (!plain.split('.').all(label)).then_some(("not a host name", FORM))
}
