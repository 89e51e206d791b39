//! Which findings concern availability or data.

use super::{Confidence, Extent, Finding, Level, Outcome, Proof, rule};
use crate::prove::Defect;
use crate::system::Doubt;

impl Outcome {
    /// The findings that `hacc prove` has to respect, also accepted ones.
    #[must_use]
    pub fn defects(&self) -> Vec<Defect<'_>> {
        let accepted = self.allowed.iter().map(|allowed| defect(&allowed.finding, true));
        self.findings.iter().map(|finding| defect(finding, false)).chain(accepted).flatten().collect()
    }
}

fn defect(finding: &Finding, is_accepted: bool) -> Option<Defect<'_>> {
    let survival = Some(Doubt::Survival);
    let proof = rule(finding.diagnostic.code).map_or(Proof::OnlyErrors(Extent::File), |rule| rule.proof);
    let (lowest, extent, doubt) = match proof {
        Proof::Harmless => return None,
        Proof::OnlyErrors(extent) => (Level::Error, extent, survival),
        Proof::Fatal(extent) if finding.level == Level::Error && !is_accepted => (Level::Warning, extent, None),
        Proof::Fatal(extent) | Proof::Breaks(extent) => (Level::Warning, extent, survival),
        Proof::LosesData => (Level::Warning, Extent::Section, Some(Doubt::Data)),
    };
    // The proof makes the same guesses as the rule.
    let (level, confidence) = finding.before_guess.unwrap_or((finding.level, finding.confidence));
    let defect = Defect { finding: &finding.diagnostic, doubt, is_local: extent == Extent::Section };
    (level >= lowest && confidence > Confidence::Possible).then_some(defect)
}
