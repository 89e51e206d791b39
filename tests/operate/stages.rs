//! `hacc apply` passes through the stages of a variable. The lab does it with MongoDB, Galera and Consul.

use super::hosts::Hosts;

const PIECE: &str = r#"piece "a database" {
    parameter "mode" default="" doc="What the members speak."
    parameter "stage" doc="The same, on the way."
}
service "db" image="shop/db:1.0" needs=2 {
    node "db1" on="a"
    node "db2" on="b"
    node "db3" on="c"
    env "MODE" "{{= stage or mode }}" change="together" stages="accept send require"
    health "dbctl ping"
}
"#;

fn started(piece: &str) -> Hosts {
    let hosts = Hosts::new();
    let topology = hosts.0.read("topo.kdl");
    hosts.0.write("db.kdl", piece);
    hosts
        .0
        .write("topo.kdl", &format!("{}use \"./db.kdl\" name=\"db\"\n", &topology[..topology.find("secret").unwrap()]));
    hosts.run("apply --yes", 0);
    hosts.0.edit("name=\"db\"", "name=\"db\" mode=\"require\"");
    hosts.calls();
    hosts
}

/// The values that the runs give the variable, in their order.
fn values(said: &str) -> Vec<&str> {
    let changes = said.lines().filter(|line| line.contains("variable MODE"));
    changes.map(|line| line.rsplit_once('→').unwrap().1.trim()).collect()
}

#[test]
fn each_stage_is_a_rolling_change_in_both_directions() {
    let hosts = started(PIECE);
    hosts.says("diff", 1, "down together");
    hosts.says("apply --dry-run", 0, "`db`: stage accept, then send, then as written");
    assert_eq!(hosts.calls(), "");
    let said = hosts.run("apply --yes", 0);
    assert_eq!(values(&said), ["accept", "send", "require"], "{said}");
    assert!(!said.contains("down together") && !hosts.calls().contains("stop"), "{said}");
    hosts.says("apply", 0, "nothing to do: the hosts run generation 4");
    assert!(!hosts.0.read("topo.kdl").contains("stage"));

    hosts.0.edit(" mode=\"require\"", "");
    let said = hosts.run("apply --yes", 0);
    assert_eq!(values(&said)[..2], ["send", "accept"], "{said}");
    assert!(!hosts.calls().contains("stop"));
    hosts.says("apply", 0, "nothing to do: the hosts run generation 7");
}

#[test]
fn a_killed_run_goes_on_with_its_stage() {
    let hosts = started(PIECE);
    hosts.before("up db2", "kill -KILL $HACC_PID");
    assert_eq!(hosts.command("apply --yes").output().unwrap().status.code(), None);
    let said = hosts.run("apply --yes", 0);
    assert!(said.contains("This run continues") && !said.contains("down together"), "{said}");
    hosts.says("apply", 0, "nothing to do: the hosts run generation 4");
}

#[test]
fn a_piece_without_the_parameter_stops_together() {
    let hosts = started(&PIECE.replace("parameter \"stage\"", "parameter \"other\"").replace("stage or", "other or"));
    let said = hosts.run("apply --yes", 0);
    assert!(said.contains("are down together") && !said.contains("STAGES"), "{said}");
}

#[test]
fn a_stage_that_leads_away_from_the_topology_is_left_out() {
    let other = r#"env "OTHER" "{{= stage or '' }}" change="together" stages="accept send require""#;
    let hosts = started(&PIECE.replace("    health", &format!("    {other}\n    health")));
    assert_eq!(values(&hosts.run("apply --yes", 0)), ["accept", "require"]);
}
