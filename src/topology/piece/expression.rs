//! The expressions of a piece: those of minijinja, with filters for units.

use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock, Mutex, PoisonError};

use fancy_regex::Regex;
use minijinja::{Environment, Error, ErrorKind, UndefinedBehavior, Value};

use super::scope::{Scope, is_unset, items};
use crate::diagnostic::Diagnostic;
use crate::releases::{official_image, repository_and_tag};
use crate::schema::{Type, value::amount};
use crate::source::Span;
use crate::values::anchored;

/// The longest expression, in bytes. minijinja compiles a chain of operators recursively.
const LONGEST: usize = 4096;

static ENVIRONMENT: LazyLock<Environment<'static>> = LazyLock::new(|| {
    let mut environment = Environment::new();
    environment.set_undefined_behavior(UndefinedBehavior::Chainable);
    environment.add_filter("bytes", bytes);
    environment.add_filter("millis", |of: &Value| of.as_str().and_then(|text| amount(Type::Duration, text)));
    environment.add_filter("flatten", |of: &Value| -> Value {
        items(of).into_iter().flatten().flat_map(|item| listed(&item)).collect()
    });
    environment.add_filter("json", |of: &Value| serde_json::to_string(of).map_err(|why| invalid(&why)));
    environment.add_filter("official", official);
    environment.add_filter("string", text);
    environment.add_test("none", is_unset);
    environment.add_test("matching", matching);
    environment
});

/// Whether the whole text matches. A piece tries the same patterns on each user and setting.
fn matching(value: &Value, pattern: &str) -> Result<bool, Error> {
    /// A piece can calculate its patterns, and the language server runs for days.
    const KEPT: usize = 256;
    static COMPILED: Mutex<BTreeMap<String, Regex>> = Mutex::new(BTreeMap::new());
    let mut all = COMPILED.lock().unwrap_or_else(PoisonError::into_inner);
    if !all.contains_key(pattern) {
        if all.len() >= KEPT {
            all.clear();
        }
        all.insert(pattern.to_owned(), anchored(pattern, r"\z").map_err(|why| invalid(&why))?);
    }
    all[pattern].is_match(text(value).as_str()).map_err(|why| invalid(&why))
}

/// `NAME:TAG` of an official image, however its registry is written.
fn official(image: &Value) -> Option<String> {
    let (repository, tag) = repository_and_tag(image.as_str()?);
    Some(format!("{}:{}", official_image(repository)?.name, tag.unwrap_or("latest")))
}

fn invalid(why: &dyn std::fmt::Display) -> Error {
    Error::new(ErrorKind::InvalidOperation, why.to_string())
}

/// The items of a list, or else the value alone.
pub(super) fn listed(value: &Value) -> Vec<Value> {
    items(value).map_or_else(|| vec![value.clone()], Iterator::collect)
}

/// A value as other programs read it.
pub(super) fn text(value: &Value) -> String {
    match value.kind() {
        _ if is_unset(value) => String::new(),
        minijinja::value::ValueKind::Bool => value.is_true().to_string(),
        _ => value.to_string(),
    }
}

/// A size in bytes. With `step`, also in the units of a program, for which `k` or `kB` are that many bytes.
fn bytes(value: &Value, step: Option<u64>) -> Option<u64> {
    let text = text(value);
    let of_program = || {
        let lower = text.trim().to_ascii_lowercase();
        let number = lower.trim_end_matches(|c: char| c.is_ascii_alphabetic() || c == ' ');
        let unit = lower[number.len()..].trim().trim_end_matches('b');
        let (power, _) = (0..).zip(["", "k", "m", "g", "t"]).find(|(_, known)| *known == unit)?;
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        let digits: u64 = format!("{whole}{fraction}").parse().ok()?;
        let scale = 10_u64.checked_pow(u32::try_from(fraction.len()).ok()?)?;
        Some(digits.checked_mul(step?.checked_pow(power)?)? / scale)
    };
    of_program().or_else(|| amount(Type::Size, &text)).or_else(|| text.parse().ok())
}

fn compiled(source: &str) -> Result<minijinja::Expression<'static, 'static>, Error> {
    if source.len() > LONGEST {
        return Err(Error::new(ErrorKind::SyntaxError, format!("it has more than {LONGEST} bytes")));
    }
    ENVIRONMENT.compile_expression_owned(source.to_owned())
}

fn failed(why: &Error, at: Span) -> Diagnostic {
    let why = why.detail().map_or_else(|| why.kind().to_string(), str::to_owned);
    let report = Diagnostic::new("invalid-expression", "hacc cannot calculate this expression of the piece");
    report.label(at, why).help("write an expression of Jinja, with `_` for each `-` in a name")
}

/// The value of the expression at this place.
pub(super) fn evaluate(source: &str, at: Span, scope: &Arc<Scope>) -> Result<Value, Box<Diagnostic>> {
    compiled(source)
        .and_then(|of| of.eval(Value::from_dyn_object(Arc::clone(scope))))
        .map_err(|why| failed(&why, at).into())
}

/// The variables of the expression at this place, sorted.
pub(super) fn variables(source: &str, at: Span) -> Result<Vec<String>, Box<Diagnostic>> {
    let mut names = Vec::from_iter(compiled(source).map_err(|why| failed(&why, at))?.undeclared_variables(false));
    names.retain(|name| ENVIRONMENT.globals().all(|(global, _)| global != name));
    names.sort();
    Ok(names)
}

/// What stands between each `{{` of a text and its `}}`, with the offset of that `{{`.
pub(super) fn braced(text: &str) -> impl Iterator<Item = (usize, &str)> {
    text.match_indices("{{").filter_map(|(at, _)| {
        let (inside, _) = text[at + 2..].split("{{").next()?.split_once("}}")?;
        Some((at, inside))
    })
}

/// The expression, if this text in double braces is one.
pub(super) fn within(inside: &str) -> Option<&str> {
    inside.strip_prefix("= ")
}
