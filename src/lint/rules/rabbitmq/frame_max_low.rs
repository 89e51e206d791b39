use crate::lint::brokers::release;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_has;

/// Frames that are too small for clients to connect. The broker boots with any number (measured with 4.0.5 and 4.3.6).
pub const RULE: Rule = Rule {
    name: "frame-max-low",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/frame-max-low.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let settings = context.settings();
    for (cluster, claim) in settings.lines(context.broker_clusters(), "frame_max") {
        let Some((version, at)) = release(system, cluster.id) else { continue };
        let large = rabbitmq_has("large-frames-only", version);
        let least = if large { 8_192 } else { 4_096 };
        // 0 is no limit.
        let Some(is) = claim.value.value.bytes().filter(|is| *is > 0 && *is < least) else { continue };
        let draft = sink
            .finding(format!("no client can connect with frames of {is} bytes"))
            .label(claim.value.span, format!("less than {least}"));
        let draft = if large { draft.label(at, "from 4.1 on, a frame needs 8192 bytes at least") } else { draft };
        draft
            .note(
                "the broker boots, but closes each connection while it is opened; the client's first frame (its \
                 properties, an OAuth 2 token) does not fit, or the client asks for larger frames than allowed",
            )
            .help("leave it out (131072 by default)")
            .help_in_files("leave it out (131072 by default)")
            .emit();
    }
}
