use crate::schema::RefKind;
use crate::system::ConsulStage;

use super::super::{Consul, ConsulServer, ConsulSettings, Node};
use super::common::member;
use super::{At, Lowering};

pub(super) fn consul(lowering: &mut Lowering<'_>, at: At<'_>) -> Option<Consul> {
    let nodes = at.list("node", server);
    let settings = settings(at);
    let acl = at.prop("acl").reference(RefKind::Secret);
    let (generate_secrets, inter_node_tls) =
        (at.prop("generate-secrets").boolean(), at.prop("inter-node-tls").boolean());
    let stage = at.prop("stage").choice(&ConsulStage::WORDS);
    let (component, version) = (lowering.component(at, nodes)?, lowering.version(at)?);
    Some(Consul { component, version, acl, generate_secrets, inter_node_tls, stage, settings })
}

fn server(at: At<'_>) -> Option<Node> {
    let server = ConsulServer { bootstrap_expect: at.prop("bootstrap-expect").integer(), settings: settings(at) };
    member(at).map(|node| Node { server, ..node })
}

fn settings(at: At<'_>) -> ConsulSettings {
    ConsulSettings { encrypt: at.prop("encrypt").reference(RefKind::Secret), datacenter: at.prop("datacenter").name() }
}
