use rustc_hash::FxHashSet;

use crate::lint::{Check, Context, Level, Rule, Sink};
use crate::system::{Component, Id};

/// A container ends when its start command ends.
pub const RULE: Rule = Rule {
    name: "start-does-not-stay",
    level: Level::Error,
    page: include_str!("../../../../docs/rules/start-does-not-stay.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    // What the command `nginx` does depends on its configuration; in a topology, no application is an nginx.
    let daemons = system.nginxes.values().filter(|claim| claim.daemon.known() == Some(&true));
    let daemons: FxHashSet<Id<Component>> = daemons.map(|claim| system.units[claim.unit].component).collect();
    for claim in system.applications.values() {
        let Some(start) = claim.start.known() else { continue };
        let application = &system.components[claim.application];
        let line = start.trim_end().trim_end_matches(';').trim_end();
        let last = line.rsplit([';', '&', '|']).next().unwrap_or(line).trim();
        let words: Vec<&str> = last.split_whitespace().collect();
        let (what, instead) = if line.ends_with('&') && !line.ends_with("&&") {
            ("runs in the background", "remove the `&` at its end")
        } else if matches!(words.as_slice(), ["systemctl", "start" | "restart", ..]) {
            ("needs a service manager, which containers do not have", "write the command that the service would run")
        } else if matches!(words.as_slice(), ["service" | "/usr/sbin/service", _, "start" | "restart"]) {
            (
                "starts a service in the background and ends",
                "write the command that the service runs, in the foreground",
            )
        } else if matches!(words.as_slice(), ["nginx" | "/usr/sbin/nginx", options @ ..] if options.iter().all(|word| word.starts_with(['-', '/']) && !matches!(*word, "-t" | "-s")))
            && !line.contains("daemon off")
            && daemons.contains(&claim.application)
        {
            ("starts nginx in the background and ends", "write `nginx -g 'daemon off;'`")
        } else {
            continue;
        };
        sink.finding(format!("the start command of `{}` ends at once", application.name.value))
            .label(claim.start.span(), what)
            .note(
                "Docker restarts the container again and again: it ends with its start command, which also ends the \
                 program in the background",
            )
            .help(format!("{instead}, preferably after exec: the program then gets Docker's signals as well"))
            .help_in_files(instead)
            .emit();
    }
}
