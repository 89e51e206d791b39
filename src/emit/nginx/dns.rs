use serde::Serialize;

use crate::system::FollowClaim;

use super::super::Emitter;

/// How an upstream follows a Consul service by name (nginx 1.27.3 and newer).
#[derive(Serialize)]
pub(super) struct Dns {
    /// `ADDRESS:PORT` of each Consul server's DNS.
    resolvers: Vec<String>,
    /// How long an answer is valid. Consul's own TTL is 0.
    valid: String,
    /// The service: the application's name, as in its registration.
    service: String,
}

impl Emitter<'_> {
    pub(super) fn dns(&self, follow: &FollowClaim) -> Dns {
        // nginx accepts whole seconds here.
        let seconds = follow.interval.known().copied().unwrap_or_default().div_ceil(1000).max(1);
        let servers = |registry| self.registry_servers(follow.unit, registry, "dns");
        Dns {
            resolvers: follow.declared.map_or_else(Vec::new, |declared| servers(declared.registry)),
            valid: format!("{seconds}s"),
            service: follow
                .declared
                .map_or_else(String::new, |declared| self.system.components[declared.of].name.value.clone()),
        }
    }
}
