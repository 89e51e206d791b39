use crate::lint::proxies::{program, proxies};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Form, Program};

/// nginx supports no backup servers with `hash`, `ip_hash` and `random` (seen with 1.18 and 1.30: "balancing method does not
/// support parameter backup").
pub const RULE: Rule = Rule {
    name: "backup-with-hash",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/backup-with-hash.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for proxy in
        proxies(context).filter(|proxy| program(system, proxy.unit) == Program::Nginx && proxy.servers.len() > 1)
    {
        let Some(balance) =
            proxy.balance.known().filter(|balance| ["source", "random", "hash"].contains(&balance.as_str()))
        else {
            continue;
        };
        let backups: Vec<_> = proxy.servers.iter().filter(|server| server.backup.known() == Some(&true)).collect();
        if backups.is_empty() || backups.len() == proxy.servers.len() {
            continue;
        }
        sink.finding(if system.form == Form::Files {
            "nginx supports no backup servers with this method".to_owned()
        } else {
            format!("nginx supports no backup servers with balance=\"{balance}\"")
        })
        .labels(backups.into_iter().map(|server| (server.backup.span(), "a backup".to_owned())))
        .label(proxy.balance.span(), "selects among all servers")
        .note(
            "nginx refuses its configuration (balancing method does not support parameter \"backup\") and does not \
                 start",
        )
        .help("write balance=\"leastconn\", or remove backup=")
        .help_in_files("write `least_conn`, or remove `backup`")
        .emit();
    }
}
