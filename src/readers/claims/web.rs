//! What proxies have for browsers: redirects to HTTPS, and pages for errors.

use rustc_hash::{FxHashMap, FxHashSet};

use super::Builder;
use crate::source::Spanned;
use crate::system::{Id, ListenClaim, Unit};
use crate::values::{ERROR_STATUSES, ErrorPage};

/// A port for plain HTTP that only redirects to HTTPS, and the host names for which it does.
pub(in crate::readers) struct Redirect {
    pub listen: Id<ListenClaim>,
    pub names: Vec<String>,
}

impl Builder<'_> {
    /// Gives each port that redirects to one with TLS: one with the same names, if there is one.
    pub(in crate::readers) fn redirects(&mut self, unit: Id<Unit>, redirects: &[Redirect]) {
        // The ports of this unit were added last. They stay in this order, so that the first one is at the end.
        let own: Vec<_> = self.system.proxies.iter().rev().take_while(|(_, proxy)| proxy.unit == unit).collect();
        let mut known: FxHashSet<Id<ListenClaim>> = own.iter().filter_map(|(_, proxy)| proxy.redirect).collect();
        let open: Vec<_> =
            own.into_iter().filter(|(_, proxy)| proxy.tls.is_some() && proxy.redirect.is_none()).collect();
        let mut all: Vec<usize> = (0..open.len()).collect();
        let mut named: FxHashMap<&str, Vec<usize>> = FxHashMap::default();
        for (n, (_, proxy)) in open.iter().enumerate() {
            proxy.names().for_each(|name| named.entry(name).or_default().push(n));
        }
        let mut taken = vec![false; open.len()];
        let mut found = Vec::new();
        for Redirect { listen, names } in redirects.iter().filter(|redirect| known.insert(redirect.listen)) {
            let same = names.iter().filter_map(|name| first(named.get_mut(name.as_str())?, &taken)).max();
            if let Some(n) = same.or_else(|| first(&mut all, &taken)) {
                taken[n] = true;
                found.push((open[n].0, *listen));
            }
        }
        for (proxy, listen) in found {
            self.system.proxies[proxy].redirect = Some(listen);
        }
    }
}

/// The last number that is not taken.
fn first(numbers: &mut Vec<usize>, taken: &[bool]) -> Option<usize> {
    while numbers.last().is_some_and(|n| taken[*n]) {
        numbers.pop();
    }
    numbers.last().copied()
}

/// Adds a page for a status, unless there is one, or hacc has none for it.
pub(in crate::readers) fn add_page(pages: &mut Vec<ErrorPage>, status: Spanned<&str>, file: Spanned<String>) {
    let Ok(code) = status.value.parse::<i64>() else { return };
    let known = ERROR_STATUSES.iter().any(|(known, _)| *known == code);
    if known && pages.iter().all(|page| page.status.value != code) {
        pages.push(ErrorPage { status: Spanned::new(code, status.span), file });
    }
}
