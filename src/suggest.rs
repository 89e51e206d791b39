//! "Did you mean …?"

/// Longer words are not compared: the distance costs the product of both lengths.
const LONGEST: usize = 64;

/// The help for a value that begins with a curly quote, as after a copy from a web page.
#[must_use]
pub fn straight_quotes(value: &str) -> Option<&'static str> {
    value.starts_with(['‘', '’', '“', '”', '„']).then_some("replace the curly quotes with `\"`")
}

/// The candidate that was probably meant by `word`: the nearest, if it is near enough.
///
/// Distance counts insertions, deletions, replacements and swaps of neighbours; letter case is ignored. At most a third
/// of the characters may differ (at least one). Of equally near ones, the first counts.
pub fn closest<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    closest_within(word, candidates, LONGEST)
}

/// As [`closest`], of those that differ by `most` characters or fewer.
pub fn closest_within<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>, most: usize) -> Option<&'a str> {
    let length = word.chars().count();
    if length == 0 || length > LONGEST {
        return None;
    }
    let (word, letters) = (word.to_lowercase(), letters(word));
    let mut best: Option<(usize, &str)> = None;
    for candidate in candidates {
        let own = candidate[..candidate.floor_char_boundary(4 * LONGEST + 4)].chars().count();
        if own.abs_diff(length) > most {
            continue;
        }
        let longer = own.max(length);
        let allowed = (longer / 3).max(1).min(most).min(best.map_or(LONGEST, |(distance, _)| distance - 1));
        // One step changes the set of letters by two at most, and comparing sets costs far less than counting steps.
        if longer > LONGEST
            || own.abs_diff(length) > allowed
            || (self::letters(candidate) ^ letters).count_ones() as usize > 2 * allowed
        {
            continue;
        }
        let distance = strsim::osa_distance(&word, &candidate.to_lowercase());
        if distance == 0 {
            return Some(candidate);
        }
        if distance <= allowed && distance < longer {
            best = Some((distance, candidate));
        }
    }
    best.map(|(_, candidate)| candidate)
}

/// Whether two words differ by at most one insertion, deletion or replacement, or by a swap of two neighbours.
pub fn is_one_step(a: &str, b: &str) -> bool {
    let same = |pairs: &mut dyn Iterator<Item = (char, char)>| -> usize {
        pairs.take_while(|(a, b)| a == b).map(|(a, _)| a.len_utf8()).sum()
    };
    let begin = same(&mut a.chars().zip(b.chars()));
    let (a, b) = (&a[begin..], &b[begin..]);
    let end = same(&mut a.chars().rev().zip(b.chars().rev()));
    let (mut a, mut b) = (a[..a.len() - end].chars(), b[..b.len() - end].chars());
    match ([a.next(), a.next()], [b.next(), b.next()]) {
        ([_, None], [_, None]) => true,
        ([Some(first), second], [other, Some(last)]) => {
            first == last && second == other && a.next().is_none() && b.next().is_none()
        }
        _ => false,
    }
}

/// Which characters a word has, whatever their case: a bit for each letter and digit; others share bits.
fn letters(word: &str) -> u64 {
    let bit = |c: char| match c {
        'a'..='z' => u32::from(c) - u32::from('a'),
        '0'..='9' => u32::from(c) - u32::from('0') + 26,
        _ => 36 + u32::from(c) % 28,
    };
    if word.is_ascii() {
        return word.bytes().fold(0, |set, c| set | 1 << bit(c.to_ascii_lowercase().into()));
    }
    word.chars().flat_map(char::to_lowercase).fold(0, |set, c| set | 1 << bit(c))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

        /// What [`closest_within`] leaves out is too far away.
        #[test]
        fn the_sets_of_letters_never_differ_by_more_than_two_a_step(a in "[a-cA-C0-1é_-]{0,8}", b in "[a-cA-C0-1é_-]{0,8}") {
            let steps = strsim::osa_distance(&a.to_lowercase(), &b.to_lowercase());
            prop_assert!((letters(&a) ^ letters(&b)).count_ones() as usize <= 2 * steps);
        }

        #[test]
        fn one_step_is_a_distance_of_one(a in "[abé]{0,5}", b in "[abé]{0,5}") {
            prop_assert_eq!(is_one_step(&a, &b), strsim::osa_distance(&a, &b) <= 1, "{} {}", a, b);
        }
    }

    #[test]
    fn a_near_word_is_found_and_a_far_one_is_not() {
        let words = ["host", "network", "secret", "rabbitmq"];
        assert_eq!(closest("hots", words), Some("host"), "a swap is one step");
        assert_eq!(closest("rabitmq", words), Some("rabbitmq"));
        assert_eq!(closest("Secret", words), Some("secret"), "case is ignored");
        assert_eq!(closest("volume", words), None);
        assert_eq!(closest("", words), None);
        assert_eq!(closest("h", ["i"]), None, "nothing in common");
        assert_eq!(closest(&"host".repeat(50), words), None);
    }

    #[test]
    fn the_nearest_wins_not_the_first() {
        assert_eq!(closest("node2", ["node13", "node1", "node2x", "Node2"]), Some("Node2"));
        assert_eq!(closest("mq33", ["mq4", "mq3", "mq34"]), Some("mq3"));
    }
}
