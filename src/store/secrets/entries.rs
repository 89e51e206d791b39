//! What both forms of the store share: a version, then one line for each value. Errors name only the line.

use std::collections::BTreeSet;
use std::fmt;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use crate::diagnostic::Diagnostic;
use crate::schema::quoted;
use crate::secrets::{FingerprintKey, Secrets};
use crate::source::{SourceMap, Span};
use crate::store::lock::plain;
use crate::store::sidecar::SidecarFile;
use crate::syntax::{self, Node};

pub(super) const WRONG_COUNT: &str = "has too many or too few values";

/// What a line holds, in the order of the file.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Label {
    FingerprintKey,
    Secret(String),
    Salt(String),
}

impl Label {
    /// All values of a store, as text.
    pub fn all(secrets: &Secrets) -> impl Iterator<Item = (Self, String)> {
        let key = secrets.key.iter().map(|key| (Self::FingerprintKey, STANDARD.encode(key.bytes())));
        let values = secrets.values.iter().map(|(name, value)| (Self::Secret(name.clone()), value.clone()));
        let salts = secrets.salts.iter().map(|(name, salt)| (Self::Salt(name.clone()), STANDARD.encode(salt)));
        key.chain(values).chain(salts)
    }

    /// Adds the value with this text to `secrets`.
    pub fn insert(&self, text: &str, secrets: &mut Secrets) -> Result<(), &'static str> {
        let bytes = || STANDARD.decode(text).unwrap_or_default();
        match self {
            Self::FingerprintKey => {
                let key = bytes().try_into().map_err(|_| "has a key that is not 32 bytes in base64")?;
                secrets.key = Some(FingerprintKey::new(key));
            }
            Self::Secret(name) => _ = secrets.values.insert(name.clone(), text.to_owned()),
            Self::Salt(name) => {
                let salt = bytes().try_into().map_err(|_| "has a salt that is not 4 bytes in base64")?;
                secrets.salts.insert(name.clone(), salt);
            }
        }
        Ok(())
    }

    /// The label of a line, and the text after it.
    fn of(node: Node<'_>) -> Result<(Self, &str), &'static str> {
        let args: Option<Vec<&str>> = node.args().map(syntax::Value::as_str).collect();
        match (node.name(), args.as_deref()) {
            ("fingerprint-key", Some(&[text])) => Ok((Self::FingerprintKey, text)),
            ("secret", Some(&[name, text])) => Ok((Self::Secret(name.to_owned()), text)),
            ("salt", Some(&[name, text])) => Ok((Self::Salt(name.to_owned()), text)),
            ("fingerprint-key" | "secret" | "salt", Some(_)) => Err(WRONG_COUNT),
            ("fingerprint-key" | "secret" | "salt", None) => Err("has a value that is not a string"),
            _ => Err("is an entry of an unknown kind"),
        }
    }
}

impl fmt::Display for Label {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::FingerprintKey => f.write_str("fingerprint-key"),
            Self::Secret(name) => write!(f, "secret {}", quoted(name)),
            Self::Salt(name) => write!(f, "salt {}", quoted(name)),
        }
    }
}

/// Gives `take` the node, label, text and line number of each entry of a file that begins with `FORMAT 1`.
pub(super) fn parse(
    file: &SidecarFile,
    format: &str,
    help: &'static str,
    mut take: impl FnMut(Node<'_>, Label, &str, u32) -> Result<(), &'static str>,
) -> Result<(), Vec<Diagnostic>> {
    let Some(text) = file.text.as_deref() else { return Ok(()) };
    if let Some((_, found)) = file.conflict("keep the lines that the hosts use, and one line for each secret") {
        return Err(vec![found]);
    }
    // A separate map, dropped here, so that no diagnostic can print the text.
    let mut sources = SourceMap::new();
    let Some(id) = sources.add(file.path.clone(), text) else {
        return Err(vec![file.error("secrets", "is too large").help(help)]);
    };
    let (document, errors) = syntax::read(sources.get(id));
    let line = |span: Span| sources.place_of(span).map_or(1, |place| place.line);
    let (mut nodes, mut seen) = (document.nodes(), BTreeSet::new());
    let first = nodes.next();
    let (start, no_header) = (first.map_or(1, |node| line(node.span())), format!("should begin with `{format}`"));
    let mut entry = |node: Node<'_>| {
        let (label, text) = Label::of(node)?;
        take(node, label.clone(), text, line(node.span()))?;
        if seen.insert(label) { Ok(()) } else { Err("repeats an entry of another line") }
    };
    let mut flaws: Vec<(u32, &str)> = match first.filter(|node| node.name() == format) {
        _ if !errors.is_empty() => {
            errors.iter().map(|of| (of.labels.first().map_or(1, |at| line(at.span)), "is not valid KDL")).collect()
        }
        None => vec![(start, &no_header)],
        Some(header) if plain(header, 1).is_ok_and(|args| args[0].as_integer() == Some(1)) => {
            nodes.filter_map(|node| entry(node).err().map(|what| (line(node.span()), what))).collect()
        }
        Some(_) => vec![(start, "has a version that this hacc does not support; it supports 1")],
    };
    flaws.dedup();
    let found = flaws.iter().map(|(line, what)| invalid(file, &format!("line {line} {what}")).help(help));
    if flaws.is_empty() { Ok(()) } else { Err(found.collect()) }
}

/// The error for a damaged store.
pub(super) fn invalid(file: &SidecarFile, why: &str) -> Diagnostic {
    file.error("secrets", &format!("is not a valid secret store: {why}"))
        .note("nothing was written, and the file is unchanged")
}
