use rustc_hash::FxHashSet;

use crate::lint::rules::docker::effects::{Line, lines};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::Form;
use crate::system::line::docker::{DockerEffect, Ending};

/// A container ends when its start command ends.
pub const RULE: Rule = Rule {
    name: "start-does-not-stay",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/start-does-not-stay.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    // What the command `nginx` does depends on its configuration; in a topology, no application is an nginx.
    let daemons = system.nginxes.values().filter(|claim| claim.daemon.known() == Some(&true));
    let daemons: FxHashSet<_> = daemons.map(|claim| claim.unit).collect();
    for Line { unit, name, effect, at, .. } in lines(context) {
        if let DockerEffect::Ends(ending) = effect
            && (*ending != Ending::Nginx || daemons.contains(&unit))
        {
            report(sink, name, at, *ending);
        }
    }
    for claim in system.applications.values().filter(|_| system.form == Form::Topology) {
        if let Some(ending) = claim.start.known().and_then(|start| ending(start)) {
            report(sink, &system.components[claim.application].name.value, claim.start.span(), ending);
        }
    }
}

/// How the `start=` of a topology ends.
fn ending(start: &str) -> Option<Ending> {
    let line = start.trim_end().trim_end_matches(';').trim_end();
    let words: Vec<&str> = line.rsplit([';', '&', '|']).next()?.split_whitespace().collect();
    match words.as_slice() {
        _ if line.ends_with('&') && !line.ends_with("&&") => Some(Ending::Background),
        ["systemctl", "start" | "restart", ..] => Some(Ending::ServiceManager),
        ["service" | "/usr/sbin/service", _, "start" | "restart"] => Some(Ending::Service),
        _ => None,
    }
}

fn report(sink: &mut Sink, name: &str, at: Span, ending: Ending) {
    let (what, instead) = match ending {
        Ending::Background => ("runs in the background", "remove the `&` at its end"),
        Ending::ServiceManager => {
            ("needs a service manager, which containers do not have", "write the command that the service would run")
        }
        Ending::Service => (
            "starts a service in the background and ends",
            "write the command that the service runs, in the foreground",
        ),
        Ending::Nginx => ("starts nginx in the background and ends", "write `nginx -g 'daemon off;'`"),
        Ending::Detached(option) => ("continues in the background", &*format!("remove `{option}`")),
        Ending::MissingLog => {
            ("finds no file: the image logs to standard output", "run the server last, in the foreground")
        }
        Ending::ScriptEnds => {
            ("the last command; the server is in the background", "run the server last, in the foreground")
        }
    };
    sink.finding(format!("the start command of `{name}` ends at once"))
        .label(at, what)
        .note(
            "Docker restarts the container again and again: it ends with its start command, which also ends the \
             program in the background",
        )
        .help(format!("{instead}, preferably after exec: the program then gets Docker's signals as well"))
        .help_in_files(instead.to_owned())
        .emit();
}
