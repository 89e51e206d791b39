//! The directives of [nginx-upsync-module](https://github.com/weibocom/nginx-upsync-module) 2.1.3 and of its relative for `stream`.

use super::arguments::mismatch;
use super::outline::Block;
use super::{Checks, Found, place};
use crate::diagnostic::Diagnostic;
use crate::readers::nginx::{Directive, Word};
use crate::readers::problems::error;
use crate::system::Consequence;
use crate::system::line::nginx::{NginxEffect, UpsyncFlaw};

const PARAMETERS: &str =
    "upsync_type=*|upsync_timeout=<time>|upsync_interval=<time>|strong_dependency=on|strong_dependency=off";

static NO_REGISTRY: Consequence = Consequence {
    is_fatal: true,
    effect: "nginx never learns of new or removed instances: upsync cannot read the registry",
    help: "write the address and the HTTP port of the registry",
};

impl Checks<'_, '_> {
    pub(super) fn upsync(&self, found: &mut Found) {
        for (block, _) in self.outline.named("upstream") {
            let line = block
                .first("upsync")
                .filter(|line| !line.args().any(|word| word.is_dynamic() || word.is_placeholder()));
            let Some((line, source)) = line.and_then(|line| Some((line, line.arg(0)?))) else { continue };
            if let Some(problem) = refused(block, line, source) {
                found.refuse(problem);
                continue;
            }
            let address = source.address();
            found.endpoint(address, &NO_REGISTRY);
            let prefix = address.path.filter(|path| path.value.starts_with("/v1/kv/") && !path.value.ends_with('/'));
            let method = block
                .first("least_conn")
                .or_else(|| block.first("hash").filter(|hash| hash.flag("consistent").is_some()));
            let dump = block.first("upsync_dump_path").and_then(|line| line.arg(0));
            let is_included = |dump: &Word<'_>| {
                let mut paths = block.all("include").iter().filter_map(|line| line.arg(0));
                paths.any(|path| dump.content().ends_with(path.content()) || path.content().contains('*'))
            };
            let flaws = [
                (UpsyncFlaw::NoPort, address.port.is_none().then(|| source.span())),
                (UpsyncFlaw::NoSlash, prefix.map(|path| path.span)),
                (UpsyncFlaw::StrongDependency, line.flag("strong_dependency=on").map(Word::span)),
                (UpsyncFlaw::NoMethod, method.filter(|_| block.first("upsync_lb").is_none()).map(place)),
                (
                    if block.first("include").is_some() {
                        UpsyncFlaw::OtherFileIncluded
                    } else {
                        UpsyncFlaw::DumpNotIncluded
                    },
                    dump.filter(|dump| !is_included(dump)).map(Word::span),
                ),
                (
                    UpsyncFlaw::DumpNotKept,
                    dump.filter(|dump| self.setup.is_on_no_volume(dump.content())).map(Word::span),
                ),
            ];
            for (flaw, at) in flaws.into_iter().filter_map(|(flaw, at)| Some((flaw, at?))) {
                found.effect(NginxEffect::Upsync(flaw), at, None);
            }
        }
    }
}

fn refused(block: &Block<'_>, line: Directive<'_>, source: Word<'_>) -> Option<Diagnostic> {
    let invalid = |at, help: String| Some(error("`upsync` does not take this value").label(at, "invalid").help(help));
    if let Some(scheme) = source.address().scheme {
        return invalid(scheme.span, "write `HOST:PORT/PATH`, without a scheme".to_owned());
    }
    let mut wrong = line.args().skip(1).filter_map(|word| Some((word, mismatch(PARAMETERS, word.content())?)));
    if let Some((word, wrong)) = wrong.find(|(_, wrong)| !wrong.may_be_foreign) {
        return invalid(word.span(), wrong.help);
    }
    let Some(kind) = line.option("upsync_type") else {
        return Some(error("`upsync` has no type").label(place(line), "needs one").help("add `upsync_type=consul`"));
    };
    let kinds =
        if block.is_stream() { "consul|consul_services|etcd" } else { "consul|consul_services|consul_health|etcd" };
    invalid(kind.span, mismatch(kinds, &kind.value)?.help)
}
