use crate::lint::proxies::{containers, processes, program, proxies};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::schema;
use crate::system::{Fact, Program};

/// A limit of a container or a program that is too low to run. Docker refuses less than one open file and less than 6
/// MiB (seen with 20.10); HAProxy treats a `maxconn` below 1 as none, and calculates one of its own.
pub const RULE: Rule = Rule {
    name: "limit-out-of-range",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/limit-out-of-range.md"),
    check: Check::Claims(check),
};

const NOT_CREATED: &str = "Docker refuses to create the container";

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for claim in containers(context) {
        at_least_one("open-files", &claim.open_files, NOT_CREATED, sink);
    }
    for claim in processes(context) {
        if program(system, claim.unit) == Program::Haproxy {
            let happens = "HAProxy ignores this number and calculates its own";
            at_least_one("maxconn", &claim.connections, happens, sink);
        } else {
            let happens = "nginx refuses its configuration, or starts and serves no client";
            at_least_one("workers", &claim.workers, happens, sink);
            let happens = "nginx refuses its configuration (worker_connections are not enough) and does not start";
            at_least_one("connections", &claim.connections, happens, sink);
        }
    }
    for proxy in proxies(context) {
        at_least_one("maxconn", &proxy.maxconn, "HAProxy treats it as no limit", sink);
        for server in &proxy.servers {
            let happens = "zero means no limit, and nginx refuses its configuration for a negative number";
            at_least_one("maxconn", &server.maxconn, happens, sink);
        }
    }
    let sizes = schema::range("rabbitmq", "memory");
    for claim in containers(context) {
        let Some(memory) = claim.memory.known() else { continue };
        let needs = program(system, claim.unit).info().memory_hint;
        if !sizes.contains(*memory) {
            // For Docker, zero means no limit.
            let happens = if *memory == 0 { "for Docker, zero means no limit" } else { NOT_CREATED };
            sink.finding("this memory limit is too low for a container")
                .label(claim.memory.span(), sizes.to_string())
                .note(happens)
                .help(format!("write what {needs}, or leave it out"))
                .emit();
        }
    }
}

fn at_least_one(property: &str, fact: &Fact<i64>, happens: &str, sink: &mut Sink) {
    let Some(number) = fact.known().filter(|number| **number < 1 && fact.is_written()) else { return };
    sink.finding(format!("{property}={number} is too low"))
        .label(fact.span(), "1 or more")
        .note(happens.to_owned())
        .help("leave it out: the default is enough for several thousand connections")
        .emit();
}
