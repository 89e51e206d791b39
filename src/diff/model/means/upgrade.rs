//! What another release of RabbitMQ or Consul means for a cluster that keeps its data.

use crate::releases::{rabbitmq_has, rabbitmq_stops};
use crate::values::Version;

pub(super) fn rabbitmq(old: Version, new: Version) -> Option<String> {
    if (new.major, new.minor) < (old.major, old.minor) {
        return Some("RabbitMQ does not support downgrades to an older series".to_owned());
    }
    let mirrors = (rabbitmq_has("mirrored-queues", old) && !rabbitmq_has("mirrored-queues", new)).then(|| {
        "from 4.0 on, queues that a policy mirrors have only one copy: their clients have to declare quorum queues \
         before"
            .to_owned()
    });
    let denied = |version| rabbitmq_has("transient-queues-denied", version);
    let transient = (denied(new) && !denied(old)).then(|| {
        format!(
            "{new} does not start while a queue exists that is neither durable nor exclusive, unless \
             `deprecated_features.permit.transient_nonexcl_queues` is true"
        )
    });
    let said: Vec<String> = way(rabbitmq_stops(old, new)).into_iter().chain(mirrors).chain(transient).collect();
    (!said.is_empty()).then(|| said.join("; "))
}

/// The same for brokers that run as packages: a distribution has none of the releases in between.
pub(super) fn packaged(old: Version, new: Version) -> Option<String> {
    if rabbitmq_stops(old, new).is_some_and(|stops| !stops.is_empty()) {
        return Some(format!("not possible with packages: {new} cannot read the data of {old}"));
    }
    rabbitmq(old, new)
}

pub(super) fn way(stops: Option<Vec<impl ToString>>) -> Option<String> {
    let stops: Vec<String> = stops.into_iter().flatten().map(|stop| stop.to_string()).collect();
    (!stops.is_empty()).then(|| format!("not possible in one step: upgrade first to {}", stops.join(", then to ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sources of 4.3.0 to 4.3.5 deny such queues, and `is_feature_used` keeps a broker from booting while one exists.
    #[test]
    fn an_upgrade_to_a_release_that_denies_transient_queues_says_so() {
        let said = |old, new| rabbitmq(Version::parse(old).unwrap(), Version::parse(new).unwrap());
        assert!(said("4.2.9", "4.3.5").is_some_and(|said| said.contains("transient_nonexcl_queues")));
        assert_eq!(said("4.2.9", "4.3.6"), None);
        assert_eq!(said("4.3.0", "4.3.5"), None);
    }
}
