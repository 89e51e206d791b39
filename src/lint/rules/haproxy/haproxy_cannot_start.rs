use crate::lint::haproxy::{effects, others};
use crate::lint::{Check, Confidence, Context, Level, Rule, Sink};
use crate::system::line::haproxy::{HaproxyEffect, Obstacle};

/// What the official image lacks or forbids. Since 2.4, it runs as the user `haproxy`.
pub const RULE: Rule = Rule {
    name: "haproxy-cannot-start",
    level: Level::Error,
    page: include_str!("../../../../docs/rules/haproxy-cannot-start.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context) {
        let HaproxyEffect::StartFails(obstacle) = effect else { continue };
        let (message, label, help) = match obstacle {
            Obstacle::NoConfiguration(path) => (
                format!("the container has no configuration at {}", path.escape_debug()),
                "HAProxy reads that path",
                "mount or copy the configuration to that path, or name its path after `-f`",
            ),
            Obstacle::NoFolder => (
                "the container does not have this folder".to_owned(),
                "HAProxy creates no folders",
                "use /var/lib/haproxy, or create the folder in the image",
            ),
            Obstacle::NoAccount => (
                "the image does not have this user or group".to_owned(),
                "unknown in the container",
                "write `haproxy`, or remove the line",
            ),
            Obstacle::Unwritable => (
                "HAProxy may not create this file".to_owned(),
                "the folder is read-only or belongs to root",
                "use a folder that the user can write to, such as /var/lib/haproxy or a `tmpfs`",
            ),
            Obstacle::NeedsRoot => (
                "this setting needs root, but the container has another user".to_owned(),
                "not permitted",
                "remove the line, or write `user: root` at the service",
            ),
            Obstacle::PrivilegedPort => (
                "only root may bind this port on the network of the host".to_owned(),
                "below 1024",
                "write `user: root` at the service, or lower `net.ipv4.ip_unprivileged_port_start` on the host",
            ),
        };
        let other = if matches!(obstacle, Obstacle::NoConfiguration(_)) {
            "puts it at another path"
        } else {
            "does not run as root"
        };
        // The host may allow it.
        let level = if *obstacle == Obstacle::PrivilegedPort { Level::Warning } else { Level::Error };
        sink.finding(message)
            .level(level)
            .confidence(Confidence::Likely)
            .label(line.at, label)
            .labels(others(line, &[other]))
            .note("HAProxy exits when the container starts")
            .help_in_files(help)
            .emit();
    }
}
