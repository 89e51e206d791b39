//! Names that one directive defines and others use: zones, log formats, named locations, variables.

use std::collections::BTreeMap;

use rustc_hash::{FxHashMap, FxHashSet};

use super::{Checks, Found, REFUSED, repeated};
use crate::readers::among;
use crate::readers::nginx::{Directive, Word};
use crate::readers::problems::error;
use crate::releases::nginx;
use crate::source::{Span, Spanned};
use crate::suggest::is_one_step;
use crate::system::{Consequence, NameKind, ScopeClaim};

pub(super) const fn kind(noun: &'static str, is_fatal: bool, effect: &'static str, help: &'static str) -> NameKind {
    NameKind { noun, scope: "this configuration of nginx", consequence: Consequence { is_fatal, effect, help } }
}

static REQUESTS: NameKind = kind("request zone", true, REFUSED, "define it with `limit_req_zone`");
static CONNECTIONS: NameKind = kind("connection zone", true, REFUSED, "define it with `limit_conn_zone`");
static CACHE: NameKind = kind("cache zone", true, REFUSED, "define it with `keys_zone=` of a cache path");
static FORMAT: NameKind = kind("log format", true, REFUSED, "define it with `log_format`, before its first use");
static VARIABLE: NameKind =
    kind("variable", true, REFUSED, "define it with `map` or `set`; nginx does not read environment variables");
static OPEN_VARIABLE: NameKind = kind(
    "variable",
    false,
    "nginx does not start, unless a module or a file that hacc has not read defines it",
    "define it with `map` or `set`",
);
static OPEN_NAME: NameKind = kind(
    "zone or log format",
    false,
    "nginx does not start, unless a file that hacc has not read defines it",
    "define it",
);
static LOCATION: NameKind = NameKind {
    scope: "this server",
    ..kind("location", true, "nginx answers 500 to the requests that go there", "add this named location")
};

/// Directives that replace variables in all of their arguments.
const WITH_VARIABLES: &str = "access_log add_header alias error_page fastcgi_param fastcgi_pass grpc_pass \
    grpc_set_header hash limit_conn_zone limit_req_zone log_format proxy_cache_bypass proxy_cache_key proxy_no_cache \
    proxy_pass proxy_set_header return root set try_files uwsgi_param uwsgi_pass";

impl Checks<'_, '_> {
    pub(super) fn references(&self, found: &mut Found) {
        // The files of a machine are probably complete if they have the main file and sites.
        let is_of_machine = !self.setup.is_container()
            && !self.outline.blocks[0].is_loose()
            && self.outline.named("server").next().is_some();
        let mut scopes = BTreeMap::new();
        let (mut firsts, mut limits) = (FxHashMap::default(), FxHashMap::default());
        for (block, line) in self.outline.lines() {
            for word in with_variables(line).filter(|word| word.content().ends_with('$')) {
                let problem = error("no name of a variable follows this `$`")
                    .label(word.span(), "ends with `$`")
                    .help("write the name after it, or remove it");
                found.refuse_if(self.setup.is_literal, problem);
            }
            let Some((kind, defines, name)) = reference(line) else { continue };
            if let Some(head) = block.head.filter(|_| among("limit_conn limit_req", line.name()))
                && let Some(first) = limits.insert((head.span(), name.value.clone()), name.span)
                && first != name.span
            {
                found.refuse(repeated("this limit", first, name.span));
            }
            let server = self.outline.outwards(block).find(|block| block.is("server"));
            let (owner, is_closed) = if kind.noun == LOCATION.noun {
                (server.and_then(|server| Some(server.head?.span())), server.is_some_and(|server| server.is_closed))
            } else {
                (None, self.is_closed || is_of_machine)
            };
            let key = (kind.noun, block.is_stream(), owner);
            let (scope, is_known) = scopes.entry(key).or_insert_with(|| (self.built_in(kind), is_closed));
            if name.value.contains('$') {
                *is_known &= !defines;
            } else if defines {
                let is_single = !line.is("location") && !block.is_loose();
                if let Some(first) = firsts.insert((key, name.value.clone()), name.span).filter(|_| is_single) {
                    found.refuse(repeated(&format!("this {}", kind.noun), first, name.span));
                }
                scope.defined.push(name);
            } else {
                scope.used.push(name);
            }
        }
        found.scopes.extend(scopes.into_values().filter_map(|(scope, is_known)| is_known.then_some(scope)));
        self.variables(found);
    }

    fn built_in(&self, kind: &'static NameKind) -> ScopeClaim {
        let formats = ["combined"].into_iter().chain(self.outline.blocks[0].is_of_image().then_some("main"));
        ScopeClaim {
            kind: if self.is_closed || kind.noun == LOCATION.noun { kind } else { &OPEN_NAME },
            defined: formats.filter(|_| kind.noun == FORMAT.noun).map(nowhere).collect(),
            used: Vec::new(),
        }
    }

    fn variables(&self, found: &mut Found) {
        let defined: Vec<String> = self.config.directives().flat_map(definitions).map(str::to_lowercase).collect();
        let own: FxHashSet<&str> = defined.iter().map(String::as_str).collect();
        let is_certain = self.is_closed && self.is_stock && self.setup.is_literal;
        for module in ["http", "stream"] {
            let lines = self
                .outline
                .lines()
                .filter(|(block, _)| if module == "http" { block.is_http() } else { block.is_stream() });
            let mut used: Vec<Spanned<&str>> =
                lines.flat_map(|(_, line)| with_variables(line)).flat_map(Word::variables).collect();
            used.retain(|name| {
                let name = name.value.to_lowercase();
                !name.starts_with(|c: char| c.is_ascii_digit())
                    && !own.contains(&*name)
                    && !nginx::has_name(module, &name)
            });
            if used.is_empty() {
                continue;
            }
            let built_in: Vec<&str> = nginx::names(module).collect();
            // Examples for WebSocket define `$connection_upgrade`, and no module does.
            let is_slip = |name: &str| {
                name.len() > 3 && built_in.iter().any(|known| is_one_step(name, known))
                    || self.is_closed
                        && (name == "connection_upgrade" || defined.iter().take(100).any(|own| is_one_step(name, own)))
            };
            used.retain(|name| is_certain || !name.value.contains(char::is_uppercase) && is_slip(name.value));
            found.scopes.push(ScopeClaim {
                kind: if is_certain { &VARIABLE } else { &OPEN_VARIABLE },
                defined: built_in.iter().copied().chain(defined.iter().map(String::as_str)).map(nowhere).collect(),
                used: used.into_iter().map(|name| name.map(str::to_owned)).collect(),
            });
        }
    }
}

pub(super) fn nowhere(name: &str) -> Spanned<String> {
    Spanned::new(name.to_owned(), Span::NONE)
}

/// The kind of name in a directive, whether the directive defines it, and the name.
fn reference(line: Directive<'_>) -> Option<(&'static NameKind, bool, Spanned<String>)> {
    let text = |word: Word<'_>| Spanned::new(word.content().to_owned(), word.span());
    let zone = |key| Some(line.option(key)?.map(|value| value.split(':').next().unwrap_or_default().to_owned()));
    let first = || line.arg(0).filter(|word| word.content() != "off").map(text);
    let named =
        || line.args().last().filter(|word| word.content().starts_with('@') && !word.is_placeholder()).map(text);
    Some(match line.name() {
        "limit_req_zone" | "limit_req" => (&REQUESTS, line.is("limit_req_zone"), zone("zone")?),
        "limit_conn_zone" => (&CONNECTIONS, true, zone("zone")?),
        "limit_conn" => (&CONNECTIONS, false, first()?),
        "proxy_cache_path" | "fastcgi_cache_path" | "uwsgi_cache_path" => (&CACHE, true, zone("keys_zone")?),
        "proxy_cache" | "fastcgi_cache" | "uwsgi_cache" => (&CACHE, false, first()?),
        "log_format" => (&FORMAT, true, first()?),
        "access_log" => (&FORMAT, false, first().and(line.arg(1).map(text))?),
        "location" | "try_files" | "error_page" => (&LOCATION, line.is("location"), named()?),
        _ => return None,
    })
}

/// The variables that a directive defines, or may define.
fn definitions(line: Directive<'_>) -> impl Iterator<Item = &str> {
    let (skip, take) = match line.name() {
        "set" | "auth_request_set" | "perl_set" => (0, 1),
        "map" | "geo" | "split_clients" => (line.args().count().saturating_sub(1), 1),
        name if nginx::directive(name).is_empty() => (0, usize::MAX),
        _ => (0, 0),
    };
    // `(?<name>…)`, `(?P<name>…)`, `(?'name'…)`
    let groups = line.words().flat_map(|word| word.content().split("(?").skip(1));
    let groups =
        groups.filter_map(|rest| rest.trim_start_matches('P').strip_prefix(['<', '\''])?.split(['>', '\'']).next());
    // In the block of `geoip2`, a line begins with its variable.
    line.words()
        .take(1)
        .chain(line.args().skip(skip).take(take))
        .flat_map(Word::variables)
        .map(|name| name.value)
        .chain(groups)
}

/// The arguments in which nginx replaces variables.
fn with_variables(line: Directive<'_>) -> impl Iterator<Item = Word<'_>> {
    let (skip, take) = match line.name() {
        "if" | "map" => (0, 1),
        "rewrite" => (1, 1),
        name if line.args().any(|word| word.raw().contains('$')) && among(WITH_VARIABLES, name) => (0, usize::MAX),
        _ => (0, 0),
    };
    line.args().skip(skip).take(take)
}
