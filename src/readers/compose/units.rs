//! Times and sizes as Compose writes them.

use std::time::Duration;

/// `1m30s`, `1.5s`, `2d`. A number without a unit is not a time.
#[must_use]
pub(super) fn duration(text: &str) -> Option<Duration> {
    const UNITS: [(&str, f64); 9] = [
        ("ns", 1e-9),
        ("us", 1e-6),
        ("µs", 1e-6),
        ("ms", 1e-3),
        ("s", 1.0),
        ("m", 60.0),
        ("h", 3600.0),
        ("d", 86_400.0),
        ("w", 604_800.0),
    ];
    let mut rest = text.strip_prefix('+').unwrap_or(text);
    if rest == "0" {
        return Some(Duration::ZERO);
    }
    let mut total = 0.0;
    while !rest.is_empty() {
        let digits = rest.find(|c: char| !(c.is_ascii_digit() || c == '.'))?;
        let number: f64 = rest[..digits].parse().ok()?;
        let behind = &rest[digits..];
        let length = behind.find(|c: char| c.is_ascii_digit() || c == '.').unwrap_or(behind.len());
        let (_, seconds) = UNITS.iter().find(|(unit, _)| *unit == &behind[..length])?;
        total += number * seconds;
        rest = &behind[length..];
    }
    (!text.is_empty()).then(|| Duration::try_from_secs_f64(total).ok())?
}

/// `512m`, `1.5 GB`, `1073741824`, in bytes. Units are powers of 1024. `-1` means "no limit" and is no size.
#[must_use]
pub(super) fn bytes(text: &str) -> Option<u64> {
    let digits = text.rfind(|c: char| c.is_ascii_digit() || matches!(c, '.' | ' ')).map_or(0, |last| last + 1);
    let number: f64 = text[..digits].trim_end().parse().ok()?;
    let unit = text[digits..].to_ascii_lowercase();
    let power = match unit.strip_suffix("ib").or_else(|| unit.strip_suffix('b')).unwrap_or(&unit) {
        "" => 0,
        "k" => 1,
        "m" => 2,
        "g" => 3,
        "t" => 4,
        "p" => 5,
        _ => return None,
    };
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)] // no memory is that large
    (number >= 0.0 && number.is_finite()).then(|| (number * 1024_f64.powi(power)) as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_have_units() {
        // Seen with Docker Compose 2.40.3.
        let cases = [
            ("1.5s", 1500),
            ("1m30s", 90_000),
            ("1d", 86_400_000),
            ("500ms", 500),
            ("1h5m30s20ms", 3_930_020),
            ("0", 0),
        ];
        for (text, milliseconds) in cases {
            assert_eq!(duration(text), Some(Duration::from_millis(milliseconds)), "{text}");
        }
        for text in ["10", "", "1h 2m", "s", "-1s", "1x", "1.2.3s"] {
            assert_eq!(duration(text), None, "{text}");
        }
    }

    #[test]
    fn sizes_are_powers_of_1024() {
        // Seen with Docker Compose 2.40.3.
        let mebi = 1 << 20;
        let cases = [
            ("10", 10),
            ("1g", mebi << 10),
            ("1.5gb", 1536 * mebi),
            ("2GiB", mebi << 11),
            ("10 mb", 10 * mebi),
            ("100b", 100),
        ];
        for (text, expected) in cases {
            assert_eq!(bytes(text), Some(expected), "{text}");
        }
        for text in ["-1", "", "g", "1x", "1 2", "1kk"] {
            assert_eq!(bytes(text), None, "{text}");
        }
    }
}
