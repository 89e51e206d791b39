use std::borrow::Cow;
use std::fmt;
use std::sync::Arc;

use camino::Utf8Path;

use super::{Apply, Body};
use crate::diagnostic::Diagnostic;
use crate::source::{Kind, Source, SourceMap};

/// One file to write, with everything that the store needs.
#[derive(Clone, PartialEq, Eq)]
pub struct Artifact {
    path: Arc<str>,
    /// The bytes.
    pub body: Body,
    /// Permission bits, exact for any umask: 0o644, 0o755 or 0o600.
    pub mode: u32,
    /// Whether the body holds the value of a secret: the manifest then has a keyed fingerprint instead of a hash, and
    /// the body is never shown.
    pub secret: bool,
    /// Whether it has private text of the user: git must ignore it, and no report shows it.
    pub is_withheld: bool,
    /// The owner of the file after it was written.
    pub keep: Keep,
    /// What makes the program use a new version.
    pub apply: Apply,
    /// The template that it was made from, a name of the catalogue; empty: none.
    pub template: &'static str,
    /// The node of the topology that the file comes from, such as `rabbitmq/mq/mq3`.
    pub from: Arc<str>,
}

/// The owner of a file after it was written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keep {
    /// hacc: it writes, replaces and removes the file.
    Managed,
    /// The program that reads it: hacc writes it if there is none, and then never changes it.
    Seeded,
    /// The user: hacc never writes it, and only keeps its place free.
    Foreign,
}

/// Why a path is not valid below the output folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PathError {
    /// It is empty, or has an empty component (`a//b`, `/a`, `a/`).
    Empty,
    /// It has a component `.` or `..`.
    Dots,
    /// It has a control character (NUL and newline among them) or a backslash.
    Character,
    /// A component has more than 255 bytes, or the whole path more than 1024.
    TooLong,
    /// The name is reserved for hacc: `manifest.json` at the top, `.hacc-…` anywhere.
    Reserved,
}

impl Artifact {
    /// A managed file without secrets, mode 0644, that needs a restart.
    ///
    /// # Errors
    /// If `path` is not a relative path of normal components, so that no file can leave the output folder.
    pub fn new(path: impl AsRef<str>, body: impl Into<Body>, from: impl Into<Arc<str>>) -> Result<Self, PathError> {
        check(path.as_ref().into())?;
        Ok(Self {
            path: path.as_ref().into(),
            body: body.into(),
            mode: 0o644,
            secret: false,
            is_withheld: false,
            keep: Keep::Managed,
            apply: Apply::Restart,
            template: "",
            from: from.into(),
        })
    }

    /// The same in the folder of another host of the tree.
    #[must_use]
    pub(crate) fn at(mut self, path: String) -> Self {
        self.path = path.into();
        self
    }

    /// The same with these permission bits.
    #[must_use]
    pub fn with_mode(mut self, mode: u32) -> Self {
        self.mode = mode;
        self
    }

    /// The same, holding a secret: mode 0600, a keyed fingerprint in the manifest.
    #[must_use]
    pub fn with_secret(mut self) -> Self {
        self.mode = 0o600;
        self.secret = true;
        self
    }

    /// The same with this owner.
    #[must_use]
    pub fn with_keep(mut self, keep: Keep) -> Self {
        self.keep = keep;
        self
    }

    /// The same with this action for a new version.
    #[must_use]
    pub fn with_apply(mut self, apply: Apply) -> Self {
        self.apply = apply;
        self
    }

    /// Whether a comparison has a [name](crate::redact::by_name) in the place of a part of its text: of a secret, or of an error page.
    pub fn is_masked(&self) -> bool {
        self.secret || matches!(self.template, "haproxy/error.http" | "nginx/error.html" | "application/authority.pem")
    }

    /// The text; invalid characters are replaced.
    pub fn text(&self) -> Cow<'_, str> {
        match self.body.bytes() {
            Cow::Borrowed(bytes) => String::from_utf8_lossy(bytes),
            Cow::Owned(bytes) => String::from_utf8_lossy(&bytes).into_owned().into(),
        }
    }

    /// What the reader of its program's files understands of it, in any layout. `None`: it is too large.
    pub(crate) fn read<T>(&self, reader: fn(&Source) -> (T, Vec<Diagnostic>)) -> Option<T> {
        let mut sources = SourceMap::new();
        let id = sources.add_as(Kind::Adopted, self.path(), &*self.text())?;
        Some(reader(sources.get(id)).0)
    }

    /// Its path, relative to the output folder.
    pub fn path(&self) -> &Utf8Path {
        Utf8Path::new(&*self.path)
    }

    /// The same for a list that outlives it, without a copy.
    pub fn shared_path(&self) -> Arc<str> {
        Arc::clone(&self.path)
    }
}

impl fmt::Debug for Artifact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut out = f.debug_struct("Artifact");
        out.field("path", &self.path).field("mode", &format_args!("{:04o}", self.mode));
        let bytes = self.body.bytes();
        match std::str::from_utf8(&bytes) {
            _ if self.secret || self.is_withheld => out.field("body", &"(secret)"),
            Ok(text) => out.field("body", &text),
            Err(_) => out.field("body", &bytes),
        };
        out.field("keep", &self.keep).field("apply", &self.apply).field("template", &self.template);
        out.field("from", &self.from).finish_non_exhaustive()
    }
}

impl Keep {
    /// The word for it in the manifest.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Managed => "managed",
            Self::Seeded => "seeded",
            Self::Foreign => "foreign",
        }
    }

    /// The value with this word.
    pub fn from_word(word: &str) -> Option<Self> {
        [Self::Managed, Self::Seeded, Self::Foreign].into_iter().find(|keep| keep.word() == word)
    }
}

impl fmt::Display for PathError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Empty => "it is empty or has an empty component",
            Self::Dots => "it has a component `.` or `..`",
            Self::Character => "it has a control character or a backslash",
            Self::TooLong => "it is too long (at most 255 bytes per component, and 1024 in all)",
            Self::Reserved => "the name is reserved for hacc (`manifest.json` at the top, `.hacc-…` anywhere)",
        })
    }
}

impl std::error::Error for PathError {}

/// Whether `path` names a file below the output folder and nothing else. Checked on the text, not on
/// `Path::components`, which silently drops `.` and doubled slashes.
pub(crate) fn check(path: &Utf8Path) -> Result<(), PathError> {
    let path = path.as_str();
    if path.len() > 1024 {
        return Err(PathError::TooLong);
    }
    if path.eq_ignore_ascii_case("manifest.json") {
        return Err(PathError::Reserved);
    }
    let is_plain = path.bytes().fold(true, |plain, byte| plain & matches!(byte, b' '..=b'[' | b']'..=b'~'));
    path.split('/').try_for_each(|component| {
        if component.is_empty() {
            Err(PathError::Empty)
        } else if component == "." || component == ".." {
            Err(PathError::Dots)
        } else if !is_plain && component.chars().any(|c| c.is_control() || c == '\\') {
            Err(PathError::Character)
        } else if component.len() > 255 {
            Err(PathError::TooLong)
        } else if component.get(..6).is_some_and(|start| start.eq_ignore_ascii_case(".hacc-")) {
            Err(PathError::Reserved)
        } else {
            Ok(())
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_relative_paths_of_normal_components_are_taken() {
        let long = "x".repeat(256);
        let deep = "ab/".repeat(400) + "c";
        for (path, why) in [
            ("", PathError::Empty),
            ("/etc/passwd", PathError::Empty),
            ("vm//a", PathError::Empty),
            ("vm/", PathError::Empty),
            (".", PathError::Dots),
            ("..", PathError::Dots),
            ("vm/../../etc/passwd", PathError::Dots),
            ("vm/./a", PathError::Dots),
            ("vm/a\0b", PathError::Character),
            ("vm/a\nb", PathError::Character),
            ("vm\\a", PathError::Character),
            (long.as_str(), PathError::TooLong),
            (deep.as_str(), PathError::TooLong),
            ("manifest.json", PathError::Reserved),
            ("Manifest.JSON", PathError::Reserved),
            ("vm/.hacc-tmp-1", PathError::Reserved),
            (".HACC-stage-1/x", PathError::Reserved),
        ] {
            assert_eq!(Artifact::new(path, "", "x").unwrap_err(), why, "{path:?}");
        }
        for path in ["a", "vm/manifest.json", "vm/.erlang.cookie", "vm/...", "vm/a b", "vm/-rf", "hôte/x", ".hacc"] {
            assert!(Artifact::new(path, "", "x").is_ok(), "{path:?}");
        }
    }

    #[test]
    fn the_body_of_a_secret_is_never_shown() {
        let mut artifact = Artifact::new("vm/cookie", "XYZZY", "x").unwrap();
        assert!(format!("{artifact:?}").contains("XYZZY"));
        artifact.secret = true;
        assert!(!format!("{artifact:?}").contains("XYZZY"));
    }
}
