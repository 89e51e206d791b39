use crate::lint::keepalived::{cause, effects};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::keepalived::KeepalivedEffect;

/// A notify script that stops the service which the same instance tracks.
pub const RULE: Rule = Rule {
    name: "notify-stops-service",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/notify-stops-service.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context.system) {
        let KeepalivedEffect::StopsTracked(service, impact) = effect else { continue };
        sink.finding(format!("a member in the state BACKUP stops `{service}`, which its check needs"))
            .impact(*impact)
            .label(line.at, "runs in the state BACKUP")
            .label(cause(line), "stops it")
            .note("the backup does not take over: its check fails until it is master, which that failure prevents")
            .help_in_files("keep the service running on all members, or do not track it")
            .emit();
    }
}
