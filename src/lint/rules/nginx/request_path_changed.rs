use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink, effects};
use crate::system::line::nginx::{NginxEffect, PathChange};

/// The path in `proxy_pass` changes that of the request in another way than it seems.
pub const RULE: Rule = Rule {
    name: "request-path-changed",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/request-path-changed.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let changed = effects::nginx(context, |effect| match effect {
        NginxEffect::PathChanged(change) => Some(*change),
        _ => None,
    });
    for (change, lines) in changed {
        let slashes = "end both paths with `/`, or neither";
        let (message, note, help) = match change {
            PathChange::Replaced => (
                "every request of this location goes to the same path",
                "the server gets neither the rest of the path nor the query: with a variable, nginx sends the path as written",
                "remove the path; to remove a prefix, write `rewrite ^/PREFIX/(.*) /$1 break;`",
            ),
            PathChange::SlashLost => (
                "the path of the request loses a `/`",
                "the server gets `/v1users` for `/v1/users`: nginx replaces the whole prefix of the location",
                slashes,
            ),
            PathChange::SlashDoubled => (
                "the path of the request gets a second `/`",
                "the server gets `//users` for `/users`, and may answer 404",
                slashes,
            ),
        };
        sink.finding(message)
            .confidence(if change == PathChange::SlashDoubled { Confidence::Possible } else { Confidence::Likely })
            .labels(lines.labels("this path", "this location"))
            .note(note)
            .help_in_files(help)
            .emit();
    }
}
