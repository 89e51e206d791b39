//! Servers that were meant to follow their host names, but lack `resolvers`.

use crate::readers::haproxy::claims::config::{Config, Proxy, Server};
use crate::readers::haproxy::claims::lines::Found;
use crate::readers::haproxy::claims::options::Opt;
use crate::readers::haproxy::{Line, Section};
use crate::system::Effect;
use crate::system::line::haproxy::HaproxyEffect;

/// A `resolvers` section that nothing uses, or else `init-addr none`, with the first server that it concerns.
pub(super) fn missing(config: &Config<'_>) -> Option<Found> {
    let servers = config.active().flat_map(Proxy::sure_servers);
    let mut servers = servers.filter(|server| has_host_name(server) && server.options.word(Opt::Resolvers).is_none());
    let mut words = config.sections().flat_map(Section::lines).flat_map(Line::words);
    let is_used = words.any(|word| word.raw().contains("resolvers") || word.raw().starts_with("do-resolve"));
    let unused = config.sections().find(|section| section.keyword() == "resolvers" && !is_used);
    let (at, server) = match unused {
        Some(section) => (section.header().span(), servers.next()?),
        None => servers.find_map(|server| {
            Some((server.options.word(Opt::InitAddr).filter(|methods| methods.raw().ends_with("none"))?.span(), server))
        })?,
    };
    let effect = HaproxyEffect::NoResolvers { has_section: unused.is_some() };
    Some((Effect::Haproxy(effect), at, vec![server.line.word(2)?.span()]))
}

fn has_host_name(server: &Server<'_>) -> bool {
    let address = server.line.word(2).map(|word| word.raw().rsplit_once(':').map_or(word.raw(), |(host, _)| host));
    address.is_some_and(|host| {
        host.starts_with(char::is_lowercase) && host != "localhost" && !host.contains(['@', ':', '$'])
    })
}
