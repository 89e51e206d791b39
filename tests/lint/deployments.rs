//! What the deployments of a repository mean for findings, for the first lines of the report and for the rows of a proof.

use hacc::check::{lint_files, lint_mapped};
use hacc::derive::Derived;
use hacc::lint::Confidence;
use hacc::lint::Level::{self, Error, Warning};
use hacc::prove::{Question, prove};
use hacc::readers::folder::Mapping;
use hacc::report::{Clusters, FORMATS, Item, Report, Style, Summary, overview};
use hacc::source::SourceMap;
use hacc::world::Memory;

use crate::common::folder::Folder;

pub type Files<'a> = [(&'a str, &'a str)];

fn world(files: &Files<'_>) -> Memory {
    files.iter().fold(Memory::new(), |world, (path, text)| world.file(*path, *text))
}

/// The highest level of the findings of a rule that are shown by default.
pub fn shown(rule: &str, path: &str, files: &Files<'_>) -> Option<Level> {
    let all = lint_files(&world(files), &[path.into()], &mut SourceMap::new()).findings.findings.into_iter();
    all.filter(|of| of.diagnostic.code == rule && of.confidence > Confidence::Possible).map(|of| of.level).max()
}

const SHOP: (&str, &str) = ("compose.yaml", "services:\n  shop:\n    image: shop/web:1.0\n");
const CLASH: &str =
    "services:\n  a:\n    image: shop/a:1.0\n    ports: ['80:80']\n  b:\n    image: shop/b:1.0\n    ports: ['80:80']\n";

#[test]
fn an_error_needs_a_deployment_that_is_started() {
    for (path, command, expected) in [
        ("site/compose.yaml", "", Some(Error)),
        ("site.yml", "docker compose -f site.yml up", Some(Error)),
        ("my site/shop é.yml", "docker compose -f 'my site/shop é.yml' up", Some(Error)),
        ("site.yml", "", Some(Warning)),
        ("site.yml", "docker compose -f site.yml build", Some(Warning)),
        ("site.dev.yml", "docker compose -f site.dev.yml up", None),
        ("docs/compose.yaml", "", None),
    ] {
        let files = [SHOP, (path, CLASH), ("README.md", command)];
        assert_eq!(shown("host-port-duplicate", ".", &files), expected, "{path}: {command}");
        assert_eq!(shown("host-port-duplicate", path, &files), Some(Error), "{path}, named");
    }
}

#[test]
fn a_default_name_is_no_start_if_the_commands_leave_it_in_doubt() {
    let compose = "services:\n  app:\n    image: shop/app:1.0\n  lb:\n    image: haproxy:3.2.26\n    \
        volumes: ['./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg']\n";
    let config = format!("{PROXY} balanse roundrobin\n");
    for (script, expected) in [
        ("docker compose build\ndocker compose push", Warning),
        ("docker compose config\ndocker compose pull", Error),
        ("# docker compose build", Error),
        ("docker compose build\ndocker compose logs", Error),
        ("docker compose build\nssh vm docker compose up -d", Error),
        ("docker compose up -d \"$@\"", Warning),
        ("docker compose up -d app", Warning),
        ("docker compose up --no-start", Warning),
    ] {
        let files = [("compose.yaml", compose), ("haproxy.cfg", config.as_str()), ("do.sh", script)];
        assert_eq!(shown("file-refused", ".", &files), Some(expected), "{script}");
    }
}

#[test]
fn a_clash_with_a_service_that_is_not_started_is_no_error() {
    for (arguments, expected) in [
        ("up -d a", None),
        ("up -d b", None),
        ("up -d --scale b=0", None),
        ("up -d a b", Some(Error)),
        ("up -d a\ndocker compose up -d b", Some(Warning)),
        ("run -d a", None),
        ("create\ndocker compose start b", None),
    ] {
        let script = format!("docker compose {arguments}\n");
        let files = [("compose.yaml", CLASH), ("up.sh", script.as_str())];
        assert_eq!(shown("host-port-duplicate", ".", &files), expected, "{arguments}");
    }
}

#[test]
fn a_start_that_hacc_does_not_follow_is_neither_proved_nor_imported() {
    let compose =
        "services:\n  shop:\n    image: shop/web:1.0.0\n    ports: ['80:80']\n  job:\n    image: shop/job:1.0.0\n";
    for (arguments, cause) in [
        ("up -d", None),
        ("up -d job", Some("up.sh:1 starts only some services")),
        ("run -d job", Some("up.sh:1 starts only some services")),
        ("up --no-start", Some("up.sh:1 only creates containers")),
        ("up -d --scale job=4", Some("up.sh:1 scales a service")),
        ("up -d \"$@\"", Some("up.sh:1 has an argument that hacc cannot expand")),
        ("-f compose.yaml -f /etc/shop/site.yml up", Some("another Compose file can change")),
    ] {
        let folder = Folder::new(&[("compose.yaml", compose), ("up.sh", &format!("docker compose {arguments}\n"))]);
        let (proof, import) = (folder.run(&["prove", ".", "--format", "json"]), folder.run(&["import", "-o", "-"]));
        assert_eq!(proof.out.contains(cause.unwrap_or("up.sh")), cause.is_some(), "{proof:?}");
        assert_eq!(import.err.contains("up.sh:1: a command that"), cause.is_some(), "{import:?}");
        assert_eq!(import.err.contains("the same as yours"), cause.is_none(), "{import:?}");
    }
}

#[test]
fn a_file_that_users_complete_lacks_nothing() {
    let main = ("compose.yaml", "services:\n  shop:\n    image: shop/web:1.0\n    secrets: [key]\n");
    assert_eq!(shown("file-refused", ".", &[main]), Some(Error));
    assert_eq!(shown("file-refused", ".", &[main, ("compose.override.yaml.example", "secrets: {}\n")]), None);
    assert_eq!(shown("file-refused", ".", &[main, ("up.sh", "docker compose -f compose.yaml -f $SITE.yaml up")]), None);
}

#[test]
fn a_service_may_get_its_configuration_after_the_start() {
    let files = |script| {
        let edge = ("compose.yaml", "services:\n  edge:\n    image: nginx:1.28.0\n    ports: ['80:80']\n");
        [
            edge,
            ("config/nginx.conf", "events {}\nhttp {\n  server { listen 80; return 204; }\n}\n"),
            ("deploy.sh", script),
        ]
    };
    let deploy = "docker stack deploy -c compose.yaml site\n";
    assert!(shown("configuration-not-mounted", ".", &files(deploy)).is_some());
    let amended =
        format!("{deploy}docker service update --config-add source=c,target=/etc/nginx/nginx.conf site_edge\n");
    assert_eq!(shown("configuration-not-mounted", ".", &files(&amended)), None);
}

#[test]
fn a_manual_is_no_configuration() {
    let block = "server {\n    listen 80;\n};\n";
    assert_eq!(shown("file-refused", ".", &[("site/proxy.conf", block)]), Some(Error));
    for path in ["site/proxy.mdx", "site/proxy.markdoc"] {
        assert_eq!(
            shown("file-refused", ".", &[(path, &format!("Give it this file:\n\n```nginx\n{block}```\n"))]),
            None
        );
    }
}

/// Three brokers, a client with these of them, a dashboard, and a stack for development.
fn brokers(named: &str) -> Memory {
    let broker = |n| {
        format!(
            "  mq{n}:\n    image: rabbitmq:4.1.2\n    hostname: mq{n}\n    volumes: ['./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf']\n    environment: {{ RABBITMQ_ERLANG_COOKIE: '${{C}}' }}\n"
        )
    };
    let compose = format!(
        "services:\n  app:\n    image: shop/app:1.0\n    ports: ['80:80']\n    environment: {{ AMQP_URL: '{named}' }}\n  \
         grafana:\n    image: grafana/grafana:12.0.0\n    ports: ['3000:3000']\n{}",
        [1, 2, 3].map(broker).concat()
    );
    let nodes = [1, 2, 3].map(|n| format!("cluster_formation.classic_config.nodes.{n} = rabbit@mq{n}\n")).concat();
    let conf = format!(
        "cluster_formation.peer_discovery_backend = classic_config\n{nodes}cluster_partition_handling = pause_minority\ndisk_free_limit.absolute = 4GB\ndefault_user = shop\n"
    );
    let dev = "services:\n  devdb:\n    image: shop/db:1.0\n    ports: ['5433:5432']\n";
    world(&[("compose.yaml", &compose), ("rabbitmq.conf", &conf), ("compose.dev.yaml", dev)])
}

#[test]
fn the_report_begins_with_the_clusters() {
    let begins = |named| {
        let mut sources = SourceMap::new();
        let (read, result) = lint_mapped(&brokers(named), &[".".into()], &[], &mut sources);
        overview(&Clusters::of(&read), &sources, &result.findings.likely().map(Item::from).collect::<Vec<_>>())
    };
    let aside = "set aside (`--deployment PATH,PATH` checks them): `compose.dev.yaml` (for development)\n\n";
    assert_eq!(
        begins("amqp://mq1:5672"),
        format!("cluster `mq` (3 members, compose.yaml:9): failover-defeated\n{aside}")
    );
    assert_eq!(
        begins("amqp://mq1:5672,amqp://mq2:5672,amqp://mq3:5672"),
        format!("cluster `mq` (3 members, compose.yaml:9): no open finding about its failover\n{aside}")
    );
}

#[test]
fn a_gap_of_a_proof_is_not_checked_in_every_format() {
    let script = "#!/bin/sh\ndocker compose up -d\ndocker compose stop mq2\n";
    let world = brokers("amqp://mq1:5672,amqp://mq2:5672,amqp://mq3:5672").file("deploy.sh", script);
    let mut sources = SourceMap::new();
    let read = lint_mapped(&world, &[".".into()], &[], &mut sources).0;
    let clusters = Clusters::of(&read);
    let said = overview(&clusters, &sources, &[]);
    assert!(said.contains("about its failover, but parts of it were not checked"), "{said}");
    let unchecked = clusters.unchecked(&sources);
    let report = Report {
        sources: &sources,
        hidden: &[],
        checkout: None,
        topologies: Vec::new(),
        unchecked: &unchecked,
        rules: Vec::new(),
        items: Vec::new(),
        allowed: Vec::new(),
        summary: Summary::default(),
    };
    for format in FORMATS {
        let said = (format.write)(&report, Style::default());
        let line = match format.name {
            "json" => "\"line\": 3",
            "sarif" => "\"startLine\": 3",
            _ => "deploy.sh:3: ",
        };
        for part in ["failover", "deploy.sh", line, "this command can stop a member"] {
            assert!(said.contains(part), "{} lacks {part}: {said}", format.name);
        }
    }
}

#[test]
fn tools_and_development_stacks_are_no_entries_of_a_cluster() {
    let read = lint_mapped(&brokers("amqp://mq1:5672"), &[".".into()], &[], &mut SourceMap::new()).0;
    let entries = |n: usize| {
        let system = read.adopted[n].for_proof();
        let proof = prove(&system, &Derived::of(&system), &[], &Question::default());
        proof.entries.iter().map(|one| format!("{} {}", one.entry.name, one.is_of_cluster)).collect::<Vec<_>>()
    };
    assert_eq!(entries(0), ["app/80 true", "grafana/3000 false"]);
    assert_eq!(entries(1), ["devdb/5432 false"]);
}

#[test]
fn a_route_to_one_member_defeats_no_failover() {
    let app = |n| format!("  app{n}:\n    image: shop/app:1.0\n");
    let edge = "  edge:\n    image: nginx:1.28.0\n    ports: ['80:80']\n    volumes: ['./site.conf:/etc/nginx/conf.d/site.conf']\n";
    let compose = format!("services:\n{edge}{}{}", app(1), app(2));
    let site = "upstream app { server app1:8080; server app2:8080; }\nserver {\n  listen 80;\n  \
        location / { proxy_pass http://app; }\n  location /one { proxy_pass http://app1:8080; }\n}\n";
    assert_eq!(shown("failover-defeated", ".", &[("compose.yaml", &compose), ("site.conf", site)]), None);
}

#[test]
fn a_stack_for_development_hides_only_its_own_configurations() {
    for (name, expected) in [("haproxy.cfg", Some(Warning)), ("haproxy.dev.cfg", None)] {
        let dev = format!(
            "services:\n  lb:\n    image: haproxy:3.2.26\n    volumes: ['./{name}:/usr/local/etc/haproxy/haproxy.cfg']\n"
        );
        let files = [SHOP, ("compose.dev.yaml", &dev), (name, "listen web\n    bind :80\n    balanse roundrobin\n")];
        assert_eq!(shown("file-refused", ".", &files), expected, "{name}");
    }
}

pub const BALANCER: &str = "services:\n  lb:\n    image: haproxy:3.2.26\n    ports: ['80:80']\n    \
    volumes: ['../haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg']\n";
pub const PROXY: &str = "defaults\n mode tcp\n timeout connect 1s\n timeout client 9s\n timeout server 9s\n\
    listen web\n bind :80\n server a 10.0.0.1:80 check\n server b 10.0.0.2:80 check\n";

#[test]
fn a_finding_in_a_shared_file_is_reported_once_at_its_strongest_level() {
    let config = format!("{PROXY} balanse roundrobin\n");
    let files = [("dev/compose.yaml", BALANCER), ("haproxy.cfg", &config), ("prod/compose.yaml", BALANCER)];
    let (read, result) = lint_mapped(&world(&files), &[".".into()], &[], &mut SourceMap::new());
    let found = result.findings.findings.iter().filter(|finding| finding.diagnostic.code == "file-refused");
    assert_eq!((read.adopted.len(), found.map(|finding| finding.level).collect::<Vec<_>>()), (2, vec![Error]));
}

#[test]
fn an_allow_is_unused_only_if_no_deployment_needs_it() {
    for (rule, is_unused) in [("host-port-duplicate", false), ("vrid-mismatch", true)] {
        let allow = format!("allow \"{rule}\" path=\".\" reason=\"a lab\"\n");
        let files = [("hacc.kdl", allow.as_str()), ("prod/compose.yaml", CLASH), ("staging/compose.yaml", SHOP.1)];
        assert_eq!(shown("unused-allow", ".", &files).is_some(), is_unused, "{rule}");
    }
}

#[test]
fn deployments_beyond_the_limit_are_named() {
    let lessons = 0..=hacc::source::limits::DEPLOYMENTS;
    let world = lessons.fold(Memory::new(), |world, n| world.file(format!("lesson-{n:04}/compose.yaml"), SHOP.1));
    let unchecked = lint_files(&world, &[".".into()], &mut SourceMap::new()).unchecked;
    assert_eq!(unchecked.iter().map(|one| one.path.as_str()).collect::<Vec<_>>(), ["lesson-1000/compose.yaml"]);
}

#[test]
fn each_command_takes_one_deployment_at_a_time() {
    let paths = ["prod/lb1/haproxy.cfg", "prod/lb2/haproxy.cfg", "staging/lb1/haproxy.cfg"];
    let folder = Folder::new(&paths.map(|path| (path, PROXY)));
    let listed = "deployment of 2 parts (their names or files are alike)\n    \
        prod/lb1: runs (the files of a machine)\n    \
        prod/lb2: runs (the files of a machine)\ndeployment staging/lb1: runs (the files of a machine)\n";
    let said = folder.lint(&[".", "--explain-inputs"]);
    assert!(said.out.starts_with(listed), "{said:?}");

    let proof: serde_json::Value = serde_json::from_str(&folder.run(&["prove", ".", "--format", "json"]).out).unwrap();
    let mut names: Vec<_> = proof["entries"].as_array().unwrap().iter().map(|entry| &entry["deployment"]).collect();
    names.dedup();
    assert_eq!(names, ["prod/lb1", "staging/lb1"]);

    for (stated, left) in [(&[][..], paths[2]), (&["--deployment", "staging"], paths[1])] {
        let said = folder.run(&[&["import", "-o", "-"], stated].concat());
        assert!(said.err.contains(&format!("{left}:1")) && said.err.contains("another deployment"), "{said:?}");
        assert!(!said.err.contains("the same as yours"), "{said:?}");
    }
}

#[test]
fn no_yes_rests_on_the_example_of_a_missing_env() {
    let compose = "services:\n  shop:\n    image: shop/web:1.0.0\n    ports: ['${PORT}:80']\n";
    for (name, is_example) in [(".env.example", true), (".env", false)] {
        let folder = Folder::new(&[("compose.yaml", compose), (name, "PORT=8080\n")]);
        let (proof, import) = (folder.run(&["prove", ".", "--format", "json"]), folder.run(&["import", "-o", "-"]));
        assert_eq!(proof.out.contains("only an example of `.env`"), is_example, "{proof:?}");
        assert_eq!(import.err.contains("the values of this example"), is_example, "{import:?}");
    }
}

/// The keepalived of a member.
pub fn member(vrid: u8, vip: &str, priority: u8) -> String {
    format!(
        "vrrp_instance entry {{\n interface eth0\n virtual_router_id {vrid}\n priority {priority}\n \
         virtual_ipaddress {{\n  {vip}\n }}\n}}\n"
    )
}

/// Two balancers below each of these folders, with this VRID and VIP.
fn pairs(all: &[(&str, u8, &str)]) -> Folder {
    let mut files = Vec::new();
    for (folder, vrid, vip) in all {
        for (name, priority) in [("lb1", 150), ("lb2", 100)] {
            files.push((format!("{folder}/{name}/keepalived.conf"), member(*vrid, vip, priority)));
            files.push((format!("{folder}/{name}/haproxy.cfg"), PROXY.to_owned()));
        }
    }
    Folder::new(&files.iter().map(|(path, text)| (path.as_str(), text.as_str())).collect::<Vec<_>>())
}

#[test]
fn deployments_in_one_subnet_share_its_vrids() {
    for (first, second, clashes) in [
        ("shop", ("wiki", 51, "10.0.0.101/24"), true),
        ("prod", ("staging", 51, "10.0.0.101"), true),
        ("shop", ("wiki", 52, "10.0.0.101/24"), false),
        ("shop", ("wiki", 51, "10.0.1.101/24"), false),
        ("plain", ("tls", 51, "10.0.0.100/24"), false),
        ("lesson-1", ("lesson-2", 51, "10.0.0.101/24"), false),
    ] {
        let folder = pairs(&[(first, 51, "10.0.0.100/24"), second]);
        assert_eq!(folder.lint(&["."]).out.contains("warning[vrid-duplicate]"), clashes, "{second:?}");
        let proof = folder.run(&["prove", "."]).out;
        assert_eq!(proof.matches("[vrid-duplicate]").count(), if clashes { 2 } else { 0 }, "{proof}");
    }
}

#[test]
fn the_members_of_a_vip_are_one_deployment_whatever_their_names_are() {
    let (first, second) = (member(51, "10.0.0.100/24", 150), member(52, "10.0.0.100/24", 100));
    for (one, other, expected) in [("castor", "pollux", Some(Warning)), ("lesson-1", "lesson-2", None)] {
        let [a, b, c, d] = [(one, "keepalived.conf"), (other, "keepalived.conf"), (one, "README"), (other, "README")]
            .map(|(folder, name)| format!("{folder}/{name}"));
        assert_eq!(shown("vrid-mismatch", ".", &[(&a, &first), (&b, &second), (&c, ""), (&d, "")]), expected, "{one}");
    }
}

#[test]
fn a_file_in_a_mounted_folder_is_for_the_project_that_mounts_it() {
    let compose = "services:\n  db1:\n    image: mongo:8.0.4\n    volumes: ['./scripts:/scripts']\n";
    let script = "rs.initiate({ _id: 'rs0', members: [{ _id: 0, host: 'db1:27017' }] })\n";
    let manual = ("README.md", "docker compose exec db1 mongosh /scripts/init.js\n");
    let files = [("compose.yaml", compose), ("small/compose.yaml", compose), ("scripts/init.js", script), manual];
    let read = lint_mapped(&world(&files), &[".".into()], &[], &mut SourceMap::new()).0;
    let users = read.deployments.iter().zip(&read.adopted);
    let users = users.filter(|(_, own)| own.folder.files.iter().any(|file| file.path == "scripts/init.js"));
    assert_eq!(users.map(|(deployment, _)| deployment.name()).collect::<Vec<_>>(), ["compose.yaml"]);
}

#[test]
fn a_stated_deployment_is_no_guess() {
    let folder = pairs(&[("shop", 51, "10.0.0.100/24"), ("wiki", 51, "10.0.0.101/24")]);
    let said = folder.lint(&[".", "--deployment", "shop,wiki"]);
    assert!(said.out.contains("error[vrid-duplicate]"), "{said:?}");
    let said = folder.lint(&[".", "--deployment", "shpo", "--explain-inputs"]);
    assert!(said.code == Some(2) && said.err.contains("the deployment names `shpo`"), "{said:?}");

    let compose = "services:\n  shop:\n    image: shop/web:1.0\n    deploy: { replicas: 2 }\n";
    let files = world(&[("compose.dev.yaml", compose)]);
    let stated = [Mapping::deployment("compose.dev.yaml").unwrap()];
    for (map, is_cluster) in [(&stated[..], true), (&[][..], false)] {
        let read = lint_mapped(&files, &[".".into()], map, &mut SourceMap::new()).0;
        assert_eq!(read.adopted[0].system.for_proof.is_some(), is_cluster);
    }
}

#[test]
fn what_is_set_aside_does_not_fail_a_proof() {
    let folder = pairs(&[("prod", 51, "10.0.0.100/24"), ("staging", 52, "10.0.1.100/24")]);
    let check = "vrrp_script alive {\n script \"/usr/bin/curl -fs http://127.0.0.1:80/\"\n interval 2\n}\n";
    for (name, priority) in [("lb1", 150), ("lb2", 100)] {
        let instance = member(51, "10.0.0.100/24", priority).replacen("{\n", "{\n track_script {\n  alive\n }\n", 1);
        std::fs::write(folder.path(&format!("prod/{name}/keepalived.conf")), format!("{check}{instance}")).unwrap();
    }
    assert_eq!(folder.run(&["prove", "."]).code, Some(1));
    assert_eq!(folder.run(&["prove", ".", "--deployment", "prod"]).code, Some(0));
}

#[test]
fn a_stack_for_development_gets_no_advice() {
    let compose = "services:\n  app:\n    image: shop/app:1.0\n  edge:\n    image: nginx:1.28.0\n    \
        volumes: ['./site.conf:/etc/nginx/conf.d/site.conf']\n";
    let site = "server {\n  listen 80;\n  location / { proxy_pass http://app:8080; }\n}\n";
    for (folder, expected) in [("shop", Some(Level::Advice)), ("dev", None)] {
        let [first, second] = ["compose.yaml", "site.conf"].map(|name| format!("{folder}/{name}"));
        assert_eq!(shown("name-resolved-once", ".", &[(&first, compose), (&second, site)]), expected);
    }
}

#[test]
fn general_advice_for_several_projects_is_one_finding() {
    let compose = |release: &str| {
        format!("services:\n  kv:\n    image: quay.io/coreos/etcd:v{release}\n    deploy: {{ replicas: 3 }}\n")
    };
    let folder = Folder::new(&[("shop/compose.yaml", &compose("3.5.12")), ("wiki/compose.yaml", &compose("3.5.21"))]);
    let said = folder.lint(&[".", "--select", "release-vulnerable"]).out;
    assert!(said.matches("warning[").count() == 1 && said.contains("3.5.12") && said.contains("3.5.21"), "{said}");
}

#[test]
fn a_moving_tag_splits_only_a_cluster() {
    let broker =
        |name: &str| format!("  {name}:\n    image: rabbitmq:latest\n    environment: [RABBITMQ_ERLANG_COOKIE=$C]\n");
    let replicas = "services:\n  app:\n    image: shop/app:1.0\n    deploy: { replicas: 2 }\n";
    let manual = ("README.md", "Join them with `rabbitmqctl join_cluster`.");
    for (names, expected) in [(&["mq1"][..], None), (&["mq1", "mq2", "mq3"][..], Some(Warning))] {
        let compose = replicas.to_owned() + &names.iter().copied().map(broker).collect::<String>();
        assert_eq!(shown("image-unpinned", ".", &[("compose.yaml", &compose), manual]), expected);
    }
}

#[test]
fn the_holders_of_a_vip_are_one_cluster() {
    let (first, second) = (member(51, "10.0.0.100/24", 150), member(52, "10.0.0.100/24", 100));
    let files = [("berlin/keepalived.conf", &*first), ("paris/keepalived.conf", &second)];
    let folder = Folder::new(&[files, [("berlin/haproxy.cfg", PROXY), ("paris/haproxy.cfg", PROXY)]].concat());
    let said = folder.lint(&[".", "--select", "vrid-mismatch"]).out;
    assert!(said.starts_with("cluster `10.0.0.100` (2 members, berlin/haproxy.cfg:1): vrid-mismatch\n\n"), "{said}");
}

#[test]
fn errors_with_one_cause_are_one_finding_and_a_default_is_none() {
    let broker = |n| format!("  mq{n}:\n    image: rabbitmq:4.1.2\n    environment: [RABBITMQ_ERLANG_COOKIE=$C]\n");
    let compose = format!("services:\n{}", [1, 2, 3].map(broker).concat());
    let policy =
        |name| format!("docker compose exec mq1 rabbitmqctl set_policy {name} ^{name} '{{\"ha-mode\":\"all\"}}'\n");
    let script = format!("rabbitmqctl join_cluster rabbit@mq1\n{}", ["orders", "mails"].map(policy).concat());
    let said = Folder::new(&[("compose.yaml", &compose), ("setup.sh", &script)]).lint(&["."]).out;
    assert!(said.matches("error[policy-rejected-by-version]").count() == 1 && said.contains("`mails`"), "{said}");
    assert!(!said.contains("disk-limit-low"), "{said}");
}
