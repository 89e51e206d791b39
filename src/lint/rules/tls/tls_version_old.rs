use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// Versions of TLS that current clients refuse and attackers can break.
pub const RULE: Rule = Rule {
    name: "tls-version-old",
    level: Level::Warning,
    category: Category::Hygiene,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/tls-version-old.md"),
    check: Check::Both(check),
};

/// As `ssl_options.versions.N` names them; RFC 8996 and earlier ones made all of them obsolete.
const OLD: [&str; 4] = ["sslv3", "tlsv1", "tlsv1.0", "tlsv1.1"];

fn check(context: &Context<'_>, sink: &mut Sink) {
    for claim in context.system.settings.values() {
        let key = claim.key.value.as_str();
        let value = claim.value.value.line();
        let versions = key.starts_with("ssl_options.versions.")
            || key.starts_with("management.ssl.versions.")
            || key.starts_with("prometheus.ssl.versions.");
        if !versions || !OLD.contains(&value.to_ascii_lowercase().as_str()) {
            continue;
        }
        sink.finding(format!("`{value}` is obsolete"))
            .label(claim.value.span, "broken, and refused by current clients")
            .note(
                "an attacker who records the traffic can decrypt it; clients that need this version fail after an \
                 upgrade, because Erlang in newer images does not support it",
            )
            .help("write tlsv1.2 and tlsv1.3, or leave it out: these are the defaults")
            .help_in_files("write tlsv1.2 and tlsv1.3, or remove it: these are the defaults")
            .emit();
    }
}
