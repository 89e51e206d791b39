use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink, effects};
use crate::system::line::nginx::{NginxEffect, UpsyncFlaw};

/// The upsync module starts with this setting, but reads or keeps other servers than intended.
pub const RULE: Rule = Rule {
    name: "upsync-misconfigured",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/upsync-misconfigured.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let flaws = effects::nginx(context, |effect| match effect {
        NginxEffect::Upsync(flaw) => Some(*flaw),
        _ => None,
    });
    for (flaw, lines) in flaws {
        let stale = "if nginx starts while the registry is down, it has an old list of servers";
        let (message, note, help) = match flaw {
            UpsyncFlaw::NoPort => (
                "the address of the registry has no port",
                "nginx finds no instances: upsync connects to port 80",
                "write the port; Consul has 8500",
            ),
            UpsyncFlaw::NoSlash => (
                "the key does not end with `/`",
                "nginx also gets the instances of every key that begins with this one",
                "add `/`",
            ),
            UpsyncFlaw::StrongDependency => (
                "nginx needs the registry to start",
                "an outage of the registry delays each start and reload",
                "write `strong_dependency=off`, and include the dump file",
            ),
            UpsyncFlaw::NoMethod => (
                "upsync does not know the balancing method",
                "after a change of the servers, nginx balances in another way",
                "add `upsync_lb least_conn;` or `upsync_lb hash_ketama;`",
            ),
            UpsyncFlaw::DumpNotIncluded | UpsyncFlaw::OtherFileIncluded => {
                ("the upstream does not include its dump file", stale, "write `include` with the same path")
            }
            UpsyncFlaw::DumpNotKept => ("the dump file is on no volume", stale, "mount a volume at its folder"),
        };
        let may_be_meant = !matches!(flaw, UpsyncFlaw::NoPort | UpsyncFlaw::NoMethod | UpsyncFlaw::OtherFileIncluded);
        sink.finding(message)
            .confidence(if may_be_meant { Confidence::Possible } else { Confidence::Likely })
            .labels(lines.labels("set here", ""))
            .note(note)
            .help_in_files(help)
            .emit();
    }
}
