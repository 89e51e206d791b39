use std::collections::BTreeMap;

use crate::lint::members::list;
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Component, Id};

/// A port with TLS, but without a certificate; or a client certificate that is required, but never requested.
pub const RULE: Rule = Rule {
    name: "tls-incomplete",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/tls-incomplete.md"),
    check: Check::Both(check),
};

/// Measured with 4.0.5 and 4.3.6, for both mistakes.
const NOT_STARTED: &str = "clients with TLS get `connection refused`: the broker starts and is healthy, but its port \
                           with TLS does not open, and only a crash report in the log shows it";

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let settings = context.settings();
    let mut listeners: BTreeMap<Id<Component>, Span> = BTreeMap::new();
    for claim in system.settings.values() {
        if claim.key.value.starts_with("listeners.ssl.") && claim.value.value.line() != "none" {
            listeners.entry(claim.cluster).or_insert(claim.key.span);
        }
    }
    for (cluster, at) in listeners {
        let missing = ["ssl_options.certfile", "ssl_options.keyfile"];
        let missing: Vec<_> = missing.into_iter().filter(|key| settings.get(cluster, key).is_none()).collect();
        if !missing.is_empty() {
            sink.finding("the broker has a port with TLS, but no certificate")
                .label(at, format!("without {}", list(&missing)))
                .note(NOT_STARTED)
                .help(
                    "replace these lines with tls { certificate file=\"…\"; key file=\"…\"; }, with files beside the \
                     topology; or set ssl_options.cacertfile, ssl_options.certfile and ssl_options.keyfile to files in \
                     the brokers' folders: \"/etc/hacc/server.pem\"",
                )
                .help_in_files("add `ssl_options.cacertfile`, `ssl_options.certfile` and `ssl_options.keyfile`")
                .emit();
        }
    }
    for claim in system.settings.values().filter(|claim| claim.key.value == "ssl_options.fail_if_no_peer_cert") {
        let verify = settings.get(claim.cluster, "ssl_options.verify");
        let asks = verify.is_some_and(|claim| claim.value.value.line() == "verify_peer");
        if claim.value.value.line() != "true" || asks {
            continue;
        }
        let draft = sink
            .finding("a client certificate is required, but never requested")
            .label(claim.key.span, "needs ssl_options.verify = verify_peer");
        let (draft, edits) = match verify {
            Some(verify) => (
                draft.label(verify.value.span, "requests none"),
                vec![(verify.value.span, "\"verify_peer\"".to_owned())],
            ),
            None => (draft, Vec::new()),
        };
        draft
            .note(NOT_STARTED)
            .help(
                "set ssl_options.verify to \"verify_peer\", with ssl_options.cacertfile; or leave fail_if_no_peer_cert \
                 out",
            )
            .help_in_files("write `ssl_options.verify = verify_peer`, or remove `fail_if_no_peer_cert`")
            .fix((!edits.is_empty()).then(|| Fix { title: "request the certificate".to_owned(), safe: false, edits }))
            .emit();
    }
}
