//! TLS and the PROXY protocol in front of a database, where `hacc lint` cannot tell whether it accepts them.

use rustc_hash::FxHashSet;

use crate::derive::{Speakers, Speech};
use crate::source::Span;
use crate::system::{Gap, Part, System};

use super::Defect;

pub(super) fn gaps(system: &System, defects: &[Defect<'_>]) -> Vec<Gap> {
    let speakers = std::cell::LazyCell::new(|| Speakers::of(system));
    let reported: FxHashSet<Span> = defects.iter().filter_map(|of| Some(of.finding.labels.first()?.span)).collect();
    let mut gaps = Vec::new();
    for proxy in system.proxies.values() {
        let header = proxy.send_proxy.is_written() && proxy.send_proxy.known() != Some(&false);
        let header = header.then(|| (proxy.send_proxy.span(), "the PROXY protocol"));
        let tls = proxy.send_tls.as_ref().map(|tls| (tls.span, "a connection that begins with TLS"));
        let end = system.forwards[proxy.forward].targets.first().map(|target| &system.listens[target.listen]);
        for (at, layer) in header.into_iter().chain(tls).filter(|(at, _)| !reported.contains(at)) {
            if speakers.behind(proxy, end).is_some_and(Speech::is_database) {
                let cause = format!("hacc does not know whether this database accepts {layer}");
                gaps.push(Gap::new(Part::Port(proxy.listen), at, cause));
            }
        }
    }
    gaps
}
