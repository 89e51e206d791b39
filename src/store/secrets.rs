//! `<topology>.secrets`: generated secrets, salts, and the fingerprint key. No text of this file is ever shown: its
//! errors name only the line, and it is not a source that a diagnostic could print.

use std::collections::BTreeMap;
use std::fmt::{self, Write as _};
use std::io;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use camino::Utf8Path;

use super::lock::plain;
use super::sidecar::SidecarFile;
use crate::diagnostic::Diagnostic;
use crate::schema::quoted;
use crate::secrets::{FingerprintKey, Secrets};
use crate::source::SourceMap;
use crate::syntax::{self, Node};
use crate::world::World;

const HEAD: &str = "\
// Written by hacc: the secrets that it generated. Back this file up and keep it out of version control (or encrypt it):
// without it, a build cannot write the secrets that the machines already use.
hacc-secrets 1
";

const RESTORE: &str = "restore the file from a backup. Without one, remove it and build with `--new-secrets`: all \
                       generated secrets then change, and all machines need the new files at the same time";

/// The secret store of a topology, and the file that it came from.
#[derive(Clone)]
pub struct SecretsFile {
    /// What it holds; [`resolve`](super::resolve) adds to it, then [save](super::save) it.
    pub secrets: Secrets,
    before: Secrets,
    file: SidecarFile,
}

impl SecretsFile {
    /// Reads the secret store beside a topology; an empty one if there is none.
    ///
    /// # Errors
    /// If users other than its owner can read it, or if it is not a store of this version. All problems, each with its
    /// line, none with text of the file.
    pub fn read(world: &dyn World, topology: &Utf8Path) -> Result<Self, Vec<Diagnostic>> {
        let file = SidecarFile::read(world, topology, "secrets").map_err(|diagnostic| vec![*diagnostic])?;
        let secrets = match &file.text {
            None => Secrets::default(),
            Some(text) => {
                check_mode(world, &file)?;
                if let Some((_, found)) =
                    file.conflict("keep the lines that the machines use, and one line for each secret")
                {
                    return Err(vec![found]);
                }
                parse(&file, text)?
            }
        };
        Ok(Self { before: secrets.clone(), secrets, file })
    }

    /// Where the file is.
    pub fn path(&self) -> &Utf8Path {
        &self.file.path
    }

    /// Whether it must be written.
    pub fn is_changed(&self) -> bool {
        self.secrets != self.before
    }

    /// The new text of the file.
    pub fn text(&self) -> String {
        render(&self.secrets)
    }

    /// Adds values, as if hacc had generated them.
    pub fn add(&mut self, values: &BTreeMap<String, String>) {
        self.secrets.values.extend(values.iter().map(|(name, value)| (name.clone(), value.clone())));
    }

    /// Secrets that are new, or whose value differs from that in the file.
    pub fn made(&self) -> impl Iterator<Item = &str> {
        let before = &self.before.values;
        self.secrets
            .values
            .iter()
            .filter(|(name, value)| before.get(*name) != Some(value))
            .map(|(name, _)| name.as_str())
    }

    pub(super) fn save(&self) -> Result<(), Box<Diagnostic>> {
        if self.is_changed() { self.file.write(&render(&self.secrets), 0o600) } else { Ok(()) }
    }
}

impl fmt::Debug for SecretsFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SecretsFile")
            .field("path", &self.file.path)
            .field("secrets", &self.secrets)
            .finish_non_exhaustive()
    }
}

fn check_mode(world: &dyn World, file: &SidecarFile) -> Result<(), Vec<Diagnostic>> {
    let mode = match world.mode(&file.path) {
        Ok(mode) => mode,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        Err(_) => return Err(vec![file.error("unreadable", "cannot be read").help(RESTORE)]),
    };
    let exposed = mode & 0o077;
    if exposed == 0 {
        return Ok(());
    }
    let found = file
        .error("secrets-exposed", &format!("can be read or written by other users than its owner (mode {mode:04o})"))
        .note("it holds all generated secrets of the cluster; hacc did not read it, and wrote nothing")
        .help(format!("run `chmod 600 {}`; if other users may have read it, create new secrets", file.path));
    Err(vec![found])
}

fn render(secrets: &Secrets) -> String {
    let mut out = HEAD.to_owned();
    // Writing into a String cannot fail.
    if let Some(key) = &secrets.key {
        let _ = writeln!(out, "fingerprint-key \"{}\"", STANDARD.encode(key.bytes()));
    }
    for (name, value) in &secrets.values {
        let _ = writeln!(out, "secret {} {}", quoted(name), quoted(value));
    }
    for (name, salt) in &secrets.salts {
        let _ = writeln!(out, "salt {} \"{}\"", quoted(name), STANDARD.encode(salt));
    }
    out
}

fn parse(file: &SidecarFile, text: &str) -> Result<Secrets, Vec<Diagnostic>> {
    // A separate map, dropped here, so that no diagnostic can print the text.
    let mut sources = SourceMap::new();
    let Some(id) = sources.add(file.path.clone(), text) else {
        return Err(vec![file.error("secrets", "is too large").help(RESTORE)]);
    };
    let (document, errors) = syntax::read(sources.get(id));
    let mut flaws: Vec<(u32, &str)> = Vec::new();
    let line = |span: crate::source::Span| sources.place_of(span).map_or(1, |place| place.line);
    for error in &errors {
        flaws.push((error.labels.first().map_or(1, |label| line(label.span)), "is not valid KDL"));
    }
    let mut secrets = Secrets::default();
    if errors.is_empty() && document.node_count() == 0 {
        flaws.push((1, "should begin with `hacc-secrets`"));
    }
    if errors.is_empty() {
        for (index, node) in document.nodes().enumerate() {
            let done = if index == 0 { version(node) } else { entry(node, &mut secrets) };
            if let Err(what) = done {
                flaws.push((line(node.span()), what));
                if index == 0 {
                    break;
                }
            }
        }
    }
    flaws.dedup();
    if flaws.is_empty() {
        return Ok(secrets);
    }
    let found = flaws.into_iter().map(|(line, what)| {
        let message = format!("`{}` is not a valid secret store: line {line} {what}", file.path);
        Diagnostic::new("secrets", message).note("nothing was written, and the file is unchanged").help(RESTORE)
    });
    Err(found.collect())
}

fn version(node: Node<'_>) -> Result<(), &'static str> {
    if node.name() != "hacc-secrets" {
        return Err("should begin with `hacc-secrets`");
    }
    match plain(node, 1).map(|args| args[0].as_integer()) {
        Ok(Some(1)) => Ok(()),
        _ => Err("has a version that this hacc does not support; it supports 1"),
    }
}

fn entry(node: Node<'_>, secrets: &mut Secrets) -> Result<(), &'static str> {
    let strings = |count| -> Result<Vec<&str>, &'static str> {
        let args = plain(node, count).map_err(|_| "has too many or too few values")?;
        args.into_iter().map(|arg| arg.as_str().ok_or("has a value that is not a string")).collect()
    };
    let fresh = match node.name() {
        "secret" => {
            let args = strings(2)?;
            secrets.values.insert(args[0].to_owned(), args[1].to_owned()).is_none()
        }
        "salt" => {
            let args = strings(2)?;
            let salt = STANDARD.decode(args[1]).ok().and_then(|bytes| bytes.try_into().ok());
            secrets.salts.insert(args[0].to_owned(), salt.ok_or("has a salt that is not 4 bytes in base64")?).is_none()
        }
        "fingerprint-key" => {
            let args = strings(1)?;
            let key = STANDARD.decode(args[0]).ok().and_then(|bytes| <[u8; 32]>::try_from(bytes).ok());
            secrets.key.replace(FingerprintKey::new(key.ok_or("has a key that is not 32 bytes in base64")?)).is_none()
        }
        _ => return Err("is an entry of an unknown kind"),
    };
    if fresh { Ok(()) } else { Err("repeats an entry of another line") }
}
