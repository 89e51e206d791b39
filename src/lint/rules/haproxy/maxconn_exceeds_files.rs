use crate::lint::members::place;
use crate::lint::proxies::{containers, processes, program};
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::{ContainerClaim, Id, Program, Unit};

/// HAProxy needs two open files per connection and some of its own: 2 * maxconn + 29 with one port and one server (seen
/// with 2.2.9, which only warns, and 3.2.26, which ends: "Cannot raise FD limit").
pub const RULE: Rule = Rule {
    name: "maxconn-exceeds-files",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/maxconn-exceeds-files.md"),
    check: Check::Both(check),
};

/// Files of HAProxy beside those of connections, rounded up.
const OWN: i64 = 40;

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let containers: rustc_hash::FxHashMap<Id<Unit>, &ContainerClaim> =
        containers(context).map(|claim| (claim.unit, claim)).collect();
    for process in processes(context).filter(|process| program(system, process.unit) == Program::Haproxy) {
        let Some(container) = containers.get(&process.unit) else { continue };
        let (Some(maxconn), Some(files)) = (process.connections.known(), container.open_files.known()) else {
            continue;
        };
        let needed = maxconn.saturating_mul(2).saturating_add(OWN);
        // Less than one file is `limit-out-of-range`.
        if needed <= *files || *files < 1 || !container.open_files.is_written() || !process.connections.is_written() {
            continue;
        }
        let at = container.open_files.span();
        sink.finding(format!("{maxconn} connections need {needed} open files, but only {files} are allowed"))
            .label(at, "files and connections together")
            .label(
                place(&process.connections, container.span),
                "two files each: one for the client, one for the server",
            )
            .note(
                "HAProxy 2.3 and newer does not start (Cannot raise FD limit); haproxy -c does not notice the mistake",
            )
            .help(format!("leave open-files= out: hacc then calculates it from maxconn=; or write {needed} or more"))
            .help_in_files(format!("write {needed} or more at `nofile`, or a lower `maxconn`"))
            .fix(Some(Fix {
                title: format!("allow {needed} files"),
                safe: true,
                edits: vec![(at, needed.to_string())],
            }))
            .emit();
    }
}
