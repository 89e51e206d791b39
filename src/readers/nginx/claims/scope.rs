//! Settings that blocks take over from those around them.

use crate::readers::nginx::{Directive, Word};
use crate::system::Fact;

use super::value::{read, text, time};

#[rustfmt::skip]
const NAMES: [&str; 19] = [
    "client_body_timeout", "client_max_body_size", "grpc_connect_timeout", "grpc_read_timeout", "proxy_connect_timeout",
    "proxy_protocol", "proxy_read_timeout", "proxy_ssl", "proxy_ssl_certificate", "proxy_ssl_certificate_key",
    "proxy_ssl_protocols", "proxy_ssl_trusted_certificate", "proxy_ssl_verify", "proxy_timeout", "set_real_ip_from",
    "ssl_certificate", "ssl_certificate_key", "ssl_client_certificate", "ssl_protocols",
];

/// The settings that count at one place.
#[derive(Clone, Copy, Default)]
pub(super) struct Scope<'a>([Option<Directive<'a>>; NAMES.len()]);

impl<'a> Scope<'a> {
    /// The settings in a block with these directives, inside of this one.
    pub(super) fn inside(mut self, directives: &[Directive<'a>]) -> Self {
        for directive in directives {
            if let Ok(n) = NAMES.binary_search(&directive.name()) {
                self.0[n] = Some(*directive);
            }
        }
        self
    }

    /// The first argument of a setting.
    pub(super) fn get(&self, name: &str) -> Option<Word<'a>> {
        NAMES.binary_search(&name).ok().and_then(|n| self.0[n])?.arg(0)
    }

    /// The whole directive of a setting.
    pub(super) fn directive(&self, name: &str) -> Option<Directive<'a>> {
        NAMES.binary_search(&name).ok().and_then(|n| self.0[n])
    }

    /// A time in milliseconds; without the directive, what nginx has by default.
    pub(super) fn time(&self, name: &'static str, default: u64) -> Fact<u64> {
        self.get(name).map_or_else(|| Fact::usual(default), |word| read(word, time))
    }

    /// The first argument as a text, or nothing.
    pub(super) fn text(&self, name: &'static str) -> Fact<String> {
        self.get(name).map_or_else(Fact::absent, text)
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn names_are_sorted() {
        assert!(super::NAMES.is_sorted());
    }
}
