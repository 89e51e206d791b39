use crate::lint::proxies::{component, containers};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Form, Program};

/// Without a limit, a broker calculates its watermark from the memory of the machine.
pub const RULE: Rule = Rule {
    name: "no-memory-limit",
    level: Level::Advice,
    category: Category::Hygiene,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/no-memory-limit.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for claim in containers(context).filter(|claim| claim.memory.known().is_none()) {
        let of = component(system, claim.unit);
        if of.program != Program::Rabbitmq {
            continue;
        }
        sink.finding(format!("brokers of `{}` can use all memory of their host", of.name.value))
            .label(of.name.span, if context.system.form == Form::Files { "no `mem_limit`" } else { "no memory=" })
            .confidence(Confidence::Possible)
            .note(
                "each broker calculates its watermark from the whole memory of the host. Together, several brokers can \
                 use more than the host has, and the kernel kills one",
            )
            .help("write memory= with the limit of each container: hacc then writes a watermark that fits")
            .help_in_files("write `mem_limit` with the limit of each container: the broker then calculates with that")
            .emit();
    }
}
