use std::net::IpAddr;

use rustc_hash::FxHashSet;

use crate::lint::haproxy::effects;
use crate::lint::{Category, Check, Context, Level, Proof, Rule, Sink};
use crate::system::Form;
use crate::system::line::haproxy::HaproxyEffect;

/// Statistics of HAProxy that anyone who can connect can read.
pub const RULE: Rule = Rule {
    name: "stats-without-login",
    level: Level::Error,
    category: Category::Hygiene,
    proof: Proof::Harmless,
    from_absence: false,
    page: include_str!("../../../../docs/rules/stats-without-login.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    if context.system.form == Form::Files {
        return administration(context, sink);
    }
    let system = context.system;
    let mut seen = FxHashSet::default();
    for stats in system.stats.values().filter(|stats| stats.user.stated().is_none()) {
        let binds = context.derived.binds.get(&stats.listen);
        // In a container of its own, HAProxy listens on every address.
        let local = binds.is_some_and(|binds| binds.iter().all(IpAddr::is_loopback));
        if local || !seen.insert(stats.span) {
            continue;
        }
        let unit = &system.units[stats.unit];
        sink.finding("the statistics page has no login")
            .label(stats.span, "anyone who can connect sees every server and address")
            .label(
                unit.name.span,
                if binds.is_some() {
                    "another component connects to this port, so it is open on the network"
                } else {
                    "every container on its networks can connect"
                },
            )
            .note(
                "only with host networking, HAProxy listens on 127.0.0.1 alone, as long as no component connects to it",
            )
            .help("write user=\"admin\" password=\"SECRET\", where SECRET is the name of a declared secret")
            .emit();
    }
}

/// In files, a page that only shows statistics is often meant to be open; one that changes servers is reported.
fn administration(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context) {
        let HaproxyEffect::AdminWithoutLogin = effect else { continue };
        sink.finding("the statistics page can disable servers, and has no login")
            .level(Level::Warning)
            .label(line.at, "for every client")
            .note("anyone who can connect to this port can take all servers out of service")
            .help_in_files("add `stats auth USER:PASSWORD`, or write `stats admin if LOCALHOST`")
            .emit();
    }
}
