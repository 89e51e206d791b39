//! What a topology says in the syntax of a program: the texts of `native`, parsed.

use crate::source::{Span, Spanned};

/// One `native` node.
#[derive(Clone, Debug)]
pub struct Native {
    /// The file that it belongs to.
    pub format: Format,
    /// The section, as it is written.
    pub section: &'static str,
    /// The name of the port, VIP or network in which it is written, or empty.
    pub part: String,
    /// The name of the `server` in which it is written, or empty.
    pub server: String,
    /// The only node to which it applies.
    pub node: Option<String>,
    /// The text.
    pub text: Spanned<String>,
    /// What the text says.
    pub content: Content,
    /// The place of the section's name.
    pub span: Span,
}

/// A kind of file that takes native text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// `docker-compose.yml`.
    Compose,
    /// `haproxy.cfg`.
    Haproxy,
    /// `keepalived.conf`.
    Keepalived,
    /// `nginx.conf`.
    Nginx,
    /// `consul.json`.
    Consul,
}

/// A parsed text: a native one, or a whole file of hacc.
#[derive(Clone, Debug, Default)]
pub struct Content {
    /// For HAProxy, keepalived and nginx.
    pub statements: Vec<Statement>,
    /// For Compose and Consul.
    pub entries: Vec<Entry>,
    /// The secrets that it refers to. Words have [`SECRET_MARK`], the name and `_` in their place.
    pub secrets: Vec<Spanned<String>>,
    /// The files beside the topology that it names.
    pub files: Vec<LocalFile>,
}

/// Stands for `${secret:`. It has the same length, and is plain text in every format.
pub const SECRET_MARK: &str = "_secret__";

/// The folder of a host with the copies of [`LocalFile`]s. No node has a dot in its name.
pub const COPIES: &str = "native.d";

/// A line, or a section or block with its lines.
#[derive(Clone, Debug)]
pub struct Statement {
    /// The lines of comments above it.
    pub comments: Vec<String>,
    /// As they are written, with their quotes.
    pub words: Vec<String>,
    /// What it contains.
    pub block: Option<Vec<Statement>>,
    /// Its first line in the topology; none if it is hacc's own.
    pub at: Span,
}

impl Statement {
    /// A word without the quotes around it; empty if there are fewer.
    #[must_use]
    pub fn word(&self, n: usize) -> &str {
        self.words.get(n).map_or("", |word| word.trim_matches(['"', '\'']))
    }

    /// The statements of its block.
    #[must_use]
    pub fn children(&self) -> &[Self] {
        self.block.as_deref().unwrap_or_default()
    }
}

/// An entry of a mapping, or an item of a list, in YAML or JSON.
#[derive(Clone, Debug)]
pub struct Entry {
    /// Empty in a list.
    pub key: String,
    /// Whether the key is in quotes.
    pub is_quoted: bool,
    /// Whether it has the tag `!override`.
    pub overrides: bool,
    /// The value.
    pub value: Data,
    /// Its first line in the topology; none if it is hacc's own.
    pub at: Span,
}

/// A value of YAML or JSON.
#[derive(Clone, Debug)]
pub enum Data {
    /// A string that needs quotes, or has them.
    Text(String),
    /// A number, a boolean, `null`, or a simple word of YAML.
    Plain(String),
    /// Items, and whether they are in one line.
    List(Vec<Entry>, bool),
    /// A mapping.
    Map(Vec<Entry>),
    /// The tag `!reset`.
    Reset,
}

impl Entry {
    /// An entry without quotes or a tag.
    #[must_use]
    pub fn new(key: &str, value: Data, at: Span) -> Self {
        Self { key: key.to_owned(), is_quoted: false, overrides: false, value, at }
    }

    /// The text of a scalar; otherwise empty.
    #[must_use]
    pub fn text(&self) -> &str {
        if let Data::Text(text) | Data::Plain(text) = &self.value { text } else { "" }
    }

    /// Its items or entries.
    #[must_use]
    pub fn children(&self) -> &[Self] {
        if let Data::List(all, _) | Data::Map(all) = &self.value { all } else { &[] }
    }

    /// The same, to change them.
    pub fn children_mut(&mut self) -> &mut [Self] {
        if let Data::List(all, _) | Data::Map(all) = &mut self.value { all } else { &mut [] }
    }

    /// Its entry with this key.
    #[must_use]
    pub fn get(&self, key: &str) -> Option<&Self> {
        self.children().iter().find(|entry| entry.key == key)
    }

    /// The source, target and options of an item of Compose's `volumes`.
    #[must_use]
    pub fn mount(&self) -> [&str; 3] {
        if let Data::Map(_) = self.value {
            let text = |key: &str| self.get(key).map_or("", Self::text);
            return [text("source"), text("target"), if text("read_only") == "true" { "ro" } else { "" }];
        }
        // `${DATA:-/srv}` has a colon of its own.
        let mut in_braces = false;
        let mut parts = self.text().splitn(3, |c: char| {
            in_braces = c == '{' || (in_braces && c != '}');
            c == ':' && !in_braces
        });
        match [(); 3].map(|()| parts.next().unwrap_or_default()) {
            [target, "", _] => ["", target, ""],
            all => all,
        }
    }
}

/// A file or folder beside the topology that a Compose key names.
#[derive(Clone, Debug)]
pub struct LocalFile {
    /// Relative to the topology.
    pub path: Spanned<String>,
    /// The copy, relative to the folder of the host.
    pub copy: String,
    /// What it is for.
    pub usage: Usage,
}

/// What Compose does with a [`LocalFile`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Usage {
    /// It mounts it, and the container may write to it.
    Writable,
    /// It mounts it read-only.
    ReadOnly,
    /// It builds an image from it.
    Build,
    /// It reads variables from it.
    Variables,
}
