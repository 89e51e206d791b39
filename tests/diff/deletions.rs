//! What leaves a topology leaves the cluster, and data only with consent. The lab's `changes` runs these commands.

use serde_json::Value;

use super::schema::Form;
use crate::common::site::{Site, tree};

const SRM: &str = include_str!("../../examples/srm/topo.kdl");
const PACKAGES: &str = include_str!("../data/lab/packages.kdl");

/// The example with one definition of each kind.
fn declared() -> String {
    SRM.replace("    vhost \"/\"", &format!("{}    vhost \"/\"", include_str!("../data/lab/definitions.txt")))
}

fn without(text: &str, mark: &str) -> String {
    assert!(text.contains(mark), "{mark}");
    text.split_inclusive('\n').filter(|line| !line.contains(mark)).collect()
}

/// A site that was built from `old`, and has `new` as its topology.
fn edited(old: &str, new: &str) -> Site {
    let site = Site::of(old);
    build(&site);
    site.write("topo.kdl", new);
    site
}

fn build(site: &Site) -> String {
    let said = site.run(&["build", "--force"]);
    assert_eq!(said.code, Some(0), "{said:?}");
    said.out
}

fn plan(old: &str, new: &str) -> Value {
    Form::read().holds("plan", &edited(old, new).run(&["diff", "--format", "json"]).out)
}

/// One field of all steps of a list, with lists flattened.
fn all<'a>(plan: &'a Value, list: &str, field: &str) -> Vec<&'a str> {
    let values = plan[list].as_array().into_iter().flatten().map(|step| &step[field]);
    let values = values.flat_map(|value| value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice));
    values.map(|value| value.as_str().unwrap()).collect()
}

#[test]
fn every_kind_is_deleted_after_the_import() {
    let plan = plan(&declared(), &without(&declared(), "// revoked"));
    let steps = all(&plan, "steps", "what");
    assert_eq!(steps[..4], ["reload mq3", "reload mq2", "reload mq4", "import the definitions"]);
    let rest = "in mq, delete the users 'leaves', 'shovel-mq-out', delete the permissions of 'loses' in 'gone', 'loses' in \
                'kept', close the connections of 'loses' in 'gone', 'loses' in 'kept', delete the policy 'it'\\''s \
                \"$(odd)\" {{ 订单 }}' in 'kept', delete the bindings from 'brief' to 'jobs' in 'kept', from 'events' to \
                'jobs' in 'kept', delete the binding from 'amq.topic' to 'events' in 'kept', delete the exchange '-old' \
                in 'kept'";
    let links = "in mq, delete the shovel 'out' in 'kept', delete the upstream 'in' in 'kept'";
    // `brief` is deleted with its last binding.
    assert_eq!(steps[4..], [links, rest, "import the definitions"]);
    let odd = r#"<<"it\x27s \x22\x24\x28odd\x29\x22 \x7B\x7B \xE8\xAE\xA2\xE5\x8D\x95 \x7D\x7D">>"#;
    assert!(all(&plan, "steps", "commands").concat().contains(odd));
    assert_eq!(all(&plan, "destructive_steps", "id"), ["queue/mq/kept/old", "vhost/mq/gone"]);
}

#[test]
fn what_destroys_data_is_never_among_the_commands_to_run() {
    let new = without(&without(&declared(), "// revoked"), "node \"mq4\"").replace("length 100;", "length 5;");
    let destroys = |line: &&str| ["amqqueue:delete", "vhost:delete", "volume rm"].iter().any(|of| line.contains(of));
    let plan = plan(&declared(), &new);
    let count = |list| all(&plan, list, "commands").into_iter().filter(destroys).count();
    assert_eq!((count("steps"), count("destructive_steps")), (0, 4));
    assert!(all(&plan, "destructive_steps", "commands")[1].contains("import_definitions"));
    let site = edited(&declared(), &new);
    for text in [site.run(&["diff"]).out, site.run(&["diff", "--format", "markdown"]).out, build(&site)] {
        let starts: Vec<&str> = text.lines().filter(destroys).map(|line| &line.trim_start()[..2]).collect();
        assert_eq!(starts, ["# "; 4], "{text}");
    }
    assert!(site.run(&["diff"]).out.contains("not with the running cluster"));
}

#[test]
fn connections_are_closed_only_if_access_shrinks() {
    let narrow = SRM.replace("read=\".*\"", "read=\"^a\"");
    let closes =
        |old: &str, new: &str| all(&plan(old, new), "steps", "commands").concat().contains("close_connections");
    assert!(closes(SRM, &narrow) && !closes(&narrow, SRM));
    assert!(closes(SRM, &SRM.replace("password=\"srm-mq\"", "password=\"stats\"")));
    assert!(closes(&SRM.replace("administrator", "impersonator"), SRM));
    assert!(!closes(SRM, &SRM.replace("administrator", "monitoring")));
}

#[test]
fn a_renamed_cluster_deletes_too_and_after_its_restarts() {
    let new = without(SRM, "policy \"ha\"").replace("rabbitmq \"mq\"", "rabbitmq \"bus\" heartbeat=\"20s\"");
    let plan = plan(SRM, &new.replace("mq/amqp", "bus/amqp"));
    let steps = all(&plan, "steps", "what");
    assert_eq!(steps[2..4], ["restart mq4", "import the definitions"]);
    assert_eq!(steps.last(), Some(&"in bus, delete the policy 'ha' in '/'"));
}

#[test]
fn a_new_cluster_at_the_old_addresses_is_awaited_as_a_whole() {
    let plan = plan(SRM, &SRM.replace("node \"mq", "node \"new"));
    let waits = plan["steps"].as_array().unwrap().iter().map(|step| step["healthy"].to_string().matches("new").count());
    assert_eq!(waits.max(), Some(3));
    let outages = plan["outages"].to_string();
    assert!(outages.contains("`mq` starts with an empty disk") && !outages.contains("`mq` stays up"), "{outages}");
}

#[test]
fn a_broker_with_the_only_copy_of_messages_is_not_forgotten() {
    let old = declared().replace(r#""old" type="quorum""#, r#""old" type="classic""#);
    for new in [without(&old, "node \"mq4\""), old.replace("node \"mq4\"", "node \"mq6\" was=\"mq4\"")] {
        let plan = plan(&old, &new);
        let commands = all(&plan, "steps", "commands");
        let order = ["Only this broker", "shrink", "docker stop srm-mq4", "forget_cluster_node", "import_definitions"];
        let places = order.map(|part| commands.iter().position(|command| command.contains(part)).expect(part));
        assert!(places.is_sorted(), "{commands:#?}");
    }
}

#[test]
fn delayed_messages_need_consent_on_every_target() {
    let exchange = r#"exchange "later" type="x-delayed-message" { x-delayed-type "direct"; }"#;
    let old =
        include_str!("../../examples/quorum/topo.kdl").replacen("policy \"", &format!("{exchange}\npolicy \""), 1);
    for target in ["docker", "kubernetes"] {
        for edit in ["", "exchange \"later\""] {
            let site = Site::of(&old);
            assert_eq!(site.run(&["build", "--force", "--target", target, "-o", "out"]).code, Some(0));
            site.edit(exchange, edit);
            let plan = Form::read().holds("plan", &site.run(&["diff", "--format", "json"]).out);
            assert!(!plan["steps"].to_string().contains("later"), "{plan:#}");
            assert!(all(&plan, "destructive_steps", "id")[0].ends_with("/later"), "{plan:#}");
        }
    }
}

#[test]
fn a_shovel_cannot_create_a_declared_queue_with_another_type() {
    let site = Site::of(&without(&declared(), "policy \"ha\""));
    for key in [r#""src-queue-args": {"x-queue-type": "quorum"}"#, r#""src-predeclared": true"#] {
        build(&site);
        let definitions = site.read("out/vm/mq2/definitions.json");
        // The topology does not declare its destination.
        assert!(definitions.contains(key) && !definitions.contains(&key.replace("src", "dest")), "{key}");
        site.write("topo.kdl", &site.read("topo.kdl").replace("3.10.8", "4.3.6"));
    }
}

#[test]
fn packages_delete_without_docker() {
    let plan = plan(PACKAGES, &PACKAGES.replace("user \"app\"", "user \"other\""));
    let last = all(&plan, "steps", "commands").pop().unwrap();
    assert!(last.starts_with("rabbitmqctl eval") && last.contains("delete_user"), "{last}");
}

#[test]
fn data_of_a_removed_member_are_offered_for_deletion_and_never_used_again() {
    for (text, node, id, place) in [
        (SRM, "mq4", "volume/vm/srm-mq4-data", "srm-mq4-data"),
        (SRM, "c3", "volume/web/srm-c3-data", "srm-c3-data"),
        (PACKAGES, "mq3", "data/m3/mq3", "/var/lib/rabbitmq/mnesia/rabbit@mq3"),
    ] {
        let fewer = without(text, &format!("node \"{node}\""));
        assert_eq!(all(&plan(text, &fewer), "destructive_steps", "id"), [id]);
        let back = plan(&fewer, text);
        let first = all(&back, "steps", "commands")[0];
        assert!(first.contains(&format!("{place}; then ")) && first.ends_with("false; fi"), "{first}");
    }
}

#[test]
fn a_removed_container_keeps_its_files_until_the_first_change_after_its_steps() {
    for (node, folder) in [("mq4", "out/vm/mq4"), ("lb2", "out/vm/lb2"), ("c3", "out/web/c3")] {
        let fewer = without(SRM, &format!("node \"{node}\""));
        let site = edited(SRM, &fewer);
        let files = tree(&site.path(folder));
        assert!(build(&site).contains("kept for removed containers"));
        // Neither a repair nor a check takes them for leftovers.
        std::fs::remove_file(site.path("out/vm/README.txt")).unwrap();
        assert!(!build(&site).contains("not written by hacc"));
        assert_eq!([&["build", "--check", "--force"][..], &["diff"]].map(|of| site.run(of).code), [Some(0); 2]);
        assert_eq!(tree(&site.path(folder)), files);
        // It can come back with other files.
        site.write("topo.kdl", &SRM.replace("cookie=\"cookie\"", "cookie=\"cookie\" heartbeat=\"20s\""));
        assert!(!build(&site).contains("by hand"));
        site.write("topo.kdl", &fewer);
        build(&site);
        site.edit("every=\"5s\"", "every=\"4s\"");
        build(&site);
        assert!(site.path(folder).exists());
        std::fs::remove_file(site.path("out/STEPS.txt")).unwrap();
        assert_eq!(site.run(&["build", "--check", "--force"]).code, Some(0));
        site.edit("every=\"4s\"", "every=\"3s\"");
        build(&site);
        assert!(!site.path(folder).exists());
    }
}
