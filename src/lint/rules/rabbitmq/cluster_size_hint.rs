use crate::derive::availability::majority;
use crate::lint::brokers::effects;
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::Form;
use crate::system::line::rabbitmq::RabbitmqEffect;

/// Brokers that wait for more brokers than are declared, or continue before a majority of them runs.
pub const RULE: Rule = Rule {
    name: "cluster-size-hint",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/cluster-size-hint.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    awaited(context, sink);
    let settings = context.settings();
    let clusters = context.broker_clusters();
    let hints = settings.lines(clusters, "cluster_formation.target_cluster_size_hint");
    for (cluster, claim) in hints.filter(|(cluster, _)| cluster.whole) {
        let size = cluster.size();
        // A majority is enough for clients, and is what hacc writes by default.
        let Some(is) = claim.value.value.whole().filter(|is| *is < majority(size) || *is > size) else { continue };
        let fix =
            || Fix { title: format!("write {size}"), safe: true, edits: vec![(claim.value.span, size.to_string())] };
        sink.finding(format!("`{}` is configured for {is} brokers, but has {size}", cluster.name))
            .label(claim.value.span, format!("not {size}"))
            .label(
                cluster.span,
                match system.form {
                    Form::Topology => format!("{size} declared"),
                    Form::Files => format!("{size} brokers"),
                },
            )
            .note(if is > size {
                "RabbitMQ waits for brokers that do not exist; for example, it never creates the queues of the \
                 definitions"
            } else {
                "RabbitMQ does not wait long enough: it places queues and their replicas on the brokers that started \
                 first"
            })
            .help("leave it out: hacc writes a number that fits the declared brokers")
            .help_in_files(format!("write {size}"))
            .fix(Some(fix()))
            .fix_in_files(Some(fix()))
            .emit();
    }
}

/// `rabbitmqctl await_online_nodes` with more brokers than the cluster has.
fn awaited(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for (line, effect) in effects(system) {
        let RabbitmqEffect::AwaitsNodes(count) = effect else { continue };
        let cluster = &system.components[system.units[line.unit].component];
        let size = cluster.units.len();
        if cluster.whole && usize::try_from(*count).is_ok_and(|count| count > size) {
            sink.finding(format!("the script waits for {count} brokers, but `{}` has {size}", cluster.name.value))
                .label(line.at, format!("not {size}"))
                .note("the command fails after its timeout")
                .help_in_files(format!("write {size}"))
                .emit();
        }
    }
}
