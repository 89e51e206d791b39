use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Effect;

/// Linux refuses to bind an address that the machine does not have, unless `ip_nonlocal_bind` is set (ip(7)).
pub const RULE: Rule = Rule {
    name: "vip-bound-on-backup",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/vip-bound-on-backup.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for line in context.system.lines.values() {
        let Effect::VipBind { vip, has_sysctls } = line.effect else { continue };
        // A machine can have settings that are not in the folder.
        let is_container = !context.system.units[line.unit].on_host_network;
        let level = if is_container && has_sysctls { Level::Error } else { Level::Warning };
        let place = if is_container { "to `sysctls` of the service" } else { "to a sysctl file of every member" };
        let family = if vip.is_ipv4() { "ipv4" } else { "ipv6" };
        sink.finding(format!("a port is bound to VIP {vip}, but `ip_nonlocal_bind` is not set"))
            .level(level)
            .confidence(if is_container || has_sysctls { Confidence::Likely } else { Confidence::Possible })
            .label(line.at, "only the member that holds the VIP can bind it")
            .labels(line.others.iter().map(|at| (*at, "keepalived moves it".to_owned())))
            .note("the program does not start on the other members, so nothing answers after a failover")
            .help_in_files(format!("listen on all addresses, or add `net.{family}.ip_nonlocal_bind=1` {place}"))
            .emit();
    }
}
