//! The way back: from the claims of a topology to a topology with the same claims.

#[path = "import/lost.rs"]
mod lost;

use std::collections::BTreeMap;
use std::fmt::Write as _;

use camino::{Utf8Path, Utf8PathBuf};
use hacc::check::{Checked, check};
use hacc::diff::Side;
use hacc::diff::model::changes;
use hacc::import::{Beside, Existing, Outcome, import, topology};
use hacc::source::SourceMap;
use hacc::system::Lock;
use hacc::world::{Disk, Memory, World};

fn checked(text: &str, lock: &Lock) -> Result<Checked, String> {
    let world = Memory::new().file("topo.kdl", text);
    check(&world, Utf8Path::new("topo.kdl"), lock, &mut SourceMap::new())
        .map_err(|errors| errors.iter().map(|error| [error.code, ": ", &error.message, "\n"].concat()).collect())
}

/// The import of a folder, for a topology beside it.
fn outcome(world: &dyn World, folder: &str) -> Outcome {
    let mut sources = SourceMap::new();
    let beside = Beside { here: Utf8Path::new("/"), topology: Utf8Path::new(folder).parent().unwrap() };
    Existing::read(world, &[folder.into()], beside, &mut sources).import(&sources, &BTreeMap::new())
}

/// What differs between two topologies, a line each.
fn difference(old: &Checked, new: &str) -> String {
    let new = match checked(new, &old.lock) {
        Ok(new) => Side::new("new".to_owned(), new),
        Err(errors) => return errors,
    };
    let old = Side::new("old".to_owned(), old.clone());
    let mut out = String::new();
    for change in changes(&old, &new) {
        let (fact, members) = (change.fact.unwrap_or_default(), change.members.join(","));
        writeln!(out, "{:?} {} {fact} {members}: {:?} → {:?}", change.sort, change.about, change.old, change.new)
            .unwrap();
    }
    out
}

/// What is wrong with the way back for this topology.
fn back(text: &str) -> Option<String> {
    let old = checked(text, &Lock::default()).ok()?;
    // Files do not tell which nodes may get connections; the checks of their balancers do.
    if old.system.applications.values().any(|claim| claim.own.roles.iter().any(|role| role.checked)) {
        return None;
    }
    let written = topology(&old.system, &old.derived, &BTreeMap::new());
    let difference = difference(&old, &written.text);
    (!difference.is_empty()).then(|| format!("{difference}\n{}", written.text))
}

fn pages() -> impl Iterator<Item = (String, String)> {
    let pages = hacc::lint::rules::ALL.iter();
    pages.flat_map(|rule| {
        let examples = hacc::lint::examples::examples(rule.page).unwrap().into_iter();
        let topologies = examples.filter(|example| example.form == hacc::system::Form::Topology);
        topologies.map(|example| (format!("{}:{}", rule.name, example.line), example.text.to_owned()))
    })
}

#[test]
fn every_topology_comes_back() {
    let file = |path: &str| (path.to_owned(), std::fs::read_to_string(path).unwrap());
    let files = [
        "examples/srm/topo.kdl",
        "examples/quorum/topo.kdl",
        "examples/three-hosts/topo.kdl",
        "tests/diff_model/base.kdl",
    ];
    let (mut wrong, mut count, mut all) = (String::new(), 0, 0);
    for (name, text) in files.into_iter().map(file).chain(pages()) {
        all += 1;
        if let Some(complaint) = back(&text) {
            count += 1;
            if count <= 12 {
                writeln!(wrong, "── {name}\n{complaint}").unwrap();
            }
        }
    }
    assert!(wrong.is_empty(), "{count} of {all} are not the same\n{wrong}");
}

/// What hacc chooses anyway is left out.
#[test]
fn defaults_are_left_out() {
    let text = r#"topology "shop"
host "vm" address="192.168.10.10"
network "mq" on="vm" subnet="172.30.7.0/24"

secret "cookie" generate=32

rabbitmq "mq" version="4.1.2" cookie="cookie" {
    attach "mq"
    node "mq1"
    node "mq2"
    node "mq3"
}

haproxy "lb" version="3.0.11" {
    attach "mq"
    node "lb1"
    node "lb2"
    listen "amqp" port=5600 to="mq/amqp" {
        check every="2s"
    }
    vip "entry" "172.30.7.100"
}
"#;
    let with_defaults = text
        .replace("subnet=\"172.30.7.0/24\"", "subnet=\"172.30.7.0/24\" gateway=\"172.30.7.1\"")
        .replace("cookie=\"cookie\" {", "cookie=\"cookie\" restart=\"unless-stopped\" heartbeat=\"30s\" {")
        .replace("node \"mq2\"", "node \"mq2\" kind=\"disc\"")
        .replace("every=\"2s\"", "every=\"2s\" rise=2 fall=2 kind=\"member\"; timeout connect=\"5s\"")
        .replace("100\"\n", "100\" version=2 nopreempt=#true { check every=\"1s\"; }\n");
    assert_ne!(with_defaults, text);
    let old = checked(&with_defaults, &Lock::default()).unwrap();
    assert_eq!(import(&old.system, &BTreeMap::new()).text, text);
}

/// The folders of `tests/folders.rs`: whatever is in them, the topology can be built, and no password is in it.
#[test]
fn every_folder_becomes_a_topology() {
    let mut wrong = String::new();
    let folders = std::fs::read_dir("tests/data/folders").unwrap().map(|entry| entry.unwrap().path());
    let folders: Vec<Utf8PathBuf> = folders.map(|path| Utf8PathBuf::from_path_buf(path).unwrap()).collect();
    for folder in folders.iter().map(|folder| folder.join("files")) {
        let Outcome { imported, changes, .. } = outcome(&Disk, folder.as_str());
        if let Err(errors) = changes {
            writeln!(wrong, "── {folder}\n{errors:?}\n{}", imported.text).unwrap();
        }
        for value in imported.secrets.values().filter(|value| value.len() > 8) {
            assert!(!imported.text.contains(value.as_str()), "{folder}: a password is in the topology");
        }
    }
    assert!(folders.len() > 50 && wrong.is_empty(), "{wrong}");
}

/// Files connect such brokers through published ports; a topology needs the network between the hosts.
#[test]
fn brokers_of_several_machines_share_a_network() {
    let outcome = outcome(&Disk, "tests/data/folders/brokers-with-a-project-each/files");
    let Outcome { imported, refused, .. } = &outcome;
    assert!(imported.text.contains("network \"lan\" subnet=\"10.20.0.0/24\""), "{}", imported.text);
    assert!(imported.remarks.iter().any(|remark| remark.contains("subnet of network `lan`")), "{:?}", imported.remarks);
    // The files leave the user `guest` as it is.
    assert_eq!(*refused, ["guest-over-network", "password-guessable"]);
    assert!(outcome.is_same(), "{outcome:?}");
}

/// Files of a cluster, what its topology contains, and what has to be checked.
struct Case {
    files: &'static [(&'static str, &'static str)],
    written: &'static [&'static str],
    remark: &'static str,
}

const CASES: &[Case] = &[
    // `docker network create shop`
    Case {
        files: &[(
            "compose.yml",
            "services:\n  mq:\n    image: rabbitmq:4.1.2\n    networks: {shop: {ipv4_address: 10.9.0.5}}\n    \
             ports: [\"5672:5672\"]\nnetworks:\n  shop: {external: true}\n",
        )],
        written: &["network \"shop\" on=", "publish \"amqp\""],
        remark: "",
    },
    Case {
        files: &[(
            "compose.yml",
            "services:\n  mq: {image: \"rabbitmq:4.1.2\"}\n  web:\n    image: example.com/web:1.0.0\n    \
             ports: [\"80:8080\", \"9102:9102\"]\n",
        )],
        written: &["port \"8080\" 8080", "port \"9102\" 9102", "publish \"9102\" port=9102"],
        remark: "",
    },
    // The certificate is on the machine.
    Case {
        files: &[(
            "haproxy.cfg",
            "defaults\n    mode http\n    timeout connect 3s\n    timeout client 30s\n    timeout server 30s\nlisten web\n    \
             bind :443 ssl crt /etc/ssl/shop.pem\n    server web1 10.0.0.1:80 check\n",
        )],
        written: &["certificate file=\"/etc/ssl/shop.pem\""],
        remark: "`hacc build` reads `/etc/ssl/shop.pem`",
    },
    // What proxies have for browsers.
    Case {
        files: &[(
            "nginx.conf",
            "events {}\nhttp {\n  server { listen 80 default_server; return 301 https://$host$request_uri; }\n  \
             ssl_certificate /etc/ssl/shop.pem;\n  ssl_certificate_key /etc/ssl/shop.key;\n  root /srv/pages;\n  \
             server {\n    listen 443 ssl;\n    server_name shop.example www.shop.example;\n    \
             error_page 502 504 /down.html;\n    error_page 404 =200 /other.html;\n    \
             location = /down.html { internal; }\n    location / { proxy_pass http://10.0.0.1:80; }\n  }\n  \
             server {\n    listen 443 ssl;\n    server_name blog.example;\n    location / { proxy_pass http://10.0.0.2:80; }\n  }\n}\n",
        )],
        written: &[
            "error-page 502 file=\"/srv/pages/down.html\"",
            "error-page 504 file=\"/srv/pages/down.html\"",
            "server-name=\"shop.example www.shop.example\"",
            "http \"blog-example\" port=443 server-name=\"blog.example\"",
            "redirect \"80\" port=80",
        ],
        remark: "`/srv/pages/down.html`",
    },
    Case {
        files: &[(
            "haproxy.cfg",
            "defaults\n    mode http\n    timeout connect 3s\n    timeout client 30s\n    timeout server 30s\n    \
             errorfile 400 /etc/haproxy/errors/400.http\n    errorfile 503 /srv/pages/down.http\n\
             frontend plain\n    bind :80\n    http-request redirect scheme https code 301\n\
             frontend web\n    bind :443 ssl crt /etc/ssl/shop.pem\n    acl shop hdr(host) -i shop.example www.shop.example\n    \
             use_backend shop if shop\n    use_backend blog if { hdr(host) -i blog.example }\n\
             backend shop\n    server web1 10.0.0.1:80 check\nbackend blog\n    server web2 10.0.0.2:80 check\n",
        )],
        written: &[
            "error-page 503 file=\"/srv/pages/down.http\"",
            "server-name=\"shop.example www.shop.example\"",
            "server-name=\"blog.example\"",
            "redirect \"plain\" port=80",
        ],
        remark: "`/srv/pages/down.http`",
    },
    // One section for both ports, and for several services.
    Case {
        files: &[(
            "haproxy.cfg",
            "defaults\n    mode http\n    timeout connect 3s\n    timeout client 30s\n    timeout server 30s\n\
             frontend web\n    bind :80\n    bind :443 ssl crt /etc/ssl/shop.pem\n    \
             http-request redirect scheme https unless { ssl_fc }\n    \
             use_backend shop if { req.hdr(host) -i shop.example }\n    default_backend blog\n\
             backend shop\n    server web1 10.0.0.1:80 check\nbackend blog\n    server web2 10.0.0.2:80 check\n",
        )],
        written: &["server-name=\"shop.example\"", "redirect \"web\" port=80", "\"10.0.0.2:80\""],
        remark: "",
    },
    // One section for both ports.
    Case {
        files: &[(
            "haproxy.cfg",
            "defaults\n    mode http\n    timeout connect 3s\n    timeout client 30s\n    timeout server 30s\n\
             listen web\n    bind :80\n    bind :443 ssl crt /etc/ssl/shop.pem\n    redirect scheme https if !{ ssl_fc }\n    \
             server web1 10.0.0.1:80 check\n",
        )],
        written: &["listen \"web-443\" port=443", "redirect \"web\" port=80"],
        remark: "",
    },
    // keepalived is installed in an image of another program.
    Case {
        files: &[
            (
                "compose.yml",
                "services:\n  lb:\n    image: debian:12\n    command: sh -c \"apt-get install keepalived haproxy; haproxy -f /haproxy.cfg\"\n    \
                 volumes: [\"./haproxy.cfg:/haproxy.cfg\"]\n",
            ),
            (
                "haproxy.cfg",
                "defaults\n    mode tcp\nlisten a\n    bind :81\n    server b 10.0.0.1:81 check port 8008\n",
            ),
        ],
        written: &["haproxy \"lb\" version"],
        remark: "image debian:12 of `lb` is left out",
    },
    Case {
        files: &[
            ("edge/nginx.conf", "events {}\nstream {\n  server { listen 81; proxy_pass 10.0.0.1:81; }\n}\n"),
            (
                "edge/keepalived.conf",
                "vrrp_instance a {\n  interface eth0\n  virtual_router_id 5\n  virtual_ipaddress {\n    10.0.0.9/24\n  }\n}\n",
            ),
            ("edge2/nginx.conf", "events {}\nstream {\n  server { listen 81; proxy_pass 10.0.0.1:81; }\n}\n"),
            (
                "edge2/keepalived.conf",
                "vrrp_instance a {\n  interface eth0\n  virtual_router_id 5\n  priority 90\n  virtual_ipaddress {\n    10.0.0.9/24\n  }\n}\n",
            ),
        ],
        written: &["nginx \"edge\""],
        remark: "VIP 10.0.0.9 of `edge` is left out",
    },
];

/// What hacc builds from the topology has the values of the files.
#[test]
fn the_built_files_have_the_same_values() {
    for case in CASES {
        let world = case.files.iter().fold(Memory::new(), |world, (path, text)| world.file(*path, *text));
        let Outcome { imported, changes, .. } = outcome(&world, ".");
        let changes = changes.expect("the topology can be built");
        let said: Vec<_> =
            changes.iter().map(|change| (&change.about, &change.fact, &change.old, &change.new)).collect();
        assert!(said.is_empty(), "{said:?}\n{}", imported.text);
        for part in case.written {
            assert!(imported.text.contains(part), "no {part} in\n{}", imported.text);
        }
        let remarks = imported.remarks.join("\n");
        assert!(remarks.contains(case.remark), "no {} in\n{remarks}", case.remark);
    }
}

/// The page shows what the command writes.
#[test]
fn the_page_is_true() {
    let page = std::fs::read_to_string("docs/import.md").unwrap();
    let fence = |after: &str| {
        let rest = page.split_once(after).unwrap_or_else(|| panic!("{after}")).1;
        let text = rest.split_once('\n').unwrap().1;
        text.split_once("```").unwrap().0.to_owned()
    };
    let names = ["compose.yml", "rabbitmq.conf", "haproxy.cfg"];
    let world = names.iter().fold(Memory::new(), |world, name| {
        let text = page.split_once(&format!("<!-- file: cluster/{name} -->\n```")).unwrap().1;
        let text = text.split_once('\n').unwrap().1.split_once("```").unwrap().0;
        world.file(format!("cluster/{name}"), text)
    });
    let outcome = outcome(&world, "cluster");
    assert!(outcome.is_same(), "{:?}", outcome.left_out);
    let imported = outcome.imported;
    assert_eq!(imported.text, fence("```kdl"));
    assert_eq!(imported.secrets.keys().collect::<Vec<_>>(), ["cookie", "shop"]);
}

/// The command itself: it writes two files, the one with passwords for its owner alone, and replaces none.
#[test]
fn the_command_replaces_no_file() {
    use std::os::unix::fs::PermissionsExt as _;
    let dir = tempfile::tempdir().unwrap();
    let (folder, out) = (dir.path().join("cluster"), dir.path().join("new.kdl"));
    std::fs::create_dir(&folder).unwrap();
    std::fs::write(folder.join("rabbitmq.conf"), "default_user = shop\ndefault_pass = wJ6mTq9ZsEr4KpVx\n").unwrap();
    let run = |arguments: &[&str]| {
        let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_hacc"));
        let output = command.arg("import").args(arguments).current_dir(dir.path()).output().unwrap();
        let text = |bytes: Vec<u8>| String::from_utf8(bytes).unwrap();
        (output.status.code(), text(output.stdout), text(output.stderr))
    };
    let (code, said, errors) = run(&["cluster", "-o", "new.kdl", "--release", "rabbitmq=4.1.2"]);
    assert_eq!((code, errors.as_str()), (Some(0), ""), "{said}");
    assert!(said.starts_with("new.kdl written: 1 × rabbitmq\n") && !said.contains("wJ6m"), "{said}");
    let topology = std::fs::read_to_string(&out).unwrap();
    assert!(topology.contains("version=\"4.1.2\"") && !topology.contains("wJ6m"), "{topology}");
    let secrets = out.with_extension("secrets");
    assert!(std::fs::read_to_string(&secrets).unwrap().contains("wJ6mTq9ZsEr4KpVx"));
    assert_eq!(std::fs::metadata(&secrets).unwrap().permissions().mode() & 0o777, 0o600);

    let (code, said, errors) = run(&["cluster", "-o", "new.kdl"]);
    assert_eq!((code, said.as_str()), (Some(2), ""));
    assert!(errors.contains("`new.kdl` exists already"), "{errors}");
    assert_eq!(std::fs::read_to_string(&out).unwrap(), topology, "it is as it was");

    let (code, printed, _) = run(&["cluster", "-o", "-", "--release", "rabbitmq=4.1.2"]);
    assert_eq!((code, printed), (Some(0), topology));
    for wrong in [&["nothing"][..], &["cluster", "--release", "mysql=8.0.1"], &["cluster", "--release", "rabbitmq=4"]] {
        assert_eq!(run(wrong).0, Some(2), "{wrong:?}");
    }
}

/// Runs hacc in a folder: its exit code, and all that it prints.
fn hacc(dir: &std::path::Path, arguments: &[&str]) -> (Option<i32>, String) {
    let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_hacc"));
    let output = command.args(arguments).current_dir(dir).env("MAIL_PASSWORD", "set").output().unwrap();
    (output.status.code(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
}

/// A folder with a copy of one of `tests/data/imports` as `old`, and its topology; what the import has printed.
fn imported(name: &str) -> (tempfile::TempDir, String) {
    let (dir, from) = (tempfile::tempdir().unwrap(), Utf8Path::new("tests/data/imports").join(name));
    for file in Disk.list(&from).unwrap() {
        let to = dir.path().join("old").join(&file);
        std::fs::create_dir_all(to.parent().unwrap()).unwrap();
        std::fs::copy(from.join(file), to).unwrap();
    }
    let (code, said) = hacc(dir.path(), &["import", "old"]);
    assert_eq!(code, Some(0), "{said}");
    (dir, said)
}

/// Folders as people have them: the report and the topology are as expected, and `hacc diff` lists the same statements.
#[test]
fn folders_as_people_have_them() {
    for entry in Disk.entries(Utf8Path::new("tests/data/imports"), usize::MAX).unwrap() {
        let name = entry.name;
        let (dir, said) = imported(&name);
        let read = |path: &str| std::fs::read_to_string(dir.path().join(path)).unwrap();
        let topology = read("topo.kdl");
        let expected = std::fs::read_to_string(format!("tests/data/imported/{name}.txt")).unwrap();
        assert_eq!(format!("{said}\n{topology}"), expected, "{name}");

        let listed: Vec<&str> = topology.lines().filter_map(|line| line.strip_prefix("//   ")).collect();
        let (code, compared) = hacc(dir.path(), &["diff", "old", "topo.kdl"]);
        assert_eq!(compared.lines().filter_map(|line| line.strip_prefix("  ")).collect::<Vec<_>>(), listed, "{name}");
        assert_eq!(code, Some(i32::from(!listed.is_empty())), "{name}");
        assert_eq!(said.contains("say the same"), listed.is_empty(), "{name}");
    }
}

/// Wherever a password is, it moves to the store, or is at least not repeated.
#[test]
fn no_password_stays_in_clear() {
    let (dir, said) = imported("passwords");
    let read = |path: &str| std::fs::read_to_string(dir.path().join(path)).unwrap();
    let compared =
        ["text", "json", "markdown"].map(|format| hacc(dir.path(), &["diff", "old", "topo.kdl", "--format", format]).1);
    let (shown, store) = ([said, read("topo.kdl"), compared.concat()].concat(), read("topo.secrets"));
    for n in 1..=9 {
        assert!(!shown.contains(&format!("pw{n}-")), "password {n} is in\n{shown}");
        // A topology has no arguments for a build.
        assert_eq!(store.contains(&format!("pw{n}-")), n != 7, "password {n}");
    }
    let (code, built) = hacc(dir.path(), &["build"]);
    assert_eq!(code, Some(0), "{built}");
}

/// Every format lists an access rule, until a template of the user has it.
#[test]
fn a_rule_is_missed_until_the_built_files_have_it() {
    const RULE: &str = "http-request deny if is_admin !office";
    let (dir, _) = imported("haproxy-rules");
    let diff = |format: &str| hacc(dir.path(), &["diff", "old", "topo.kdl", "--format", format]).1;
    let json: serde_json::Value = serde_json::from_str(&diff("json")).unwrap();
    let rule = serde_json::json!({
        "concern": "access", "text": RULE, "means": null, "place": { "path": "old/haproxy.cfg", "line": 14, "column": 5 }
    });
    assert!(json["different"] == true && json["left_out"].as_array().unwrap().contains(&rule), "{json}");
    assert!(diff("markdown").contains("| access |") && diff("text").contains(RULE));

    let template = std::fs::read_to_string("stdlib/templates/haproxy/haproxy.cfg.j2").unwrap();
    let template = template.replace("    option forwardfor\n", &format!("    option forwardfor\n    {RULE}\n"));
    std::fs::create_dir_all(dir.path().join("templates/haproxy")).unwrap();
    std::fs::write(dir.path().join("templates/haproxy/haproxy.cfg.j2"), template).unwrap();
    let topology = std::fs::read_to_string(dir.path().join("topo.kdl")).unwrap();
    std::fs::write(dir.path().join("topo.kdl"), topology + "templates \"templates\"\n").unwrap();
    let compared = diff("text");
    assert!(!compared.contains(RULE) && compared.contains("http-request auth"), "{compared}");
}

/// A directive that hacc has never heard of is listed, wherever it is.
#[test]
fn what_is_not_known_is_left_out() {
    let haproxy = "global\n@0\ndefaults\n    mode http\n@1\nfrontend a\n    bind :80\n@2\n    default_backend b\n\
                   backend b\n@3\n    server c 10.0.0.1:80\n";
    let nginx = "@0\nevents {}\nhttp {\n@1\nserver {\nlisten 80;\n@2\nlocation / {\n@3\nproxy_pass http://10.0.0.1:80;\n}\n}\n}\n";
    for (path, text, line) in
        [("old/haproxy.cfg", haproxy, "    novel thing"), ("old/nginx.conf", nginx, "novel thing;")]
    {
        for place in 0..=4 {
            let text = (0..4)
                .fold(text.to_owned(), |text, n| text.replace(&format!("@{n}"), if n == place { line } else { "" }));
            let left = outcome(&Memory::new().file(path, text), "old").left_out;
            let texts: Vec<&str> = left.iter().map(|statement| statement.text.as_str()).collect();
            assert_eq!(texts, if place < 4 { &["novel thing"][..] } else { &[] }, "{path}, place {place}");
        }
    }
}

/// The values of headers with keys are not repeated.
#[test]
fn a_statement_that_is_left_out_shows_no_key() {
    let text = "events {}\nhttp { server { listen 80; location / {\nproxy_set_header Authorization \"Bearer tulip\";\n\
                proxy_set_header X-Api-Key rose;\nproxy_pass http://10.0.0.1:80; } } }\n";
    let left = outcome(&Memory::new().file("old/nginx.conf", text), "old").left_out;
    let texts: Vec<&str> = left.iter().map(|statement| statement.text.as_str()).collect();
    assert_eq!(texts, ["proxy_set_header Authorization (not shown)", "proxy_set_header X-Api-Key (not shown)"]);
}

#[test]
fn no_password_of_a_check_is_repeated() {
    for command in ["curl", "/usr/bin/curl"] {
        let keepalived = format!(
            "vrrp_script api {{\n script \"{command} -fs -u ops:Hunter2pw http://127.0.0.1:8404/\"\n}}\nvrrp_instance VI_1 {{\n \
             interface eth0\n virtual_router_id 51\n virtual_ipaddress {{\n 192.168.10.100\n }}\n track_script {{\n api\n }}\n}}\n"
        );
        let haproxy = "listen web\n bind :80\n server a 192.168.10.21:80 check\n";
        let world = Memory::new().file("lb/keepalived.conf", keepalived).file("lb/haproxy.cfg", haproxy);
        let Outcome { imported, left_out, changes, .. } = outcome(&world, "lb");
        let shown = format!("{} {:?} {left_out:?} {changes:?}", imported.text, imported.remarks);
        assert!(shown.contains("ops:(not shown) http") && !shown.contains("Hunter2pw"), "{shown}");
        assert!(!shown.contains("shown) shown)"), "{shown}");
    }
    for line in ["Authorization: Basic Hunter2pw", "HELLO 3 AUTH default Hunter2pw", "a1 LOGIN bob Hunter2pw"] {
        let haproxy = format!(
            "global\n setenv DBPASS Hunter2pw\nlisten db\n bind :6379\n option tcp-check\n tcp-check send \"{line}\\r\\n\"\n \
             tcp-check expect string OK\n server a 192.168.10.21:6379 check\n"
        );
        let Outcome { imported, left_out, changes, .. } = outcome(&Memory::new().file("lb/haproxy.cfg", haproxy), "lb");
        let shown = format!("{} {:?} {left_out:?} {changes:?}", imported.text, imported.remarks);
        assert!(shown.contains("setenv DBPASS") && !shown.contains("Hunter2pw"), "{shown}");
    }
}

/// What public folders had, each in a few lines.
#[test]
fn usual_habits_are_carried_over() {
    const COMPOSE: &str = r#"services:
  mq:
    build: ./mq
    hostname: mq
    environment: { CLUSTERED: "true" }
    ports: ["1883:1883"]
  kv1:
    image: hashicorp/consul:1.20.6
    command: agent -server -bootstrap-expect=1 -encrypt=pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=
    ports: ["8600:8600"]
  tools:
    image: shop/tools:1.0
    environment:
      RABBITMQ_ERL_COOKIE: pw1-Xk29fLq7Tz
      ERL_ARGS: -setcookie pw2-Xk29fLq7Tz
      CONSUL_LOCAL_CONFIG: '{"encrypt":"pw3-Xk29fLq7Tz"}'
      NEO4J_AUTH: neo4j/pw4-Xk29fLq7Tz
"#;
    const RECIPE: &str = "FROM rabbitmq:4.1.2-management\nENV RABBITMQ_ERLANG_COOKIE=pw5-Xk29fLq7TzoC3vNd8Lq\nRUN rabbitmq-plugins enable rabbitmq_mqtt\n";
    let vagrant = "config.vm.provision \"shell\", inline: <<-END\necho \"\nvrrp_instance VI_1 {\n virtual_router_id 51\n}\" > keepalived.conf\nEND\n";
    let world =
        Memory::new().file("c/compose.yml", COMPOSE).file("c/mq/dockerfile", RECIPE).file("c/Vagrantfile", vagrant);
    let Outcome { imported, left_out, refused, .. } = outcome(&world, "c");
    let text = &imported.text;
    assert!(left_out.is_empty() && !refused.contains(&"gossip-key-form"), "{left_out:?} {refused:?}\n{text}");
    for part in ["version=\"4.1.2\"", "publish \"mqtt\"", "publish \"dns\"", "generate=32 as=\"base64\""] {
        assert!(text.contains(part), "{part}\n{text}");
    }
    assert!(!text.contains("Xk29") && !text.contains("haproxy"), "{text}");
    assert!(imported.secrets.values().any(|value| value.starts_with("pw5-")));
}
