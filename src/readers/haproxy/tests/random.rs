use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

/// A word as written, and its value.
fn words() -> impl Strategy<Value = (String, String)> {
    let part = prop_oneof![
        "[a-z0-9:/.%${}\\[\\]é-]{1,8}".prop_map(|text| (text.clone(), text)),
        "[a-z #'{}]{0,8}".prop_map(|text| (format!("\"{text}\""), text)),
        "[a-z #\"$\\\\]{0,8}".prop_map(|text| (format!("'{text}'"), text)),
        "[ #'\"\\\\]".prop_map(|text| (format!("\\{text}"), text)),
        "[a-zA-Z#\" ]".prop_map(|text| (format!("\\x{:02X}", text.as_bytes()[0]), text)),
    ];
    prop::collection::vec(part, 1..4).prop_map(|parts| parts.into_iter().unzip())
}

/// A line as written, and the values of its words.
fn lines() -> impl Strategy<Value = (String, Vec<String>)> {
    let blank = prop_oneof![Just(" "), Just("\t"), Just(" \t ")];
    let end = prop_oneof![Just("\n"), Just("\r\n"), Just(" # \"it's\n"), Just("#\n\n"), Just("\n # x\n")];
    (prop::collection::vec((blank, words()), 0..6), end).prop_map(|(words, end)| {
        let written: String = words.iter().flat_map(|(blank, (written, _))| [*blank, written]).collect();
        let values = words.into_iter().map(|(_, (_, value))| value).collect();
        (format!("x{written}{end}"), values)
    })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn any_text_is_covered(text in "([ab]|[ \t\r\n\"'\\\\$#é{}*-]|\\.if |\\.else|\\.endif\n|global\n|\\PC){0,60}") {
        check_cover(&text);
    }

    #[test]
    fn all_words_of_a_file_are_found(lines in prop::collection::vec(lines(), 0..8)) {
        let text: String = lines.iter().map(|(written, _)| written.as_str()).collect();
        let file = good(&format!("global\n{text}"));
        let found: Vec<_> = values(&file).into_iter().skip(1).map(|line| line[1..].to_vec()).collect();
        let expected: Vec<_> = lines.into_iter().map(|(_, values)| values).collect();
        prop_assert_eq!(found, expected);
    }
}
