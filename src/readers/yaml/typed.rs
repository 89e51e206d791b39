//! The type of a scalar, which depends on the program that reads it.

use std::borrow::Cow;

use super::tree::{Kind, Node, Style};

/// Whose rules give a plain scalar its type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Schema {
    /// The core schema of YAML 1.2 (<https://yaml.org/spec/1.2.2/#103-core-schema>).
    Core,
    /// YAML 1.1 as `PyYAML` reads it, so also docker-compose 1.x and Ansible: `22:22` is 1342, `yes` is true, `010` is 8.
    Yaml11,
    /// The rules of go-yaml, so of Compose since version 2: like the core schema, but `010` is 8 and `1_000` is 1000.
    Go,
}

/// A scalar with its type.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Typed<'a> {
    /// `~`, `null`, or nothing at all.
    Null,
    /// `true`, and in YAML 1.1 also `yes`.
    Bool(bool),
    /// A whole number.
    Int(i128),
    /// A number with a fraction or an exponent, or one that is too large.
    Float(f64),
    /// A date or time: only [`Schema::Core`] has none.
    Time(&'a str),
    /// Everything else, and everything in quotes.
    Text(&'a str),
}

impl<'a> Node<'a> {
    /// The content of a scalar with its type; for other nodes an empty text.
    #[must_use]
    pub fn typed(self, schema: Schema) -> Typed<'a> {
        let text = self.text();
        if self.kind() != Kind::Scalar {
            return Typed::Text(text);
        }
        match self.tag().map(|tag| tag.value) {
            Some("!!int" | "!!float" | "!!bool" | "!!null") => typed(text, schema),
            // A tag of the program's own says nothing about the type.
            Some(tag) if tag.starts_with("!!") || tag == "!" => Typed::Text(text),
            _ if self.style() != Style::Plain => Typed::Text(text),
            _ => typed(text, schema),
        }
    }
}

/// The type that a plain scalar with this text has.
#[must_use]
pub fn typed(text: &str, schema: Schema) -> Typed<'_> {
    match text {
        "" | "~" | "null" | "Null" | "NULL" => return Typed::Null,
        "true" | "True" | "TRUE" => return Typed::Bool(true),
        "false" | "False" | "FALSE" => return Typed::Bool(false),
        "yes" | "Yes" | "YES" | "on" | "On" | "ON" if schema == Schema::Yaml11 => return Typed::Bool(true),
        "no" | "No" | "NO" | "off" | "Off" | "OFF" if schema == Schema::Yaml11 => return Typed::Bool(false),
        _ => {}
    }
    let (negative, digits) = match text.as_bytes()[0] {
        b'-' => (true, &text[1..]),
        b'+' => (false, &text[1..]),
        b'.' | b'0'..=b'9' => (false, text),
        _ => return Typed::Text(text),
    };
    if schema != Schema::Core && digits.len() == text.len() && is_time(text) {
        return Typed::Time(text);
    }
    let number = match schema {
        Schema::Core => whole(digits, &[("0x", 16), ("0o", 8)]).or_else(|| float(digits)),
        Schema::Go => {
            let digits = without_underscores(digits);
            let prefixes = [("0x", 16), ("0X", 16), ("0o", 8), ("0O", 8), ("0b", 2), ("0B", 2), ("0", 8)];
            whole(&digits, &prefixes).or_else(|| float(&digits))
        }
        Schema::Yaml11 => number11(digits),
    };
    match number {
        Some(Number::Whole(number)) => Typed::Int(if negative { -number } else { number }),
        Some(Number::Float(number)) => Typed::Float(if negative { -number } else { number }),
        None => Typed::Text(text),
    }
}

enum Number {
    Whole(i128),
    Float(f64),
}

/// A whole number; the prefixes give its base. What is too large for any program's integers is a float.
fn whole(digits: &str, prefixes: &[(&str, u32)]) -> Option<Number> {
    let base = prefixes.iter().find(|(prefix, _)| digits.len() > prefix.len() && digits.starts_with(prefix));
    let (digits, base) = base.map_or((digits, 10), |(prefix, base)| (&digits[prefix.len()..], *base));
    // The parser of Rust takes a sign.
    if digits.is_empty() || !digits.bytes().all(|byte| char::from(byte).is_digit(base)) {
        return None;
    }
    i128::from_str_radix(digits, base).ok().filter(|number| *number <= i128::from(u64::MAX)).map(Number::Whole)
}

fn float(digits: &str) -> Option<Number> {
    match digits {
        ".inf" | ".Inf" | ".INF" => return Some(Number::Float(f64::INFINITY)),
        ".nan" | ".NaN" | ".NAN" => return Some(Number::Float(f64::NAN)),
        _ => {}
    }
    // The parser of Rust takes signs and words besides.
    let numeric = |byte: u8| matches!(byte, b'0'..=b'9' | b'.' | b'e' | b'E' | b'+' | b'-');
    let begins = digits.starts_with(|c: char| c == '.' || c.is_ascii_digit());
    (begins && digits.bytes().all(numeric)).then(|| digits.parse().ok().map(Number::Float))?
}

/// Numbers of YAML 1.1: with underscores, octal behind a `0`, and in base 60 (`1:30` is 90).
fn number11(digits: &str) -> Option<Number> {
    if !digits.starts_with(|c: char| c.is_ascii_digit()) {
        return digits.starts_with('.').then(|| float(&without_underscores(digits)))?;
    }
    let plain = without_underscores(digits);
    if plain.contains(':') {
        return sexagesimal(&plain);
    }
    if let Some(number) = whole(&plain, &[("0x", 16), ("0b", 2), ("0", 8)]) {
        return Some(number);
    }
    // An exponent needs a point before it and a sign; `09` is a text.
    let (mantissa, exponent) = plain.split_once(['e', 'E']).unwrap_or((&plain, "+0"));
    let valid = mantissa.contains('.') && exponent.starts_with(['+', '-']);
    let too_large = plain.len() > 18 && !plain.starts_with('0') && plain.bytes().all(|byte| byte.is_ascii_digit());
    (valid || too_large).then(|| float(&plain))?
}

fn sexagesimal(digits: &str) -> Option<Number> {
    let (whole, fraction) = digits.split_once('.').map_or((digits, None), |(whole, rest)| (whole, Some(rest)));
    let mut parts = whole.split(':');
    let first = parts.next().filter(|part| !part.is_empty() && (fraction.is_some() || !part.starts_with('0')))?;
    let mut number = first.parse::<i128>().ok()?;
    for part in parts {
        let valid = matches!(part.as_bytes(), [b'0'..=b'9'] | [b'0'..=b'5', b'0'..=b'9']);
        number = number.checked_mul(60)?.checked_add(part.parse().ok().filter(|_| valid)?)?;
    }
    match fraction {
        None => Some(Number::Whole(number)),
        #[allow(clippy::cast_precision_loss)] // so does the original
        Some(rest) => format!("0.{rest}0").parse::<f64>().ok().map(|rest| Number::Float(number as f64 + rest)),
    }
}

fn without_underscores(digits: &str) -> Cow<'_, str> {
    if digits.contains('_') { Cow::Owned(digits.replace('_', "")) } else { Cow::Borrowed(digits) }
}

/// Whether a text begins like `2026-12-01`.
fn is_time(text: &str) -> bool {
    let date = text.split(['T', 't', ' ', '\t']).next().unwrap_or("");
    let mut parts = date.split('-');
    let mut number = |lengths: std::ops::RangeInclusive<usize>| {
        parts.next().is_some_and(|part| lengths.contains(&part.len()) && part.bytes().all(|byte| byte.is_ascii_digit()))
    };
    number(4..=4) && number(1..=2) && number(1..=2) && parts.next().is_none()
}

/// The text that Go makes of a value: what Compose puts into a container where `VERSION: 3.10` is written. `None` where Compose
/// refuses the file.
#[must_use]
pub fn go_text(value: Typed<'_>) -> Option<Cow<'_, str>> {
    match value {
        Typed::Null => Some(Cow::Borrowed("")),
        Typed::Bool(value) => Some(Cow::Borrowed(if value { "true" } else { "false" })),
        Typed::Int(value) => Some(Cow::Owned(value.to_string())),
        Typed::Float(value) => Some(Cow::Owned(go_float(value))),
        Typed::Text(text) => Some(Cow::Borrowed(text)),
        Typed::Time(_) => None,
    }
}

/// The shortest digits, with an exponent if it is below -4 or above 5.
fn go_float(value: f64) -> String {
    if !value.is_finite() {
        let word = if value.is_nan() { "NaN" } else { "+Inf" };
        return if value < 0.0 { "-Inf".to_owned() } else { word.to_owned() };
    }
    let scientific = format!("{value:e}");
    let (digits, exponent) = scientific.split_once('e').unwrap_or((&scientific, "0"));
    let exponent: i32 = exponent.parse().unwrap_or(0);
    if (-4..6).contains(&exponent) {
        return value.to_string();
    }
    format!("{digits}e{}{:02}", if exponent < 0 { '-' } else { '+' }, exponent.abs())
}
