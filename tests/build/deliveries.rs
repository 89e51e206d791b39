//! A quorum queue drops no message after some deliveries, unless the topology says so.

use serde_json::{Value, json};

use crate::common::site::Site;

/// The definition of the policy that RabbitMQ applies to a quorum queue whose name all patterns match.
fn applied(version: &str, policy: &str) -> Value {
    let site = Site::of(&format!(
        r#"topology "shop"
host "vm" address="192.168.10.10"
secret "cookie" generate=32
rabbitmq "mq" version="{version}" cookie="cookie" {{ node "mq1"; vhost "/" {{ queue "orders" type="quorum"; {policy} }}; }}
"#
    ));
    let definitions: Value = serde_json::from_str(&site.build()["vm/mq1/definitions.json"].text).unwrap();
    let policies = definitions["policies"].as_array().into_iter().flatten();
    policies.max_by_key(|of| of["priority"].as_i64()).map_or(Value::Null, |of| of["definition"].clone())
}

#[test]
fn the_limit_is_lifted_also_under_a_policy_of_the_user() {
    let own = |key: &str| format!(r#"policy "own" pattern="^orders" priority=7 {{ {key}; }};"#);
    for (version, policy, expected) in [
        ("4.3.6", String::new(), json!({"delivery-limit": -1})),
        ("4.0.5", String::new(), json!({"delivery-limit": i32::MAX})),
        ("3.13.7", String::new(), Value::Null),
        ("4.3.6", own("max-length-bytes 9000"), json!({"max-length-bytes": 9000, "delivery-limit": -1})),
        ("4.3.6", own("delivery-limit 5"), json!({"delivery-limit": 5})),
    ] {
        assert_eq!(applied(version, &policy), expected, "{version} {policy}");
    }
}
