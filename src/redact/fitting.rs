//! Valid nodes of the language: the meaning of each of their values is known.

use crate::schema::{Schema, Shape, Slot};

use super::reader::bare;
use crate::syntax::loose::{Kind, Token};

/// A node whose word, keys and number of arguments are right; its values may still be wrong.
pub(super) struct Fitting<'t> {
    pub(super) shape: &'static Shape,
    /// Each value with its place: the token and the slot.
    pub(super) values: Vec<(&'t Token, &'static Slot)>,
}

impl<'t> Fitting<'t> {
    /// The node of these tokens inside `parent`, if it is one.
    pub(super) fn of(parent: &'static Shape, text: &str, tokens: &'t [Token]) -> Option<Self> {
        let (head, rest) = tokens.split_first()?;
        let shape = Schema::builtin().child(parent, &text[head.start..head.end])?;
        let (mut values, mut arguments, mut n) = (Vec::with_capacity(rest.len()), 0, 0);
        while let Some(token) = rest.get(n) {
            let is_key = rest.get(n + 1).is_some_and(|next| next.kind == Kind::Equals);
            let (value, slot) = if is_key {
                n += 2;
                (rest.get(n)?, shape.prop(bare(&text[token.start..token.end]))?)
            } else {
                let slot = shape.args.get(arguments).or(shape.args.last().filter(|slot| slot.many))?;
                arguments += 1;
                (token, slot)
            };
            n += 1;
            if token.glued || value.glued || (is_key && !is_closed(text, token)) || !is_closed(text, value) {
                return None;
            }
            values.push((value, slot));
        }
        let complete = shape.args.iter().skip(arguments).all(|slot| !slot.required);
        (head.kind == Kind::Word && complete).then_some(Self { shape, values })
    }
}

/// Whether this is a word, or a closed quoted text.
fn is_closed(text: &str, token: &Token) -> bool {
    let text = &text[token.start..token.end];
    match token.kind {
        Kind::Word if text.bytes().all(|byte| byte.is_ascii() && byte != b'\'') => true,
        Kind::Word => !text.contains(['\'', '“', '”', '„', '‘', '’']),
        Kind::Quoted if matches!(text.as_bytes(), [b'"', .., b'"']) => true,
        Kind::Quoted => {
            let inner = text.trim_matches('#');
            inner.len() > 1 && inner.ends_with('"')
        }
        _ => false,
    }
}
