use std::collections::BTreeSet;

use crate::lint::members::list;
use crate::lint::proxies::proxies;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{CertificateFile, System};
use crate::values::x509::covers;
use crate::values::{ANY_NAME, Verify};

/// The certificate of a port is not for one of its host names, or that of a service lacks the address of a node.
pub const RULE: Rule = Rule {
    name: "certificate-lacks-name",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/certificate-lacks-name.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    addresses(system, sink);
    demanded(context, sink);
    for proxy in proxies(context).filter(|proxy| proxy.server_name.is_written()) {
        let Some(file) = proxy.tls.as_ref().and_then(|tls| tls.files.certificate.as_ref()) else { continue };
        let Some(held) = system.certificates.files.get(&file.value).and_then(|file| file.leaf()?.names()) else {
            continue;
        };
        let held: BTreeSet<&str> = held.iter().map(String::as_str).collect();
        let lacking: Vec<&str> = proxy.names().filter(|name| !covers(&held, name)).collect();
        if lacking.is_empty() {
            continue;
        }
        let names = lacking.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ");
        sink.finding(format!("the certificate `{}` is not for {names}", file.value))
            .label(file.span, holds(&held))
            .label(proxy.server_name.span(), "clients connect with these names")
            .note(
                "browsers and other clients refuse the connection. They compare the subject alternative names, and ignore \
                 the common name",
            )
            .help("request a certificate with all names of server-name=, or name the right file")
            .emit();
    }
}

/// The names that HAProxy demands of its servers: `names=` of a service, and `server-name=` of `send-tls`.
fn demanded(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let of_services = system.operations.values().filter_map(|of| of.tls.as_ref()).map(|tls| (tls, tls));
    let sent = proxies(context).filter_map(|proxy| Some((proxy.send_tls.as_ref()?, &system.forwards[proxy.forward])));
    let sent = sent.filter(|(tls, _)| tls.verify.known() != Some(&Verify::None)).flat_map(|(tls, forward)| {
        forward.targets.iter().filter_map(move |target| Some((tls, system.tls_at(target.listen)?)))
    });
    let mut reported = BTreeSet::new();
    for (demanding, shown) in of_services.chain(sent) {
        let Some(file) = &shown.files.certificate else { continue };
        let Some(leaf) = system.certificates.files.get(&file.value).and_then(CertificateFile::leaf) else { continue };
        let Some(held) = leaf.names() else { continue };
        let held: BTreeSet<&str> = held.iter().map(String::as_str).collect();
        let lacks = |name: &&String| *name != ANY_NAME && !leaf.suits_haproxy(name);
        let Some(name) = demanding.names.iter().find(lacks).filter(|name| reported.insert((file.span, *name))) else {
            continue;
        };
        sink.finding(format!("the certificate `{}` is not for `{name}`", file.value))
            .label(file.span, holds(&held))
            .label(demanding.span, "demands this name")
            .note("HAProxy refuses the servers, so no client reaches them")
            .help("write a name that the certificate has, or request one with this name")
            .emit();
    }
}

/// Services whose nodes compare each other's certificate with the address.
fn addresses(system: &System, sink: &mut Sink) {
    let mut reported = BTreeSet::new();
    for (id, of) in system.operations.iter().filter(|(_, of)| of.compares_addresses.is_some()) {
        let Some(file) = of.tls.as_ref().and_then(|tls| tls.files.certificate.as_ref()) else { continue };
        let Some(held) = system.certificates.files.get(&file.value).and_then(|file| file.leaf()?.names()) else {
            continue;
        };
        let held: BTreeSet<&str> = held.iter().map(String::as_str).collect();
        let service = &system.components[*id];
        let own = service
            .units
            .iter()
            .filter_map(|unit| system.addresses[*system.units[*unit].addresses.first()?].ip.known());
        let lacking: Vec<String> = own.map(ToString::to_string).filter(|ip| !held.contains(ip.as_str())).collect();
        // The services of one piece share their file.
        if lacking.is_empty() || !reported.insert((file.span, lacking.clone())) {
            continue;
        }
        let entries: Vec<String> = lacking.iter().map(|ip| format!("IP:{ip}")).collect();
        sink.finding(format!("the certificate `{}` is not for {}", file.value, list(&lacking)))
            .label(file.span, holds(&held))
            .label(service.name.span, "is reached by the addresses of its nodes")
            .note("its nodes or its drivers refuse the connection. They compare the subject alternative names")
            .help(format!("request a certificate whose subjectAltName also has {}", entries.join(",")))
            .emit();
    }
}

fn holds(held: &BTreeSet<&str>) -> String {
    let shown: Vec<&str> = held.iter().copied().take(5).collect();
    match (held.len(), shown.join(", ")) {
        (0, _) => "has no subject alternative names".to_owned(),
        (count, names) if count > shown.len() => format!("is for {names} and {} more", count - shown.len()),
        (_, names) => format!("is for {names}"),
    }
}
