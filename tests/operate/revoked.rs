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

#[test]
fn rights_and_sources_return_only_with_consent() {
    let hosts = Hosts::new();
    let login = r#"    login "wiki" secret="token" access="owner"; attach "lan"; port "sql" 5000"#;
    hosts.0.edit("    volume", &format!("{login}\n    volume"));
    hosts.0.edit(
        "secret \"token\" g",
        "network \"lan\" subnet=\"192.0.2.0/24\"\nadmit \"192.0.2.0/24\" to=\"db/sql\"\nsecret \"token\" g",
    );
    hosts.run("apply --yes", 0);
    hosts.0.edit("\"owner\"", "\"read-only\"");
    hosts.0.edit("0/24\" to", "0/25\" to");
    hosts.run("apply --yes", 0);
    let refused = hosts.run("rollback --yes", 2);
    for part in ["the earlier access of the user `wiki` of `db`", "the connections from 192.0.2.0/24 to `db/sql`"] {
        assert!(refused.contains(part), "{refused}");
    }
    hosts.run("rollback --yes --old-logins", 0);
    hosts.run("rollback --yes --to 2", 0);
}

#[test]
fn so_do_a_secret_under_its_former_name_a_private_file_and_plain_text() {
    let hosts = Hosts::new();
    hosts.0.write("users", "mallory:MadeUp\n");
    hosts.0.edit("    volume", "    files \"users\" private=#true\n    volume");
    hosts.run("apply --yes", 0);
    hosts.0.write("users", "\n");
    hosts.0.write(
        "topo.kdl",
        &hosts.0.read("topo.kdl").replace("\"token\"", "\"new\"").replace("    volume", "    tls\n    volume"),
    );
    hosts.run("apply --yes", 0);
    let refused = hosts.run("rollback --yes", 2);
    for part in ["the earlier value of the secret `token`", "the earlier content of `users`", "plain text at `db`"] {
        assert!(refused.contains(part), "{refused}");
    }
}

#[test]
fn so_does_a_password_that_is_written_in_the_topology() {
    let hosts = Hosts::new();
    hosts.0.edit("    volume", "    env \"API_TOKEN\" \"MadeUp1x9Qz\"; env \"LEVEL\" \"one\"\n    volume");
    hosts.run("apply --yes --force", 0);
    hosts.0.edit("\"one\"", "\"two\"");
    hosts.run("apply --yes --force", 0);
    hosts.run("rollback --yes", 0);
    hosts.0.edit("MadeUp1x9Qz", "MadeUp2y8Rw");
    hosts.run("apply --yes --force", 0);
    let refused = hosts.run("rollback --yes", 2);
    assert!(
        refused.contains("an earlier password in `a/docker-compose.yml`") && !refused.contains("MadeUp"),
        "{refused}"
    );
}
