use super::node::Node;
use super::said;
use crate::source::Spanned;
use crate::system::TlsClaim;
use crate::values::{ANY_NAME, Verify, is_issued, secret_of_path};

fn is_file(path: &Spanned<String>) -> bool {
    !is_issued(&path.value)
}

/// `tls` or `send-tls`.
pub(super) fn node(word: &str, claim: &TlsClaim) -> Node {
    let mut node = Node::new(word);
    node.maybe("verify", said(&claim.verify).map(|verify| verify.word()));
    node.maybe("minimum", said(&claim.minimum).map(|version| version.word()));
    node.maybe("inter-node", said(&claim.inter_node).copied());
    node.maybe("operator", said(&claim.operator).copied());
    if word == "send-tls"
        && claim.verify.known() != Some(&Verify::None)
        && claim.files.authority.as_ref().is_some_and(is_file)
    {
        node.set("server-name", claim.names.first().map_or(ANY_NAME, String::as_str));
    } else if word == "tls" && !claim.names.is_empty() {
        node.set("names", claim.names.join(" ").as_str());
    }
    for (part, file) in
        [("certificate", &claim.files.certificate), ("key", &claim.files.key), ("authority", &claim.files.authority)]
    {
        if let Some(file) = file.as_ref().filter(|file| is_file(file)) {
            let mut child = Node::new(part);
            let (source, name) =
                secret_of_path(&file.value).map_or(("file", file.value.as_str()), |name| ("secret", name));
            child.set(source, name);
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
