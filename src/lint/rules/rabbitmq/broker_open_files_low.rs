use crate::lint::proxies::{component, containers, program};
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::Program;

/// A broker that runs out of open files before it runs out of memory.
pub const RULE: Rule = Rule {
    name: "broker-open-files-low",
    level: Level::Warning,
    category: Category::Hygiene,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/broker-open-files-low.md"),
    check: Check::Both(check),
};

/// Too few even for a test: each connection and each queue needs one (rabbitmq.com/docs/production-checklist, "Open
/// File Handle Limit").
const LEAST: i64 = 4_096;
/// What that checklist asks for in production.
const RECOMMENDED: i64 = 50_000;

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for claim in containers(context).filter(|claim| program(system, claim.unit) == Program::Rabbitmq) {
        // Less than 1 is `limit-out-of-range`.
        let is = claim.open_files.known().filter(|is| (1..RECOMMENDED).contains(*is));
        // One machine is a place for trials, and its Docker may not allow more.
        let Some(is) = is.filter(|_| claim.open_files.is_written() || system.units[claim.unit].on_host_network) else {
            continue;
        };
        let name = &component(system, claim.unit).name.value;
        let at = claim.open_files.span();
        // Docker starts no container above its own limit, so a broker that works gets no automatic fix.
        let fix = || {
            (*is < LEAST).then(|| Fix {
                title: "write 65536".to_owned(),
                safe: true,
                edits: vec![(at, "65536".to_owned())],
            })
        };
        sink.finding(format!("the brokers of `{name}` can open only {is} files each"))
            .level(if *is < LEAST { Level::Warning } else { Level::Advice })
            .confidence(if *is < LEAST { Confidence::Likely } else { Confidence::Possible })
            .label(at, "connections, queues and segments of messages together")
            .note(
                "each connection is an open file. When one broker fails, its clients connect to the others. These \
                 refuse new connections and become slow, because they close one file to open the next",
            )
            .help("write open-files=65536, if the Docker daemon allows it: RabbitMQ recommends at least 50000")
            .fix(fix())
            .help_in_files("write 65536: enough for thousands of clients")
            .fix_in_files(fix())
            .emit();
    }
}
