//! The host names that HAProxy looks up when it starts, and the ports that only its checks use.

use super::config::{Config, Server, address_at};
use super::options::Opt;
use super::settings::Key;
use super::values::part;
use crate::readers::claims::Builder;
use crate::readers::claims::closed::Destination;
use crate::source::Spanned;
use crate::system::{Id, LookupClaim, Named, Unit};

impl Builder<'_> {
    /// Of every server in these files.
    pub(super) fn haproxy_destinations(&mut self, unit: Id<Unit>, config: &Config<'_>) {
        for proxy in config.proxies.iter().filter(|proxy| !proxy.is_unsure()) {
            for server in proxy.pool().into_iter().filter(|server| !server.options.is_unsure()) {
                let Some(host) = host(server) else { continue };
                let checked = server.options.word(Opt::Check).and(server.options.word(Opt::Port));
                let own =
                    server.options.word(Opt::Addr).is_none() && proxy.settings.line(Key::CheckElsewhere).is_none();
                if let Some(port) = checked.and_then(|word| Some(Spanned::new(word.value().parse().ok()?, word.span())))
                    && own
                {
                    let name = server.line.word(1).map_or_default(|word| word.value().into_owned());
                    let host = host.clone();
                    self.destinations.push(Destination { from: unit, name, host, port, is_check: true });
                }
                // With a fallback in `init-addr`, or with `resolvers`, HAProxy can start without the address (tried with 2.2.9).
                let has_fallback = |methods: &str| methods.split(',').any(|method| !matches!(method, "last" | "libc"));
                let is_optional = server.options.word(Opt::InitAddr).is_some_and(|word| has_fallback(&word.value()));
                let again = is_optional || server.options.word(Opt::Resolvers).is_some();
                if host.value.parse::<std::net::IpAddr>().is_err() {
                    self.system.lookups.push(LookupClaim { unit, name: host, again, found: Named::Unknown });
                }
            }
        }
    }
}

/// The address of a server without its port.
fn host(server: &Server<'_>) -> Option<Spanned<String>> {
    let word = server.line.word(address_at(server.line)).filter(|word| !word.is_dynamic())?;
    let value = word.value();
    Some(part(word, &value, 0, value.rfind(':').unwrap_or(value.len())))
}
