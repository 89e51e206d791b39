use std::collections::BTreeSet;

use crate::lint::members::{name_of, place};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Form;
use crate::values::duration;

/// How long no member serves before the VIP moves: `fall` checks if HAProxy dies, three adverts and a skew if the
/// machine does (RFC 3768, 6.1).
pub const RULE: Rule = Rule {
    name: "failover-slow",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/failover-slow.md"),
    check: Check::Both(check),
};

/// How long clients of AMQP and HTTP wait, in milliseconds.
const PATIENCE: u64 = 30_000;

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut seen = BTreeSet::new();
    for claim in system.vrrps.values() {
        let name = name_of(system, claim);
        // In files, other commands may check something that clients do not notice at once.
        let files = system.form == Form::Files;
        let count = if files { usize::from(claim.check.is_some()) } else { usize::MAX };
        for check in claim.commands().take(count) {
            let (Some(every), Some(fall)) = (check.every.known(), check.fall.known()) else { continue };
            let Some(until) = u64::try_from(*fall).ok().and_then(|fall| fall.checked_mul(*every)) else { continue };
            // Another rule reports what is out of range.
            let fits = (1..=65_535).contains(fall) && *every <= 4_294_000;
            let at = if check.every.is_written() { check.every.span() } else { place(&check.fall, claim.span) };
            if until <= PATIENCE || !fits || !seen.insert(at) {
                continue;
            }
            sink.finding(format!(
                "a dead {} of `{name}` keeps the VIP for {}",
                system.proxy_title(claim),
                duration(until)
            ))
            .confidence(Confidence::Likely)
            .label(at, format!("a check every {}", duration(*every)))
            .label(place(&check.fall, claim.span), format!("{fall} of them have to fail: {}", duration(until)))
            .note("until then every connection fails, and clients time out after about 30 s")
            .help("write every=\"1s\" and fall=2, or leave both out")
            .help_in_files("write `interval 1` and `fall 2`")
            .emit();
        }
        // Another rule reports what is out of range.
        let longest = if claim.version.known() == Some(&3) { 40_950 } else { 255_000 };
        let Some(advert) = claim.advert.known().filter(|advert| **advert <= longest) else { continue };
        let Some(silence) = claim.silence() else { continue };
        let at = place(&claim.advert, claim.span);
        if silence / 1000 > PATIENCE / 1000 && seen.insert(at) {
            sink.finding(format!(
                "when another machine dies, `{name}` takes the VIP after {}",
                duration(silence - silence % 1000)
            ))
            .confidence(Confidence::Likely)
            .label(
                at,
                format!(
                    "an advert every {}; three have to be missing, and a low priority adds to the time",
                    duration(*advert)
                ),
            )
            .note("no member holds the VIP in the meantime, and clients time out after about 30 s")
            .help("write advert=\"1s\", or leave it out")
            .help_in_files("write `advert_int 1` for every member")
            .emit();
        }
    }
}
