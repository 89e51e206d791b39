//! Queues: their copies, and the data at risk.

use super::{CLUSTER, answer, entry, written};

/// What can be lost depends on the kind of the queue.
#[test]
fn losses_follow_the_copies_of_queues() {
    let asked = |version: &str, queue: &str, failures: usize| {
        let text = CLUSTER.replace("VERSION", version).replace("QUEUE", queue);
        let proof = answer(&written(&text), failures, None);
        let amqp = entry(&proof, "lb/entry");
        (amqp.survives(failures), amqp.losses.iter().map(|loss| loss.what.clone()).collect::<Vec<_>>())
    };
    assert_eq!(asked("4.3.6", r#"queue "orders""#, 1), (Some(1), Vec::new()), "a quorum queue");
    let (_, lost) = asked("4.3.6", r#"queue "orders""#, 2);
    assert!(lost.iter().any(|what| what.contains("orders")), "two of three replicas: {lost:?}");
    let (survives, lost) = asked("4.3.6", r#"queue "orders" type="classic""#, 1);
    assert_eq!(survives, Some(0), "its broker is the only one that has it");
    assert!(lost[0].contains("orders"), "{lost:?}");
    let mirrored = |more: &str| format!(r#"policy "ha" pattern="^" {{ ha-mode "all"; {more} }}; queue "orders""#);
    assert_eq!(asked("3.10.8", &mirrored(r#"ha-sync-mode "automatic""#), 1), (Some(1), Vec::new()));
    let (_, lost) = asked("3.10.8", &mirrored(""), 2);
    assert!(lost.iter().any(|what| what.contains("older than the last restart")), "{lost:?}");
}

/// A queue has the one policy of its vhost that matches it with the highest priority.
#[test]
fn a_queue_has_the_mirrors_of_its_own_policy() {
    let all = |pattern: &str| {
        format!(r##"policy "ha" pattern=#"{pattern}"# {{ ha-mode "all"; ha-sync-mode "automatic"; }}"##)
    };
    let other = |priority: i64| {
        format!(r#"{}; policy "ttl" pattern="^ord" priority={priority} {{ message-ttl 9; }}"#, all("^"))
    };
    for (policies, is_mirrored) in [
        (all("ders$"), true),
        (all(r"^(?!amq\.|tmp\.).*"), true),
        (all(r"^\w+(?<!\.tmp)$"), true),
        (all(r"^\w+(?<!ders)$"), false),
        (all(r"(?i)^(?!ORD)"), false),
        (all("^caf[éè]"), false),
        (all(r"\.ha$"), false),
        (all(r"^(?!ord|tmp\.)"), false),
        (format!(r#"{}; }}; vhost "other" {{ exchange "e""#, all("^")), false),
        (other(-1), true),
        (other(0), false),
        (other(1), false),
        (r#"policy "ha" pattern="^" { ha-mode "nodes"; ha-params "rabbit@mq1"; }"#.to_owned(), false),
        (r#"policy "ha" pattern="^" { ha-mode "nodes"; ha-params "rabbit@mq1" "rabbit@mq2"; }"#.to_owned(), true),
    ] {
        let text = CLUSTER.replace("VERSION", "3.10.8").replace("QUEUE", &format!("{policies}; queue \"orders\""));
        let proof = answer(&written(&text), 1, None);
        let amqp = entry(&proof, "lb/entry");
        assert_eq!(amqp.survives(1), Some(usize::from(is_mirrored)), "{policies}");
        assert_eq!(amqp.losses.iter().any(|loss| loss.what.contains("orders")), !is_mirrored, "{policies}");
    }
}
