use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink, effects};
use crate::system::line::nginx::NginxEffect;

/// nginx connects to a public host with TLS, and does not send its name in the handshake.
pub const RULE: Rule = Rule {
    name: "sni-missing",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/sni-missing.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for ((), lines) in effects::nginx(context, |effect| (*effect == NginxEffect::NoServerName).then_some(())) {
        sink.finding("nginx sends no server name (SNI) to this host")
            .confidence(Confidence::Likely)
            .labels(lines.labels("TLS without SNI by default", ""))
            .note("nginx answers 502 if the host shares its address with others, as behind a CDN: the handshake fails")
            .help_in_files("write `proxy_ssl_server_name on;`")
            .emit();
    }
}
