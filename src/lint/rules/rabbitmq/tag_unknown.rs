use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};

/// A tag of a user that RabbitMQ does not know.
pub const RULE: Rule = Rule {
    name: "tag-unknown",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/tag-unknown.md"),
    check: Check::Both(check),
};

/// Tags with a meaning (rabbitmq.com/docs/management, "Permissions"; `impersonator`: docs/validated-user-id).
const TAGS: [&str; 6] = ["administrator", "impersonator", "management", "monitoring", "none", "policymaker"];

/// The tag that is probably meant by another word.
fn meant(tag: &str) -> Option<&'static str> {
    const WORDS: [(&str, &str); 6] = [
        ("root", "administrator"),
        ("superuser", "administrator"),
        ("manager", "management"),
        ("mgmt", "management"),
        ("policy", "policymaker"),
        ("readonly", "monitoring"),
    ];
    let small = tag.to_ascii_lowercase();
    // `admin`, `monitor`: a shorter word can be the beginning of a tag by chance.
    let begun = TAGS.into_iter().find(|known| small.len() >= 5 && known.starts_with(&small));
    let word = WORDS.iter().find(|(word, _)| *word == small).map(|(_, tag)| *tag);
    begun.or(word).or_else(|| crate::suggest::closest(tag, TAGS))
}

fn check(context: &Context<'_>, sink: &mut Sink) {
    for claim in context.system.users.values() {
        let Some(tags) = claim.tags.known() else { continue };
        for tag in tags.split(',').map(str::trim).filter(|tag| !tag.is_empty() && !TAGS.contains(tag)) {
            // Users can have tags of your own, which your own plugins may read.
            let Some(meant) = meant(tag) else { continue };
            let alone = tags.trim() == tag && claim.tags.is_written();
            sink.finding(format!("RabbitMQ has no tag `{tag}`"))
                .confidence(Confidence::Likely)
                .label(claim.tags.span(), format!("`{meant}` is a tag"))
                .note(
                    "the management interface refuses the user after the login: RabbitMQ stores the tag, but grants \
                     nothing for it",
                )
                .help(format!("did you mean `{meant}`?"))
                .help_in_files(format!("did you mean `{meant}`?"))
                .fix(alone.then(|| Fix {
                    title: format!("write {meant}"),
                    safe: false,
                    edits: vec![(claim.tags.span(), format!("\"{meant}\""))],
                }))
                .emit();
        }
    }
}
