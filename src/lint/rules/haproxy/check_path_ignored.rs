use crate::lint::haproxy::effects;
use crate::lint::members::place;
use crate::lint::proxies::{proxies, written};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::haproxy::HaproxyEffect;
use crate::system::{Form, StepClaim};
use crate::values::CheckKind;

/// A path, host name or user for a check that sends no HTTP request.
pub const RULE: Rule = Rule {
    name: "check-path-ignored",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/check-path-ignored.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    steps(context, sink);
    for proxy in proxies(context) {
        let Some(probe) = &proxy.check else { continue };
        if let Some(StepClaim::Send(text, _) | StepClaim::Expect(text, _)) = probe.asks.steps.first()
            && probe.kind.known().is_some_and(|kind| *kind != CheckKind::Tcp)
            && context.system.form == Form::Topology
        {
            sink.finding(format!(
                "the check of `{}` ignores `send` and `expect`",
                context.system.listens[proxy.listen].name
            ))
            .label(text.span, "needs kind=\"tcp\"")
            .note("HAProxy neither sends this text nor looks for it: a server with another answer still counts as up")
            .help("write kind=\"tcp\", or remove it")
            .emit();
        }
        let Some(kind) = probe.kind.known().filter(|kind| **kind != CheckKind::Http) else { continue };
        let needs = |key| match context.system.form {
            Form::Topology => format!("`{key}=` needs kind=\"http\""),
            Form::Files => "needs `option httpchk`".to_owned(),
        };
        let places: Vec<_> =
            [("path", written(&probe.path)), ("host", written(&probe.host)), ("user", written(&probe.user))]
                .into_iter()
                .filter_map(|(key, span)| Some((span?, needs(key))))
                .collect();
        if places.is_empty() {
            continue;
        }
        let asked =
            if *kind == CheckKind::Tcp { "only opens a connection" } else { "asks the broker for its membership" };
        sink.finding(format!(
            "the check of `{}` sends no HTTP request and ignores this",
            context.system.listens[proxy.listen].name
        ))
        .labels(places)
        .label(place(&probe.kind, proxy.span), asked)
        .note("HAProxy never requests the page: a server that reports an error there still counts as up")
        .help("add kind=\"http\", or remove it")
        .help_in_files("add `option httpchk`, or remove it")
        .emit();
    }
}

/// A dialogue in `haproxy.cfg` that never runs.
fn steps(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context) {
        let HaproxyEffect::StepsIgnored = effect else { continue };
        sink.finding("HAProxy ignores the `tcp-check` lines of this section")
            .level(Level::Warning)
            .label(line.at, "needs `option tcp-check`")
            .note("HAProxy neither sends this text nor looks for it: a server with another answer still counts as up")
            .help_in_files("add `option tcp-check`, or remove these lines")
            .emit();
    }
}
