use super::node::Node;
use super::said;
use crate::system::TlsClaim;

/// `tls` or `send-tls`.
pub(super) fn node(word: &str, claim: &TlsClaim) -> Node {
    let mut node = Node::new(word);
    node.maybe("verify", said(&claim.verify).map(|verify| verify.word()));
    node.maybe("minimum", said(&claim.minimum).map(|version| version.word()));
    node.maybe("inter-node", said(&claim.inter_node).copied());
    node.maybe("operator", said(&claim.operator).copied());
    for (part, file) in
        [("certificate", &claim.files.certificate), ("key", &claim.files.key), ("authority", &claim.files.authority)]
    {
        if let Some(file) = file {
            let mut child = Node::new(part);
            child.set("file", file.value.as_str());
            node.add(child);
        }
    }
    node
}

/// The same with the files alone, for one member.
pub(super) fn files(word: &str, claim: &TlsClaim) -> Node {
    let bare = TlsClaim {
        files: claim.files.clone(),
        verify: crate::system::Fact::absent(),
        minimum: crate::system::Fact::absent(),
        inter_node: crate::system::Fact::absent(),
        names: Vec::new(),
        operator: crate::system::Fact::absent(),
        span: claim.span,
    };
    node(word, &bare)
}
