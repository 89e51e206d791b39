use std::borrow::Cow;
use std::fmt;

use super::{Schema, Type, value};

/// Numbers that a program accepts. Durations are in milliseconds, sizes in bytes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Range {
    /// The case to which this range applies, as it would be written; `None`: always.
    pub when: Option<&'static str>,
    /// The type of its numbers.
    pub(super) ty: Type,
    /// The least, and the most, as they are written.
    pub(super) ends: [Option<&'static str>; 2],
    /// Only multiples of this belong to the range.
    pub(super) step: Option<&'static str>,
}

impl Range {
    /// One of its written numbers.
    fn number(&self, text: Option<&str>) -> Option<i128> {
        match self.ty {
            Type::Integer | Type::Port => text?.parse::<i64>().ok().map(i128::from),
            ty => value::amount(ty, text?).map(i128::from),
        }
    }

    /// Whether the range contains the number.
    pub fn contains(&self, value: impl Into<i128>) -> bool {
        self.test()(value.into())
    }

    /// The same for many numbers: its own are read once.
    pub fn test(&self) -> impl Fn(i128) -> bool + use<> {
        let ([least, most], step) = (self.ends.map(|end| self.number(end)), self.number(self.step));
        move |value| {
            least.is_none_or(|least| value >= least)
                && most.is_none_or(|most| value <= most)
                && step.is_none_or(|step| value % step == 0)
        }
    }

    /// Whether the number is less than its least.
    pub fn is_above(&self, value: impl Into<i128>) -> bool {
        self.number(self.ends[0]).is_some_and(|least| value.into() < least)
    }

    /// Whether the number is more than its most.
    pub fn is_below(&self, value: impl Into<i128>) -> bool {
        self.number(self.ends[1]).is_some_and(|most| value.into() > most)
    }

    /// The least number and the most, as they are shown.
    pub fn ends(&self) -> [Option<Cow<'static, str>>; 2] {
        const DAY: i128 = 86_400_000;
        // 2147483647 milliseconds are hard to read: such a limit is shown in days.
        let is_long = |text: &&str| self.ty == Type::Duration && text.len() > "99999ms".len();
        let days = |end: Option<&str>| Some(format!("{}d", self.number(end.filter(is_long))? / DAY).into());
        self.ends.map(|end| days(end).or_else(|| end.map(Cow::Borrowed)))
    }

    /// Whether it holds exactly two whole numbers.
    fn has_two(&self) -> bool {
        matches!(self.ends.map(|end| self.number(end)), [Some(least), Some(most)] if least + 1 == most)
    }

    /// What its numbers are multiples of, as it is written.
    pub const fn step(&self) -> Option<&'static str> {
        self.step
    }
}

/// `1 to 255`, `whole seconds up to 24h`.
impl fmt::Display for Range {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.step() {
            None => {}
            Some("1s") => f.write_str("whole seconds, ")?,
            Some(step) => write!(f, "multiples of {step}, ")?,
        }
        match self.ends() {
            // `2 or 3`
            [Some(least), Some(most)] if self.has_two() => write!(f, "{least} or {most}"),
            [Some(least), Some(most)] => write!(f, "{least} to {most}"),
            [Some(least), None] => write!(f, "{least} or more"),
            [None, Some(most)] => write!(f, "up to {most}"),
            [None, None] => f.write_str("any"),
        }
    }
}

/// The ranges of the property or argument `name` of the node at `path` (`haproxy/vip`): one, or one for each case.
#[must_use]
pub fn ranges(path: &str, name: &str) -> &'static [Range] {
    let shape = Schema::builtin().shapes().find(|shape| shape.path == path);
    let slot = shape.and_then(|shape| shape.prop(name).or_else(|| shape.arg(name).map(|(_, slot)| slot)));
    let found = slot.map_or(&[][..], |slot| slot.ranges);
    debug_assert!(!found.is_empty(), "no range of {name} of {path}");
    found
}

/// The range that always applies; see [`ranges`].
#[must_use]
pub fn range(path: &str, name: &str) -> &'static Range {
    static ANY: Range = Range { when: None, ty: Type::Integer, ends: [None, None], step: None };
    ranges(path, name).first().unwrap_or(&ANY)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(ty: Type, text: &'static str, step: Option<&'static str>) -> Range {
        let ends = <[&str; 2]>::from(text.split_once("..").unwrap()).map(|end| Some(end).filter(|end| !end.is_empty()));
        Range { when: None, ty, ends, step }
    }

    #[test]
    fn both_ends_belong_to_a_range() {
        let vrid = of(Type::Integer, "1..255", None);
        assert!(vrid.contains(1) && vrid.contains(255) && !vrid.contains(0) && !vrid.contains(256));
        let most = of(Type::Duration, "..4294s", Some("1s"));
        assert!(
            most.contains(0_u64) && most.contains(4_294_000_u64) && !most.contains(1_u64) && !most.contains(u64::MAX)
        );
        assert!(of(Type::Size, "6MiB..", None).contains(6_u64 << 20));
        assert!(of(Type::Integer, "-253..253", None).contains(-253));
    }

    #[test]
    fn a_range_is_shown_as_people_say_it() {
        assert_eq!(of(Type::Integer, "1..255", None).to_string(), "1 to 255");
        assert_eq!(of(Type::Integer, "2..3", None).to_string(), "2 or 3");
        assert_eq!(of(Type::Duration, "1ms..2147483647ms", None).to_string(), "1ms to 24d");
        assert_eq!(of(Type::Duration, "..24h", Some("1s")).to_string(), "whole seconds, up to 24h");
        assert_eq!(of(Type::Size, "6MiB..", None).to_string(), "6MiB or more");
    }

    #[test]
    fn every_number_in_a_range_of_the_schemas_is_of_its_type() {
        let slots = Schema::builtin().shapes().flat_map(|shape| shape.args.iter().chain(&*shape.props));
        let ranges: Vec<&Range> = slots.flat_map(|slot| slot.ranges).collect();
        assert!(ranges.iter().any(|range| range.ty == Type::Duration));
        for range in ranges {
            for text in range.ends.into_iter().chain([range.step]) {
                assert_eq!(range.number(text).is_some(), text.is_some(), "{range:?}");
            }
        }
    }
}
