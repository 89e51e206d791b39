use rustc_hash::FxHashSet;

use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// A user whose name contains a colon: HTTP does not support this, and usually it is `NAME:PASSWORD`.
pub const RULE: Rule = Rule {
    name: "user-name-colon",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/user-name-colon.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let mut met = FxHashSet::default();
    for claim in context.system.users.values() {
        let Some((name, _)) = claim.name.value.split_once(':') else { continue };
        if !met.insert((claim.cluster, claim.name.value.as_str())) {
            continue;
        }
        sink.finding(format!("the name of user `{name}:…` contains a colon"))
            .label(claim.name.span, "this whole text is the name")
            .note(
                "HTTP ends a user's name at the first colon, so this user can never log in to the management page or \
                 its API",
            )
            .help(
                "write only the name; if the rest is a password, put it into a `secret` and name this secret in \
                 password=",
            )
            .help_in_files("write only the name; if the rest is the password, write it as the password")
            .emit();
    }
}
