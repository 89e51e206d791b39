use crate::system::{System, TlsClaim};
use crate::values::Part;

use super::super::items::{FactValue, Grade, Item, ItemFact, What, yes};

/// The facts of `tls` or `send-tls`, under that word, of one member or of all (`member` is empty).
pub(super) fn of_member<'a>(
    thing: &mut Item<'a>,
    (system, member): (&'a System, &'a str),
    word: &'static str,
    claim: &'a TlsClaim,
) {
    let written = |what, value, span| ItemFact { what, member, value, span, grade: Grade::Written };
    thing.facts.push(written(What(word, ""), FactValue::Yes(true), claim.span));
    let files = &claim.files;
    let all = [(Part::Certificate, &files.certificate), (Part::Key, &files.key), (Part::Authority, &files.authority)];
    for (part, file) in all {
        if let Some(file) = file {
            thing.facts.push(written(What(word, part.word()), FactValue::Text(&file.value), file.span));
        }
    }
    for name in &claim.names {
        thing.facts.push(written(What(word, "name"), FactValue::Text(name), claim.span));
    }
    let of = (system, member);
    thing.claimed(of, What(word, "verify"), &claim.verify, |verify| FactValue::Text(verify.word()));
    thing.claimed(of, What(word, "minimum"), &claim.minimum, |version| FactValue::Text(version.word()));
    thing.claimed(of, What(word, "inter-node"), &claim.inter_node, yes);
    thing.claimed(of, What(word, "operator"), &claim.operator, yes);
}
