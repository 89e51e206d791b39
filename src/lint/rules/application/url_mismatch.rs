use crate::lint::proxies::{Hops, component};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Spanned;
use crate::system::{ClientUrl, ForwardClaim, ListenClaim, PortProtocol, System, Told};

/// A URL in `as=` does not fit the database to which it leads.
pub const RULE: Rule = Rule {
    name: "url-mismatch",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/url-mismatch.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let (system, mut relays) = (context.system, Hops::of_relays(context));
    for (name, url, told, forward) in system.client_urls() {
        let Some(first) = forward.targets.first() else { continue };
        let listen = &system.listens[first.listen];
        let end = relays.forwarding(first.listen).and_then(|proxy| relays.end(proxy)).unwrap_or(listen);
        let variable = &name.value;
        let published = system.publishes.values().filter(|claim| claim.listen == first.listen).map(|claim| &claim.port);
        let ports: Vec<i64> =
            std::iter::once(&listen.port).chain(published).filter_map(|port| port.known().copied()).collect();
        if let Some((port, real)) = url.port.filter(|port| !ports.contains(port)).zip(ports.first()) {
            sink.finding(format!("`{variable}` has the port {port}, but its target listens on {real}"))
                .label(forward.to.span, format!("has the port {real}"))
                .note("the client reaches nothing, or another program")
                .help("write {address}:{port}")
                .emit();
        }
        let is_list =
            matches!(told, Told::To { form, separator, .. } if separator == "," && !form.contains(Told::ADDRESSES));
        if is_list && forward.targets.len() > 1 {
            sink.finding(format!("`{variable}` is a list of {} URLs", forward.targets.len()))
                .level(Level::Warning)
                .confidence(Confidence::Likely)
                .label(forward.to.span, "has several addresses")
                .note("drivers read one URL, and take the others for a part of its path")
                .help("write {addresses} if the driver takes several hosts, or connect to a VIP. If it takes a list, write another separator=")
                .emit();
        }
        match system.declared_protocol(end) {
            Some(spoken) if spoken.value == url.protocol => login(system, (name, &url, forward), end, sink),
            Some(spoken) if !matches!(spoken.value, PortProtocol::Other | PortProtocol::Sentinel) => {
                let (wanted, server) = (url.protocol.word(), &component(system, end.unit).name.value);
                sink.finding(format!(
                    "`{variable}` is a URL for {wanted}, but `{server}/{}` speaks {}",
                    end.name,
                    spoken.value.word()
                ))
                .label(forward.to.span, format!("leads to `{server}/{}`", end.name))
                .note("the client gets an answer that it cannot read")
                .help("lead it to the port for clients")
                .emit();
            }
            _ => {}
        }
    }
}

/// Compares user, password and database with the logins of the server, if it declares any.
fn login(
    system: &System,
    (name, url, forward): (&Spanned<String>, &ClientUrl<'_>, &ForwardClaim),
    end: &ListenClaim,
    sink: &mut Sink,
) {
    let (variable, server) = (&name.value, &component(system, end.unit).name.value);
    let all = system.operations.get(&system.units[end.unit].component).map_or_default(|of| of.logins.as_slice());
    let user = if url.user.is_empty() && url.protocol == PortProtocol::Redis && url.secret.is_some() {
        "default"
    } else {
        url.user
    };
    if all.is_empty() || user.is_empty() || user.contains(['{', '%']) {
        return;
    }
    let own: Vec<_> = all.iter().filter(|login| login.user.value == user).collect();
    let secrets = || own.iter().filter_map(|login| Some(system.secrets[login.password.secret()?].name.value.as_str()));
    let opens = |database: &str| {
        own.iter()
            .any(|login| login.administrator.is_some() || login.database.as_ref().is_none_or(|of| of.value == database))
    };
    let has_databases = matches!(url.protocol, PortProtocol::Postgresql | PortProtocol::Mysql);
    if let Some((written, right)) = url.secret.filter(|secret| secrets().all(|of| of != *secret)).zip(secrets().next())
    {
        sink.finding(format!("`{variable}` logs in to `{server}` with another password than that of `{user}`"))
            .label(forward.to.span, format!("gets the secret `{written}`"))
            .note("the server refuses each login")
            .help(format!("write ${{secret:{right}}}"))
            .emit();
    } else if own.is_empty() || has_databases && !url.database.is_empty() && !opens(url.database) {
        let what = if own.is_empty() { String::new() } else { format!(" for the database `{}`", url.database) };
        sink.finding(format!("`{variable}` logs in as `{user}`, and `{server}` declares no such user{what}"))
            .level(Level::Warning)
            .confidence(Confidence::Likely)
            .label(forward.to.span, format!("leads to `{server}`"))
            .note("the login fails, unless it was created by hand")
            .help("declare the user, or write as= in the form that `hacc url` prints")
            .emit();
    }
}
