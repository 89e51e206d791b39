use crate::lint::haproxy::{effects, others};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::haproxy::{DeadEnd, HaproxyEffect};

/// A section that `haproxy -c` accepts, but that gives no client an answer.
pub const RULE: Rule = Rule {
    name: "section-serves-nothing",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: true,
    page: include_str!("../../../../docs/rules/section-serves-nothing.md"),
    check: Check::Files(check),
};

const UNSERVED: &str = "HAProxy answers every request with 503, or closes the connection";

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context) {
        let HaproxyEffect::DeadEnd(end) = effect else { continue };
        let (message, label, note, help) = match end {
            DeadEnd::NoBind => {
                ("this section has no port", "no `bind`", "no client can connect to it", "add `bind :PORT`")
            }
            DeadEnd::NoBackend => (
                "this port leads to no server",
                "no `default_backend`, `use_backend` or `server`",
                UNSERVED,
                "add `default_backend NAME`, or `server` lines in a `listen`",
            ),
            DeadEnd::NoServers => ("this backend has no server", "no `server`", UNSERVED, "add its `server` lines"),
            DeadEnd::RedirectLoop => (
                "this section redirects HTTPS to HTTPS",
                "has no condition",
                "browsers stop with \"too many redirects\"",
                "add `unless { ssl_fc }`",
            ),
        };
        sink.finding(message)
            .confidence(Confidence::Likely)
            .label(line.at, label)
            .labels(others(line, &["already HTTPS"]))
            .note(note)
            .help_in_files(help)
            .emit();
    }
}
