use crate::lint::proxies::{program, proxies};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Form, Program};

/// Servers that serve only while no other one can, but there is no other: nginx refuses its configuration (seen with
/// 1.18 and 1.30: "no servers in upstream"), HAProxy uses the first of them alone.
pub const RULE: Rule = Rule {
    name: "only-backups",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/only-backups.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for proxy in proxies(context) {
        let places: Vec<_> = proxy.servers.iter().filter(|server| server.backup.known() == Some(&true)).collect();
        // In files, a single one is usually a page for times without other servers.
        let haproxy = program(system, proxy.unit) == Program::Haproxy;
        let least = if system.form == Form::Files && haproxy { 2 } else { 1 };
        if places.len() < least.max(proxy.servers.len()) {
            continue;
        }
        let name = &system.listens[proxy.listen].name;
        let nginx = program(system, proxy.unit) == Program::Nginx;
        let (level, note) = if nginx {
            (Level::Error, "nginx refuses its configuration (no servers are inside upstream) and does not start")
        } else {
            (
                Level::Warning,
                "HAProxy sends every connection to the first of them; the others are idle even if it is overloaded",
            )
        };
        sink.finding(format!("every server of `{name}` is a backup"))
            .level(level)
            .labels(
                places
                    .into_iter()
                    .map(|server| (server.backup.span(), "serves only while no other server can".to_owned())),
            )
            .note(note)
            .help("remove backup= from the servers that should serve clients")
            .help_in_files("remove `backup` from the servers that should serve clients")
            .emit();
    }
}
