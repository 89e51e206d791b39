use crate::lint::haproxy::effects;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::haproxy::HaproxyEffect;

/// Without `maxconn`, HAProxy 2 sizes its tables by the hard limit of open files.
pub const RULE: Rule = Rule {
    name: "maxconn-unlimited",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/maxconn-unlimited.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context) {
        let HaproxyEffect::NoConnectionLimit = effect else { continue };
        sink.finding("nothing limits the connections of this HAProxy")
            .confidence(Confidence::Possible)
            .label(line.at, "no global `maxconn`")
            .note("HAProxy runs out of memory at its start on a host that allows containers a billion open files")
            .help_in_files("write `maxconn 4096` in `global`")
            .emit();
    }
}
