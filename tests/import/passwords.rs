//! Passwords move to the secret store, and no report repeats them.

use hacc::import::Outcome;
use hacc::world::Memory;

use super::{hacc, imported, outcome};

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
        assert!(store.contains(&format!("pw{n}-")), "password {n}");
    }
    let (code, built) = hacc(dir.path(), &["build"]);
    assert_eq!(code, Some(0), "{built}");
}

#[test]
fn a_password_in_latin_1_is_refused_but_a_comment_is_not() {
    for (password, code) in [(&b"tulip-77"[..], 0), (&b"gr\xfcn-77"[..], 2)] {
        let dir = crate::common::scratch();
        std::fs::create_dir(dir.path().join("old")).unwrap();
        let start = b"# f\xfcr alle\nevents {}\nhttp { server { listen 80; location / {\nproxy_set_header X-Api-Key ";
        let text = [&start[..], password, b";\nproxy_pass http://10.0.0.1:80; } } }\n"].concat();
        std::fs::write(dir.path().join("old/nginx.conf"), text).unwrap();
        let (found, said) = hacc(dir.path(), &["import", "old"]);
        assert_eq!((found, said.contains("is not UTF-8")), (Some(code), code == 2), "{said}");
        assert_eq!(dir.path().join("topo.secrets").exists(), code == 0);
    }
}

/// The values of headers with keys are not repeated.
#[test]
fn a_native_line_shows_no_key() {
    let text = "events {}\nhttp { server { listen 80; location / {\nproxy_set_header Authorization \"Bearer tulip\";\n\
                proxy_set_header X-Api-Key rose;\nproxy_pass http://10.0.0.1:80; } } }\n";
    let imported = outcome(&Memory::new().file("old/nginx.conf", text), "old").imported;
    assert_eq!(imported.secrets.values().collect::<Vec<_>>(), ["tulip", "rose"]);
    assert!(
        imported.text.contains("\"Bearer ${secret:native-1}\"") && !imported.text.contains("rose"),
        "{}",
        imported.text
    );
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

#[test]
fn users_with_hashes_do_not_get_the_password_of_the_first_user() {
    let compose = "services:\n  mq:\n    image: rabbitmq:4.1.2\n    environment: [\"RABBITMQ_DEFAULT_PASS=${MQ_PASSWORD}\"]\n    \
                   volumes: [./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf, ./definitions.json:/etc/rabbitmq/definitions.json]\n";
    let users = r#"{"vhosts": [{"name": "/"}], "users": [{"name": "reader", "password_hash": "AAAA", "tags": ""}]}"#;
    let world = Memory::new().file("c/compose.yml", compose).file("c/definitions.json", users);
    let world = world.file("c/rabbitmq.conf", "load_definitions = /etc/rabbitmq/definitions.json\n");
    let text = outcome(&world, "c").imported.text;
    // No word takes a hash, so only the old file keeps the password of `reader`.
    assert!(text.contains("./c/definitions.json:/etc/rabbitmq/definitions.json"), "{text}");
    assert!(!text.contains("user \"reader\""), "{text}");
}

#[test]
fn a_value_that_only_begins_like_a_variable_is_in_no_remark() {
    let compose = "services:\n  mq:\n    image: rabbitmq:4.1.2\n    environment:\n      - API_TOKEN=${Hunter2pw-x\n";
    let remarks = format!("{:?}", outcome(&Memory::new().file("c/compose.yml", compose), "c").imported.remarks);
    assert!(!remarks.contains("Hunter2pw"), "{remarks}");
}

/// A variable would not give the same text at these places, so the built script is the old one.
#[test]
fn a_password_stays_the_same_where_a_shell_has_other_rules() {
    for script in [
        "cat >/a <<EOF\npassword=Hunter2pw\nEOF\n",
        "cat >/a <<'EOF'\npassword: \"Hunter2pw\"\nEOF\n",
        "cat >/a <<EOF\nrequirepass Hunter2pw\nsentinel auth-pass main Hunter2pw2\nEOF\n",
        "# don't wait\nshop --password Hunter2pw",
        "shop --password Hunter2pw\\!x",
        "echo \"`shop --password 'Hunter2pw'`\"",
    ] {
        let (dir, quoted) = (tempfile::tempdir().unwrap(), serde_json::json!(script).to_string());
        let compose = format!(
            "services:\n  shop:\n    image: shop:1.0.0\n    command: [sh, -c, {quoted}]\n    healthcheck:\n      test: {quoted}\n"
        );
        std::fs::create_dir(dir.path().join("old")).unwrap();
        std::fs::write(dir.path().join("old/compose.yml"), compose).unwrap();
        let said = [hacc(dir.path(), &["import", "old"]).1, hacc(dir.path(), &["build"]).1].concat();
        let read = |path: &str| std::fs::read_to_string(dir.path().join(path)).expect(&said);
        assert!(said.contains("say the same") && !read("topo.kdl").contains("Hunter2pw"), "{said}{}", read("topo.kdl"));
        let built = read("out/old/docker-compose.yml");
        assert_eq!(built.matches(&quoted).count(), 2, "{built}");
    }
}

#[test]
fn an_image_with_a_password_still_builds() {
    for (line, is_allowed) in [("ENV DB_PASSWORD=tulip-77", true), ("ENV DB_USER=shop", false)] {
        let dir = crate::common::scratch();
        std::fs::create_dir_all(dir.path().join("old/web")).unwrap();
        std::fs::write(dir.path().join("old/compose.yml"), "services:\n  web: {build: ./web}\n").unwrap();
        std::fs::write(dir.path().join("old/web/Dockerfile"), format!("FROM debian:13\n{line}\n")).unwrap();
        for command in [&["import", "old"][..], &["build"]] {
            let (code, said) = hacc(dir.path(), command);
            assert!(code == Some(0) && !said.contains("tulip"), "{said}");
        }
        let topology = std::fs::read_to_string(dir.path().join("topo.kdl")).unwrap();
        assert_eq!(topology.contains("secret-in-inspect"), is_allowed, "{topology}");
    }
}
