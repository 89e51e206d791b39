use crate::lint::members::names;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink, effects};
use crate::system::line::nginx::NginxEffect;

/// An upstream has `keepalive`, but nginx closes each connection after one request.
pub const RULE: Rule = Rule {
    name: "keepalive-unused",
    level: Level::Advice,
    category: Category::Pedantic,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/keepalive-unused.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let closed = effects::nginx(context, |effect| match effect {
        NginxEffect::NoKeepalive(missing) => Some(*missing),
        _ => None,
    });
    for (missing, lines) in closed {
        let needed =
            [(missing.version, "proxy_http_version 1.1;"), (missing.connection, "proxy_set_header Connection \"\";")];
        let needed: Vec<_> = needed.into_iter().filter_map(|(is_missing, line)| is_missing.then_some(line)).collect();
        sink.finding("`keepalive` has no effect for these requests").confidence(Confidence::Likely).labels(lines.labels("opens a connection for each request", "meant to reuse connections"))
 .note("under load, nginx can run out of ports: before 1.29.7, it sends HTTP/1.0 and `Connection: close` by default")
 .help_in_files(format!("write {} beside `proxy_pass`", names(&needed))).emit();
    }
}
