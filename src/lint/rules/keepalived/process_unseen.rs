use rustc_hash::FxHashMap;

use crate::lint::members::name_of;
use crate::lint::scripts::{file_name, program};
use crate::lint::{Check, Confidence, Context, Level, Rule, Sink};
use crate::source::Spanned;
use crate::system::{Id, Program, ServiceClaim, Unit};

/// A check that looks for a process of another container.
pub const RULE: Rule = Rule {
    name: "process-unseen",
    level: Level::Error,
    page: include_str!("../../../../docs/rules/process-unseen.md"),
    check: Check::Files(check),
};

/// Programs that find processes by name.
const FINDERS: [&str; 3] = ["killall", "pgrep", "pidof"];

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let services: FxHashMap<Id<Unit>, &ServiceClaim> =
        system.services.values().map(|service| (service.unit, service)).collect();
    for claim in system.vrrps.values() {
        let Some(service) = services.get(&claim.unit) else { continue };
        for check in claim.commands() {
            let finds = program(&check.script).is_some_and(|program| FINDERS.contains(&file_name(program)));
            let wanted = check.script.known().and_then(|script| script.split_whitespace().last()).unwrap_or_default();
            let named = |program: &&Spanned<Program>| finds && file_name(wanted) == program.value.word();
            let Some(unseen) = service.unseen.iter().find(named) else { continue };
            let name = unseen.value.word();
            let effect = if check.weight.known().is_none_or(|weight| *weight == 0) {
                "keepalived stays in FAULT and never takes the VIP"
            } else {
                "the VIP does not move when it fails"
            };
            sink.finding(format!("the check of `{}` never finds {}", name_of(system, claim), name))
                .confidence(Confidence::Likely)
                .label(check.script.span(), "looks among the processes of its own container")
                .label(unseen.span, format!("{name} runs in this one"))
                .note(format!("{effect}: a container does not see the processes of others"))
                .help_in_files("test the port, or write `pid: \"service:…\"` with the service that it looks for")
                .emit();
        }
    }
}
