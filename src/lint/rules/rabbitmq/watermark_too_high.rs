use crate::lint::settings::Settings;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_conf_value;
use crate::source::Spanned;
use crate::system::SettingClaim;

/// The broker blocks publishers too late: the kernel has killed it before.
pub const RULE: Rule = Rule {
    name: "watermark-too-high",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/watermark-too-high.md"),
    check: Check::Both(check),
};

const KILLED: &str = "the kernel kills the broker before it blocks publishers: messages in memory are lost, and the \
                      next broker gets its queues and the same load";

fn check(context: &Context<'_>, sink: &mut Sink) {
    let settings = context.settings();
    let clusters = context.broker_clusters();
    for (cluster, claim) in settings.lines(clusters, "vm_memory_high_watermark.absolute") {
        absolute(claim, cluster.memory, sink);
    }
    for (cluster, claim) in settings.lines(clusters, "vm_memory_high_watermark.relative") {
        relative(settings, claim, cluster.memory, sink);
    }
}

fn absolute(claim: &SettingClaim, limit: Option<Spanned<u64>>, sink: &mut Sink) {
    let (Some(is), Some(limit)) = (claim.value.value.bytes(), limit) else { return };
    // A broker needs free memory above the watermark: garbage collection may double the memory of a queue.
    if is <= limit.value / 10 * 7 {
        return;
    }
    let at_all = is >= limit.value;
    sink.finding(if at_all {
        "the memory watermark is above the limit of the container"
    } else {
        "the memory watermark is too close to the limit of the container"
    })
    .level(if at_all { Level::Error } else { Level::Warning })
    .confidence(if at_all { Confidence::Certain } else { Confidence::Likely })
    .label(claim.value.span, if at_all { "never reached" } else { "more than 70 % of it" })
    .label(limit.span, "the limit")
    .note(KILLED)
    .help("leave it out: the default is 40 % of the limit (60 % since 4.0); or raise memory=")
    .help_in_files("write 40 % of the limit, or raise the limit")
    .emit();
}

/// A fraction of a number of bytes, in whole MiB.
fn megabytes(bytes: u64, part: f64) -> u64 {
    // In thousandths: finer fractions are not needed, and whole numbers stay exact.
    let thousandths = (1_u32..=1_000).find(|n| f64::from(*n) / 1_000.0 >= part).unwrap_or(1_000);
    u64::from(thousandths) * (bytes >> 20) / 1_000
}

fn relative(settings: &Settings<'_>, claim: &SettingClaim, limit: Option<Spanned<u64>>, sink: &mut Sink) {
    // Another rule reports a number without a dot, with which no broker starts.
    let is = claim
        .value
        .value
        .number()
        .filter(|_| rabbitmq_conf_value(&claim.key.value, &claim.value.value.line(), true).is_none());
    let Some(is) = is else { return };
    let draft = if is >= 1.0 {
        sink.finding(format!("a memory watermark of {is} is not below the whole memory"))
            .level(Level::Error)
            .label(claim.value.span, "a fraction of the memory, not a percentage: never reached")
            .note(KILLED)
    } else if is > 0.7 {
        sink.finding(format!("a memory watermark of {is} leaves too little free memory"))
            .confidence(Confidence::Likely)
            .label(claim.value.span, "more than 0.7")
            .note(KILLED)
    } else if is <= 0.0 {
        sink.finding("a memory watermark of 0 blocks all publishers")
            .level(Level::Error)
            .label(claim.value.span, "always reached")
            .note(
                "the broker blocks each connection that publishes, and never unblocks it: 0 is the way to turn \
                 publishing off",
            )
    } else if let Some(limit) =
        limit.filter(|_| settings.beside(claim, "total_memory_available_override_value").is_none())
    {
        // `get_total_memory` in vm_memory_monitor.erl, 3.8 to 4.3.
        let wanted = megabytes(limit.value, is);
        sink.finding("the memory watermark is a fraction of the host's memory, not of the container's")
            .confidence(Confidence::Likely)
            .label(claim.value.span, "RabbitMQ calculates it from the host's memory, and does not see the limit")
            .label(limit.span, "the limit")
            .note(KILLED)
            .help(format!("leave it out, and write memory-watermark=\"{wanted}MiB\": this is {is} of the limit"))
            .help_in_files(format!(
                "write `vm_memory_high_watermark.absolute = {wanted}MiB` instead: this is {is} of the limit"
            ))
            .emit();
        return;
    } else {
        return;
    };
    draft
        .help("write memory= and leave this out, or memory-watermark= with a number of bytes")
        .help_in_files("write 0.4, or `vm_memory_high_watermark.absolute` with a number of bytes")
        .emit();
}
