//! The addresses of the ports that `tls` and plugins open.

use std::net::IpAddr;

use crate::releases::SERVICES;
use crate::source::Spanned;
use crate::system::{Id, SettingClaim, Unit};
use crate::values::PolicyValue;

use super::super::Emitter;

impl Emitter<'_> {
    /// Keys and values that give the default ports of plugins their addresses, with host networking.
    pub(super) fn plugin_listeners(&self, unit: Id<Unit>) -> Vec<(String, String)> {
        let mut lines = Vec::new();
        for service in &SERVICES {
            let (Some(key), Some(id)) = (service.keys.first(), self.listen_of.get(&(unit, service.name))) else {
                continue;
            };
            let (listen, port) = (&self.system.listens[*id], service.port);
            if service.plugins.is_empty() || listen.key.is_some() || listen.bind.is_some() {
                continue;
            }
            for (n, ip) in self.listen_addresses(*id).iter().enumerate() {
                lines.push(match key.strip_suffix("port") {
                    Some(of) => (format!("{of}ip"), ip.to_string()),
                    None => (format!("{key}{}", n + 1), format!("{ip}:{port}")),
                });
            }
        }
        lines
    }

    /// The lines of rabbitmq.conf for a line of `tls`: if it opens a port of a broker with host networking, they set
    /// the addresses of the port.
    pub(super) fn placed(&self, unit: Id<Unit>, line: &SettingClaim) -> Vec<SettingClaim> {
        let key = line.key.value.as_str();
        let mut listens = self.system.units[unit].listens.iter();
        let listen = listens.find(|listen| self.system.listens[**listen].key.as_deref() == Some(key));
        let binds = listen.and_then(|listen| self.derived.binds.get(listen)).map_or(&[][..], Vec::as_slice);
        let has_address = listen.is_some_and(|listen| self.system.listens[*listen].bind.is_some());
        if has_address && key.starts_with("web_") || binds.iter().all(IpAddr::is_unspecified) {
            return vec![line.clone()];
        }
        let said = |key: String, value: String| SettingClaim {
            key: Spanned::new(key, line.key.span),
            value: Spanned::new(PolicyValue::Text(value), line.value.span),
            ..line.clone()
        };
        let port = line.value.value.line();
        match (key.strip_suffix(".port"), key.strip_suffix(".default")) {
            // Each of these plugins listens on one address.
            (Some(of), _) => {
                let ip = binds.iter().take(1).map(|ip| said(format!("{of}.ip"), ip.to_string()));
                [line.clone()].into_iter().chain(ip).collect()
            }
            (None, Some(of)) => {
                let each = binds.iter().enumerate();
                each.map(|(n, ip)| said(format!("{of}.{}", n + 1), format!("{ip}:{port}"))).collect()
            }
            _ => vec![line.clone()],
        }
    }
}
