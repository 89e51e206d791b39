use crate::lint::proxies::{program, proxies, written};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::schema;
use crate::system::Program;

/// HAProxy accepts weights from 0 to 256, nginx from 1 (seen with HAProxy 2.2.9 and 3.2.26, nginx 1.18 and 1.30).
pub const RULE: Rule = Rule {
    name: "server-weight-out-of-range",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/server-weight-out-of-range.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let ranges = schema::ranges("haproxy/listen/server", "weight");
    for proxy in proxies(context) {
        let nginx = program(system, proxy.unit) == Program::Nginx;
        let (when, zero) = if nginx {
            ("nginx", "to send a server no connections, leave it out of the component")
        } else {
            ("HAProxy", "with weight 0, a server gets no new connections")
        };
        let Some(range) = ranges.iter().find(|range| range.when == Some(when)) else { continue };
        let weights =
            || proxy.servers.iter().filter_map(|server| Some((written(&server.weight)?, *server.weight.known()?)));
        for (span, weight) in weights().filter(|(_, weight)| !range.contains(*weight)) {
            sink.finding(format!("a server cannot have weight {weight}"))
                .label(span, range.to_string())
                .note("the program refuses its configuration file and does not start")
                .help(format!("write a number from {range}; {zero}"))
                .help_in_files(format!("write a number from {range}; {zero}"))
                .emit();
        }
        let nothing: Vec<_> = weights().filter(|(_, weight)| *weight == 0 && !nginx).collect();
        if !nothing.is_empty() && nothing.len() == proxy.servers.len() {
            sink.finding(format!("no server of `{}` gets a connection", system.listens[proxy.listen].name))
                .labels(nothing.into_iter().map(|(span, _)| (span, "no new connections".to_owned())))
                .note("HAProxy refuses every client, although all servers are up")
                .help("leave weight= out at the servers that should get connections")
                .help_in_files("remove `weight 0` from the servers that should get connections")
                .emit();
        }
    }
}
