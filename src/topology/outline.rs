//! The nodes at the top of a [canonical text](super::said), and the names in them. Nothing is parsed: a node depends on every declared name
//! that it has as a word. So new properties and new components need nothing here; a word that only looks like a name costs time. A new node
//! of the top level that is no component needs its [`TopKind`].

/// A node of the top level.
#[derive(Clone, Copy)]
pub(crate) struct TopNode<'a> {
    /// All its lines.
    pub(crate) text: &'a str,
    /// Its first argument.
    pub(crate) name: &'a str,
    pub(crate) kind: TopKind,
}

/// What a node of the top level declares.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum TopKind {
    Component,
    Host,
    /// A network on one host.
    Bridge,
    Secret,
    /// Only rules read it.
    ForRules,
    /// Any component may depend on it without naming it: the LAN, the name of the topology, the templates.
    Everywhere,
}

/// The nodes of a canonical text, in its order.
pub(crate) fn outline(said: &str) -> Vec<TopNode<'_>> {
    let is_start = |at: &usize| !matches!(said.as_bytes().get(*at), Some(b' ' | b'}'));
    let ends = memchr::memchr_iter(b'\n', said.as_bytes()).map(|at| at + 1).filter(is_start);
    ends.scan(0, |start, end| Some(TopNode::of(&said[std::mem::replace(start, end)..end]))).collect()
}

impl<'a> TopNode<'a> {
    fn of(text: &'a str) -> Self {
        let mut words = words(text);
        let kind = match words.next().unwrap_or_default() {
            "host" => TopKind::Host,
            "network" if text.contains(" on=") => TopKind::Bridge,
            "secret" => TopKind::Secret,
            "allow" | "expect" => TopKind::ForRules,
            "network" | "topology" | "templates" => TopKind::Everywhere,
            _ => TopKind::Component,
        };
        Self { text, name: words.next().unwrap_or_default(), kind }
    }
}

/// All that can be a name.
pub(crate) fn words(text: &str) -> impl Iterator<Item = &str> {
    let is_of_name = |byte: &u8| byte.is_ascii_alphanumeric() || *byte == b'-';
    let mut end = 0;
    std::iter::from_fn(move || {
        let start = end + text.as_bytes()[end..].iter().position(is_of_name)?;
        end = start + text.as_bytes()[start..].iter().take_while(|byte| is_of_name(byte)).count();
        Some(&text[start..end])
    })
}
