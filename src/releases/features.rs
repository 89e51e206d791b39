//! Features by name: `stdlib/releases/rabbitmq.tsv`, `consul.tsv` and `nginx.tsv`.

use std::sync::LazyLock;

use rustc_hash::FxHashMap;

use crate::values::Version;

use super::table;

/// Whether this RabbitMQ release has `feature`, a name of `stdlib/releases/rabbitmq.tsv`.
pub fn rabbitmq_has(feature: &str, version: Version) -> bool {
    rabbitmq().range(feature, version).is_some()
}

fn rabbitmq() -> &'static Table {
    static TABLE: LazyLock<Table> = LazyLock::new(|| Table::read(include_str!("../../stdlib/releases/rabbitmq.tsv")));
    &TABLE
}

/// The first release after `version` that no longer has `feature`, if `version` has it and a later one does not.
pub fn rabbitmq_until(feature: &str, version: Version) -> Option<Version> {
    rabbitmq().range(feature, version)?.1
}

/// Whether this Consul release has `feature`, a name of `stdlib/releases/consul.tsv`.
pub fn consul_has(feature: &str, version: Version) -> bool {
    static TABLE: LazyLock<Table> = LazyLock::new(|| Table::read(include_str!("../../stdlib/releases/consul.tsv")));
    TABLE.range(feature, version).is_some()
}

/// Whether this nginx release has `feature`, a name of `stdlib/releases/nginx.tsv`.
pub fn nginx_has(feature: &str, version: Version) -> bool {
    static TABLE: LazyLock<Table> = LazyLock::new(|| Table::read(include_str!("../../stdlib/releases/nginx.tsv")));
    TABLE.range(feature, version).is_some()
}

/// A table in memory, because it is queried many times for every cluster.
struct Table(FxHashMap<&'static str, Vec<Range>>);

/// Releases from the first version on and below the second.
type Range = (Option<Version>, Option<Version>);

impl Table {
    fn read(text: &'static str) -> Self {
        let mut ranges: FxHashMap<&str, Vec<Range>> = FxHashMap::default();
        for mut fields in table::rows(text) {
            let feature = fields.next().unwrap_or_default();
            let mut bound = || fields.next().filter(|field| *field != "-").and_then(Version::parse);
            ranges.entry(feature).or_default().push((bound(), bound()));
        }
        Self(ranges)
    }

    /// The releases with `feature` among which `version` is.
    fn range(&self, feature: &str, version: Version) -> Option<Range> {
        let ranges = self.0.get(feature);
        debug_assert!(ranges.is_some(), "no row for {feature}");
        ranges.into_iter().flatten().copied().find(|(since, until)| {
            since.is_none_or(|since| version >= since) && until.is_none_or(|until| version < until)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_are_ranges_and_may_have_holes() {
        let has = |feature, version| rabbitmq_has(feature, Version::parse(version).unwrap());
        assert!(has("mirrored-queues", "3.13.7") && !has("mirrored-queues", "4.0.0"));
        assert!(has("target-cluster-size-hint", "3.8.24"));
        assert!(!has("target-cluster-size-hint", "3.9.0"));
        assert!(has("target-cluster-size-hint", "3.9.9") && has("target-cluster-size-hint", "4.2.1"));
        let until = |feature, version| rabbitmq_until(feature, Version::parse(version).unwrap());
        assert_eq!(until("target-cluster-size-hint", "3.8.24"), Version::parse("3.9.0"));
        assert_eq!(until("target-cluster-size-hint", "4.2.1"), None);
    }

    #[test]
    fn every_row_of_every_table_reads() {
        let tables = [
            include_str!("../../stdlib/releases/consul.tsv"),
            include_str!("../../stdlib/releases/nginx.tsv"),
            include_str!("../../stdlib/releases/rabbitmq.tsv"),
        ];
        for fields in tables.into_iter().flat_map(table::rows).map(Iterator::collect::<Vec<_>>) {
            assert_eq!(fields.len(), 3, "{fields:?}");
            assert!(fields[1..].iter().all(|field| *field == "-" || Version::parse(field).is_some()), "{fields:?}");
        }
    }
}
