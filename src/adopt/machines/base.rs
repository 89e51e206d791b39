//! What the path of a file says about its machine: `lb1` for `lb1/etc/haproxy/haproxy.cfg`.

use camino::Utf8Path;

/// Folders for the files of one program: the machine's own folder is above them.
const INNER: [&str; 26] = [
    "cfg",
    "conf",
    "conf-enabled",
    "conf.d",
    "config",
    "configs",
    "consul",
    "consul.d",
    "files",
    "haproxy",
    "haproxy.d",
    "http.d",
    "instances",
    "keepalived",
    "keepalived.d",
    "modules-enabled",
    "nginx",
    "rabbitmq",
    "rabbitmq-server",
    "sites-available",
    "sites-enabled",
    "snippets",
    "stream.d",
    "streams-enabled",
    "templates",
    "upstreams",
];

/// Words in the name of a file that say nothing about its machine.
const PLAIN: [&str; 19] = [
    "advanced",
    "cfg",
    "conf",
    "config",
    "consul",
    "cookie",
    "definitions",
    "enabled",
    "env",
    "erlang",
    "haproxy",
    "hcl",
    "json",
    "keepalived",
    "nginx",
    "plugins",
    "rabbitmq",
    "server",
    "txt",
];

/// The folder above a tree like that of a machine: `lb1` for `lb1/usr/local/etc/haproxy`.
pub(super) fn tree(parent: &Utf8Path) -> Option<&Utf8Path> {
    // Below `/etc`, there can also be folders for several machines.
    let of_program = |etc: &&Utf8Path| {
        let next = parent.strip_prefix(etc).ok().and_then(|rest| rest.components().next());
        next.is_none_or(|next| INNER.contains(&next.as_str()))
    };
    let etc = parent.ancestors().find(|path| path.file_name() == Some("etc")).filter(of_program);
    let lib = parent.ancestors().find(|path| path.ends_with("var/lib/rabbitmq"));
    let above = etc.and_then(Utf8Path::parent).or_else(|| lib?.ancestors().nth(3))?;
    Some(if above.ends_with("usr/local") { above.ancestors().nth(2)? } else { above })
}

/// The folder of the machine that has files in this one.
pub(in crate::adopt) fn base(parent: &Utf8Path) -> &Utf8Path {
    tree(parent).unwrap_or_else(|| above(parent))
}

/// The folder above those for one program.
fn above(parent: &Utf8Path) -> &Utf8Path {
    let inner = |path: &&Utf8Path| path.file_name().is_some_and(|name| INNER.contains(&name));
    parent.ancestors().find(|path| !inner(path)).unwrap_or(parent)
}

/// What the name of a file says besides its program.
pub(super) fn word(path: &Utf8Path) -> String {
    let name = path.file_name().unwrap_or("").to_lowercase();
    let parts = name.split(['.', '-', '_', ' ']).filter(|part| !part.is_empty() && !PLAIN.contains(part));
    parts.collect::<Vec<_>>().join("-")
}
