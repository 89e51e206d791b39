use crate::lint::haproxy::{effects, others};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::haproxy::{HaproxyEffect, Obstacle};

/// What the official image lacks or forbids. Since 2.4, it runs as the user `haproxy`.
pub const RULE: Rule = Rule {
    name: "haproxy-cannot-start",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/haproxy-cannot-start.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context) {
        let HaproxyEffect::StartFails(obstacle) = effect else { continue };
        let (message, label, help) = match obstacle {
            Obstacle::NoFolder => (
                "the container does not have this folder",
                "HAProxy creates no folders",
                "use /var/lib/haproxy, or create the folder in the image",
            ),
            Obstacle::NoAccount => (
                "the image does not have this user or group",
                "unknown in the container",
                "write `haproxy`, or remove the line",
            ),
            Obstacle::Unwritable => (
                "HAProxy may not create this file",
                "the folder is read-only or belongs to root",
                "use a folder that the user can write to, such as /var/lib/haproxy or a `tmpfs`",
            ),
            Obstacle::NeedsRoot => (
                "this setting needs root, but the container has another user",
                "not permitted",
                "remove the line, or write `user: root` at the service",
            ),
            Obstacle::PrivilegedPort => (
                "only root may bind this port on the network of the host",
                "below 1024",
                "write `user: root` at the service, or lower `net.ipv4.ip_unprivileged_port_start` on the host",
            ),
        };
        // The host may allow it.
        let level = if *obstacle == Obstacle::PrivilegedPort { Level::Warning } else { Level::Error };
        sink.finding(message)
            .level(level)
            .confidence(Confidence::Likely)
            .label(line.at, label)
            .labels(others(line, &["does not run as root"]))
            .note("HAProxy exits when the container starts")
            .help_in_files(help)
            .emit();
    }
}
