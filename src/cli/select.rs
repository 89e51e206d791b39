use std::fmt::Write as _;

use crate::lint::{self, Category, Confidence, Finding, Level, Rule, rules};
use crate::system::Form;

/// Which findings are shown.
#[derive(Clone, Debug)]
pub(super) struct Selection {
    /// Names of rules, or the start of names with a `*`; empty: all rules.
    pub(super) select: Vec<String>,
    /// The same for hidden rules; has precedence.
    pub(super) ignore: Vec<String>,
    /// The lowest level.
    pub(super) level: Level,
    /// Also possible findings.
    pub(super) pedantic: bool,
}

/// Whether a finding is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shown {
    Yes,
    /// Only with `--pedantic`.
    WhenPedantic,
    No,
}

impl Selection {
    /// The message if no rule has a name, or begins with it; empty otherwise.
    pub(super) fn unknown(&self) -> String {
        let mut wrong = String::new();
        for (flag, names) in [("--select", &self.select), ("--ignore", &self.ignore)] {
            for name in names.iter().filter(|name| !rules::all().iter().any(|rule| matches(name, rule.name))) {
                let family = !name.is_empty() && rules::all().iter().any(|rule| rule.name.starts_with(name.as_str()));
                let hint = if family { format!("`{name}*` is every rule that begins with it") } else { hint(name) };
                let _ = writeln!(wrong, "hacc: {flag}: there is no rule `{}`; {hint}", name.escape_debug());
            }
        }
        wrong
    }

    /// The rules that check clusters in one of these forms, and may have findings that are shown.
    pub(super) fn rules(&self, forms: &[Form]) -> Vec<&'static str> {
        let runs = |rule: &&&Rule| forms.iter().any(|form| rule.check.is_for(*form));
        let rules = rules::all().iter().filter(runs).filter(|rule| rule.level >= self.level && self.has(rule.name));
        rules.map(|rule| rule.name).collect()
    }

    /// Whether a rule is selected.
    fn has(&self, rule: &str) -> bool {
        let any = |names: &[String]| names.iter().any(|name| matches(name, rule));
        !any(&self.ignore) && (self.select.is_empty() || any(&self.select))
    }

    /// Whether `--select` names a pedantic rule in full.
    fn asks_for(&self, finding: &Finding) -> bool {
        let rule = finding.diagnostic.code;
        lint::category(rule) == Some(Category::Pedantic) && self.select.iter().any(|name| name == rule)
    }

    /// Whether `finding` is shown.
    pub(super) fn judge(&self, finding: &Finding) -> Shown {
        if finding.level < self.level || !self.has(finding.diagnostic.code) {
            Shown::No
        } else if finding.confidence == Confidence::Possible && !self.pedantic && !self.asks_for(finding) {
            Shown::WhenPedantic
        } else {
            Shown::Yes
        }
    }
}

fn matches(name: &str, rule: &str) -> bool {
    name.strip_suffix('*').map_or(name == rule, |start| rule.starts_with(start))
}

/// The rule that was probably meant.
pub(super) fn hint(name: &str) -> String {
    match lint::similar_rule(name) {
        Some(near) => format!("did you mean `{near}`?"),
        None => "`hacc explain` lists all rules".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnostic::Diagnostic;

    #[test]
    fn what_is_only_possible_is_for_the_pedantic() {
        let finding = |confidence| Finding {
            before_guess: None,
            level: Level::Warning,
            confidence,
            diagnostic: Diagnostic::new("vrid-mismatch", ""),
            fix: None,
        };
        let plain = Selection { select: Vec::new(), ignore: Vec::new(), level: Level::Advice, pedantic: false };
        let pedantic = Selection { pedantic: true, ..plain.clone() };
        let ignoring = Selection { ignore: vec!["vrid-*".to_owned()], ..plain.clone() };
        let errors = Selection { level: Level::Error, ..pedantic.clone() };
        for (confidence, by_itself) in [
            (Confidence::Certain, Shown::Yes),
            (Confidence::Likely, Shown::Yes),
            (Confidence::Possible, Shown::WhenPedantic),
        ] {
            assert_eq!(plain.judge(&finding(confidence)), by_itself);
            assert_eq!(pedantic.judge(&finding(confidence)), Shown::Yes);
            assert_eq!(ignoring.judge(&finding(confidence)), Shown::No, "not counted either");
            assert_eq!(errors.judge(&finding(confidence)), Shown::No);
        }
    }
}
