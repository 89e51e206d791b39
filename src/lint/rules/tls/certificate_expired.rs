use std::collections::BTreeSet;

use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::values::x509::Certificate;

/// A certificate is not valid today, or expires soon. Never an error: the date must not decide what a build writes.
pub const RULE: Rule = Rule {
    name: "certificate-expired",
    level: Level::Warning,
    category: Category::Checkout,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/certificate-expired.md"),
    check: Check::Claims(check),
};

/// How long before its end a certificate gets advice, in seconds: 14 days.
const SOON: u64 = 14 * 24 * 3600;

fn check(context: &Context<'_>, sink: &mut Sink) {
    let files = &context.system.certificates.files;
    let Some(now) = context.system.certificates.now else { return };
    let lasts = |of: &&Certificate| of.validity().contains(&now) && of.validity().contains(&now.saturating_add(SOON));
    let issued = files.values().flat_map(|file| &file.all).filter(|of| of.issuer != of.subject);
    let issuers: BTreeSet<&String> = issued.map(|of| &of.issuer).collect();
    for (name, file) in files {
        // A bundle may keep authorities that were renewed, or that signed nothing here.
        let lasting: BTreeSet<&String> = file.all.iter().filter(lasts).map(|of| &of.subject).collect();
        let is_needed =
            |of: &&Certificate| lasting.is_empty() || (issuers.contains(&of.subject) && !lasting.contains(&of.subject));
        let needed = file.leaf().filter(|_| file.is_shown).into_iter().chain(file.all.iter().filter(is_needed));
        let Some(worst) = needed.filter(|of| !lasts(of)).min_by_key(|of| of.validity().contains(&now)) else {
            continue;
        };
        let [from, until] = worst.dates();
        let (level, what) = if worst.validity().contains(&now) {
            (Level::Advice, format!("expires at {until}"))
        } else if now < *worst.validity().start() {
            (Level::Warning, format!("is not valid before {from}"))
        } else {
            (Level::Warning, format!("expired at {until}"))
        };
        sink.finding(format!("a certificate of `{name}` {what}"))
            .level(level)
            .label(file.span, format!("the certificate of `{}`", worst.title()))
            .note("programs that verify a certificate refuse new connections while it is not valid")
            .help("replace the file with a renewed certificate, and run hacc build")
            .emit();
    }
}
