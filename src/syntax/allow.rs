//! The comment that accepts a finding, in any file: `hacc: allow(RULE) reason="…"`.

use super::strip_word;
use crate::diagnostic::Diagnostic;
use crate::source::{Span, Spanned};
use crate::suggest::straight_quotes;

/// The name of a rule, and the reason.
type Read = (Spanned<String>, Spanned<String>);

/// Rule and reason, from the text after `hacc:`. `span` is the place of `comment`, in which `body` lies; `mark` begins a comment.
///
/// # Errors
/// What is wrong with it.
pub fn allow_comment(comment: &str, body: &str, span: Span, mark: &str) -> Result<Read, Box<Diagnostic>> {
    let form = format!("write `{mark} hacc: allow(RULE) reason=\"…\"`");
    let wrong = |message: &str, label: &str, help: &str| {
        Err(Box::new(Diagnostic::new("allow-comment", message).label(span, label).help(help.to_owned())))
    };
    let place = |part: &str| {
        let start = part.as_ptr() as usize - comment.as_ptr() as usize;
        let start = span.start + u32::try_from(start).unwrap_or_default();
        Spanned::new(part.to_owned(), Span::new(start, start + u32::try_from(part.len()).unwrap_or_default()))
    };
    let inside = strip_word(body, "allow").and_then(|rest| rest.trim_start().strip_prefix('('));
    let Some((rule, rest)) = inside.and_then(|rest| rest.split_once(')')) else {
        return wrong("hacc does not understand this comment", "has no effect", &form);
    };
    let rule = rule.trim();
    if rule.is_empty() || rule.contains([',', ' ']) {
        let help = "write one comment for each rule; several comments can be above a line";
        return wrong("an allow names one rule", "has no effect", help);
    }
    let reason = rest.trim().strip_prefix("reason").and_then(|rest| rest.trim_start().strip_prefix('='));
    if let Some(help) = reason.and_then(|rest| straight_quotes(rest.trim_start())) {
        return wrong("the reason of an allow is not in straight quotes", "has no effect", help);
    }
    let reason = reason.and_then(|rest| rest.trim_start().strip_prefix('"')?.split_once('"'));
    match reason.map(|(reason, rest)| (reason.trim(), rest.trim_start())) {
        // A further comment may follow.
        Some((reason, rest)) if !reason.is_empty() && (rest.is_empty() || rest.starts_with(mark)) => {
            Ok((place(rule), place(reason)))
        }
        Some((reason, rest)) if !reason.is_empty() => {
            let help = format!("{form}, with nothing after it, and no `\"` in the reason");
            Err(Box::new(
                Diagnostic::new("allow-comment", "an allow has more text after its reason")
                    .label(place(rest).span, "remove this")
                    .help(help),
            ))
        }
        _ => wrong(
            "an allow has no reason",
            "has no effect",
            &format!("{form}, with a reason that others can check later"),
        ),
    }
}
