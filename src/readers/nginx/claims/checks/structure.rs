//! What nginx demands of blocks as a whole: required directives, and those that exclude each other.

use std::collections::BTreeMap;

use rustc_hash::FxHashMap;

use super::outline::Block;
use super::{Checks, Found, place, repeated};
use crate::diagnostic::Diagnostic;
use crate::readers::nginx::{Directive, Word};
use crate::readers::problems::{clip, error};
use crate::releases::nginx::{self, Contexts};

/// The address, the port, and whether it is UDP.
pub(super) type Socket<'f> = (&'f str, &'f str, bool);

/// Parameters of `listen` that only one `server` of a socket may have.
const SOCKET_OPTIONS: [&str; 5] = ["backlog=", "deferred", "ipv6only=", "reuseport", "so_keepalive="];

/// Sockets of one `server` on which its names are compared: the work is the product of both numbers.
const MAX_SOCKETS: usize = 8;

type LineTest = fn(Directive<'_>) -> bool;

impl<'f> Checks<'_, 'f> {
    pub(super) fn structure(&self, found: &mut Found) {
        for block in self.outline.blocks.iter().filter(|block| !block.is_loose()) {
            // A script can fill a block before nginx starts.
            if let Some(problem) = self.incomplete(block) {
                found.refuse_if(self.setup.is_literal, problem);
            }
            found.refuse(block.head.and_then(wrong_head));
            found.refuse(self.misplaced_location(block));
            found.refuse(forbidden_path(block));
            let mut paths = FxHashMap::default();
            for line in block.all("location") {
                let (modifier, path) = location(*line);
                if matches!(modifier, "" | "=" | "^~")
                    && block.head.is_none_or(|head| !location(head).0.starts_with('~'))
                    && let Some(first) = paths.insert((modifier == "=", path), *line)
                {
                    found.refuse(repeated("this location", place(first), place(*line)));
                }
            }
        }
        self.sockets(found);
    }

    /// A block without a directive that it needs.
    fn incomplete(&self, block: &Block<'f>) -> Option<Diagnostic> {
        let lacks = |name| block.first(name).is_none();
        // Directives of other modules can supply servers and handlers.
        if !block.is_closed
            || block
                .lines
                .iter()
                .any(|line| nginx::directive(line.name()).is_empty() && !line.name().starts_with("upsync"))
        {
            return None;
        }
        let servers = block.all("server");
        let resolves = || servers.iter().any(|server| server.flag("resolve").is_some());
        let (message, help) = match block.head.map(Directive::name) {
            // A file with only `stream` is often included by another one.
            None if block.contexts == Contexts::MAIN && lacks("events") && self.is_main_certain() => {
                ("the configuration has no `events` block", "write `events {}` before this line")
            }
            Some("upstream") if servers.iter().all(|server| server.flag("backup").is_some()) => {
                ("this upstream has no primary server", "write a `server` without `backup` into it")
            }
            Some("upstream") if self.is_stock && resolves() && lacks("zone") => {
                ("an upstream with `resolve` has no `zone`", "write `zone NAME 64k;` into it")
            }
            Some("upstream") if self.is_closed && resolves() && self.outline.lacks(block, "resolver") => {
                ("an upstream with `resolve` has no `resolver`", "add one; in Docker: `resolver 127.0.0.11;`")
            }
            Some("server") if block.is_stream() && lacks("listen") && !self.outline.blocks[0].is_loose() => {
                ("this server of `stream` has no `listen`", "write `listen PORT;` into it")
            }
            Some("server") if block.is_stream() && ["proxy_pass", "return", "pass"].into_iter().all(lacks) => {
                ("this server of `stream` has no `proxy_pass`", "write `proxy_pass UPSTREAM;` into it")
            }
            _ => return None,
        };
        let at = block.head.or_else(|| block.first("http")).or_else(|| block.first("stream"))?;
        Some(error(message).label(place(at), "incomplete").help(help))
    }

    fn is_main_certain(&self) -> bool {
        self.config.is_entry() || self.outline.blocks[0].first("worker_processes").is_some()
    }

    fn misplaced_location(&self, block: &Block<'f>) -> Option<Diagnostic> {
        let head = block.head.filter(|head| head.is("location"))?;
        let outer = self.outline.blocks[block.parent?].head.filter(|outer| outer.is("location"))?;
        let ((modifier, path), (outer_modifier, prefix)) = (location(head), location(outer));
        let is_outside =
            !modifier.starts_with('~') && !path.starts_with(prefix) && !path.contains('$') && !prefix.contains('$');
        (is_outside || modifier == "@" || matches!(outer_modifier, "=" | "@")).then(|| {
            error("this location cannot be inside of the other one")
                .label(place(head), "the inner one")
                .label(place(outer), "the outer one")
                .help("close the outer location with `}` before it")
        })
    }

    /// The servers of each socket against each other.
    fn sockets(&self, found: &mut Found) {
        let mut sockets: BTreeMap<_, Vec<(&Block<'f>, Directive<'f>)>> = BTreeMap::new();
        let mut names = FxHashMap::default();
        for (server, head) in self.outline.named("server") {
            // Files without a main file can be alternatives.
            let together = (server.parent, self.outline.blocks[0].is_loose().then(|| head.file.span()));
            let mut own = FxHashMap::default();
            for (line, socket) in server.all("listen").iter().filter_map(|line| Some((*line, socket(*line)?))) {
                if let Some(first) = own.insert(socket, line) {
                    found.refuse(repeated("this `listen`", place(first), place(line)));
                    continue;
                }
                sockets.entry((together, socket)).or_default().push((server, line));
                let words = server.all("server_name").iter().flat_map(|line| line.args());
                let words = words.take_while(|_| own.len() <= MAX_SOCKETS);
                for word in words.filter(|word| !word.is_dynamic() && !word.content().starts_with(['_', '~'])) {
                    let (of, first) =
                        *names.entry((together, socket, word.content())).or_insert((head.span(), word.span()));
                    if of != head.span() && !is_default(line) {
                        found.ignore(
                            error(format!("two servers of one port have the name `{}`", clip(word.content())))
                                .label(word.span(), "ignored")
                                .label(first, "gets the requests")
                                .note("the second server gets no request for this name (conflicting server name)")
                                .help("merge the two `server` blocks, or give each its own name or port"),
                        );
                    }
                }
            }
        }
        for servers in sockets.values() {
            let has_options = |line: Directive<'_>| {
                line.args().skip(1).any(|word| SOCKET_OPTIONS.iter().any(|option| word.raw().starts_with(option)))
            };
            let tests: [(&str, LineTest); 2] =
                [("the default server of a port", is_default), ("the set of socket options of a port", has_options)];
            found.refuse(tests.into_iter().find_map(|(what, test)| {
                let mut lines = servers.iter().map(|(_, line)| *line).filter(|line| test(*line));
                Some(repeated(what, place(lines.next()?), place(lines.next()?)))
            }));
            found.refuse(self.no_certificate(servers));
        }
    }

    /// The default server of a socket with `ssl` needs a certificate, and each certificate its key.
    fn no_certificate(&self, servers: &[(&Block<'f>, Directive<'f>)]) -> Option<Diagnostic> {
        let ssl = servers.iter().find_map(|(_, line)| line.flag("ssl")).filter(|_| self.is_closed)?;
        let (default, _) = servers.iter().find(|(_, line)| is_default(*line)).or(servers.first())?;
        let lacks = |server: &Block<'f>, name: &str| self.outline.lacks(server, name);
        let is_own = |line: &Directive<'_>| !nginx::directive(line.name()).is_empty();
        let (server, missing) = if lacks(default, "ssl_certificate") && lacks(default, "ssl_reject_handshake") {
            (default, "ssl_certificate")
        } else {
            let keyless =
                servers.iter().find(|(one, _)| !lacks(one, "ssl_certificate") && lacks(one, "ssl_certificate_key"));
            (&keyless?.0, "ssl_certificate_key")
        };
        let problem = error(format!("a server with TLS has no `{missing}`")).label(ssl.span(), "needs it");
        server.lines.iter().all(is_own).then_some(
            problem.label(place(server.head?), "lacks it").help(format!("write `{missing} FILE;` into this server")),
        )
    }
}

pub(super) fn is_default(listen: Directive<'_>) -> bool {
    listen.flag("default_server").or_else(|| listen.flag("default")).is_some()
}

pub(super) fn socket(listen: Directive<'_>) -> Option<Socket<'_>> {
    let address = listen.arg(0).filter(|word| !word.is_dynamic())?.listen_address();
    let host = address.host.or(address.socket).map(|host| host.value).filter(|host| *host != "0.0.0.0");
    let is_udp = ["udp", "quic", "http3"].iter().any(|flag| listen.flag(flag).is_some());
    Some((host.unwrap_or("*"), address.port.map_or("80", |port| port.value), is_udp))
}

/// The modifier of a `location`, which is `@` for a named one, and its path.
pub(super) fn location(head: Directive<'_>) -> (&str, &str) {
    let first = head.arg(0).map_or("", Word::content);
    match head.arg(1) {
        Some(path) => (first, path.content()),
        None => first.split_at(usize::from(first.starts_with(['=', '~', '@']))),
    }
}

fn wrong_head(head: Directive<'_>) -> Option<Diagnostic> {
    let (first, last) = (head.arg(0).filter(|word| !word.is_placeholder())?, head.args().last()?);
    let (message, help) = match head.name() {
        "location" if !matches!(location(head).0, "" | "=" | "^~" | "~" | "~*" | "@") => {
            ("this location has an unknown modifier", "write one path, after `=`, `^~`, `~`, `~*` or alone")
        }
        "if" if !first.content().starts_with('(')
            || !last.content().ends_with(')')
            || head.args().any(|word| matches!(word.raw(), "&&" | "||" | "==")) =>
        {
            ("nginx does not understand this condition", "write one comparison, such as `if ($scheme = http)`")
        }
        _ => return None,
    };
    Some(error(message).label(first.span(), "invalid").help(help))
}

/// A path in `proxy_pass` replaces the prefix of its location, so there has to be one.
fn forbidden_path(block: &Block<'_>) -> Option<Diagnostic> {
    let head = block.head.filter(|_| block.is_http() && !block.is("server"))?;
    let target = block.first("proxy_pass")?.arg(0).filter(|word| !word.is_dynamic() && !word.is_placeholder())?;
    let path = target.address().path?;
    (!head.is("location") || location(head).0.starts_with(['~', '@'])).then(|| {
        error("`proxy_pass` cannot have a path in this block")
            .label(path.span, "would replace the prefix of a location")
            .label(place(head), "has no prefix")
            .help("remove the path, also a single `/`; use `rewrite … break;` to change it")
    })
}
