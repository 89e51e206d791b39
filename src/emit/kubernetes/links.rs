//! Shovels and federation, for the messaging topology operator.

use serde_json::{Map, Value, json};

use crate::emit::grammar::Grammar;
use crate::system::{LinkClaim, ParameterClaim, SHOVEL};
use crate::values::{Verify, encoded};

use super::super::Emitter;
use super::names::name;
use super::{Objects, object, secret};

/// The ports of a cluster's service, without and with TLS.
const PORTS: [u16; 2] = [5672, 5671];

/// Milliseconds that an attempt to connect may take, as on hosts.
const CONNECT: u32 = 10_000;

impl Emitter<'_> {
    /// The object of a shovel or an upstream, and the secret with its addresses.
    pub(super) fn linked(&mut self, claim: &ParameterClaim, at: (&str, &str), objects: &mut Objects) {
        let Some(link) = claim.link.as_deref() else { return };
        let is_shovel = claim.component.value == SHOVEL;
        let own = name(&[at.1, if is_shovel { "shovel" } else { "upstream" }, &claim.name.value]);
        let far = self.far(link, at.0);
        let uris = if is_shovel {
            // Without a host, the broker connects to itself, and needs no password.
            let home = link.home.as_deref().map_or_default(encoded);
            let home = format!("amqp://{home}@/{}", encoded(&claim.vhost.value));
            if link.inward { json!({"srcUri": far, "destUri": home}) } else { json!({"srcUri": home, "destUri": far}) }
        } else {
            json!({"uri": far})
        };
        objects.secret.push(secret(&own, at.0, &uris));
        let mut spec: Map<String, Value> = claim
            .definition
            .iter()
            .map(|(key, value)| (field(&key.value, is_shovel), super::definitions::plain(&value.value)))
            .collect();
        spec.insert("name".to_owned(), json!(claim.name.value));
        spec.insert("vhost".to_owned(), json!(claim.vhost.value));
        spec.insert("uriSecret".to_owned(), json!({"name": own}));
        spec.insert("deletionPolicy".to_owned(), json!("delete"));
        let kind = if is_shovel { "Shovel" } else { "Federation" };
        objects.plain.push(object(kind, &own, at, Value::Object(spec)));
    }

    /// The addresses of the other cluster: its service, if it is in this topology.
    fn far(&mut self, link: &LinkClaim, namespace: &str) -> String {
        let password = self.secret_of(Grammar::Json, &link.password, "a password");
        let login = format!("{}:{}", encoded(&link.user.value), encoded(&password));
        let hosts: Vec<String> = if let Some(other) = link.other {
            let cluster = &self.system.components[other].name.value;
            vec![format!("{cluster}.{namespace}.svc:{}", PORTS[usize::from(link.tls)])]
        } else {
            let servers = link.forwards.first().map_or_default(|forward| self.servers_of(*forward));
            servers.iter().map(|server| format!("{}:{}", server.ip, server.port)).collect()
        };
        // The operator mounts the authority there; as between hosts, names are not compared.
        let (scheme, options) = if link.tls {
            ("amqps", "&verify=verify_peer&server_name_indication=disable&cacertfile=/etc/rabbitmq-tls/ca.crt")
        } else {
            ("amqp", "")
        };
        let theirs = link.other.filter(|_| link.tls).and_then(|other| self.tls_of(other));
        let shown = if theirs.is_some_and(|tls| tls.verify.known() == Some(&Verify::Required)) {
            "&certfile=/etc/rabbitmq-tls/tls.crt&keyfile=/etc/rabbitmq-tls/tls.key"
        } else {
            ""
        };
        let vhost = encoded(&link.vhost.value);
        let uri =
            |host: String| format!("{scheme}://{login}@{host}/{vhost}?connection_timeout={CONNECT}{options}{shown}");
        hosts.into_iter().map(uri).collect::<Vec<_>>().join(",")
    }
}

/// The field of an object for a key of a parameter: `src-queue` is `srcQueue`. One field kept its dash.
fn field(key: &str, is_shovel: bool) -> String {
    match key {
        "message-ttl" => return "messageTTL".to_owned(),
        "prefetch-count" if !is_shovel => return key.to_owned(),
        _ => {}
    }
    let mut parts = key.split('-');
    let mut field = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let mut letters = part.chars();
        field.extend(letters.next().map(|first| first.to_ascii_uppercase()));
        field.push_str(letters.as_str());
    }
    field
}
