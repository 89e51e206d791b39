//! What `haproxy -c` and the start of HAProxy would say of a configuration.

use rustc_hash::FxHashSet;

use super::config::Config;
use super::{conflicts, machine, references, start};
use crate::readers::claims::Builder;
use crate::readers::claims::runtime::Runtime;
use crate::readers::haproxy::faults::{Faults, NEWEST, OLDEST, Series};
use crate::readers::haproxy::grammar::{self, Parsed};
use crate::source::Span;
use crate::system::ProxyClaim;
use crate::values::Version;

/// The series behind the tag `lts` of the official image, or an older one.
const MOVING_TAGS: Series = (3, 0);

impl Builder<'_> {
    /// `first_proxy`: the number of the first claim of this configuration. Notes in `config` if a line is not understood.
    pub(super) fn haproxy_validation<'a>(
        &mut self,
        config: &mut Config<'a>,
        runtime: Option<&Runtime<'_>>,
        release: Option<Version>,
        first_proxy: usize,
    ) -> Parsed<'a> {
        let image = runtime.and_then(Runtime::image).filter(|image| image.name == "haproxy" && image.tag.is_some());
        let (oldest, newest) = match (release, image.map(|image| image.release.as_slice())) {
            (Some(release), _) => (release.series(), release.series()),
            (_, Some(&[major, minor, ..])) => ((major, minor), (major, minor)),
            (_, Some([])) => (MOVING_TAGS, NEWEST),
            _ => (OLDEST, NEWEST),
        };
        let mut faults = Faults::new(oldest, newest);
        faults.judged = judged(self.system.proxies.values().skip(first_proxy));
        let forwards = self.wanted.iter().rev().take(self.system.proxies.len() - first_proxy);
        let weights = forwards.flat_map(|wanted| &wanted.servers).map(|server| &server.claim.weight);
        faults.judged.extend(weights.filter_map(|fact| fact.known().map(|_| fact.span())));
        let is_verbatim = runtime.is_some_and(|runtime| start::is_plain_image(runtime) && !runtime.is_built());
        let parsed = grammar::check(&config.files, is_verbatim, &mut faults);
        config.is_closed &= !parsed.has_gaps;
        conflicts::repeated(config, &mut faults);
        if !parsed.has_gaps {
            conflicts::find(config, &mut faults);
            self.system.scopes.extend(references::scopes(config, &parsed, newest));
        }
        if let Some(runtime) = runtime {
            start::missing_files(runtime, config, &parsed, &mut faults);
        } else {
            machine::near_misses(self.folder, config, &parsed, &mut faults);
        }
        self.system.problems.extend(faults.claims());
        parsed
    }
}

/// The values whose range a rule checks for topologies too, with a fix.
fn judged<'s>(proxies: impl Iterator<Item = &'s ProxyClaim>) -> FxHashSet<Span> {
    let mut places = FxHashSet::default();
    for proxy in proxies {
        let (times, check) = (&proxy.timeouts, proxy.check.iter());
        let times = [&times.connect, &times.client, &times.server, &times.idle].into_iter();
        let times = times.chain(check.clone().flat_map(|check| [&check.every, &check.timeout]));
        let counts = check.flat_map(|check| [&check.rise, &check.fall]);
        places.extend(times.filter_map(|fact| fact.known().map(|_| fact.span())));
        places.extend(counts.filter_map(|fact| fact.known().map(|_| fact.span())));
        places.insert(proxy.balance.span());
    }
    places
}
