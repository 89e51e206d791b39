use crate::lint::proxies::{program, proxies, written};
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::suggest::closest;
use crate::system::{Form, Program};
use crate::values::{Mode, STANDBY};

/// An algorithm that HAProxy does not know, or needs HTTP for (seen with 2.2.9 and 3.2.26: the first is refused, the
/// second becomes roundrobin with a warning).
pub const RULE: Rule = Rule {
    name: "balance-unknown",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/balance-unknown.md"),
    check: Check::Both(check),
};

/// Algorithms of every release that hacc supports; some take an argument in brackets.
const KNOWN: [&str; 7] = ["leastconn", "roundrobin", "static-rr", "source", "first", "random", "rdp-cookie"];

/// Algorithms that read HTTP requests.
const OF_HTTP: [&str; 2] = ["uri", "hdr"];

/// Algorithms that only hand-written files can name: they take further words, or newer releases have them.
const OF_FILES: [&str; 4] = ["url_param", "hash", "log-hash", "sticky"];

/// Algorithms that take options after a blank.
const SEVERAL: [&str; 3] = ["hash", "uri", "url_param"];

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for proxy in proxies(context).filter(|proxy| program(system, proxy.unit) == Program::Haproxy) {
        let (Some(span), Some(balance)) = (written(&proxy.balance), proxy.balance.known()) else { continue };
        let (word, argument) = match balance.split_once('(') {
            Some((word, argument)) => (word, argument.strip_suffix(')')),
            None => (balance.as_str(), Some("")),
        };
        let files = system.form == Form::Files;
        let known = KNOWN.contains(&word) || OF_HTTP.contains(&word) || (files && OF_FILES.contains(&word));
        let known = known || (!files && word == STANDBY);
        let takes = ["random", "rdp-cookie", "hdr"].contains(&word);
        if known
            && argument.is_some_and(|argument| argument.is_empty() || takes)
            && (word != "hdr" || balance.contains('('))
        {
            if OF_HTTP.contains(&word) && proxy.mode.known() == Some(&Mode::Tcp) {
                sink.finding(format!("`{word}` reads HTTP requests, but this port forwards bytes"))
                    .level(Level::Warning)
                    .label(span, "becomes roundrobin")
                    .note("HAProxy uses roundrobin instead, and only logs a warning when it starts")
                    .help("write mode=\"http\", or balance=\"leastconn\"")
                    .help_in_files("write `mode http`, or `balance leastconn`")
                    .emit();
            }
            continue;
        }
        if let Some((first, _)) = balance.split_once(' ').filter(|(first, _)| SEVERAL.contains(first)) {
            sink.finding(format!("`balance=` takes one word, but `{first}` needs more"))
                .label(span, "written as one word")
                .note("HAProxy has no algorithm of that name: it refuses its configuration and does not start")
                .help(
                    "write one word, such as source, or for requests uri or hdr(NAME); or write the line in your own \
                     template",
                )
                .emit();
            continue;
        }
        let near = closest(word, KNOWN.into_iter().chain(OF_HTTP));
        let fix = |quote: &str| {
            near.filter(|_| argument == Some("")).map(|near| Fix {
                title: format!("write `{near}`"),
                safe: true,
                edits: vec![(span, format!("{quote}{near}{quote}"))],
            })
        };
        let help = match near {
            Some(near) if near != word => format!("did you mean `{near}`?"),
            _ => format!("write one of {}", KNOWN.join(", ")),
        };
        sink.finding(format!("HAProxy has no balance algorithm `{balance}`"))
            .label(span, "unknown")
            .note("HAProxy refuses its configuration and does not start")
            .help(help.clone())
            .help_in_files(help)
            .fix(fix("\""))
            .fix_in_files(fix(""))
            .emit();
    }
}
