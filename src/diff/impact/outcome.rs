//! All that follows from a change.

use std::collections::BTreeSet;

use crate::system::ChangeEffect;

use super::classify::data::DataChange;
use super::classify::firewall::FirewallChange;
use super::classify::verdicts::Verdict;
use super::effect::Effect;
use super::replay::Unserved;
use super::step::{Destructive, Step};

/// The effects of a change.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Impact<'a> {
    /// Which nodes start empty, and which data remain on a host without their node.
    pub data: Vec<DataChange>,
    /// One for each affected service: hosts in their order, services by name.
    pub effects: Vec<Effect>,
    /// What to do after the new files are written, step by step.
    pub steps: Vec<Step<'a>>,
    /// The components whose nodes have to restart in the order of the steps, whatever their roles are.
    pub fixed_order: Vec<&'a str>,
    /// What is left to do after the steps, and needs consent. It is listed also if they are refused.
    pub destructive: Vec<Destructive<'a>>,
    /// Whether no steps lead to the new side; `outages` says why.
    pub refused: bool,
    /// Whether it rolls from or to the files of a hacc that is too old. `outages` says so, and `hacc apply` refuses it.
    pub crosses_floor: bool,
    /// Outages in spite of the order of the steps; one sentence each.
    pub outages: Vec<String>,
    /// Further outages of the steps as they are printed. `hacc apply` avoids them: it takes instances out at their proxies.
    pub cut_requests: Vec<String>,
    /// The entries that do not serve during some steps, by the model of `hacc prove`. `outages` has the usual causes.
    pub unserved: Vec<Unserved>,
    /// What to do on hosts that have loaded their rules for nftables.
    pub firewall: FirewallChange,
    /// Whether all affected services run as packages, without containers.
    pub packages: bool,
    /// For each node of the old side, and of the new one, whether one of its mounts can hold data.
    pub storage: [Vec<bool>; 2],
}

impl Impact<'_> {
    /// Adds what services say of their change.
    pub(super) fn heed(&mut self, verdicts: BTreeSet<Verdict>) {
        if !self.refused && verdicts.iter().any(|verdict| verdict.effect == ChangeEffect::Refusal) {
            (self.refused, self.steps, self.outages, self.cut_requests) = (true, Vec::new(), Vec::new(), Vec::new());
        }
        for Verdict { component, effect, text } in verdicts {
            match effect {
                ChangeEffect::Refusal => self.outages.push(text),
                _ if self.refused => {}
                ChangeEffect::Outage => self.outages.push(text),
                ChangeEffect::Loss | ChangeEffect::Notice => {
                    self.data.push(DataChange {
                        irreversible: effect == ChangeEffect::Loss,
                        ..DataChange::of(component, text)
                    });
                }
            }
        }
    }

    /// The outages for an operator who runs the commands of the steps.
    pub fn outages_by_hand(&self) -> impl Iterator<Item = String> {
        self.outages.iter().chain(&self.cut_requests).cloned().chain(self.unserved.iter().map(Unserved::sentence))
    }
}
