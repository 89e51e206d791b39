use crate::lint::{Check, Confidence, Context, Level, Rule, Sink};
use crate::system::Effect;

/// Linux refuses to bind an address that the machine does not have, unless `ip_nonlocal_bind` is set (ip(7)).
pub const RULE: Rule = Rule {
    name: "vip-bound-on-backup",
    level: Level::Error,
    page: include_str!("../../../../docs/rules/vip-bound-on-backup.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for line in context.system.lines.values() {
        let Effect::VipBind { vip, has_sysctls } = line.effect else { continue };
        // A machine can have settings that are not in the folder.
        let (level, place) = match (context.system.units[line.unit].on_host_network, has_sysctls) {
            (false, true) => (Level::Error, "to `sysctls` of the service"),
            (false, false) => (Level::Warning, "to `sysctls` of the service"),
            (true, true) => (Level::Warning, "to the sysctl file of every member"),
            (true, false) => (Level::Advice, "to a sysctl file of every member, and keep that file in this folder"),
        };
        let family = if vip.is_ipv4() { "ipv4" } else { "ipv6" };
        sink.finding(format!("a port is bound to VIP {vip}, but no file sets `ip_nonlocal_bind`"))
            .level(level)
            .confidence(Confidence::Likely)
            .label(line.at, "only the member that holds the VIP can bind it")
            .labels(line.others.iter().map(|at| (*at, "keepalived moves it".to_owned())))
            .note("the program does not start on the other members, so nothing answers after a failover")
            .help_in_files(format!("listen on all addresses, or add `net.{family}.ip_nonlocal_bind=1` {place}"))
            .emit();
    }
}
