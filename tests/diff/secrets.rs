//! No value of a secret is shown, whatever differs and however it is shown.

use super::pairs::{BASE, Place, STORE, pairs, said};
use crate::common::sweep::{sample, scaled};

/// Another store: every value in it is another one.
const OTHER: &str = r#"hacc-secrets 1
fingerprint-key "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8="
secret "app" "SECONDpasswordNobodySees"
secret "cookie" "SECONDcookieNobodySees2345678923"
secret "gossip" "U0VDT05Ea2V5VGhhdE5vYm9keVNob3VsZFNlZTIzNDU="
secret "other" "SECONDotherCookieNobodySees23456"
secret "stats" "SECONDstatsPasswordNobod"
salt "mq/srm" "BQYHCA=="
"#;

/// Everything that must not be seen: values of both stores, variables, files and literals, in clear text and in base64, and the
/// hashes of the broker's password.
pub fn values() -> Vec<String> {
    use base64::Engine as _;
    use sha2::Digest as _;
    let base64 = |bytes: &[u8]| base64::engine::general_purpose::STANDARD.encode(bytes);
    let stored = STORE.lines().chain(OTHER.lines()).filter(|line| line.starts_with("secret "));
    let mut values: Vec<String> = stored.map(|line| line.split('"').nth(3).unwrap().to_owned()).collect();
    assert_eq!(values.len(), 10);
    let others = ["ENVIRONMENTpassword7", "ENVIRONMENTpassword8", "FILEpassword7", "FILEpassword8"];
    values.extend(others.map(str::to_owned));
    values.extend(["hunter2", "hunter3", "hunter4", "hunter5", "hunter6", "hunter8"].map(str::to_owned));
    let mut coded: Vec<String> =
        values.iter().map(|value| base64(value.as_bytes()).trim_end_matches('=').to_owned()).collect();
    for (password, salt) in others.iter().flat_map(|value| [(value, [1, 2, 3, 4]), (value, [5, 6, 7, 8])]) {
        let hash = sha2::Sha256::new().chain_update(salt).chain_update(password).finalize();
        coded.push(base64(&[&salt[..], &hash[..]].concat()));
    }
    values.append(&mut coded);
    values
}

#[track_caller]
pub fn holds_none(title: &str, said: &[String], values: &[String]) {
    for (format, text) in ["text", "markdown", "json"].iter().zip(said) {
        for value in values {
            assert!(!text.contains(value.as_str()), "{title}, {format}: {value}");
        }
    }
}

/// Every pair the other way round, with other secrets on the old side.
#[test]
fn no_pair_shows_one() {
    let values = values();
    let mut compared = 0;
    for (title, old, new) in sample(pairs(), 12) {
        let (a, b) = (Place::of(old), Place::of(&new));
        let others = Place { store: OTHER, variable: "ENVIRONMENTpassword8", file: "FILEpassword8", ..b };
        let said = said(others, a);
        compared += usize::from(said.is_ok());
        holds_none(title, &said.map_or_else(|errors| vec![errors], Vec::from), &values);
    }
    assert!(compared > scaled(80, 12), "{compared}");
}

#[test]
fn another_value_is_told_and_not_shown() {
    let old = Place::of(BASE);
    let new = Place { store: OTHER, variable: "ENVIRONMENTpassword8", ..old };
    let [text, ..] = said(old, new).unwrap();
    insta::assert_snapshot!(text);
    let [same, ..] = said(old, old).unwrap();
    assert_eq!(same, "topo.kdl → topo.kdl\nno difference\n");
}
