//! The function `command` of templates: the text that `hacc diff` prints and `hacc apply` runs for the same action.

use minijinja::value::Kwargs;
use minijinja::{Error, ErrorKind, State, Value};

use crate::commands::{Action, Container, Platform, Proxy, Request};

/// `command(ACTION, NODE[, BROKER], unit=UNIT)`. With a systemd unit, the node runs as a package.
#[allow(clippy::needless_pass_by_value, reason = "the engine passes them so")]
pub(super) fn command(
    state: &State<'_, '_>,
    action: &str,
    node: &str,
    broker: Option<&str>,
    options: Kwargs,
) -> Result<String, Error> {
    let topology = state.lookup("topology");
    let topology = topology.as_ref().and_then(Value::as_str).unwrap_or_default();
    let unit: Option<&str> = options.get("unit")?;
    options.assert_all_used()?;
    let platform = unit.map_or(Platform::Docker { old: topology, new: topology, hides_secrets: false }, |unit| {
        Platform::Packages { units: [(node, vec![unit])].into() }
    });
    let (member, nodes) = (Container::New(node), || node.split(' ').collect());
    let exec = |request| Action::Exec(member, request);
    let start = |recreate| Action::Start { services: nodes(), build: false, recreate, upgrade: false };
    let typed = match action {
        "start" => Some(start(false)),
        "recreate" => Some(start(true)),
        "restart" => Some(Action::Restart(node)),
        "stop" => Some(Action::Pause(nodes())),
        "resume" => Some(Action::Resume(nodes())),
        "reload-balancer" => Some(exec(Request::Reload(Proxy::Balancer))),
        "signal-balancer" => Some(exec(Request::Reload(Proxy::SilentBalancer))),
        "reload-nginx" => Some(exec(Request::Reload(Proxy::Nginx))),
        "reload-upsync" => Some(exec(Request::Reload(Proxy::Follower))),
        "copy-definitions" => Some(exec(Request::CopyDefinitions)),
        "import-definitions" => Some(Action::Import(member)),
        "copy-certificates" => Some(exec(Request::CopyCertificates)),
        "clear-certificate-cache" => Some(exec(Request::ClearCertificateCache)),
        "forget" => broker.map(|broker| exec(Request::Forget(broker))),
        "add-replicas" => Some(exec(Request::AddReplicas(node))),
        "use-gossip-key" => Some(exec(Request::UseGossipKey)),
        _ => None,
    };
    let text = typed.and_then(|typed| platform.command(&typed));
    text.ok_or_else(|| Error::new(ErrorKind::InvalidOperation, format!("`{action}` is no command for these arguments")))
}
