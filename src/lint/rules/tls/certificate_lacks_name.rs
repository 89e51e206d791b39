use std::collections::BTreeSet;

use crate::lint::proxies::proxies;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// The certificate of a port is not for one of its host names.
pub const RULE: Rule = Rule {
    name: "certificate-lacks-name",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/certificate-lacks-name.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for proxy in proxies(context).filter(|proxy| proxy.server_name.is_written()) {
        let Some(file) = proxy.tls.as_ref().and_then(|tls| tls.files.certificate.as_ref()) else { continue };
        let Some(held) = system.certificates.files.get(&file.value).and_then(|file| file.leaf()?.names()) else {
            continue;
        };
        let held: BTreeSet<&str> = held.iter().map(String::as_str).collect();
        let lacking: Vec<&str> = proxy.names().filter(|name| !covers(&held, name)).collect();
        if lacking.is_empty() {
            continue;
        }
        let names = lacking.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ");
        let shown: Vec<&str> = held.iter().copied().take(5).collect();
        let holds = match (held.len(), shown.join(", ")) {
            (0, _) => "has no subject alternative names".to_owned(),
            (count, names) if count > shown.len() => format!("is for {names} and {} more", count - shown.len()),
            (_, names) => format!("is for {names}"),
        };
        sink.finding(format!("the certificate `{}` is not for {names}", file.value))
            .label(file.span, holds)
            .label(proxy.server_name.span(), "clients connect with these names")
            .note(
                "browsers and other clients refuse the connection. They compare the subject alternative names, and ignore \
                 the common name",
            )
            .help("request a certificate with all names of server-name=, or name the right file")
            .emit();
    }
}

/// Whether clients accept these names of a certificate for `name` (RFC 9525, 6.3): `*` stands for exactly one part.
fn covers(held: &BTreeSet<&str>, name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    let parent = name.split_once('.').map(|(_, parent)| format!("*.{parent}"));
    // nginx: any name, and regular expressions.
    let is_pattern = name == "_" || name.starts_with('~');
    is_pattern || held.contains(name.as_str()) || parent.is_some_and(|parent| held.contains(parent.as_str()))
}
