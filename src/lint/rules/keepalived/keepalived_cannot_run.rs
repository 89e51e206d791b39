use crate::lint::keepalived::{cause, effects};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::keepalived::{KeepalivedEffect, StartProblem};

/// A container in which keepalived does not start, or cannot do its work.
pub const RULE: Rule = Rule {
    name: "keepalived-cannot-run",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/keepalived-cannot-run.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context.system) {
        let KeepalivedEffect::Start(problem, impact) = effect else { continue };
        let name = &context.system.units[line.unit].name.value;
        let (message, other, note, help) = match problem {
            StartProblem::Capability(capability) => (
                format!("keepalived in `{name}` lacks the capability {capability}"),
                "not enough",
                match *capability {
                    "NET_ADMIN" => "the member never holds the VIP, even as master: it may not add addresses",
                    "NET_RAW" => "the member never holds the VIP: it cannot open the socket for adverts",
                    "SETGID" => "no script runs, and every check counts as passed: keepalived cannot set their groups",
                    _ => "`killall -0` fails for the processes of other users",
                },
                "add it to `cap_add`",
            ),
            StartProblem::User => (
                "keepalived is started by a user other than root".to_owned(),
                "started here",
                "the member never holds the VIP: only root gets the capabilities of the container",
                "write `user: root` in the service, or `USER root` at the end of the Dockerfile",
            ),
            StartProblem::NotStarted => (
                format!("no command of `{name}` starts keepalived"),
                "its configuration",
                "the member holds no VIP until you start keepalived by hand, also after each restart",
                "start it in the entry point, or give it a container of its own",
            ),
            StartProblem::Daemon => (
                "keepalived leaves the foreground, and its container ends".to_owned(),
                "",
                "the member never holds the VIP: a container ends with its last command",
                "add `--dont-fork`",
            ),
            StartProblem::Configuration => (
                "keepalived looks for its configuration at another path".to_owned(),
                "the file is put here",
                "the member never holds the VIP: keepalived does not read this file",
                "name the file with `-f`; by default, it is /etc/keepalived/keepalived.conf",
            ),
            StartProblem::PidFile => (
                "the PID file of keepalived stays when the container stops".to_owned(),
                "",
                "after a restart, keepalived before 2.3.2 can exit with \"daemon is already running\"",
                "remove its PID files before this command, or mount a `tmpfs` at /run",
            ),
        };
        sink.finding(message)
            .impact(*impact)
            .label(line.at, "here")
            .label(cause(line), other)
            .note(note)
            .help_in_files(help)
            .emit();
    }
}
