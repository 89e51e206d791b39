//! `error_page`: the files of pages for errors, and redirects to HTTPS.

use super::config::Config;
use crate::readers::claims::web::add_page;
use crate::readers::nginx::{Directive, Word};
use crate::source::Spanned;
use crate::values::ErrorPage;

/// The pages for errors in all `http` blocks.
pub(super) fn error_pages(config: &Config<'_>) -> Vec<ErrorPage> {
    let mut pages: Vec<ErrorPage> = Vec::new();
    for http in config.blocks("http") {
        let servers: Vec<Vec<Directive<'_>>> =
            http.iter().filter(|directive| directive.is("server")).map(|server| config.children(*server)).collect();
        let root = plain(&http, "root");
        // A page of `http` itself is in one of its servers.
        let whole = std::iter::once((&http, &servers[..]));
        for (own, inside) in whole.chain(servers.iter().map(|server| (server, &[][..]))) {
            for directive in own.iter().filter(|directive| directive.is("error_page")) {
                let words: Vec<Word<'_>> = directive.args().collect();
                // `=200` changes the status, and an address is no file.
                let Some((uri, codes)) = words.split_last().filter(|(uri, _)| uri.value().starts_with('/')) else {
                    continue;
                };
                if codes.iter().any(|code| code.value().starts_with('=')) || uri.is_dynamic() {
                    continue;
                }
                // Of many servers, the first one stands for all.
                let is_known = |code: &Word<'_>| pages.iter().any(|page| page.status.value.to_string() == code.value());
                if codes.iter().all(is_known) {
                    continue;
                }
                let found = file(config, own, root.as_deref(), &uri.value());
                let found = found
                    .or_else(|| inside.iter().find_map(|server| file(config, server, root.as_deref(), &uri.value())));
                let Some(found) = found else { continue };
                for code in codes {
                    add_page(
                        &mut pages,
                        Spanned::new(&*code.value(), code.span()),
                        Spanned::new(found.clone(), uri.span()),
                    );
                }
            }
        }
    }
    pages
}

/// The file behind a path, in the `server` with these directives; `root` is that of `http`.
fn file(config: &Config<'_>, server: &[Directive<'_>], root: Option<&str>, uri: &str) -> Option<String> {
    let mut locations = server.iter().filter(|directive| directive.is("location"));
    let exact = |location: &&Directive<'_>| {
        location.arg(0).is_some_and(|word| word.value() == "=")
            && location.arg(1).is_some_and(|word| word.value() == uri)
    };
    let inside = locations.find(exact).map_or_default(|location| config.children(*location));
    let below = |root: &str| format!("{}{uri}", root.trim_end_matches('/'));
    let own = || plain(&inside, "root").or_else(|| plain(server, "root"));
    plain(&inside, "alias").or_else(|| own().as_deref().or(root).map(below))
}

/// The last value of a directive, if it has no variables.
fn plain(directives: &[Directive<'_>], name: &str) -> Option<String> {
    let word = super::last(directives, name)?.arg(0)?;
    (!word.is_dynamic()).then(|| word.value().into_owned())
}

/// Whether a `server` only sends clients to HTTPS.
pub(in crate::readers::nginx) fn is_redirect(config: &Config<'_>, server: &[Directive<'_>]) -> bool {
    let whole = server
        .iter()
        .filter(|directive| directive.is("location") && directive.arg(0).is_some_and(|path| path.value() == "/"));
    let inner = whole.flat_map(|location| config.children(*location));
    server.iter().copied().chain(inner).any(|directive| {
        let to = match directive.name() {
            "return" => directive.args().last(),
            "rewrite" => directive.arg(1),
            _ => None,
        };
        to.is_some_and(|to| to.value().starts_with("https://"))
    })
}
