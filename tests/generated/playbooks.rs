//! `--playbook`, with a mock of Ansible's Python. `tests/programs/ansible-render` has the real one.

use std::fs;

use serde_json::{Value, json};

use super::{has, places};
use crate::common::folder::{Folder, Said, said};

const PATH: &str = "templates/keepalived.conf.j2";
const TEMPLATE: &str = "vrrp_instance entry {
    interface {{ nic }}
    virtual_router_id {{ vrid }}
    priority {{ priority }}
    advert_int {{ advert }}
    authentication {
        auth_type PASS
        auth_pass {{ word }}
    }
    virtual_ipaddress {
        {{ vip }} dev {{ nic }}
    }
}
";
const PROXY: &str = "defaults\n timeout connect 5s\n timeout client 50s\n timeout server 50s\n\
                     listen web\n bind :80\n server a 10.0.0.11:80 check\n server b 10.0.0.12:80 check\n";
const USUAL: [(&str, &str); 6] = [
    ("nic", "eth0"),
    ("vrid", "51"),
    ("priority", "100"),
    ("advert", "2"),
    ("word", "Tulip7xy"),
    ("vip", "10.0.0.100"),
];

/// One file of the reply. The value `?` is unknown, and one that begins with `!` comes from a vault.
fn file(host: &str, (path, dest): (&str, &str), template: &str, own: &[(&str, &str)]) -> Value {
    let (mut text, mut lines, mut unknown, mut secret) = (String::new(), Vec::new(), Vec::new(), Vec::new());
    let mut variables = json!({});
    for (number, line) in template.split_inclusive('\n').enumerate() {
        let mut names = Vec::new();
        for part in line.split("{{ ") {
            let (name, rest) = part.split_once(" }}").unwrap_or(("", part));
            if let Some((_, value)) = own.iter().chain(&USUAL).find(|(known, _)| *known == name) {
                let start = text.len();
                text += &value.trim_start_matches('!').replace('?', &format!("hacc_unknown_{}", &host[2..]));
                let range = json!({"start": start, "end": text.len(), "causes": [name]});
                unknown.extend((*value == "?").then_some(range));
                secret.extend(value.starts_with('!').then(|| json!({"start": start, "end": text.len()})));
                let shown = (!value.starts_with(['?', '!'])).then_some(value);
                variables[name] = json!({"value": shown, "place": {"path": format!("host_vars/{host}"), "line": 1}});
                names.push(name);
            }
            text += rest;
        }
        lines.push(json!({"path": path, "line": number + 1, "variables": names}));
    }
    json!({"dest": dest, "source": path, "text": text, "certain": true, "complete": true, "edited": false,
           "lines": lines, "variables": variables, "unknown": unknown, "secret": secret})
}

/// Two balancers, of which the second one has these values.
fn site(template: &str, second: &[(&str, &str)]) -> Folder {
    let host = |name: &str, own: &[(&str, &str)]| {
        let vrrp = file(name, (PATH, "/etc/keepalived/keepalived.conf"), template, own);
        let proxy = file(name, ("templates/haproxy.cfg.j2", "/etc/haproxy/haproxy.cfg"), PROXY, own);
        json!({"name": name, "addresses": [name.replace("lb", "10.0.0.")], "files": [vrrp, proxy]})
    };
    let hosts = [host("lb1", &[("priority", "110")]), host("lb2", second)];
    Folder::new(&[
        ("bin/ansible-playbook", "#!/bin/sh bin/python\n"),
        ("bin/python", "cat >request.log; cat reply.log\n"),
        ("reply.log", &json!({"hosts": hosts, "unknown": [], "failures": []}).to_string()),
        ("site.yml", "- hosts: all\n"),
        ("hosts", "lb1\nlb2\n"),
        ("templates/haproxy.cfg.j2", PROXY),
        (PATH, template),
    ])
}

fn run(site: &Folder, arguments: &str) -> Said {
    let arguments: Vec<&str> = arguments.split(' ').chain(["--playbook", "site.yml", "-i", "hosts"]).collect();
    said(site.command(&arguments).env("PATH", "bin:/usr/bin:/bin"), "")
}

fn errors(site: &Folder) -> Vec<String> {
    places(&run(site, "lint --format json --level error"))
}

#[test]
fn a_finding_names_the_template_the_hosts_and_the_definitions() {
    let site = site(TEMPLATE, &[("vrid", "52")]);
    assert_eq!(errors(&site), [format!("vrid-mismatch {PATH}:3")]);
    has(&run(&site, "lint --format json").out, "for `lb2` with `vrid` = `52` (host_vars/lb2:1)");
    let lints = hacc::report::FORMATS.iter().map(|format| format!("lint --format {}", format.name));
    for command in lints.chain(["text", "json", "markdown"].map(|format| format!("prove -v --format {format}"))) {
        let out = run(&site, &command).out;
        assert!(out.contains(PATH) && !out.contains(":/etc/"), "{command}: {out}");
    }
}

#[test]
fn hosts_with_one_template_and_vrid_need_one_vip() {
    assert_eq!(errors(&site(TEMPLATE, &[("vip", "10.77.3.4")])), [format!("vrid-duplicate {PATH}:11")]);
}

#[test]
fn a_mistake_of_all_hosts_is_one_finding() {
    let site = site(&TEMPLATE.replace("advert_int", "advert_itn"), &[]);
    let said = run(&site, "lint --format json --select keyword-unknown");
    assert_eq!(places(&said), [format!("keyword-unknown {PATH}:5")]);
    has(&said.out, "(host_vars/lb1:1); for `lb2`");
}

#[test]
fn a_mistake_with_the_values_of_each_host_is_one_finding() {
    let site = site(&TEMPLATE.replace("{{ priority }}", "9{{ priority }}"), &[]);
    let said = run(&site, "lint --format json --select priority-out-of-range");
    assert_eq!(places(&said), [format!("priority-out-of-range {PATH}:4")]);
    for part in ["9110 (and 1 more from this line)", "`lb2` cannot have priority 9100"] {
        has(&said.out, part);
    }
}

#[test]
fn no_finding_rests_on_an_unknown_value() {
    let all = |own: &[(&str, &str)]| run(&site(TEMPLATE, own), "lint --format json --pedantic");
    let usual = places(&all(&[]));
    for (name, _) in USUAL {
        let said = all(&[(name, "?")]);
        assert!(places(&said).iter().all(|one| usual.contains(one)), "{name}: {said:?}");
        has(&said.err, &format!("unknown values (`{name}`)"));
    }
    assert_eq!(errors(&site(TEMPLATE, &[("nic", "?"), ("vrid", "52")])).len(), 1);
    let proof = run(&site(TEMPLATE, &[("vrid", "?")]), "prove").out;
    has(&proof, &format!("the value of `vrid` is unknown ({PATH}:3)"));
    assert!(!proof.contains(" yes ") && !proof.contains(" no  "), "{proof}");
}

#[test]
fn rendered_secrets_are_not_printed() {
    let site = site(TEMPLATE, &[("word", "marigold"), ("advert", "!snowdrop")]);
    assert!(errors(&site).contains(&format!("auth-mismatch {PATH}:8")));
    has(&run(&site, "lint --format json").out, "`word` (host_vars/lb2:1)");
    let lints = hacc::report::FORMATS.iter().map(|format| format!("lint --pedantic --format {}", format.name));
    for command in lints.chain(["prove -v", "prove --format json", "import -o -"].map(str::to_owned)) {
        let said = format!("{:?}", run(&site, &command));
        assert!(["marigold", "snowdrop", "Tulip7xy"].iter().all(|word| !said.contains(word)), "{command}: {said}");
    }
}

#[test]
fn findings_are_accepted_at_the_template_and_never_fixed() {
    let allowed = TEMPLATE.replace("{{ vrid }}", "{{ vrid }} # hacc: allow(vrid-mismatch) reason=\"a move\"");
    let said = run(&site(&allowed, &[("vrid", "52")]), "lint --format json --select vrid-mismatch,unused-allow");
    assert!(places(&said).is_empty() && said.out.contains("a move") && !said.out.contains(":/etc/"), "{said:?}");

    let site = site(TEMPLATE, &[("vrid", "52")]);
    assert_eq!(run(&site, "lint --fix-unsafe").code, Some(1));
    assert_eq!(fs::read_to_string(site.path(PATH)).unwrap(), TEMPLATE);
    run(&site, "lint --baseline base.json --update-baseline");
    has(&fs::read_to_string(site.path("base.json")).unwrap(), PATH);
    assert_eq!(run(&site, "lint --baseline base.json").code, Some(0));
    for line in [format!("allow \"vrid-mismatch\" path=\"{PATH}\" reason=\"a move\""), format!("exclude \"{PATH}\"")] {
        fs::write(site.path("hacc.kdl"), &line).unwrap();
        assert!(errors(&site).is_empty(), "{line}");
    }
}

#[test]
fn only_the_option_starts_ansible() {
    let site = site(TEMPLATE, &[]);
    for command in ["lint", "prove", "import"] {
        let said = said(site.command(&[command]).env("PATH", "bin:/usr/bin:/bin"), "");
        has(&said.err, &format!("hacc {command} --playbook site.yml --inventory hosts"));
    }
    assert!(!site.path("request.log").exists());
    run(&site, "lint -e a=b --facts bin --vault-password-file hosts");
    let request: Value = serde_json::from_slice(&fs::read(site.path("request.log")).unwrap()).unwrap();
    assert_eq!(
        json!(["extra_vars", "facts", "vault_password_files"].map(|key| &request[key][0])),
        json!(["a=b", "bin", "hosts"])
    );
}

#[test]
fn a_failure_is_an_error_and_the_rest_is_checked() {
    let site = site(TEMPLATE, &[("vrid", "52")]);
    let mut reply: Value = serde_json::from_slice(&fs::read(site.path("reply.log")).unwrap()).unwrap();
    reply["failures"] = json!([{"message": "no", "dest": "/x", "hosts": ["lb3"], "place": {"path": PATH, "line": 2}}]);
    fs::write(site.path("reply.log"), reply.to_string()).unwrap();
    assert_eq!(errors(&site), [format!("ansible-failed {PATH}:2"), format!("vrid-mismatch {PATH}:3")]);
    assert_eq!(run(&site, "import").code, Some(2));

    fs::write(site.path("haproxy.cfg"), format!("{PROXY} default_backend gone\n")).unwrap();
    let said = site.lint(&["--playbook", "site.yml"]);
    assert!(said.code == Some(2) && said.out.contains("not on the PATH") && said.out.contains("`gone`"), "{said:?}");
    for (python, limit, message) in
        [("exec sleep 60", "1s", "did not finish in 1 s"), ("echo '{'", "1m", "without a result")]
    {
        fs::write(site.path("bin/python"), python).unwrap();
        has(&run(&site, &format!("lint --ansible-timeout {limit}")).out, message);
    }
}

#[test]
fn an_unknown_edit_hides_no_mismatch() {
    let site = site(TEMPLATE, &[("vrid", "52")]);
    let reply = fs::read_to_string(site.path("reply.log")).unwrap().replace("\"edited\":false", "\"edited\":true");
    fs::write(site.path("reply.log"), reply.replace("\"complete\":true", "\"complete\":false")).unwrap();
    has(&run(&site, "lint").out, "warning[vrid-mismatch]");
}

#[test]
fn what_ansible_starts_ends_with_hacc() {
    for (end, limit) in [("wait", "2s"), ("kill -s KILL $PPID", "1m")] {
        let site = site(TEMPLATE, &[]);
        let pipe = site.path("bin/pipe");
        assert!(std::process::Command::new("mkfifo").arg(&pipe).status().unwrap().success());
        fs::write(site.path("bin/python"), format!("exec 3>bin/pipe; (sleep 20; echo alive >&3) & {end}")).unwrap();
        // The pipe ends with the last process that has it open.
        let (sender, receiver) = std::sync::mpsc::channel();
        std::thread::spawn(move || sender.send(fs::read_to_string(pipe).unwrap()));
        run(&site, &format!("lint --ansible-timeout {limit}"));
        assert_eq!(receiver.recv_timeout(std::time::Duration::from_secs(40)).unwrap(), "", "{end}");
    }
}

#[test]
fn import_and_diff_read_the_playbook() {
    let site = site(TEMPLATE, &[]);
    assert_eq!(run(&site, "import").code, Some(0));
    let topology = fs::read_to_string(site.path("topo.kdl")).unwrap();
    has(&topology, "host \"lb2\" address=\"10.0.0.2\"");
    fs::write(site.path("topo.kdl"), topology.replace("vrid=51", "vrid=77")).unwrap();
    has(&run(&site, "diff").out, "77");
}
