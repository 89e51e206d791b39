//! Version 1 of the format, which docker-compose 1.x reads: the services are at the top level, and all are on one network.

use rustc_hash::FxHashMap;

use super::map::Map;
use super::networks::Attachment;
use super::parts::{Dependency, Logging};
use super::service::Service;
use super::setting::Text;
use crate::readers::yaml::Node;

/// Whether a document has this format. `follows`: one before it has, so it needs no images of its own.
pub(super) fn is_v1(root: Node<'_>, follows: bool) -> bool {
    let is_service = |node: Node<'_>| {
        node.target().is_some_and(|node| ["image", "build", "extends"].iter().any(|key| node.get(key).is_some()))
    };
    let mut parts = root.entries().filter(|entry| !entry.key.text().starts_with("x-"));
    // A workflow of GitHub has `on`, and often a job named `build`.
    ["services", "version", "include", "on"].iter().all(|key| root.get(key).is_none())
        && (follows || parts.any(|entry| is_service(entry.value)))
}

/// The keys of a service that later versions write in another way.
pub(super) struct Keys {
    net: Option<Text>,
    dockerfile: Option<Text>,
    logging: Logging,
    links: Vec<Text>,
}

/// A service, and another name for it.
pub(super) type Alias = (Text, Text);

impl Keys {
    pub fn take(map: &mut Map<'_>) -> Self {
        Self {
            // `bridge` is the one network.
            net: map.text("net").filter(|net| net.known() != Some("bridge")),
            dockerfile: map.text("dockerfile"),
            logging: Logging { driver: map.text("log_driver"), options: map.pairs("log_opt") },
            links: map.texts("links"),
        }
    }

    /// Puts them into the places of later versions. The result has the names that its links give to other services.
    pub fn apply(self, service: &mut Service) -> Vec<Alias> {
        service.is_v1 = true;
        service.network_mode = service.network_mode.take().or(self.net);
        if let Some(build) = &mut service.build {
            build.dockerfile = build.dockerfile.take().or(self.dockerfile);
        }
        if self.logging.driver.is_some() || !self.logging.options.is_empty() {
            service.logging = Some(self.logging);
        }
        let mut aliases = Vec::new();
        for link in self.links {
            let (length, colon) = (link.masked().len(), link.masked().find(':'));
            let to = link.part(0, colon.unwrap_or(length));
            aliases.extend(colon.map(|colon| (to.clone(), link.part(colon + 1, length))));
            service.depends_on.push(Dependency { service: to, condition: None, required: None, restart: None });
        }
        // One service can be linked under several names.
        service.depends_on =
            super::map::unique(std::mem::take(&mut service.depends_on), |on| on.service.masked().to_owned());
        aliases
    }
}

/// Gives services the names under which others link them.
pub(super) fn name(services: &mut [Service], aliases: Vec<Alias>) {
    let mut names: FxHashMap<String, Vec<Text>> = FxHashMap::default();
    for (service, alias) in aliases.into_iter().filter(|(service, alias)| service.masked() != alias.masked()) {
        names.entry(service.masked().to_owned()).or_default().push(alias);
    }
    for service in services.iter_mut().filter(|service| service.network_mode.is_none()) {
        let Some(aliases) = names.remove(service.name.written()) else { continue };
        let network = Text::new("default".into(), service.name.span, service.name.origin, false);
        service.networks.push(Attachment {
            network,
            ipv4_address: None,
            ipv6_address: None,
            interface_name: None,
            aliases,
        });
    }
}
