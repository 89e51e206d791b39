//! The tokens of Consul, and the order in which they change. `tests/lab/consul-acl` tries their rights.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::common::site::Site;

const OPEN: &str = include_str!("../data/lab/consul-acl.kdl");

fn enable(site: &Site) {
    site.edit("encrypt=\"gossip\"", "encrypt=\"gossip\" acl=\"first\"");
}

fn protected() -> Site {
    let site = Site::of(OPEN);
    enable(&site);
    site
}

/// The ids of the steps from the output folder to the topology.
fn steps(site: &Site) -> String {
    let diff: Value = serde_json::from_str(&site.run(&["diff", "--format", "json"]).out).unwrap();
    diff["steps"].as_array().unwrap().iter().map(|step| step["id"].as_str().unwrap()).collect::<Vec<_>>().join(" ")
}

#[test]
fn each_token_is_only_in_private_files_of_its_holder_and_the_servers() {
    let site = protected();
    site.edit("follow=\"dns\"", "follow=\"upsync\"");
    site.edit("version=\"1.30.6\"", "version=\"1.30.6\" image=\"lab/nginx-upsync:1.30.6\"");
    let tree = site.build();
    let wanted: Value = serde_json::from_str(&tree["vm/kv1/acl.json"].text).unwrap();
    let holders = |token: &Value| {
        let files = tree.iter().filter(|(_, file)| file.text.contains(token.as_str().unwrap()));
        assert!(files.clone().all(|(_, file)| file.mode == 0o600));
        files.map(|(path, _)| path.as_str()).filter(|path| !path.ends_with("/acl.json")).collect::<Vec<_>>().join(" ")
    };
    assert_eq!(holders(&wanted["management"]), "vm/kv1/consul.json vm/kv2/consul.json vm/kv3/consul.json");
    let tokens = wanted["tokens"].as_array().unwrap();
    let found: BTreeSet<String> = tokens.iter().map(|token| holders(&token["secret"])).collect();
    let expected = [
        "",
        "prometheus.d/kv.token",
        "vm/edge1/nginx.conf",
        "vm/kv1/consul.json",
        "vm/kv1/consul.json vm/kv2/consul.json vm/kv3/consul.json",
        "vm/kv2/consul.json",
        "vm/kv3/consul.json",
        "vm/web1-register/environment",
        "vm/web2-register/environment",
    ];
    assert_eq!(Vec::from_iter(found), expected);

    site.edit("acl=\"first\"", "acl=\"second\"");
    let diff = site.run(&["diff", "--files"]).out;
    assert!(diff.contains("secret:second"), "{diff}");
    assert!(tokens.iter().all(|token| !diff.contains(token["secret"].as_str().unwrap())));
}

#[test]
fn tokens_exist_before_they_are_needed_and_end_afterwards() {
    let site = Site::of(OPEN);
    site.build();
    enable(&site);
    let registers = "restart/web/web1-register restart/web/web2-register";
    assert_eq!(steps(&site), format!("{registers} stop/kv/@vm start/kv/@vm revoke-tokens/kv/kv1"));
    site.build();
    site.edit("acl=\"first\"", "acl=\"second\"");
    let servers = "restart/kv/kv1 restart/kv/kv2 restart/kv/kv3";
    assert_eq!(steps(&site), format!("grant-tokens/kv/kv1 {servers} {registers} revoke-tokens/kv/kv1"));
    site.build();
    site.edit("    register \"kv\"", "    instance \"web3\" port=9000\n    register \"kv\"");
    let added = steps(&site);
    assert!(added.starts_with("reload/kv/kv1 reload/kv/kv2 reload/kv/kv3 start/web/@vm"), "{added}");
    site.build();
    site.edit(" acl=\"second\"", "");
    assert!(steps(&site).starts_with("stop/kv/@vm start/kv/@vm restart/web/web1-register"));
}

#[test]
fn a_server_does_not_join_while_acls_are_turned_on() {
    let site = Site::of(OPEN);
    site.build();
    enable(&site);
    site.edit("    node \"kv3\"", "    node \"kv4\"\n    node \"kv5\"\n    node \"kv3\"");
    assert_eq!(steps(&site), "");
    assert!(site.run(&["diff"]).out.contains("`kv4` cannot join servers that get acl="));
}

#[test]
fn the_release_and_the_templates_have_to_take_tokens() {
    let site = protected();
    assert!(site.build()["vm/kv1/consul.json"].text.contains(" \"master\": "));
    let site = protected();
    site.edit("1.8.7", "1.11.0");
    assert!(site.build()["vm/kv1/consul.json"].text.contains(" \"initial_management\": "));
    let site = protected();
    site.edit("1.8.7", "1.4.5");
    site.refuses("cannot set up ACLs in Consul 1.4.5");

    let site = protected();
    site.edit("monitoring", "templates \"templates\"");
    std::fs::create_dir_all(site.path("templates/consul")).unwrap();
    site.write("templates/consul/consul.json.j2", "{\"server\": true}\n");
    site.refuses("`consul/consul.json` has no place for this setting");
}
