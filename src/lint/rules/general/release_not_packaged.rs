use std::collections::BTreeMap;

use crate::lint::members::place;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::{packaged, packages_as_of};
use crate::system::{Component, Program, Unit};
use crate::values::Distribution;

/// A release that the distribution of a host with packages does not have.
pub const RULE: Rule = Rule {
    name: "release-not-packaged",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/release-not-packaged.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for component in context.system.components.values() {
        // The first unit on each distribution.
        let mut units: BTreeMap<Distribution, &Unit> = BTreeMap::new();
        for unit in component.units.iter().map(|unit| &context.system.units[*unit]) {
            if let Some(packages) = context.system.hosts[unit.host].packages {
                units.entry(packages.value).or_insert(unit);
            }
        }
        for (distribution, unit) in units {
            compare(context, component, distribution, unit, sink);
        }
    }
}

fn compare(context: &Context<'_>, component: &Component, distribution: Distribution, unit: &Unit, sink: &mut Sink) {
    let release = &component.release.version;
    let word = component.program.word();
    let (Some(version), Some(has)) = (release.known(), packaged(distribution, word)) else { return };
    let there = context.system.hosts[unit.host].packages.map_or(unit.span, |packages| packages.span);
    let apart = component.program == Program::Rabbitmq && has.newest.series() != version.series();
    if release.is_written() && !has.has(*version) {
        sink.finding(format!("{distribution} has no {word} {version}"))
            .label(place(release, component.name.span), format!("{distribution} has {}", has.newest))
            .label(there, format!("`{}` runs the package of this distribution", unit.name.value))
            .note(format!(
                "`install` would install {}, and the files are written for {version} (as known on {})",
                has.newest,
                packages_as_of()
            ))
            .help(format!(
                "remove version=: hacc then takes the release of the distribution; or run `{}` in containers",
                component.name.value
            ))
            .emit();
    } else if !release.is_written() && apart {
        sink.finding(format!("the brokers of `{}` would run different release series", component.name.value))
            .label(there, format!("`{}` runs {}", unit.name.value, has.newest))
            .label(place(release, component.name.span), format!("others run {version}"))
            .note("RabbitMQ brokers of such different series cannot form a cluster")
            .help("use hosts with the same distribution for all brokers of a cluster")
            .emit();
    }
}
