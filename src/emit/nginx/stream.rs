use serde::Serialize;

use crate::system::{Fact, ProxyClaim};

use super::super::{Emitter, milliseconds};
use super::relay::Relay;
use super::upstream::Upstream;

/// A TCP service of nginx.conf.
#[derive(Serialize)]
pub(super) struct StreamEntry {
    name: String,
    #[serde(flatten)]
    upstream: Upstream,
    listens: Vec<i64>,
    accept_proxy: bool,
    send_proxy: bool,
    connect_timeout: String,
    idle_timeout: String,
}

impl Emitter<'_> {
    pub(super) fn stream(&self, proxy: &ProxyClaim, relays: &[Relay]) -> StreamEntry {
        let listen = &self.system.listens[proxy.listen];
        let time = |fact: &Fact<u64>| milliseconds(fact.known().copied().unwrap_or_default());
        StreamEntry {
            upstream: self.upstream(proxy, relays),
            listens: listen.port.known().copied().into_iter().collect(),
            accept_proxy: proxy.accept_proxy.known() == Some(&true),
            send_proxy: proxy.send_proxy.known() == Some(&true),
            connect_timeout: time(&proxy.timeouts.connect),
            idle_timeout: time(&proxy.timeouts.idle),
            name: listen.name.clone(),
        }
    }
}
