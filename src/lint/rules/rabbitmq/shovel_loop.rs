use rustc_hash::FxHashMap;

use crate::lint::patterns::Names;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::{Span, Spanned};
use crate::system::{Component, Id, ParameterClaim, QueuePlace, SHOVEL, System};
use crate::values::PolicyValue;

/// Shovels move messages back to the queue from which they take them.
pub const RULE: Rule = Rule {
    name: "shovel-loop",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/shovel-loop.md"),
    check: Check::Both(check),
};

/// Where messages of a queue go.
#[derive(Clone, Copy)]
struct Step<'a> {
    to: QueuePlace<'a>,
    at: Span,
    /// The shovel; `None`: only messages that the queue drops go there.
    shovel: Option<&'a str>,
}

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for claim in system.parameters.values().filter(|claim| claim.component.value == SHOVEL && claim.link.is_none()) {
        in_files(claim, sink);
    }
    let mut steps = shovels(system);
    if !steps.is_empty() {
        dropped(system, &mut steps);
        circles(system, &steps, sink);
    }
}

/// The shovels of a topology.
fn shovels(system: &System) -> FxHashMap<QueuePlace<'_>, Vec<Step<'_>>> {
    let mut steps: FxHashMap<QueuePlace<'_>, Vec<Step<'_>>> = FxHashMap::default();
    for claim in system.parameters.values() {
        if let Some([from, to]) = claim.ends() {
            let step = Step { to, at: claim.name.span, shovel: Some(&claim.name.value) };
            steps.entry(from).or_default().push(step);
        }
    }
    steps
}

/// Where policies send what a queue drops.
fn dropped<'a>(system: &'a System, steps: &mut FxHashMap<QueuePlace<'a>, Vec<Step<'a>>>) {
    let mut names: FxHashMap<(Id<Component>, &str, String), (&str, Span)> = FxHashMap::default();
    for policy in system.policies.values() {
        let to = text(policy.get("dead-letter-exchange")).filter(|exchange| exchange.is_empty());
        let Some(to) = to.and_then(|_| text(policy.get("dead-letter-routing-key"))) else { continue };
        if let Some(Names::Exact(name)) = policy.pattern.known().map(|pattern| Names::of(pattern)) {
            names.insert((policy.cluster, system.vhost(policy.vhost), name), (to, policy.policy.span));
        }
    }
    for queue in system.queues.values() {
        let vhost = system.vhost(queue.vhost);
        if let Some((to, at)) = names.get(&(queue.cluster, vhost, queue.name.value.clone())) {
            let step = Step { to: (queue.cluster, vhost, to), at: *at, shovel: None };
            steps.entry((queue.cluster, vhost, &queue.name.value)).or_default().push(step);
        }
    }
}

fn text(value: Option<&Spanned<PolicyValue>>) -> Option<&str> {
    match &value?.value {
        PolicyValue::Text(text) => Some(text),
        _ => None,
    }
}

/// Depth-first search. Each circle is reported at the step that closes it.
fn circles<'a>(system: &'a System, steps: &FxHashMap<QueuePlace<'a>, Vec<Step<'a>>>, sink: &mut Sink) {
    let mut starts: Vec<_> = steps.keys().copied().collect();
    starts.sort_unstable();
    // Whether a queue is on the present path, and at which place.
    let mut seen: FxHashMap<QueuePlace<'a>, Option<usize>> = FxHashMap::default();
    for start in starts {
        if seen.contains_key(&start) {
            continue;
        }
        seen.insert(start, Some(0));
        let mut path: Vec<(QueuePlace<'a>, usize)> = vec![(start, 0)];
        while let Some((queue, next)) = path.last_mut() {
            let Some(step) = steps.get(queue).and_then(|steps| steps.get(*next)) else {
                seen.insert(*queue, None);
                path.pop();
                continue;
            };
            *next += 1;
            match seen.get(&step.to) {
                Some(Some(begin)) => {
                    let taken = path[*begin..].iter().filter_map(|(queue, next)| steps.get(queue)?.get(next - 1));
                    report(system, &taken.collect::<Vec<_>>(), sink);
                }
                Some(None) => {}
                None => {
                    seen.insert(step.to, Some(path.len()));
                    path.push((step.to, 0));
                }
            }
        }
    }
}

fn report(system: &System, steps: &[&Step<'_>], sink: &mut Sink) {
    let Some(first) = steps.iter().find_map(|step| step.shovel) else { return };
    let always = steps.iter().all(|step| step.shovel.is_some());
    let name = |queue: QueuePlace<'_>| format!("`{}` of `{}`", queue.2, system.components[queue.0].name.value);
    let labels = steps.iter().map(|step| {
        let how = if step.shovel.is_some() { "moves messages to" } else { "sends what is too much to" };
        (step.at, format!("{how} {}", name(step.to)))
    });
    sink.finding(format!("shovel `{first}` moves messages in a circle"))
        .labels(labels)
        .note(if always {
            "the same messages are moved endlessly, and use all of a processor, the disk and the network"
        } else {
            "while all these queues are full, the same messages are moved endlessly, and use the processors and the network"
        })
        .help("remove one of these steps, or let it lead to another queue")
        .emit();
}

fn in_files(claim: &ParameterClaim, sink: &mut Sink) {
    let same = |one: &str, other: &str| Some(claim.get(one)?.value == claim.get(other)?.value);
    if same("src-uri", "dest-uri") != Some(true) {
        return;
    }
    let Some((from, to)) = [("src-queue", "dest-queue"), ("src-exchange", "dest-exchange")]
        .into_iter()
        .find(|(from, to)| same(from, to) == Some(true) && !has_keys(claim))
    else {
        return;
    };
    let (Some(from), Some(to)) = (claim.get(from), claim.get(to)) else { return };
    sink.finding(format!("shovel `{}` moves messages in a circle", claim.name.value))
        .confidence(Confidence::Likely)
        .label(to.span, "the destination")
        .label(from.span, "the source: the same one, on the same broker")
        .note("the shovel takes and publishes the same messages endlessly, and uses all of a processor and the disk")
        .help_in_files("write another destination")
        .emit();
}

/// Whether the routing key changes on the way, so that messages can go elsewhere.
fn has_keys(claim: &ParameterClaim) -> bool {
    claim.get("src-exchange-key").is_some() || claim.get("dest-exchange-key").is_some()
}
