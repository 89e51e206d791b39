use rustc_hash::FxHashMap;

use crate::lint::keepalived::{cause, effects};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::keepalived::{Impact, KeepalivedEffect};
use crate::values::file_name;

use crate::system::{Id, ServiceClaim, Unit};

/// A check that looks for a process of another container.
pub const RULE: Rule = Rule {
    name: "process-unseen",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/process-unseen.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let services: FxHashMap<Id<Unit>, &ServiceClaim> =
        system.services.values().map(|service| (service.unit, service)).collect();
    for (line, effect) in effects(system) {
        let (KeepalivedEffect::NeedsProcess(wanted, impact), Some(service)) = (effect, services.get(&line.unit)) else {
            continue;
        };
        let Some(unseen) = service.unseen.iter().find(|program| file_name(wanted) == program.value.word()) else {
            continue;
        };
        let name = unseen.value.word();
        let effect = if *impact == Impact::Fatal {
            "keepalived stays in FAULT and never takes the VIP"
        } else {
            "the VIP does not move when it fails"
        };
        sink.finding(format!("the check of `{}` never finds {name}", system.units[line.unit].name.value))
            .confidence(Confidence::Likely)
            .label(line.at, "looks among the processes of its own container")
            .label(cause(line), "in this command")
            .label(unseen.span, format!("{name} runs in this one"))
            .note(format!("{effect}: a container does not see the processes of others"))
            .help_in_files("test the port, or write `pid: \"service:…\"` with the service that it looks for")
            .emit();
    }
}
