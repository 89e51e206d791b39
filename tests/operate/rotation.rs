//! `hacc apply` keeps the clients on a second login while a password changes. The lab does it with all five programs.

use super::hosts::Hosts;

const CLIENT: &str = r#"application "web" image="shop/web:1.0" {
    instance "web1" on="a"; instance "web2" on="b"
    env "DB_USER" "app"; env "DB_NAME" "app"; env "DB_PASSWORD" secret="token"
    env "URL" to="db/sql" as="db://app:${secret:token}@{addresses}/app"
    health "webctl ping"
}
service "db" start="dbd" hide-secrets=#true"#;

const SERVER: &str = r#"env "TOKEN" secret="token" change="live"
    port "sql" 7000
    configure "dbctl users"
    login "app" secret="token" second="user""#;

fn started() -> (Hosts, String) {
    let hosts = Hosts::new();
    hosts.0.edit("env \"TOKEN\" secret=\"token\"", SERVER);
    hosts.0.edit("service \"db\"", CLIENT);
    hosts.0.edit("secret \"token\" gen", "network \"lan\" subnet=\"192.0.2.0/24\"\nsecret \"token\" gen");
    for check in ["health \"webctl", "health \"dbctl"] {
        hosts.0.edit(check, &format!("attach \"lan\"; {check}"));
    }
    hosts.run("apply --yes", 0);
    let old = hosts.run("secret get token", 0).trim().to_owned();
    hosts.run("secret rotate token", 0);
    hosts.calls();
    (hosts, old)
}

/// A file of a node on host a, with names in place of the passwords.
fn file(hosts: &Hosts, path: &str, old: &str) -> String {
    let new = hosts.run("secret get token", 0);
    hosts.0.read(&format!("a/hacc/shop/a/{path}")).replace(old, "OLD").replace(new.trim(), "NEW")
}

#[test]
fn clients_move_to_a_second_login_and_back_and_no_server_restarts() {
    let (hosts, old) = started();
    hosts.says("diff", 1, "avoids that with a `second-login`");
    let store = hosts.0.read("topo.secrets");
    // Killed at the first step of the second stage.
    hosts.before("up web2", r#"printf '%s\n' '[ "$1" != "up web1" ] || { rm "$MOCK/hook"; cp -r "$MOCK/first" "$MOCK/a/hacc/shop/a/first"; kill -KILL $HACC_PID; }' >hook
        mkdir first; cp -r a/hacc/shop/a/db1 a/hacc/shop/a/web1 a/hacc/shop/a/docker-compose.yml first"#);
    assert_eq!(hosts.command("apply --yes").output().unwrap().status.code(), None);
    let (client, compose) =
        (file(&hosts, "first/web1/environment", &old), file(&hosts, "first/docker-compose.yml", &old));
    assert!(client.contains("DB_PASSWORD=NEW") && client.contains("db://app.hacc-next:NEW@"), "{client}");
    let names =
        Vec::from_iter(compose.lines().filter(|line| line.contains("DB_")).map(|line| line.trim().replace('"', "")));
    assert_eq!(names, ["DB_USER: app.hacc-next", "DB_NAME: app"]);
    assert!(file(&hosts, "first/db1/environment", &old).contains("TOKEN=OLD"));
    assert!(
        file(&hosts, "first/db1/configuration", &old).contains("HACC_SECOND_1=app\nexport HACC_SECOND_1_PASSWORD=NEW")
    );

    let said = hosts.run("apply --yes", 0);
    assert!(!said.contains("cannot log in") && !said.contains(&old), "{said}");
    assert!(!hosts.calls().contains("up db"));
    assert!(file(&hosts, "web1/environment", &old).contains("db://app:NEW@"));
    assert!(file(&hosts, "db1/environment", &old).contains("TOKEN=NEW"));
    assert!(!file(&hosts, "db1/configuration", &old).contains("SECOND"));
    assert_eq!(hosts.0.read("topo.secrets"), store);
    hosts.says("apply", 0, "nothing to do: the hosts run generation 4");
}

#[test]
fn a_client_whose_user_is_unknown_is_announced() {
    let (hosts, _) = started();
    hosts.0.edit("env \"DB_USER\" \"app\"; ", "");
    let said = hosts.run("apply --dry-run", 0);
    assert!(
        !said.contains("STAGES") && said.contains("`web` cannot log in") && said.contains("declare a second user"),
        "{said}"
    );
}

#[test]
fn a_checkout_with_the_old_password_is_stale() {
    let (hosts, old) = started();
    hosts.run("apply --yes", 0);
    let new = hosts.run("secret get token", 0);
    hosts.0.write("topo.secrets", &hosts.0.read("topo.secrets").replace(new.trim(), &old));
    hosts.calls();
    hosts.says("apply --yes", 2, "stale-checkout");
    assert_eq!(hosts.calls(), "");
}
