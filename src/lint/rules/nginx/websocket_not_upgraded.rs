use crate::lint::members::names;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink, effects};
use crate::system::line::nginx::NginxEffect;

/// A location is for WebSocket, but nginx does not forward the handshake.
pub const RULE: Rule = Rule {
    name: "websocket-not-upgraded",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/websocket-not-upgraded.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let broken = effects::nginx(context, |effect| match effect {
        NginxEffect::NoUpgrade { missing, is_meant } => Some((*missing, *is_meant)),
        _ => None,
    });
    for ((missing, is_meant), lines) in broken {
        let needed = [
            (missing.version, "proxy_http_version 1.1;"),
            (missing.upgrade, "proxy_set_header Upgrade $http_upgrade;"),
            (missing.connection, "proxy_set_header Connection \"upgrade\";"),
        ];
        let needed: Vec<_> = needed.into_iter().filter_map(|(is_missing, line)| is_missing.then_some(line)).collect();
        sink.finding("nginx does not forward the whole WebSocket handshake")
            .confidence(if is_meant { Confidence::Likely } else { Confidence::Possible })
            .labels(lines.labels("forwards the request", "suggests WebSocket"))
            .note(
                "servers refuse the connection (400 or 426): the handshake needs HTTP/1.1, `Upgrade` and `Connection`",
            )
            .help_in_files(format!("write {} beside `proxy_pass`", names(&needed)))
            .emit();
    }
}
