use crate::lint::members::place;
use crate::lint::proxies::{Hops, component, program, proxies};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_has;
use crate::system::{Program, System, UserClaim};
use crate::values::{CheckKind, Version};

/// A check that asks RabbitMQ's management for a page that needs a login.
pub const RULE: Rule = Rule {
    name: "check-needs-login",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/check-needs-login.md"),
    check: Check::Both(check),
};

/// What the management answers to a request without a login.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Page {
    Open,
    Closed,
    /// Not known to this release: 404, login or not.
    Missing,
}

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut hops = Hops::of(context);
    for proxy in proxies(context) {
        let Some(probe) = proxy.check.as_ref().filter(|probe| probe.kind.known() == Some(&CheckKind::Http)) else {
            continue;
        };
        let Some(end) =
            hops.end(proxy).filter(|end| end.name == "management" && program(system, end.unit) == Program::Rabbitmq)
        else {
            continue;
        };
        let cluster = component(system, end.unit);
        let (Some(path), Some(version)) = (probe.path.known(), cluster.release.version.known()) else { continue };
        let name = &system.listens[proxy.listen].name;
        let finding = |sink: &mut Sink, label: String, note: &str, help: &str| {
            sink.finding(format!("no server of `{name}` can pass its check"))
                .label(place(&probe.path, proxy.span), label)
                .label(
                    system.forwards[proxy.forward].to.span,
                    format!("leads to the management of `{}`", cluster.name.value),
                )
                .note(format!("HAProxy marks all servers as down and refuses every client: {note}"))
                .help(help.to_owned())
                .help_in_files("write `option httpchk GET /`: the first page of the management needs no login")
                .emit();
        };
        match (page(path, *version), probe.user.known()) {
            (Page::Open, _) => {}
            (Page::Missing, _) => {
                let label = format!("RabbitMQ {version} has no such page");
                finding(
                    sink,
                    label,
                    "the answer is always 404",
                    "leave path= out: the management's first page needs no login",
                );
            }
            // It logs in, with a user that is not shown.
            (Page::Closed, None) if probe.user.stated().is_some() => {}
            (Page::Closed, None) => {
                let help = if rabbitmq_has("api-checks-without-login", *version) {
                    "write path=\"/api/health/checks/ready-to-serve-clients\", which needs no login"
                } else {
                    "write user=\"NAME\" password=\"SECRET\" at the check, with a user that has tags=\"monitoring\"; \
                     or leave path= out: the management's first page needs no login"
                };
                finding(sink, "this page needs a login".to_owned(), "without a login, the answer is always 401", help);
            }
            (Page::Closed, Some(user)) => {
                let Some(mention) = untagged(system, end.unit, user) else { continue };
                sink.finding(format!(
                    "user `{user}` has no access to the management, which the check of `{name}` asks"
                ))
                .label(place(&probe.user, proxy.span), "logs in with this user")
                .label(mention.name.span, "has no tag")
                .note(
                    "HAProxy marks all servers as down and refuses every client: the answer is 401 until the user has \
                     a tag",
                )
                .help("write tags=\"monitoring\" at the user")
                .emit();
            }
        }
    }
}

/// The first mention of a declared user whom no mention gives a tag. One without any permission is `user-locked-out`.
fn untagged<'a>(system: &'a System, unit: crate::system::Id<crate::system::Unit>, user: &str) -> Option<&'a UserClaim> {
    let cluster = system.units[unit].component;
    let mentions = || system.users.values().filter(|claim| claim.cluster == cluster && claim.name.value == user);
    let tagged = mentions().any(|claim| claim.tags.known().is_some_and(|tags| !tags.trim().is_empty()));
    let permitted = mentions().any(|claim| claim.permission.is_some());
    mentions().next().filter(|_| permitted && !tagged)
}

/// What is at a path of the management. Read in `rabbit_mgmt_dispatcher.erl` and the handlers' `is_authorized` of 3.13.7, 4.2.9
/// and 4.3.5.
fn page(path: &str, version: Version) -> Page {
    let path = path.split('?').next().unwrap_or(path).trim_end_matches('/');
    let Some(page) = path.strip_prefix("/api/") else { return Page::Open };
    let since = match page {
        "index.html" | "auth" => return Page::Open,
        "version" => "api-version",
        "health/checks/is-in-service"
        | "health/checks/below-node-connection-limit"
        | "health/checks/ready-to-serve-clients" => "api-checks-without-login",
        "health/checks/reached-target-cluster-size" => "api-target-cluster-size",
        _ => return Page::Closed,
    };
    if rabbitmq_has(since, version) { Page::Open } else { Page::Missing }
}
