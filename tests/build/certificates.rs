//! Chains, keys and dates of certificates, in `lint` and `build`. `tests/data/tls/make` writes the files.

use std::collections::BTreeSet;
use std::path::Path;

use crate::common::site::{Site, copy};

fn site(tls: &str, listen: &str) -> Site {
    let site = Site::of(&format!(
        r#"topology "shop"
host "vm" address="192.168.10.10"
secret "cookie" generate=32
secret "app" generate=24
rabbitmq "mq" version="4.3.6" cookie="cookie" {{
    node "mq1"; node "mq2"; node "mq3"
    vhost "/" {{ user "app" password="app" configure=".*" write=".*" read=".*"; }}
    tls {tls}
}}
haproxy "lb" version="3.2.26" {{
    node "lb1"
    listen "in" port=5600 to="mq/amqps" {{ {listen} }}
}}
"#
    ));
    copy(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/tls/chains"), &site.path(""));
    site
}

fn files(certificate: &str, authority: &str) -> String {
    format!(r#"{{ certificate file="{certificate}.pem"; authority file="{authority}.pem"; }}"#)
}

/// The exit code, and the levels and rules of the findings.
fn lint(site: &Site) -> (i32, String) {
    let said = site.run(&["lint", "--select", "certificate-*,tls-file-unusable"]);
    let text = said.out + &said.err;
    let heads = text.split_whitespace().filter(|word| word.contains("[certificate-") || word.contains("[tls-"));
    let heads: BTreeSet<&str> = heads.map(|head| head.trim_end_matches(':')).collect();
    (said.code.unwrap(), Vec::from_iter(heads).join(" "))
}

#[test]
fn chains_are_judged_as_by_openssl() {
    for line in include_str!("../data/tls/chains/verdicts").lines() {
        let [name, authority, verdict] = line.split(' ').collect::<Vec<_>>()[..] else { panic!("{line}") };
        let (code, finding) = match (name, verdict) {
            ("good-ed448" | "forged-ed448", _) => (0, "advice[certificate-unchecked]"),
            (_, "accepted") => (0, ""),
            ("expired" | "future" | "by-expired", _) => (1, "warning[certificate-expired]"),
            ("no-root", _) => (1, "warning[certificate-untrusted]"),
            _ => (1, "error[certificate-untrusted]"),
        };
        let site = site(&format!("inter-node=#true {}", files(name, authority)), "");
        assert_eq!(lint(&site), (code, finding.to_owned()), "{line}");
        let built = site.run(&["build"]);
        assert_eq!(built.code, Some(finding.starts_with("error").into()), "{line}: {built:?}");
        assert!(code == 0 || (built.out + &built.err).contains(finding), "{line}");
    }
}

#[test]
fn a_chain_counts_where_a_program_verifies_it() {
    let sends = |verify: &str, own, authority| {
        format!("send-tls server-name=\"*\" verify=\"{verify}\" {};", files(own, authority))
    };
    for (verify, listen, code) in [
        // The authority is that of the clients.
        ("required", String::new(), 0),
        ("required", sends("required", "complete", "ca-rsa"), 0),
        ("required", sends("required", "complete", "ca"), 1),
        ("required", sends("none", "complete", "ca"), 0),
        ("required", sends("required", "good-rsa", "ca-rsa"), 1),
        ("none", sends("required", "good-rsa", "ca-rsa"), 0),
    ] {
        let site = site(&format!("verify=\"{verify}\" {}", files("good-rsa", "ca")), &listen);
        assert_eq!(lint(&site).0, code, "{verify} {listen}");
    }
}

#[test]
fn a_link_verifies_the_other_cluster() {
    for (authority, code) in [("ca-rsa", 0), ("ca", 1)] {
        let site = site(&files("good-rsa", "ca-rsa"), "");
        let other = format!(
            "rabbitmq far version=\"4.3.6\" cookie=cookie {{ node far1; tls {}; vhost \"/\" {{ upstream main from=\"lb/in\"; }}; }}\nhaproxy",
            files("complete", authority)
        );
        site.edit("haproxy", &other);
        assert_eq!(lint(&site).0, code, "{:?}", site.run(&["lint"]));
    }
}

#[test]
fn the_key_of_another_certificate_is_an_error_for_every_algorithm() {
    let same = ["rsa", "P-256", "P-384", "P-521", "ed25519"].map(|kind| (kind, kind));
    for (kind, key) in same.into_iter().chain([("P-256", "ed448"), ("ed448", "rsa")]) {
        let site = site(&format!(r#"{{ certificate file="ca-{kind}.pem"; key file="good-{key}.pem"; }}"#), "");
        assert_eq!(lint(&site), (2, "error[tls-key-mismatch]".to_owned()), "{kind}");
        site.refuses("tls-key-mismatch");
    }
}

#[test]
fn only_a_private_key_may_be_missing_in_a_checkout() {
    for (tls, code, level) in [
        (r#"{ certificate file="complete.pem"; key file="absent"; }"#, 0, "advice"),
        (r#"{ certificate file="absent"; }"#, 0, "advice"),
        (r#"{ certificate file="absent"; key file="complete.pem"; }"#, 1, "warning"),
        (r#"{ certificate file="complete.pem"; authority file="absent"; }"#, 1, "warning"),
        (r#"{ certificate file="ca.pem"; }"#, 1, "warning"),
    ] {
        let site = site(tls, "");
        assert_eq!(lint(&site), (code, format!("{level}[tls-file-unusable]")), "{tls}");
        site.refuses("tls-file");
    }
}
