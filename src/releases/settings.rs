//! Which values a database refuses for a setting, from `stdlib/releases/database-settings.tsv`.

use super::{Database, table};

const TABLE: &str = include_str!("../../stdlib/releases/database-settings.tsv");

/// Why a database refuses a value.
#[derive(Debug, PartialEq, Eq)]
pub struct Refusal {
    /// What is wrong, with the name of the program.
    pub why: String,
    /// What to write instead.
    pub help: String,
}

/// Units with their factors, from the smallest.
type Units = &'static [(&'static str, f64)];

const KIB: f64 = 1024.0;
const MIB: f64 = KIB * KIB;
const GIB: f64 = KIB * MIB;
const POSTGRES_SIZES: Units = &[("B", 1.0), ("kB", KIB), ("MB", MIB), ("GB", GIB), ("TB", KIB * GIB)];
const POSTGRES_TIMES: Units = &[("us", 1.0), ("ms", 1e3), ("s", 1e6), ("min", 6e7), ("h", 36e8), ("d", 864e8)];
const REDIS_SIZES: Units = &[("b", 1.0), ("k", 1e3), ("kb", KIB), ("m", 1e6), ("mb", MIB), ("g", 1e9), ("gb", GIB)];
/// The table has no upper limits for MariaDB, so the factors do not matter.
const MARIADB_SIZES: Units = &[("K", 1.0), ("M", 1.0), ("G", 1.0), ("T", 1.0), ("P", 1.0), ("E", 1.0)];

/// Why all known releases of `database` refuse `value` for the setting `name`, as its piece passes it on. `None` also
/// for a name or a database that the table lacks.
pub fn refused_setting(database: Database, name: &str, value: &str) -> Option<Refusal> {
    let spelled = name.to_ascii_lowercase().replace('-', "_");
    let name = if database == Database::Mariadb { spelled.trim_start_matches("loose_") } else { name };
    let (form, allowed) = table::rows(TABLE).find_map(|mut row| {
        let (program, form, allowed, names) = (row.next()?, row.next()?, row.next()?, row.next()?);
        let is_meant = program == database.title() && names.split(' ').any(|known| known.eq_ignore_ascii_case(name));
        is_meant.then_some((form, allowed))
    })?;
    let is_loose = database == Database::Mariadb && form != "switch";
    let (why, help) = match form {
        "switch" | "word" => word_flaw(allowed, value.trim(), is_loose),
        // The flags of MariaDB are NAME=STATE.
        "words" => value
            .split([',', ' '])
            .filter(|word| !word.is_empty())
            .find_map(|word| word_flaw(allowed, word.split('=').next()?, is_loose)),
        _ => number_flaw(database, form, allowed, value.trim()),
    }?;
    Some(Refusal { why: format!("{} {why}", database.title()), help: format!("write {help}") })
}

/// `is_loose`: the beginning of a word will do, and so will a number.
fn word_flaw(words: &str, value: &str, is_loose: bool) -> Option<(String, String)> {
    let lower = value.to_ascii_lowercase();
    // Each piece turns #true and #false into the words of its program.
    let spellings = match &*lower {
        "true" => ["true", "on", "yes"],
        "false" => ["false", "off", "no"],
        other => [other; 3],
    };
    let fits = |word: &str| spellings.iter().any(|&it| word == it || is_loose && word.starts_with(it));
    if words.to_ascii_lowercase().split('|').any(fits) || is_loose && value.parse::<i128>().is_ok() {
        return None;
    }
    let words: Vec<_> = words.split('|').filter(|word| !word.is_empty()).collect();
    Some((format!("does not take `{value}` here"), either(&words)))
}

fn number_flaw(database: Database, form: &str, allowed: &str, value: &str) -> Option<(String, String)> {
    let (range, plain) = allowed.split_once(' ').unwrap_or((allowed, ""));
    let is_postgres = database == Database::Postgres;
    let units = match database {
        Database::Mariadb if form == "whole" => MARIADB_SIZES,
        _ if plain.is_empty() => &[],
        Database::Redis => REDIS_SIZES,
        _ if plain.ends_with('B') => POSTGRES_SIZES,
        _ => POSTGRES_TIMES,
    };
    let names: Vec<_> = units.iter().map(|unit| unit.0).chain((form == "share").then_some("%")).collect();
    let has_fraction = form == "real" || is_postgres;
    let is_digit = |c: char| c.is_ascii_digit() || "+-.".contains(c) || has_fraction && "eE".contains(c);
    let (digits, unit) = value.split_at(value.find(|c| !is_digit(c)).unwrap_or(value.len()));
    let unit = unit.trim_start();
    // Octal and hexadecimal numbers are not judged, nor `inf` and `nan`.
    let is_rare = form == "real" && value.parse::<f64>().is_ok_and(|number| !number.is_finite());
    if is_rare || matches!(value.trim_start_matches(['+', '-']).as_bytes(), [b'0', b'0'..=b'9' | b'x' | b'X', ..]) {
        return None;
    }
    let found = names.iter().position(|name| match database {
        Database::Postgres => *name == unit,
        // It reads only the first letter.
        Database::Mariadb => unit.get(..1).is_some_and(|first| first.eq_ignore_ascii_case(name)),
        _ => name.eq_ignore_ascii_case(unit),
    });
    let is_zero = digits.is_empty() && !is_postgres && (found.is_some() || unit.is_empty());
    let number = if is_zero { Some(0.0) } else { digits.parse::<f64>().ok() };
    let Some(mut number) = number.filter(|_| has_fraction || !digits.contains('.')) else {
        let kind = if form == "real" { "a number" } else { "a whole number" };
        return Some((format!("cannot read `{value}` as {kind}"), kind.to_owned()));
    };
    let factor = if plain == "8kB" { 8.0 * KIB } else { units.iter().find(|u| u.0 == plain).map_or(1.0, |u| u.1) };
    match found {
        None if unit.is_empty() => {}
        None if names.is_empty() => return Some(("takes no unit here".to_owned(), "the number alone".to_owned())),
        None => {
            let is_mariadb = database == Database::Mariadb;
            let help = if is_mariadb { "the number alone, or a size with K, M or G".into() } else { either(&names) };
            return Some((format!("has no unit `{unit}` here"), help));
        }
        Some(_) if unit == "%" => {
            return (number > 100.0).then(|| ("takes at most 100%".into(), "100% or less".into()));
        }
        // PostgreSQL first rounds to the next smaller unit.
        Some(at) if is_postgres && at > 0 => {
            number = (number * units[at].1 / units[at - 1].1).round_ties_even() * units[at - 1].1 / factor;
        }
        Some(at) => number *= units[at].1 / factor,
    }
    let number = if form == "real" { number } else { number.round_ties_even() };
    let (least, most) = range.split_once("..")?;
    let (limit, why, help) = match (least.parse::<f64>(), most.parse::<f64>()) {
        (Ok(least), _) if number < least => (least, "needs at least", "more"),
        (_, Ok(most)) if number > most => (most, "takes at most", "less"),
        _ => return None,
    };
    let best = units.iter().rfind(|unit| limit > 0.0 && limit * factor % unit.1 == 0.0);
    let limit = best.map_or_else(|| limit.to_string(), |(name, of)| format!("{}{name}", limit * factor / of));
    let note =
        if found.is_none() && factor > 1.0 { format!("; a plain number counts in {plain}") } else { String::new() };
    Some((format!("{why} {limit}"), format!("{limit} or {help}{note}")))
}

/// `a, b or c`.
fn either(words: &[&str]) -> String {
    match words {
        [others @ .., last] if !others.is_empty() => format!("{} or {last}", others.join(", ")),
        _ => words.concat(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `tests/programs/database-settings` gives the same cases to the real programs.
    #[test]
    fn cases_are_judged_as_by_the_programs() {
        for row in table::rows(include_str!("../../tests/data/databases/settings.tsv")) {
            let [program, name, value, verdict] = row.collect::<Vec<_>>()[..] else { panic!("four fields") };
            let all = [Database::Postgres, Database::Mariadb, Database::Redis, Database::Mongo];
            let database = all.into_iter().find(|database| database.title() == program).unwrap();
            let refusal = refused_setting(database, name, value);
            assert_eq!(refusal.map_or("accepted".into(), |it| format!("refused: {}", it.why)), verdict, "{name}");
            for odd in ["é", "1é", "-", ".", "%", "=", "1e999GB", "-0", &"9".repeat(400)] {
                refused_setting(database, name, odd);
                assert_eq!(refused_setting(database, odd, value), None);
            }
        }
    }

    #[test]
    fn help_says_what_to_write() {
        let help = |name, value| refused_setting(Database::Postgres, name, value).unwrap().help;
        assert_eq!(help("work_mem", "8MiB"), "write B, kB, MB, GB or TB");
        assert_eq!(help("shared_buffers", "4"), "write 128kB or more; a plain number counts in 8kB");
    }
}
