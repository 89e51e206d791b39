//! What was revoked stays revoked.

use super::hosts::Hosts;

#[test]
fn a_rollback_brings_a_replaced_password_back_only_with_consent() {
    let hosts = Hosts::installed();
    let first = hosts.0.read("a/hacc/shop/a/db1/environment");
    hosts.run("secret rotate token", 0);
    hosts.run("apply --yes", 0);
    hosts.calls();
    hosts.says("rollback --yes", 2, "the earlier value of the secret `token`");
    assert_eq!(hosts.calls(), "");
    hosts.run("rollback --yes --old-logins", 0);
    assert_eq!(hosts.0.read("a/hacc/shop/a/db1/environment"), first);
}
