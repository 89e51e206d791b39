use crate::diagnostic::Diagnostic;
use crate::source::Span;

/// The level of a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Level {
    /// Better practice.
    Advice,
    /// Works today; breaks under load, upgrade or failure.
    Warning,
    /// Fails, splits, loses data or locks out. `build` refuses.
    Error,
}

/// The confidence of a rule that a finding is a mistake.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Confidence {
    /// A careful operator may have chosen this: shown with `--pedantic`. Never for mistakes that make a cluster
    /// unusable or unsafe as written.
    Possible,
    /// Almost always a mistake.
    Likely,
    /// Based on written values, or on measured defaults: it fails as described.
    #[default]
    Certain,
}

/// A finding of a rule.
#[derive(Clone, Debug)]
pub struct Finding {
    /// Its level.
    pub level: Level,
    /// Its confidence.
    pub confidence: Confidence,
    /// What the rule gave it, if a [guess](crate::system::Guess) lowered these two.
    pub before_guess: Option<(Level, Confidence)>,
    /// Its text; the code is the rule's name.
    pub diagnostic: Diagnostic,
    /// The fix, if it is certain.
    pub fix: Option<Fix>,
}

/// A change of the topology that fixes a finding.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fix {
    /// What the change does, as an imperative.
    pub title: String,
    /// Whether the running system behaves the same, except for the mistake.
    pub safe: bool,
    /// Replacements; they do not overlap.
    pub edits: Vec<(Span, String)>,
}
