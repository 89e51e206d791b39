//! Floating addresses: the user's script that moves one, and the script by which keepalived runs it.

use std::net::IpAddr;

use serde::Serialize;

use crate::derive::peer_port;
use crate::emit::draft::{Draft, Provenance};
use crate::emit::grammar::Grammar;
use crate::emit::{Artifact, Emitter, rule};
use crate::system::{Fact, Floating, Id, System, Unit, Vip, VrrpClaim};

/// The row of the user's script in `stdlib/impact.tsv`.
pub(in crate::emit) const MOVE_SCRIPT: &str = "vip/script";

/// Where a balancer has `vip-move`.
pub(super) const MOVER: &str = "/usr/local/sbin/hacc-vip-move";

/// Where a host with packages has the user's script and its secret.
const ON_MACHINE: &str = "/usr/local/lib/hacc";

/// The most other balancers that one asks whether it is cut off.
const MOST_WITNESSES: usize = 16;

/// The variables of `vip-move`.
#[derive(Serialize)]
struct Mover {
    folder: &'static str,
    host: String,
    vips: Vec<Moved>,
}

#[derive(Serialize)]
struct Moved {
    name: String,
    /// Separated by blanks.
    addresses: String,
    own_address: String,
    /// Seconds.
    timeout: u64,
    has_secret: bool,
    /// Whether no other balancer could try.
    is_alone: bool,
    /// `ADDRESS:PORT` of the other balancers, separated by blanks; empty if they cannot tell that this one is cut off.
    private_peers: String,
    public_peers: String,
    /// Where the other balancers answer each other, in the same form.
    others: String,
}

#[derive(Serialize)]
struct Secret {
    value: String,
}

impl<'a> Emitter<'a> {
    /// The floating addresses of a unit.
    pub(super) fn floating_of(&self, unit: Id<Unit>) -> Vec<(&'a VrrpClaim, &'a Vip, &'a Floating)> {
        let system = self.system;
        let claims = self.vrrps_of.get(&unit).into_iter().flatten().map(|id| &system.vrrps[*id]);
        claims.filter_map(|claim| Some((claim, &system.vips[claim.declared?], system.floating(claim)?))).collect()
    }

    /// Whether a unit runs a script of the user to get an address.
    pub(in crate::emit) fn has_floating(&self, unit: Id<Unit>) -> bool {
        !self.floating_of(unit).is_empty()
    }

    /// `vip-move` and the secrets; nothing without a floating address.
    pub(super) fn mover(&mut self, unit: Id<Unit>, folder: &str, from: &Provenance) -> Vec<Draft> {
        let (mut drafts, mut vips) = (Vec::new(), Vec::new());
        for (claim, vip, floating) in self.floating_of(unit) {
            if floating.secret.secret().is_some() {
                let secret = Secret { value: self.secret_of(Grammar::Text, &floating.secret, "a secret") };
                let path = format!("{folder}/vip-secret-{}", vip.name.value);
                drafts.push(Draft::new(path, "haproxy/vip-secret", &secret, from).secret());
            }
            vips.push(self.moved(claim, vip, floating));
        }
        if !vips.is_empty() {
            let mover = Mover {
                folder: if self.system.is_packaged(unit) { ON_MACHINE } else { self.home(unit) },
                host: self.system.hosts[self.system.units[unit].host].name.value.clone(),
                vips,
            };
            drafts.push(Draft::new(format!("{folder}/vip-move"), "haproxy/vip-move", &mover, from).script());
        }
        drafts
    }

    fn moved(&self, claim: &VrrpClaim, vip: &Vip, floating: &Floating) -> Moved {
        let (system, mut private, mut public, mut others) = (self.system, Vec::new(), Vec::new(), Vec::new());
        let units = &system.components[vip.component].units;
        let (witness_port, peer_port) = (system.witness_port(claim), peer_port(system, self.derived, claim));
        for other in units.iter().filter(|unit| **unit != claim.unit).take(MOST_WITNESSES) {
            let own = system.lan_addresses(*other).into_iter().next();
            let at = |port: Option<i64>| own.zip(port).map(|(ip, port)| format!("{ip}:{port}"));
            others.extend(at(peer_port));
            if let Some(port) = witness_port {
                // A firewall may admit only one of these on the private side.
                private.extend([witness_port, peer_port].into_iter().filter_map(at));
                public.extend(system.hosts[system.units[*other].host].public.map(|ip| format!("{}:{port}", ip.value)));
            }
        }
        let addresses: Vec<String> = claim.vips.iter().filter_map(Fact::known).map(IpAddr::to_string).collect();
        Moved {
            name: vip.name.value.clone(),
            addresses: addresses.join(" "),
            own_address: system.address_beside(claim).map_or_default(|ip| ip.to_string()),
            timeout: floating.timeout.known().copied().unwrap_or_default() / 1_000,
            has_secret: floating.secret.secret().is_some(),
            is_alone: units.len() == 1,
            private_peers: private.join(" "),
            public_peers: public.join(" "),
            others: others.join(" "),
        }
    }
}

/// The path of a balancer's copy of the user's script, below the output folder.
pub(in crate::emit) fn script_path(system: &System, vip: &Vip, unit: Id<Unit>) -> String {
    let own = &system.units[unit];
    let folder = if system.is_packaged(unit) { &ON_MACHINE[1..] } else { own.name.value.as_str() };
    format!("{}/{folder}/vip-script-{}", system.hosts[own.host].name.value, vip.name.value)
}

/// The copies of the user's scripts.
pub(in crate::emit) fn move_scripts(system: &System, files: &crate::emit::UserFiles) -> Vec<Artifact> {
    let mut made = Vec::new();
    for vip in system.vips.values() {
        let Some(script) = vip.floating.as_ref().map(|of| &of.script) else { continue };
        let Some(text) = &script.text else { continue };
        let (component, body) = (&system.components[vip.component], std::sync::Arc::<[u8]>::from(text.as_bytes()));
        let is_withheld = files.withholds(&script.path.value, text);
        for unit in &component.units {
            // With packages, no closed folder is around it. Root runs it.
            let mode = if is_withheld && system.is_packaged(*unit) { 0o700 } else { 0o755 };
            let from =
                format!("{}/{}/{}", component.program.word(), component.name.value, system.units[*unit].name.value);
            // Other files of the node report a name that cannot be a folder.
            let artifact = Artifact::new(script_path(system, vip, *unit), body.clone(), from.as_str());
            made.extend(artifact.map(|artifact| {
                let mut artifact = artifact.with_mode(mode).with_apply(rule(MOVE_SCRIPT).apply);
                (artifact.template, artifact.is_withheld) = (MOVE_SCRIPT, is_withheld);
                artifact
            }));
        }
    }
    made
}
