//! The whole output of each format.

use hacc::system::Form;

use crate::common::folder::{CLEAN, Folder, SECRET};

fn whole(format: &str) -> String {
    let said = Folder::shop().lint(&["topo.kdl", "--format", format]);
    assert_eq!(said.code, Some(1));
    assert_eq!(said.err, "");
    let out = said.out;
    assert!(!out.contains(SECRET) && !out.contains("correct-h"), "{out}");
    assert!(!out.contains('\u{1b}'), "no colour in a pipe");
    out
}

#[test]
fn text() {
    insta::assert_snapshot!(whole("text"));
}

#[test]
fn json() {
    insta::assert_snapshot!(whole("json"));
}

#[test]
fn sarif() {
    let out = whole("sarif").replace(concat!('"', env!("CARGO_PKG_VERSION"), '"'), "\"VERSION\"");
    // The pages are in other snapshots.
    let mut log: serde_json::Value = serde_json::from_str(&out).unwrap();
    for rule in log["runs"][0]["tool"]["driver"]["rules"].as_array_mut().unwrap() {
        let name = rule["id"].as_str().unwrap().to_owned();
        let page = hacc::lint::rule(&name).unwrap();
        assert_eq!(rule["help"]["markdown"], page.page);
        assert_eq!(rule["help"]["text"], hacc::report::explain(page));
        rule["help"] = "the page".into();
    }
    let tool = log["runs"][0]["tool"].take();
    insta::assert_snapshot!("sarif_tool", format!("{tool:#}"));
    let results = log["runs"][0]["results"].take();
    insta::assert_snapshot!("sarif_results", format!("{results:#}"));
    insta::assert_snapshot!(format!("{log:#}"));
}

#[test]
fn github() {
    insta::assert_snapshot!(whole("github"));
}

#[test]
fn gitlab() {
    insta::assert_snapshot!(whole("gitlab"));
}

/// A few rules, so that a new one does not change the snapshot.
const SOME: &str = "vrid-mismatch,vrid-duplicate,public-subnet,secret-literal";

#[test]
fn junit() {
    insta::assert_snapshot!(Folder::shop().lint(&["topo.kdl", "--format", "junit", "--select", SOME]).out);
    let broken =
        Folder::new(&[("wrong.kdl", crate::common::folder::WRONG), ("warns.kdl", crate::common::folder::WARNS)]);
    let said = broken.lint(&["wrong.kdl", "warns.kdl", "nothing.kdl", "--format", "junit", "--select", SOME]);
    assert_eq!(said.code, Some(2));
    insta::assert_snapshot!(said.out);
}

/// A rule that cannot run passes no test.
#[test]
fn tests_are_the_rules_that_ran() {
    let folder =
        Folder::new(&[("clean.kdl", CLEAN), ("lb/haproxy.cfg", "listen a\n    bind :80\n    server b 10.0.0.1:80\n")]);
    let names = |arguments: &[&str]| -> Vec<String> {
        let out = folder.lint(&[arguments, &["--format", "junit"]].concat()).out;
        let tests = out.split("<testcase classname=\"hacc\" name=\"").skip(1);
        tests.map(|test| test.split('"').next().unwrap().to_owned()).collect()
    };
    let (topology, files) = (names(&["clean.kdl"]), names(&["lb"]));
    let has = |names: &[String], form: Form| {
        let rules = hacc::lint::rules::all();
        rules.iter().all(|rule| names.iter().any(|name| name == rule.name) == rule.check.is_for(form))
    };
    assert!(has(&topology, Form::Topology) && has(&files, Form::Files));
    assert_ne!(topology, files);
    assert_eq!(names(&["clean.kdl", "lb"]).len(), hacc::lint::rules::all().len());
    assert_eq!(
        names(&["clean.kdl", "--select", "vrid-*", "--ignore", "vrid-mismatch"])
            .iter()
            .find(|name| !name.starts_with("vrid-") || *name == "vrid-mismatch"),
        None
    );
    let errors = names(&["clean.kdl", "--level", "error"]);
    assert!(!errors.is_empty() && errors.len() < topology.len());
}

#[test]
fn a_secret_is_covered_where_the_topology_cannot_be_read_too() {
    for broken in [
        "secret \"stats\" literal=\"correct-horse-battery\" ??",
        "secret \"stats\" litteral=\"correct-horse-battery\"\n{",
    ] {
        let folder = Folder::new(&[("topo.kdl", broken)]);
        for format in ["text", "json", "sarif", "github", "gitlab", "junit"] {
            let said = folder.lint(&["topo.kdl", "--format", format]);
            assert_eq!(said.code, Some(2));
            assert!(!format!("{}{}", said.out, said.err).contains("correct-h"), "{format}: {said:?}");
        }
    }
}

/// Columns count Unicode scalar values, as `columnKind` says: not bytes, not UTF-16.
#[test]
fn columns_of_sarif_are_those_of_its_column_kind() {
    let said = Folder::shop().lint(&["topo.kdl", "--format", "sarif", "--select", "public-subnet"]);
    let log: serde_json::Value = serde_json::from_str(&said.out).unwrap();
    let run = &log["runs"][0];
    assert_eq!(run["columnKind"], "unicodeCodePoints");
    let line = crate::common::folder::BROKERS.lines().next().unwrap();
    let region = &run["results"][0]["locations"][0]["physicalLocation"]["region"];
    let number = |key: &str| usize::try_from(region[key].as_u64().unwrap()).unwrap();
    let marked: String =
        line.chars().skip(number("startColumn") - 1).take(number("endColumn") - number("startColumn")).collect();
    assert_eq!(marked, "\"173.30.7.0/24\"");
}

#[test]
fn fingerprints_stay_while_lines_move_and_tell_findings_apart() {
    let json = |topo: &str, format: &str| -> serde_json::Value {
        let folder = Folder::new(&[("topo.kdl", topo), ("parts/brokers.kdl", crate::common::folder::BROKERS)]);
        serde_json::from_str(&folder.lint(&["topo.kdl", "--format", format]).out).unwrap()
    };
    let text = |value: &serde_json::Value| value.as_str().unwrap().to_owned();
    let sarif = |topo: &str| -> Vec<String> {
        let log = json(topo, "sarif");
        let results = log["runs"][0]["results"].as_array().unwrap();
        results.iter().map(|one| text(&one["partialFingerprints"]["haccFinding/v1"])).collect()
    };
    let gitlab = |topo: &str| -> Vec<String> {
        json(topo, "gitlab").as_array().unwrap().iter().map(|one| text(&one["fingerprint"])).collect()
    };
    for prints in [&sarif as &dyn Fn(&str) -> Vec<String>, &gitlab] {
        let before = prints(crate::common::folder::TOPO);
        assert_eq!(prints(&format!("\n// moved\n\n{}", crate::common::folder::TOPO)), before);
        let mut apart = before.clone();
        apart.sort();
        apart.dedup();
        assert_eq!(apart.len(), before.len());
    }
}

/// Two findings of one rule that say the same of two places.
#[test]
fn findings_alike_have_fingerprints_of_their_own() {
    let twice = "topology \"t\"\nsecret \"a\" literal=\"x\"\nhost \"a\" address=\"10.0.0.1\"\n\
        network \"n\" on=\"a\" subnet=\"10.1.0.0/24\"\nhaproxy \"lb\" version=\"2.6.12\" on=\"a\" {\n attach \"n\"\n \
        node \"x\"\n node \"y\"\n vip \"v\" \"10.1.0.100\" { member \"x\" vrid=0; member \"y\" vrid=0; }\n}\n";
    let said =
        Folder::new(&[("topo.kdl", twice)]).lint(&["topo.kdl", "--format", "sarif", "--select", "vrid-out-of-range"]);
    let log: serde_json::Value = serde_json::from_str(&said.out).unwrap();
    let results = log["runs"][0]["results"].as_array().unwrap();
    assert_eq!(results.len(), 2, "{}", said.out);
    assert_ne!(results[0]["partialFingerprints"], results[1]["partialFingerprints"]);
}

/// 250 warnings, and behind them one error: a proxy that cannot reach what it forwards to.
fn one_error_behind_many_warnings() -> Folder {
    let many = (0..250).map(|n| format!("network \"n{n}\" on=\"a\" subnet=\"8.{}.{}.0/24\"\n", n / 200, n % 200));
    let many = many.collect::<Vec<_>>().concat();
    let topology = format!(
        "topology \"t\"\nhost \"a\" address=\"10.0.0.1\"\nhost \"b\" address=\"10.0.0.2\"\nsecret \"c\" generate=20\n{many}\
         network \"x\" on=\"a\" subnet=\"10.1.0.0/24\"\nnetwork \"y\" on=\"b\" subnet=\"10.2.0.0/24\"\n\
         rabbitmq \"mq\" version=\"4.1.4\" on=\"a\" cookie=\"c\" {{ attach \"x\"; node \"mq1\"; }}\n\
         nginx \"edge\" version=\"1.28.0\" on=\"b\" {{ attach \"y\"; stream \"s\" port=1 to=\"mq/amqp\"; }}\n"
    );
    Folder::new(&[("topo.kdl", &topology)])
}

#[test]
fn the_most_severe_is_shown_however_many_others_there_are() {
    let folder = one_error_behind_many_warnings();
    for command in ["lint", "build"] {
        let said = folder.run(&[command, "topo.kdl"]);
        let text = format!("{}{}", said.out, said.err);
        assert_eq!(said.code, Some(1), "{text}");
        let levels: Vec<&str> = text.lines().filter_map(|line| line.split_once('[').map(|(level, _)| level)).collect();
        let first = levels.iter().position(|level| *level == "error").expect("the error is shown");
        let warning = levels.iter().position(|level| *level == "warning").unwrap();
        assert!(first < warning, "{command}: {levels:?}");
        let left_out = text.lines().find(|line| line.starts_with("not shown: ")).expect("what is left out is counted");
        assert!(!left_out.contains("error") && left_out.contains(" warnings"), "{left_out}");
        assert!(left_out.contains("--format json` lists all"), "{left_out}");
    }
}

#[test]
fn annotations_begin_with_the_most_severe_and_those_that_github_drops_are_counted() {
    let out = one_error_behind_many_warnings().lint(&["topo.kdl", "--format", "github"]).out;
    assert!(out.starts_with("::error "), "{out:.200}");
    let levels: Vec<&str> = out.lines().filter_map(|line| line.strip_prefix("::")?.split(' ').next()).collect();
    assert!(levels.is_sorted_by_key(|level| ["error", "warning", "notice"].iter().position(|one| one == level)));
    let warnings = levels.iter().filter(|level| **level == "warning").count();
    let told = out.lines().find(|line| line.starts_with("hacc: GitHub shows 10 ")).unwrap();
    assert!(told.contains(&format!("{} warnings", warnings - 10)) && !told.contains("error"), "{told}");
    assert!(!Folder::shop().lint(&["topo.kdl", "--format", "github"]).out.contains("GitHub shows"));
}

/// What two topologies include is wrong once.
#[test]
fn one_mistake_in_a_shared_file_is_told_once() {
    let topology = "include \"part.kdl\"\ntopology \"t\"\n";
    let folder =
        Folder::new(&[("a.kdl", topology), ("b.kdl", topology), ("part.kdl", "host \"a\" adress=\"10.0.0.1\"\n")]);
    let said = folder.lint(&["a.kdl", "b.kdl", "--format", "json"]);
    let json: serde_json::Value = serde_json::from_str(&said.out).unwrap();
    assert_eq!(json["diagnostics"].as_array().unwrap().len(), 1, "{}", said.out);
    assert_eq!(json["summary"]["errors"], 1);
}

#[test]
fn what_is_allowed_can_be_left_out() {
    let folder = Folder::shop();
    let log = |flags: &[&str]| -> serde_json::Value {
        let said = folder.lint(&[&["topo.kdl", "--format", "sarif"], flags].concat());
        serde_json::from_str(&said.out).unwrap()
    };
    let suppressed = |log: &serde_json::Value| {
        let results = log["runs"][0]["results"].as_array().unwrap();
        (results.len(), results.iter().filter(|one| !one["suppressions"].as_array().unwrap().is_empty()).count())
    };
    let (all, allowed) = suppressed(&log(&[]));
    assert!(allowed > 0 && all > allowed);
    assert_eq!(suppressed(&log(&["--no-allowed"])), (all - allowed, 0));
    let json = folder.lint(&["topo.kdl", "--format", "json", "--no-allowed"]).out;
    let json: serde_json::Value = serde_json::from_str(&json).unwrap();
    assert_eq!(json["allowed"], serde_json::json!([]));
    assert_eq!(json["summary"]["allowed"], allowed, "they are counted all the same");
}
