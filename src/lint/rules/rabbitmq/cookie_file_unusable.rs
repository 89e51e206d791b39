use crate::lint::brokers::effects;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::rabbitmq::{CookieFault, RabbitmqEffect};

/// A file with the Erlang cookie whose mode or owner stops the broker.
pub const RULE: Rule = Rule {
    name: "cookie-file-unusable",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/cookie-file-unusable.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    const REFUSED: &str = "the broker does not boot: `Cookie file must be accessible by owner only`";
    for (line, effect) in effects(context.system) {
        let RabbitmqEffect::CookieFile(fault) = effect else { continue };
        let (message, label, note, help) = match fault {
            CookieFault::Shared => {
                ("other users can access the Erlang cookie", "sets this mode", REFUSED, "write the mode 400")
            }
            CookieFault::ModeOfCheckout => (
                "the Erlang cookie keeps the mode that it has on the host",
                "644 after a checkout with git",
                REFUSED,
                "write `COPY --chmod=400`",
            ),
            CookieFault::ReadOnly => (
                "the image cannot change the owner of the Erlang cookie",
                "read-only",
                "the container exits at `chown`, unless the file on the host already belongs to its user `rabbitmq`",
                "remove `:ro`, or give the file to user 999 (Alpine: 100); it also needs mode 400",
            ),
        };
        let finding = sink.finding(message).label(line.at, label).note(note).help_in_files(help);
        if *fault == CookieFault::Shared {
            finding
        } else {
            finding.level(Level::Warning).confidence(Confidence::Likely)
        }
        .emit();
    }
}
