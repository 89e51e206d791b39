use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::{Database, refused_setting};
use crate::system::PortProtocol;

/// A setting of a database has a value that no known release takes.
pub const RULE: Rule = Rule {
    name: "database-value-refused",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/database-value-refused.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for claim in system.applications.values().filter(|claim| !claim.own.settings.is_empty()) {
        let Some(operations) = system.operations.get(&claim.application) else { continue };
        let database = operations.protocols.values().find_map(|protocol| match protocol.value {
            PortProtocol::Postgresql => Some(Database::Postgres),
            // MySQL has other words for some of the same settings.
            PortProtocol::Mysql if operations.engine.as_deref() == Some("Galera") => Some(Database::Mariadb),
            PortProtocol::Redis => Some(Database::Redis),
            PortProtocol::Mongodb => Some(Database::Mongo),
            _ => None,
        });
        let Some(database) = database else { continue };
        // An option without `=` has its value in the next word, or none.
        for (name, value) in claim.own.settings.iter().filter(|(_, value)| !value.value.is_empty()) {
            let Some(refusal) = refused_setting(database, &name.value, &value.value) else { continue };
            sink.finding(format!("{} does not take this value of `{}`", database.title(), name.value))
                .label(value.span, refusal.why)
                .note("the server does not start with it, or goes on without it")
                .help(refusal.help)
                .emit();
        }
    }
}
