use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink, effects};
use crate::system::line::nginx::{NginxEffect, WrongProtocol};

/// nginx uses another protocol than its server or its clients.
pub const RULE: Rule = Rule {
    name: "pass-protocol-mismatch",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/pass-protocol-mismatch.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let wrong = effects::nginx(context, |effect| match effect {
        NginxEffect::Protocol(wrong) => Some(*wrong),
        _ => None,
    });
    for (wrong, lines) in wrong {
        let (message, reason, help) = match wrong {
            WrongProtocol::HttpToFastcgi => (
                "nginx sends HTTP to PHP-FPM",
                "accepts only FastCGI",
                "write `fastcgi_pass`, with `include fastcgi_params;` and `SCRIPT_FILENAME`",
            ),
            WrongProtocol::FastcgiToHttp => {
                ("nginx sends FastCGI to Apache", "accepts only HTTP", "write `proxy_pass http://…`")
            }
            WrongProtocol::PlainToTls => {
                ("nginx sends plain HTTP to port 443", "the port of HTTPS", "write `https://`")
            }
            WrongProtocol::TlsToPlain => (
                "nginx connects to port 80 with TLS",
                "port 80, which is the default in an upstream",
                "write `:443` after each server, or `http://`",
            ),
            WrongProtocol::GrpcWithoutHttp2 => (
                "nginx forwards gRPC, but accepts no HTTP/2",
                "a gRPC server",
                "write `http2 on;`, or before 1.25.1, `http2` in `listen`",
            ),
            WrongProtocol::PortWithoutTls => {
                ("nginx serves plain HTTP on port 443", "not used", "write `listen 443 ssl;`")
            }
        };
        sink.finding(message)
            .confidence(Confidence::Likely)
            .labels(lines.labels("decides the protocol", reason))
            .note("nginx starts, but each of these requests fails")
            .help_in_files(help)
            .emit();
    }
}
