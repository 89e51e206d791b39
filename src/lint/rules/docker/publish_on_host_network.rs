use std::collections::BTreeMap;
use std::net::IpAddr;

use crate::lint::members::{list, names};
use crate::lint::proxies::forward_instead;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Form, PublishClaim};
use crate::values::ANY_ADDRESS;

/// Docker publishes no ports of a container with host networking.
pub const RULE: Rule = Rule {
    name: "publish-on-host-network",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/publish-on-host-network.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    // A port that is published for all nodes of a component is written once.
    let mut written: BTreeMap<(Span, &str), Vec<&PublishClaim>> = BTreeMap::new();
    for claim in system.publishes.values().filter(|claim| system.units[claim.unit].on_host_network) {
        written.entry((claim.span, &system.listens[claim.listen].name)).or_default().push(claim);
    }
    for ((span, name), claims) in written {
        let Some(first) = claims.first() else { continue };
        let who: Vec<&str> = claims.iter().map(|claim| system.units[claim.unit].name.value.as_str()).collect();
        let listen = &system.listens[first.listen];
        let binds = context.derived.binds.get(&first.listen).map_or(&[][..], Vec::as_slice);
        let everywhere = binds.contains(&ANY_ADDRESS);
        let port = listen.port.known().copied().unwrap_or_default();
        let same = first.port.known() == Some(&port) && first.bind.known().is_some_and(IpAddr::is_unspecified);
        let where_it_is = if everywhere {
            "on every address of its host".to_owned()
        } else {
            format!(
                "on {}",
                list(binds.iter().map(|ip| if who.len() > 1 && !ip.is_loopback() {
                    "its host's address".to_owned()
                } else {
                    ip.to_string()
                }))
            )
        };
        let packaged = claims.iter().all(|claim| system.is_packaged(claim.unit));
        let why = match (packaged, who.len()) {
            (true, 1) => "runs as a package",
            (true, _) => "run as packages",
            (false, 1) => "uses host networking",
            (false, _) => "use host networking",
        };
        sink.finding(format!("port `{name}` of {} is published, but {} {why}", names(&who), names(&who)))
        .label(span, if packaged { "it has no effect" } else { "Docker ignores it" })
        .note(if packaged {
            format!("`{name}` listens on port {port} of the machine itself, {where_it_is}")
        } else {
            format!(
                "`{name}` listens on port {port}, {where_it_is}: with host networking, a container uses the ports of \
                 its host directly"
            )
        })
        .help(format!("leave `publish` out; {}", forward_instead(system, listen)))
        .help_in_files("remove `ports`; or remove `network_mode: host`, if the container needs another port of the host")
        .confidence(if system.form == Form::Files && same { Confidence::Possible } else { Confidence::Certain })
        // The port is open as intended.
        .level(if same && everywhere { Level::Warning } else { Level::Error })
        .emit();
    }
}
