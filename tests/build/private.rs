//! Passwords reach neither git, nor the manifest, nor a report. Each one here begins with `MadeUp`.

use std::fs;
use std::process::Command;

use crate::common::site::{Said, Site, copy, inodes, said, tree};
use crate::common::sweep::sample;

const TOPOLOGY: &str = r#"topology "shop"
host "vm" address="192.168.10.10"
secret "cookie" literal="MadeUpCookie7Kq2vT9xLm4RbZ8w"
secret "app" generate=24
secret "vrrp" generate=8
secret "ldap" literal="MadeUp0xK9"
rabbitmq "mq" version="4.3.6" cookie="cookie" {
    node "mq1"
    vhost "/" { user "app" password="app" configure=".*" write=".*" read=".*"; }
    plugin "rabbitmq_auth_backend_ldap"
    set "auth_ldap.dn_lookup_bind.password" "MadeUp1xK9"
    set "auth_ldap.other_bind.password" secret="ldap"
}
"#;

const HOST: &str = "topology \"shop\"\nhost \"vm\" address=\"192.168.10.10\"\n";

const SERVICES: &str = r#"allow "secret-in-inspect" reason="a test"
service "db" image="shop/db:1.0" {
    node "db1"
    command "serve" "--password" "two MadeUp2xK9" "--token=${MadeUp3xK9"
    health "curl -fu admin:MadeUp4xK9 http://localhost/"
}
service "cache" image="shop/cache:1.0" start="redis-server --requirepass MadeUp5xK9" {
    node "cache1"
    env "URL" "amqp://app:${MadeUp6xK9@mq/"
}
service "job" dockerfile="FROM debian:13\nENV DB_PASSWORD=MadeUp7xK9\nRUN true" {
    node "job1"
    env "NODE_TOKEN" own="MadeUp8xK9{name}"
    env "PASSWORD" "MadeUp9xK9"
    command "serve" "MadeUp9xK9"
    port "in" 7000 { role kind="tcp" { send "AUTH MadeUp10xK9"; expect "+OK"; }; }
}
haproxy "lb" version="3.2.26" { node "lb1"; listen "job" port=7001 to="job/in"; }
haproxy "web" version="3.2.26" {
    node "web1"
    listen "job" port=7002 to="job/in" { check kind="http" path="/?token=MadeUp11xK9"; }
}
"#;

fn git(site: &Site, arguments: &[&str]) -> String {
    let mut git = Command::new("git");
    git.env_clear().env("PATH", std::env::var_os("PATH").unwrap()).current_dir(site.path(""));
    said(git.args(arguments)).out
}

/// The files that `git add -A` takes.
fn staged(site: &Site) -> String {
    git(site, &["init"]);
    git(site, &["add", "-A"]);
    git(site, &["ls-files"])
}

fn with_git(site: &Site, arguments: &[&str]) -> Said {
    said(site.command(arguments).env("PATH", std::env::var_os("PATH").unwrap()))
}

/// All that a command prints; it has no password.
#[track_caller]
fn shown(site: &Site, command: &str, code: i32) -> String {
    let said = site.run(&command.split(' ').collect::<Vec<_>>());
    let text = said.out + &said.err;
    assert!(said.code == Some(code) && !text.contains("MadeUp"), "{command}: {:?} {text}", said.code);
    text
}

#[test]
fn git_takes_no_file_with_a_secret() {
    let site = Site::of(&format!("{TOPOLOGY}{SERVICES}"));
    for command in ["build --ansible play", "build --target kubernetes", "build -o ."] {
        shown(&site, command, 0);
    }
    // As earlier playbooks do.
    copy(&site.path("out"), &site.path("play/deployed/installed"));
    let files = staged(&site);
    assert_eq!(git(&site, &["grep", "--cached", "-lE", "MadeUp|password_hash|fingerprint-key "]), "topo.kdl\n");
    for (file, is_open) in [
        ("topo.lock", true),
        ("kubernetes/shop/mq/cluster.yaml", true),
        ("out/manifest.json", false),
        ("installed/manifest.json", false),
    ] {
        assert_eq!(files.contains(file), is_open, "{file}: {files}");
    }
}

#[test]
fn git_takes_no_key_and_no_file_of_a_secret() {
    let site = Site::of(TOPOLOGY);
    site.edit("\"app\" generate=24", "\"app\" file=\"app [1].txt\"");
    site.edit(
        "node \"mq1\"",
        r#"node "mq1"; tls { certificate file="mq.pem"; key file="keys/mq.key"; authority file="ca.pem"; }"#,
    );
    fs::create_dir(site.path("keys")).unwrap();
    site.write("app [1].txt", "MadeUp12xK9MadeUp12xK9");
    site.write("mq.pem", include_str!("../data/tls/shop.pem"));
    site.write("keys/mq.key", include_str!("../data/tls/shop.key"));
    site.write("ca.pem", include_str!("../data/tls/ca.pem"));
    // Before `git init`, and after it.
    for _ in 0..2 {
        let built = with_git(&site, &["build"]);
        assert_eq!(built.code, Some(0), "{built:?}");
        let staged = staged(&site);
        assert_eq!(
            ["app [1].txt", "mq.key", "mq.pem"].map(|file| staged.contains(file)),
            [false, false, true],
            "{staged}"
        );
        for list in [".gitignore", "keys/.gitignore"] {
            fs::remove_file(site.path(list)).unwrap();
        }
    }
    git(&site, &["add", "keys"]);
    assert!(with_git(&site, &["build"]).err.contains("git has staged"));
}

#[test]
fn git_takes_no_store_behind_a_link() {
    let site = Site::of(TOPOLOGY);
    shown(&site, "build", 0);
    fs::rename(site.path("topo.secrets"), site.path("elsewhere")).unwrap();
    std::os::unix::fs::symlink("elsewhere", site.path("topo.secrets")).unwrap();
    shown(&site, "build", 0);
    assert!(!staged(&site).contains("elsewhere"));
}

#[test]
fn a_folder_without_the_list_gets_it_once_and_the_users_lines_stay() {
    let site = Site::of("");
    site.run(&["init", "a [b].kdl"]);
    let build = || with_git(&site, &["build", "a [b].kdl"]);
    assert_eq!(build().code, Some(0));
    let own = b"# caf\xe9\r\n# BEGIN hacc: files with secrets\r\n/gone\r\n!*.secrets";
    fs::write(site.path(".gitignore"), own).unwrap();
    fs::remove_file(site.path("out/.gitignore")).unwrap();
    assert!(staged(&site).contains(".erlang.cookie"));
    git(&site, &["rm", "-r", "--cached", "out"]);
    assert!(build().err.contains("git tracks `./a [b].secrets`"));
    assert!(fs::read(site.path(".gitignore")).unwrap().starts_with(own));
    fs::remove_dir_all(site.path(".git")).unwrap();
    let files = staged(&site);
    assert!(!files.contains("cookie") && !files.contains(".secrets"), "{files}");
    let before = inodes(&site.path(""));
    build();
    assert_eq!(before, inodes(&site.path("")));
}

#[test]
fn no_secret_is_written_into_a_file_that_git_tracks_in_plain_text() {
    let site = Site::of(TOPOLOGY);
    shown(&site, "build", 0);
    git(&site, &["init"]);
    for (file, command) in
        [("topo.secrets", &["secret", "rotate", "app"][..]), ("out/vm/mq1/definitions.json", &["build"])]
    {
        git(&site, &["add", "-f", file]);
        let refused = with_git(&site, command);
        assert!(refused.code == Some(2) && refused.err.contains("error[secret-tracked]"), "{refused:?}");
        assert_eq!(git(&site, &["diff", "--name-only"]), "");
        site.write(".git/info/attributes", &format!("{file} filter=git-crypt\n"));
        assert_eq!(with_git(&site, command).code, Some(0));
        git(&site, &["rm", "-f", "--cached", file]);
    }
}

#[test]
fn no_store_is_written_that_git_would_take() {
    let site = Site::of(TOPOLOGY);
    shown(&site, "build", 0);
    git(&site, &["init"]);
    site.write(".gitignore", &(site.read(".gitignore") + "!topo.*\n"));
    let (before, refused) = (site.read("topo.secrets"), with_git(&site, &["secret", "rotate", "app"]));
    assert!(refused.err.contains("git does not ignore") && site.read("topo.secrets") == before, "{refused:?}");
}

#[test]
fn other_users_cannot_open_the_folder_of_a_host_with_a_written_password() {
    let site = Site::of(&format!("{TOPOLOGY}{SERVICES}"));
    for _ in 0..2 {
        shown(&site, "build", 0);
        assert_eq!(std::os::unix::fs::MetadataExt::mode(&site.path("out/vm").metadata().unwrap()) & 0o077, 0);
        site.edit("node \"job1\"", "node \"job1\" ");
    }
}

#[test]
fn a_password_in_a_setting_is_only_in_private_files() {
    for other in ["set \"auth_ldap.other", "set \"auth_ldap.dn"] {
        let site = Site::of(&TOPOLOGY.replace(other, &format!("// {other}")));
        assert_eq!(shown(&site, "lint", 1).contains("in the setting"), other.ends_with("other"));
        for (target, file) in [("docker", "vm/mq1/rabbitmq.conf"), ("kubernetes", "shop/mq/secrets.yaml")] {
            shown(&site, &format!("build --target {target} -o {target}"), 0);
            let tree = tree(&site.path(target));
            assert!(tree[file].text.contains("_bind.password = MadeUp"));
            assert!(tree.values().all(|file| file.mode == 0o600 || !file.text.contains("MadeUp")));
        }
    }
}

#[test]
fn a_comparison_notices_exactly_the_changed_password_and_shows_none() {
    let cases = ["mq1", "mq1", "db1", "db1", "db1", "cache1", "cache1", "job1", "job1", "job1", "lb1", "web1"]
        .into_iter()
        .enumerate();
    let cases = cases.map(|(n, node)| ("docker", n, node)).chain([0, 1].map(|n| ("kubernetes", n, "rollout restart")));
    for (target, n, affected) in sample(cases, 6) {
        let site = Site::of(&format!("{TOPOLOGY}{SERVICES}"));
        let build = |out: &str| shown(&site, &format!("build --target {target} -o {out}"), 0);
        build("old");
        build("new");
        shown(&site, "diff old topo.kdl", 0);
        shown(&site, "diff old new", 0);
        site.write("topo.kdl", &site.read("topo.kdl").replace(&format!("MadeUp{n}xK9"), "MadeUpNew7xK9"));
        build("new");
        for sides in ["old topo.kdl", "old new", "topo.kdl old"] {
            let text = shown(&site, &format!("diff {sides}"), 1);
            assert!(text.contains(affected) && (n < 2 || !text.contains("rabbitmq.conf")), "{n} {sides}: {text}");
            shown(&site, &format!("diff {sides} --format json"), 1);
        }
    }
}

#[test]
fn a_private_file_needs_no_declared_secret() {
    for rest in [
        r#"service "db" image="shop/db:1.0" start="serve" hide-secrets=#true { node "db1"; env "PASSWORD" "MadeUp1xK9"; }"#,
        r#"service "db" image="shop/db:1.0" { node "db1"; }; notify command="curl -u me:MadeUp1xK9 http://localhost/""#,
    ] {
        let site = Site::of(&format!("{HOST}{rest}\n"));
        shown(&site, "build", 0);
        site.edit("MadeUp1", "MadeUp2");
        shown(&site, "diff --files", 1);
    }
}

#[test]
fn a_password_in_a_setting_of_a_piece_is_neither_printed_nor_stored() {
    let piece = r#"use "mongodb" name="db" memory="1GiB" { set "security.ldap.bind.queryPassword" "MadeUp1xK9"; }"#;
    let site = Site::of(&format!("{HOST}{piece}\n"));
    shown(&site, "build", 0);
    assert!(!site.read("out/manifest.json").contains("MadeUp"));
    shown(&site, "diff", 0);
}

#[test]
fn a_manifest_that_needs_a_password_is_private() {
    for definition in [r#"user "app:MadeUp2xK9""#, r#"queue "q" type="quorum" { x-token "MadeUp2xK9"; }; user "app""#] {
        let site = Site::of(&TOPOLOGY.replace("user \"app\"", definition));
        for (target, out) in [("docker", "out"), ("kubernetes", "kubernetes")] {
            shown(&site, &format!("build --target {target}"), 0);
            let manifest = site.path(out).join("manifest.json").metadata().unwrap();
            assert_eq!(std::os::unix::fs::MetadataExt::mode(&manifest) & 0o077, 0);
            assert_ne!(std::os::unix::fs::MetadataExt::mode(&site.path(out).metadata().unwrap()) & 0o077, 0);
        }
        staged(&site);
        assert_eq!(git(&site, &["grep", "--cached", "-l", "MadeUp"]), "topo.kdl\n");
    }
}

#[test]
fn a_manifest_whose_hashes_confirm_a_guess_is_private() {
    for (start, is_private) in [("redis-server --requirepass MadeUp1xK9", true), ("redis-server", false)] {
        let site =
            Site::of(&format!("{HOST}service \"db\" image=\"shop/db:1.0\" start={start:?} {{ node \"db1\"; }}\n"));
        assert_eq!(site.build()["manifest.json"].mode, if is_private { 0o600 } else { 0o644 });
        assert_eq!(staged(&site).contains("manifest.json"), !is_private);
        git(&site, &["add", "-f", "out/manifest.json"]);
        assert_eq!(with_git(&site, &["build"]).err.contains("error[secret-tracked]"), is_private);
    }
}

#[test]
fn packages_install_the_password_of_a_check_for_root_only() {
    let site = Site::of(
        r#"topology "shop"
host "a" address="192.168.10.11" runs="packages" system="debian-12"
host "b" address="192.168.10.12" runs="packages" system="debian-12"
network "lan" subnet="192.168.10.0/24"
haproxy "lb" {
    node "lb1" on="a"
    node "lb2" on="b"
    listen "db" port=6379 to="192.168.10.31:6379" { check kind="tcp" { send "AUTH MadeUp1xK9"; expect "+OK"; }; }
    vip "entry" "192.168.10.100" { track script="/usr/bin/redis-cli -a MadeUp2xK9 ping"; }
}
"#,
    );
    shown(&site, "build", 0);
    for file in ["haproxy/haproxy.cfg", "keepalived/keepalived.conf"] {
        assert!(site.read("out/a/install").contains(&format!("root:root 600 etc/{file}")), "{file}");
    }
    shown(&site, "diff", 0);
}

#[test]
fn an_allow_for_a_password_that_is_not_stored_is_no_change() {
    let service = r#"service "db" image="shop/db:1.0" { node "db1"; env "DB" "https://app:MadeUp1xK9@db/"; }"#;
    let site = Site::of(&format!("{HOST}{service}\nallow \"secret-in-inspect\" reason=\"a test\"\n"));
    shown(&site, "build", 0);
    shown(&site, "diff", 0);
}

#[test]
fn an_import_moves_passwords_to_the_store() {
    let site = Site::of("");
    fs::create_dir(site.path("c")).unwrap();
    site.write("c/.env", "DB_PASSWORD=MadeUp-garden\n");
    site.write(
        "c/rabbitmq.conf",
        "cluster_formation.consul.acl_token = MadeUp1xK9\nauth_http.user_path = http://u:MadeUp2xK9@auth/user\n",
    );
    site.write(
        "c/compose.yml",
        r#"services:
  mq:
    image: rabbitmq:4.1.2
    volumes: [./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf]
  app:
    image: shop/app:1.0
    command: flower --basic_auth=admin:MadeUp-three
    healthcheck: {test: "curl -fu admin:MadeUp-four http://localhost/"}
    environment:
      DB: shop/${DB_PASSWORD}
      DB_PW: MadeUp-six
      SENTRY_DSN: https://MadeUp7xK9@sentry.example/1
      OPTIONS: --password=$${MadeUp-nine
      HOOK: https://chat.example/hooks/MadeUp0xK9
  sql:
    image: shop/sql:1.0
    command: /bin/serve ${DB_PASSWORD}
    healthcheck: {test: "sqlcmd -U sa -P MadeUp-eight"}
"#,
    );
    assert!(shown(&site, "import c -o -", 0).contains(" secret=\"auth-http-user-path\""));
    shown(&site, "import c -o new.kdl", 0);
    assert!(site.read("new.secrets").contains("http://u:MadeUp2xK9@auth/user"));
    assert!(!staged(&site).contains("new.secrets"));
}

#[test]
fn a_report_quotes_only_marked_lines_without_values_of_headers() {
    let site = Site::of("");
    site.write(
        "haproxy.cfg",
        "defaults\n mode http\nfrontend f\n bind :80\n description MadeUp\n use_backend apq if { req.hdr(X-Origin) -m str MadeUp;one }\n \
         # MadeUp\n default_backend apr\n http-request set-header X-Shop MadeUp-two\n acl ok url_param(k) MadeUp-three\n\
         backend app\n server a 10.0.0.1:80 check\n",
    );
    assert!(shown(&site, "lint haproxy.cfg", 1).contains("use_backend apq if { req.hdr(X-Origin) -m str"));
    site.write(
        "nginx.conf",
        "events {}\nhttp { server { listen 80; location / {\nproxy_set_header X-Shop \"a MadeUp\";\n\
         if ($http_x_shop != MadeUp-four) { return 403; }\nproxy_pass http://10.0.0.1:80; } } }\n",
    );
    assert!(shown(&site, "import nginx.conf -o -", 0).contains("proxy_set_header X-Shop"));
}

#[test]
fn passwords_of_forms_releases_and_native_lists_are_neither_printed_nor_stored() {
    let text = r#"topology "shop"
host "vm" address="192.168.10.10"
secret "token" generate=24
service "db" image="shop/db:1.0" {
    node "db1"; port "sql" 5432
    env "DB_PASSWORD" own="MadeUp-one{name}"
    native "compose" "command: [redis-server, --requirepass, MadeUp-two]"
    native "compose" "healthcheck: {test: [CMD, mysqladmin, ping, -pMadeUp-three]}"
}
service "cache" image="shop/cache:1.0" {
    node "cache1"
    env "NEO4J_AUTH" to="db/sql" as="neo4j/MadeUp-four{name}"
    native "compose" """
        command:
          - "--password"
          - MadeUp-five
        """
}
application "web" image="shop/web:1.0" on="vm" start="serve" {
    instance "web1" port=9501
    before-release "migrate --password MadeUp-six"
}
"#;
    let site = Site::of(text);
    let said = site.run(&["lint", "topo.kdl"]);
    assert!(said.out.contains("secret-in-inspect") && !said.out.contains("MadeUp"), "{said:?}");
    site.write("topo.kdl", &format!("{text}allow \"secret-in-inspect\" reason=\"a test\"\n"));
    assert!(site.build()["vm/web-release/start"].text.contains("MadeUp-six"));
    staged(&site);
    assert_eq!(git(&site, &["grep", "--cached", "-l", "MadeUp"]), "topo.kdl\n");
}

#[test]
fn a_report_quotes_no_password_of_a_list() {
    let site = Site::of("");
    let check = r#"tset: ["CMD", "redis-cli", "-a", "MadeUp", "ping"]"#;
    site.write("compose.yml", &format!("services:\n  a:\n    image: redis:8.2.9\n    healthcheck:\n      {check}\n"));
    let said = site.run(&["lint", "compose.yml"]);
    assert!(said.out.contains("redis-cli") && !said.out.contains("MadeUp"), "{said:?}");
}

#[test]
fn a_dockerfile_is_judged_alike_in_a_folder_and_in_the_topology() {
    let text = "FROM debian:13\nenv DB_PASSWORD MadeUp1xK9\n";
    for (properties, inside) in [
        ("build=\"app\"".to_owned(), ""),
        (format!("dockerfile={text:?}"), ""),
        ("image=\"shop/job:1.0\"".to_owned(), r#"native "compose" "build: {context: app}";"#),
    ] {
        let topology = format!("{HOST}service \"job\" {properties} {{ node \"job1\"; {inside} }}\n");
        let site = Site::of(&topology);
        fs::create_dir(site.path("app")).unwrap();
        site.write("app/Dockerfile", text);
        let refused = site.run(&["build"]).err;
        assert!(refused.contains("error[secret-in-inspect]") && !refused.contains("MadeUp"), "{refused}");
        assert!(!site.path("out").exists());
        site.write("topo.kdl", &topology.replace("MadeUp1xK9", "tulip"));
        assert!(!site.run(&["build"]).err.contains("tulip"));
        site.write("topo.kdl", &format!("{topology}allow \"secret-in-inspect\" reason=\"a test\"\n"));
        assert_private_copy(&site, if properties.starts_with("dockerfile") { "topo.kdl" } else { "app/Dockerfile" });
    }
}

/// The password `MadeUp1xK9` of a file reaches neither git, nor other users, nor a comparison, which notices its change.
#[track_caller]
fn assert_private_copy(site: &Site, source: &str) {
    shown(site, "build", 0);
    shown(site, "diff", 0);
    assert!(!site.read("out/manifest.json").contains("MadeUp"));
    let mode = |path: &str| std::os::unix::fs::MetadataExt::mode(&site.path(path).metadata().unwrap());
    let is_closed = |path: &str| mode(path) % 0o100 == 0;
    let mut built = tree(&site.path("out"));
    built.retain(|_, file| file.text.contains("MadeUp"));
    assert!(!built.is_empty() && is_closed("out/manifest.json"));
    for path in built.keys() {
        assert!(is_closed(&format!("out/{path}")) || (path.starts_with("vm/") && is_closed("out/vm")), "{path}");
    }
    site.write(source, &site.read(source).replace("MadeUp1", "MadeUp2"));
    shown(site, "diff --files", 1);
    staged(site);
    assert_eq!(git(site, &["grep", "--cached", "-l", "MadeUp", "--", "out"]), "");
}

#[test]
fn the_copy_of_a_file_with_a_password_is_private() {
    for (properties, inside) in [("build=\"app\"", ""), ("image=\"shop/job:1.0\"", "files \"app\";")] {
        let site = Site::of(&format!("{HOST}service \"job\" {properties} {{ node \"job1\"; {inside} }}\n"));
        fs::create_dir(site.path("app")).unwrap();
        site.write("app/Dockerfile", "FROM debian:13\n");
        site.write("app/config.yml", "db:\n  password: MadeUp1xK9\n");
        assert_private_copy(&site, "app/config.yml");
    }
}

#[test]
fn git_takes_a_private_source_only_if_the_user_commits_it() {
    let service = r#"service "job" image="shop/job:1.0" {
    node "job1"
    files "config.yml"
    native "compose" "{env_file: conf/variables, volumes: ['./conf:/conf:ro']}"
}
allow "secret-in-inspect" reason="a test"
"#;
    for has_repository in [false, true] {
        let site = Site::of(&format!("{HOST}{service}\n"));
        fs::create_dir(site.path("conf")).unwrap();
        for (file, text) in [
            ("config.yml", "password: MadeUp1xK9\n"),
            ("conf/variables", "SHOP=MadeUp2xK9\n"),
            ("conf/db.key", "MadeUp3xK9\n"),
            ("conf/open.conf", "port 80\n"),
        ] {
            site.write(file, text);
        }
        if has_repository {
            git(&site, &["init"]);
        }
        assert_eq!(with_git(&site, &["build"]).code, Some(0));
        assert!(staged(&site).contains("conf/open.conf") && !site.path("conf/.gitignore").exists());
        assert_eq!(git(&site, &["grep", "--cached", "-l", "MadeUp"]), "");
        git(&site, &["add", "-f", "conf/variables"]);
        assert!(with_git(&site, &["build"]).err.contains("git has staged"));
        git(&site, &["-c", "user.name=a", "-c", "user.email=a@shop.example", "commit", "-m", "a"]);
        assert_eq!(with_git(&site, &["build"]).code, Some(0));
    }
}

#[test]
fn a_password_in_a_comparison_or_a_separator_is_private() {
    let separated = r#"service "db" image="shop/db:1.0" { node "db1"; node "db2"; port "sql" 5432; attach "n"; }
network "n" on="vm" subnet="172.30.8.0/24"
service "job" image="shop/job:1.0" { node "job1"; attach "n"; env "DB" to="db/sql" separator=";password=MadeUp1xK9;"; }"#;
    let site = Site::of(&format!("{HOST}{separated}\n"));
    assert!(site.run(&["build"]).err.contains("error[secret-in-inspect]"));
    site.write("topo.kdl", &format!("{HOST}{separated}\nallow \"secret-in-inspect\" reason=\"a test\"\n"));
    assert_private_copy(&site, "topo.kdl");
    for test in [r#"$key != "MadeUp""#, "$http_x_api_key = MadeUp", " $token ~* 'MadeUp' "] {
        let line = format!("if ({test}) {{ return 403; }}");
        let stored = hacc::redact::without_native_passwords("location", &line);
        assert!(stored.starts_with(&line[..line.find("MadeUp").unwrap()]) && !stored.contains("MadeUp"), "{stored}");
    }
    for test in [r#"$token = """#, "$token != $arg_token", "$cache_key = orders"] {
        assert!(hacc::redact::native_passwords(&format!("if ({test}) {{ return 403; }}")).is_empty(), "{test}");
    }
}

#[test]
fn a_password_in_a_template_or_a_script_is_private() {
    let proxy = r#"haproxy "lb" version="3.2.26" { node "lb1"; listen "a" port=80 to="192.168.10.31:80"; }"#;
    let site = Site::of(&format!("{HOST}templates \"own\"\n{proxy}\n"));
    fs::create_dir_all(site.path("own/haproxy")).unwrap();
    let standard = include_str!("../../stdlib/templates/haproxy/haproxy.cfg.j2");
    let template = "own/haproxy/haproxy.cfg.j2";
    site.write(template, standard);
    assert_eq!(site.build()["manifest.json"].mode, 0o644);
    site.write(template, &format!("{standard}userlist admins\n    user ann insecure-password MadeUp1xK9\n"));
    site.build();
    assert!(!staged(&site).contains("out/vm/lb1/haproxy.cfg") && site.path("out/vm/lb1/haproxy.cfg").exists());

    let site =
        Site::of(&format!("{HOST}service \"db\" image=\"shop/db:1.0\" {{ node \"db1\"; backup \"save.sh\"; }}\n"));
    site.write("save.sh", "mysqldump -pMadeUp1xK9 shop\n");
    assert_private_copy(&site, "save.sh");
}

fn private_key() -> String {
    format!(concat!("-----BEGIN PRIVATE", " KEY-----\n{}\n-----END PRIVATE KEY-----\n"), "MadeUp1xK9".repeat(6))
}

#[test]
fn a_private_key_in_a_value_is_a_password() {
    let key = private_key();
    for (properties, inside) in [
        ("image=\"shop/job:1.0\"".to_owned(), format!("env \"PEM\" {key:?}")),
        (
            "image=\"shop/job:1.0\"".to_owned(),
            format!("native \"compose\" {:?}", format!("environment: {{PEM: {key:?}}}")),
        ),
        (format!("dockerfile={:?}", format!("FROM debian:13\nCOPY <<END /k\n{key}END\n")), String::new()),
    ] {
        let topology = format!("{HOST}service \"job\" {properties} {{ node \"job1\"; {inside} }}\n");
        let site = Site::of(&topology);
        let refused = site.run(&["build"]).err;
        assert!(refused.contains("error[secret-in-inspect]") && !refused.contains("MadeUp"), "{refused}");
        site.write("topo.kdl", &format!("{topology}allow \"secret-in-inspect\" reason=\"a test\"\n"));
        assert_private_copy(&site, "topo.kdl");
    }
}

#[test]
fn scripts_and_runbooks_are_as_private_as_other_files() {
    for (node, text, mode) in [
        ("backup", format!("cat >k <<END\n{}END\n", private_key()), 0o644),
        ("backup", "dump MadeUp1xK9\n".to_owned(), 0o600),
        ("runbook", "mysql -uroot -pMadeUp1xK9\n".to_owned(), 0o644),
    ] {
        let site =
            Site::of(&format!("{HOST}service \"db\" image=\"shop/db:1.0\" {{ node \"db1\"; {node} \"own\"; }}\n"));
        site.write("own", &text);
        site.chmod("topo.kdl", 0o644);
        site.chmod("own", mode);
        assert_private_copy(&site, "own");
    }
}

#[test]
fn no_list_and_no_second_copy_opens_a_private_file() {
    let service = "service \"job\" image=\"shop/job:1.0\" { node \"job1\"; files \"conf\"; INSIDE }\n";
    for (inside, file, text) in [
        (r#"files "conf/word" private=#true"#, "conf/word~", "MadeUp1xK9\n"),
        ("", "conf/config.yml", "password: MadeUp1xK9\n"),
        (
            r#"native "compose" "env_file: conf/vars"; allow "secret-in-inspect" reason="a test""#,
            "conf/vars",
            "A=MadeUp1xK9\n",
        ),
    ] {
        let site = Site::of(&format!("{HOST}{}", service.replace("INSIDE", inside)));
        fs::create_dir(site.path("conf")).unwrap();
        site.write("conf/word", "tulip\n");
        site.write("conf/.gitignore", "*.yml\n!config.yml\n");
        site.write(file, text);
        assert_private_copy(&site, file);
    }
    let site = Site::of(&format!("{HOST}{}", service.replace("INSIDE", "")));
    fs::create_dir(site.path("conf")).unwrap();
    site.write(".env", "A=MadeUp1xK9\n");
    std::os::unix::fs::symlink("../.env", site.path("conf/app.conf")).unwrap();
    assert_private_copy(&site, ".env");
    assert!(!staged(&site).lines().any(|line| line == ".env"));
}

#[test]
fn a_comparison_shows_no_file_that_was_private_when_it_was_built() {
    let site =
        Site::of(&format!("{HOST}service \"job\" image=\"shop/job:1.0\" {{ node \"job1\"; files \"a.conf\"; }}\n"));
    site.write("a.conf", "word MadeUp1xK9\n");
    site.write(".gitignore", "/a.conf\n");
    git(&site, &["init"]);
    assert_eq!(with_git(&site, &["build"]).code, Some(0));
    site.write("a.conf", "word none\n");
    site.write(".gitignore", "");
    shown(&site, "diff --files", 1);
}

#[test]
fn packages_install_no_password_of_a_template_for_other_users() {
    let site = Site::of(
        r#"topology "shop"
host "a" address="192.168.10.11" runs="packages" system="debian-12"
host "b" address="192.168.10.12" runs="packages" system="debian-12"
network "lan" subnet="192.168.10.0/24"
templates "own"
haproxy "lb" {
    node "lb1" on="a"
    node "lb2" on="b"
    listen "db" port=6379 to="192.168.10.31:6379"
    vip "entry" "192.168.10.100"
}
"#,
    );
    fs::create_dir_all(site.path("own/haproxy")).unwrap();
    let standard = include_str!("../../stdlib/templates/haproxy/haproxy.cfg.j2");
    let login = "userlist admins\n    user ann insecure-password MadeUp1xK9\n";
    site.write("own/haproxy/haproxy.cfg.j2", &format!("{standard}{login}"));
    shown(&site, "build", 0);
    assert!(site.read("out/a/install").contains("root:root 600 etc/haproxy/haproxy.cfg"));

    let standard = include_str!("../../stdlib/templates/haproxy/check.j2");
    site.write("own/haproxy/check.j2", &format!("{standard}mysqladmin ping -pMadeUp2xK9\n"));
    assert!(shown(&site, "build", 2).contains("your template `haproxy/check.j2` has a password"));
}

#[test]
fn an_ordinary_application_is_not_private() {
    let site = Site::of(&format!("{HOST}service \"job\" build=\"app\" {{ node \"job1\"; files \"init.sql\"; }}\n"));
    fs::create_dir(site.path("app")).unwrap();
    let files = [
        ("app/Dockerfile", "FROM python:3.13\nRUN SECRET_KEY=dummy python manage.py collectstatic\n"),
        ("app/Password.tsx", "export const token = useToken();\n"),
        ("app/.npmrc", "engine-strict=true\n"),
        ("init.sql", "CREATE TABLE users (\n  password text NOT NULL\n);\n"),
    ];
    for (file, text) in files {
        site.write(file, text);
    }
    assert_eq!(site.build()["manifest.json"].mode, 0o644);
    let taken = staged(&site);
    for (file, _) in files {
        assert!(taken.lines().any(|line| line == file), "{file}: {taken}");
    }
}
