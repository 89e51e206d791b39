use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::values::size;

/// A volume on Kubernetes that never has as much free space as its broker demands.
pub const RULE: Rule = Rule {
    name: "storage-too-small",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/storage-too-small.md"),
    check: Check::Claims(check),
};

/// The operator's `disk_free_limit.absolute`, in bytes (`defaultRabbitmqConf` in `configmap.go` of cluster-operator 2.22).
const OPERATOR: u64 = 2_000_000_000;

fn check(context: &Context<'_>, sink: &mut Sink) {
    if context.system.volumes.values().next().is_none() {
        return;
    }
    let settings = context.settings();
    for volume in context.system.volumes.values() {
        let own = settings.get(volume.cluster, "disk_free_limit.absolute");
        let limit = own.and_then(|claim| claim.value.value.bytes()).unwrap_or(OPERATOR);
        // Zero means no volume; the build for Kubernetes refuses it.
        if volume.size.known().is_none_or(|bytes| *bytes == 0 || *bytes > limit) {
            continue;
        }
        sink.finding("on Kubernetes, the brokers block all publishers from their start")
            .label(volume.size.span(), format!("not more than the {} that have to stay free", size(limit)))
            .note("a broker blocks publishers while its volume has less free space than its disk limit")
            .help("write a larger storage=, or a smaller disk-free-limit=")
            .emit();
    }
}
