//! Names of objects: Kubernetes takes lower-case letters, digits and `-`, while brokers take any text.

use crate::digest::{self, hex};

/// Characters of a name that stays readable; Kubernetes takes 253, and labels 63.
const LONGEST: usize = 50;

/// One name for these parts. It has a part of their hash where letters had to be replaced, so that no two objects share a name.
pub(super) fn name(parts: &[&str]) -> String {
    let mut name = String::new();
    let mut exact = true;
    for part in parts {
        if !name.is_empty() && !name.ends_with('-') {
            name.push('-');
        }
        // A part with `-` could be two parts.
        exact &= !part.contains('-') || parts.first() == Some(part);
        for c in part.chars() {
            let fits = c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
            exact &= fits;
            if fits {
                name.push(c);
            } else if !name.ends_with('-') {
                name.push(if c.is_ascii_uppercase() { c.to_ascii_lowercase() } else { '-' });
            }
        }
        exact &= !part.is_empty();
    }
    if exact && name.len() <= LONGEST {
        return name;
    }
    name.truncate(LONGEST);
    let short = &hex(&digest::of(parts))[..8];
    format!("{}-{short}", name.trim_matches('-'))
}

#[cfg(test)]
mod tests {
    use super::name;

    #[test]
    fn readable_names_stay_and_others_differ() {
        assert_eq!(name(&["mq", "orders", "new"]), "mq-orders-new");
        let odd = [
            name(&["mq", "/"]),
            name(&["mq", "orders.new"]),
            name(&["mq", "orders-new"]),
            name(&["mq", "Orders.new"]),
            name(&["mq", "订单"]),
            name(&["mq", &"x".repeat(300)]),
        ];
        for (n, one) in odd.iter().enumerate() {
            assert!(one.len() <= 63 && one.starts_with("mq") && !one.ends_with('-'), "{one}");
            assert!(one.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-'), "{one}");
            assert!(!odd[..n].contains(one), "{one}");
        }
    }
}
