use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

/// An argument as written, and its value.
fn words() -> impl Strategy<Value = (String, String)> {
    prop_oneof![
        "[a-z0-9:/.%'-][a-z0-9:/.%é'-]{0,8}".prop_map(|word| (word.clone(), word)),
        "[a-z #!'{}]{0,8}".prop_map(|word| (format!("\"{word}\""), word)),
        "[a-z]{1,3}[#!]".prop_map(|word| (word.replace(['#', '!'], "\\") + &word[word.len() - 1..], word)),
        Just(("${NAME}/x".to_owned(), "10.0.0.1/x".to_owned())),
        Just(("$NAME".to_owned(), "10.0.0.1".to_owned())),
    ]
}

/// A text, and its outline.
fn trees() -> impl Strategy<Value = (String, String)> {
    let end = prop_oneof![Just("\n"), Just("\r\n"), Just(" # x { \" \n"), Just("!}\n\n"), Just("\n# x\n")];
    let blank = prop_oneof![Just(" "), Just("\t"), Just("  ")];
    let head = (prop::collection::vec((blank, words()), 0..4), "[a-z_]{1,6}0").prop_map(|(args, name)| {
        let written: String = args.iter().flat_map(|(blank, (word, _))| [*blank, word]).collect();
        let values: String = args.iter().flat_map(|(_, (_, value))| [" ", value]).collect();
        (format!("{name}{written}"), format!("{name}{values}"))
    });
    let head = head.boxed();
    let leaf = (head.clone(), end.clone()).prop_map(|((written, value), end)| (format!("{written}{end}"), value));
    leaf.prop_recursive(4, 24, 4, move |inner| {
        (head.clone(), end.clone(), prop::collection::vec(inner, 0..4)).prop_map(|((written, value), end, inner)| {
            let text: String = inner.iter().map(|(written, _)| written.as_str()).collect();
            let outlines: Vec<_> = inner.into_iter().map(|(_, outline)| outline).collect();
            (format!("{written} {{{end}{text}}}{end}"), format!("{value}{{{}}}", outlines.join("|")))
        })
    })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn any_text_is_covered(text in "([ab]|[ \t\r\n\"'\\\\#!é{}]|script |include |\n@a |vrrp_instance |\\PC){0,60}") {
        check_cover(&text);
    }

    #[test]
    fn any_definition_is_read(text in "([ab]|[ \n\"'\\\\#{}]|\n\\$A=|\\$A|\\$\\{A\\}|\n~SEQ\\(A,|~LST\\(\\{?A,|[,)1]|\\\\\n){0,60}") {
        check_cover(&text);
    }

    #[test]
    fn all_words_of_a_file_are_found((text, expected) in trees()) {
        let file = good(&format!("$NAME=10.0.0.1\n{text}"));
        prop_assert_eq!(outline(file.directives()), expected);
    }
}
