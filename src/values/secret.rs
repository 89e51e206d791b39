//! Where the value of a secret comes from, and how it is written.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use crate::diagnostic::Diagnostic;
use crate::source::{Span, Spanned};

/// Where a secret's value comes from.
#[derive(Clone, Debug)]
pub enum SecretSource {
    /// `generate=LENGTH`: created once, kept in the store beside the topology. Characters, or bytes for `as="base64"`.
    Generate(Spanned<i64>),
    /// `stored=#true`: the user's own value, in that store.
    Stored(Span),
    /// `command="…"`: its output, without one final newline.
    Command(Spanned<String>),
    /// `env="NAME"`.
    Env(Spanned<String>),
    /// `file="PATH"`, relative to the topology; one final newline is dropped.
    File(Spanned<String>),
    /// `literal="…"`: works, and is a finding.
    Literal(Spanned<String>),
}

impl SecretSource {
    /// Whether the secret store keeps the value.
    #[must_use]
    pub const fn is_stored(&self) -> bool {
        matches!(self, Self::Generate(_) | Self::Stored(_))
    }

    /// Whether the topology tells nothing about the value.
    #[must_use]
    pub const fn is_opaque(&self) -> bool {
        !matches!(self, Self::Generate(_) | Self::Literal(_))
    }
}

/// How a generated secret is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SecretForm {
    /// Letters and digits.
    Text,
    /// Random bytes in base64 (as Consul's gossip key needs).
    Base64,
}

impl SecretForm {
    /// The unit of its length.
    #[must_use]
    pub const fn unit(self) -> &'static str {
        match self {
            Self::Text => "characters",
            Self::Base64 => "bytes",
        }
    }

    /// The length of a value in that unit; `None` if it does not have this form.
    #[must_use]
    pub fn measure(self, value: &str) -> Option<usize> {
        match self {
            Self::Text => Some(value.chars().count()),
            Self::Base64 => STANDARD.decode(value).ok().map(|bytes| bytes.len()),
        }
    }

    /// The length of a secret to generate.
    ///
    /// # Errors
    /// For 0, and for lengths that no program accepts.
    pub fn length(self, written: Spanned<i64>) -> Result<usize, Box<Diagnostic>> {
        const LONGEST: i64 = 4096;
        usize::try_from(written.value).ok().filter(|_| (1..=LONGEST).contains(&written.value)).ok_or_else(|| {
            let message = format!("a secret of {} {} cannot be generated", written.value, self.unit());
            let help = format!("write a length from 1 to {LONGEST}");
            Diagnostic::new("secret-length", message).label(written.span, "").help(help).into()
        })
    }
}
