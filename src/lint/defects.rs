//! Which findings concern availability.

use super::{Level, Outcome};
use crate::prove::Defect;
use crate::system::Doubt;

impl Outcome {
    /// The findings that `hacc prove` has to respect, also accepted ones.
    pub fn defects(&self) -> Vec<Defect<'_>> {
        let errors =
            self.findings.iter().filter(|of| of.level == Level::Error && of.diagnostic.code != "expectation-unmet");
        errors.map(|of| Defect { finding: &of.diagnostic, is_local: false, doubt: Some(Doubt::Survival) }).collect()
    }
}
