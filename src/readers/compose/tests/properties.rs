use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::{project, single};
use crate::readers::compose::Service;

fn config(cases: u32) -> ProptestConfig {
    ProptestConfig { cases, failure_persistence: None, rng_seed: RngSeed::Fixed(11), ..ProptestConfig::default() }
}

/// A service as its short and its long form say it.
#[derive(Clone, Debug)]
struct Written {
    short: String,
    long: String,
}

fn line(key: &str, short: &str, long: &str) -> Written {
    Written { short: format!("    {key}: {short}\n"), long: format!("    {key}: {long}\n") }
}

fn list(items: &[String]) -> String {
    format!("[{}]", items.join(", "))
}

fn port() -> impl Strategy<Value = (String, String)> {
    let address = prop_oneof![Just(""), Just("127.0.0.1"), Just("10.0.0.7")];
    (address, 1..60000_u16, 0..3_u16, 1..60000_u16, prop_oneof![Just("tcp"), Just("udp")]).prop_map(
        |(address, host, more, target, protocol)| {
            let published = if more == 0 { host.to_string() } else { format!("{host}-{}", host + more) };
            let before = if address.is_empty() { String::new() } else { format!("{address}:") };
            let host_ip = if address.is_empty() { String::new() } else { format!("host_ip: {address}, ") };
            (
                format!("\"{before}{published}:{target}/{protocol}\""),
                format!("{{{host_ip}target: {target}, published: \"{published}\", protocol: {protocol}}}"),
            )
        },
    )
}

fn mount() -> impl Strategy<Value = (String, String)> {
    ("[a-z]{2,5}", "[a-z]{1,5}", any::<bool>(), any::<bool>()).prop_map(|(source, target, bind, read_only)| {
        let (kind, source) = if bind { ("bind", format!("./{source}")) } else { ("volume", source) };
        let options = if read_only { ":ro" } else { "" };
        (
            format!("\"{source}:/{target}{options}\""),
            format!("{{type: {kind}, source: {source}, target: /{target}, read_only: {read_only}}}"),
        )
    })
}

fn written() -> impl Strategy<Value = Written> {
    let pairs = proptest::collection::btree_map("[A-Z]{1,3}", "[a-z =:$é]{0,6}", 1..4);
    let names = proptest::collection::btree_set("[a-z]{1,4}", 1..4);
    let forms = |items: Vec<(String, String)>| -> (Vec<_>, Vec<_>) { items.into_iter().unzip() };
    prop_oneof![
        proptest::collection::vec(port(), 1..4).prop_map(move |ports| {
            let (short, long) = forms(ports);
            line("ports", &list(&short), &list(&long))
        }),
        proptest::collection::vec(mount(), 1..4).prop_map(move |mounts| {
            let (short, long) = forms(mounts);
            line("volumes", &list(&short), &list(&long))
        }),
        pairs.prop_map(|pairs| {
            let short: Vec<_> = pairs.iter().map(|(name, value)| format!("\"{name}={value}\"")).collect();
            let long: Vec<_> = pairs.iter().map(|(name, value)| format!("{name}: \"{value}\"")).collect();
            line("environment", &list(&short), &format!("{{{}}}", long.join(", ")))
        }),
        names.clone().prop_map(|names| {
            let short: Vec<_> = names.iter().cloned().collect();
            line("networks", &list(&short), &format!("{{{}: }}", short.join(": , ")))
        }),
        names.prop_map(|names| {
            let short: Vec<_> = names.iter().map(|name| format!("\"{name}\"")).collect();
            line("command", &format!("\"{}\"", short.join(" ").replace('"', "'")), &list(&short))
        }),
        "[a-z]{1,4}".prop_map(|context| line("build", &context, &format!("{{context: {context}}}"))),
        (1..99_u32).prop_map(|limit| line(
            "ulimits",
            &format!("{{nofile: {limit}}}"),
            &format!("{{nofile: {{soft: {limit}, hard: {limit}}}}}")
        )),
    ]
}

/// The text of a command is only in its short form, and the forms have other places and trees.
fn plain(mut service: Service) -> Service {
    service.places.clear();
    service.written = crate::readers::compose::Value::Null;
    if let Some(command) = &mut service.command {
        command.text = None;
    }
    service
}

proptest! {
    #![proptest_config(config(200))]

    #[test]
    fn short_and_long_forms_give_the_same_model(parts in proptest::collection::vec(written(), 1..5)) {
        let file = |form: fn(&Written) -> &str| {
            let mut keys = std::collections::BTreeMap::new();
            for part in &parts {
                let line = form(part);
                keys.insert(line.split(':').next().unwrap_or(""), line);
            }
            let lines: Vec<_> = keys.into_values().collect();
            format!("services:\n  a:\n{}", lines.concat())
        };
        let (short, long) = (file(|part| &part.short), file(|part| &part.long));
        let (short, long) = (single(&short).project, single(&long).project);
        prop_assert_eq!(plain(short.services[0].clone()), plain(long.services[0].clone()));
    }

    #[test]
    fn no_text_makes_it_panic(
        words in proptest::collection::vec(prop_oneof![
            Just("services"), Just("a"), Just("ports"), Just("volumes"), Just("environment"), Just("extends"), Just("include"), Just("command"),
            Just(": "), Just("\n  "), Just("\n    "), Just("\n"), Just("- "), Just("[\""), Just("\"]"), Just("{"), Just("}"), Just("${"), Just("$a"),
            Just("&x "), Just("*x"), Just("<<"), Just("!reset "), Just("!override "), Just("80:80"), Just(":"), Just("/"), Just("-"), Just("é"),
            Just("'"), Just("docker-compose.yml"), Just("build"), Just("logging"), Just("healthcheck"), Just("test"), Just("networks"),
        ], 0..40),
        env in "[A-Z=$\"'\\\\ \n{}a:é#-]{0,30}",
    ) {
        let text = words.concat();
        let outcome = project(&[("docker-compose.yml", &text), ("docker-compose.override.yml", &text), (".env", &env)]);
        for problem in &outcome.problems {
            for label in &problem.labels {
                prop_assert!(outcome.sources.text_of(label.span).is_some(), "{:?}", problem);
            }
        }
    }
}
