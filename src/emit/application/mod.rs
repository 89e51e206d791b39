//! Applications: instances, and the sidecars that register them.

mod instance;
mod readme;
mod register;
mod reload;

pub(super) use readme::Deployed;

use crate::system::{Component, Id};

use super::draft::Draft;
use super::{Emitter, Services};

impl Emitter<'_> {
    pub(super) fn application(&mut self, component: Id<Component>, drafts: &mut Vec<Draft>, services: &mut Services) {
        let Some(claim) = self.application_of.get(&component).copied() else { return };
        self.judge(claim);
        let image = self.image(component);
        for unit in self.system.components[component].units.clone() {
            let host = self.system.units[unit].host;
            services.push((host, self.application_instance(claim, unit, image.clone(), drafts)));
            if let Some(sidecar) = self.sidecar(unit, drafts) {
                services.push((host, sidecar));
            }
        }
    }
}
