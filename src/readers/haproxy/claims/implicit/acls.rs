//! Conditions that never decide: an earlier one matches the same requests, or the request is gone.

use rustc_hash::FxHashMap;

use super::Search;
use crate::readers::among;
use crate::readers::haproxy::{Line, Word};
use crate::system::line::haproxy::{Blind, HaproxyEffect};

/// How many patterns of one condition, and of all earlier ones, are compared.
const MAX_PATTERNS: usize = 16;
const MAX_EARLIER: usize = 128;

/// The lines of each ACL, of which one has to match.
type Acls<'a> = FxHashMap<&'a str, Vec<Line<'a>>>;

/// One comparison of the path or the host with a text.
struct Pattern<'a> {
    is_path: bool,
    /// As after `-m`.
    method: &'a str,
    ignores_case: bool,
    text: &'a str,
}

impl<'a> Pattern<'a> {
    /// The patterns of a fetch with its flags and texts; `None` unless all words are understood.
    fn all(mut words: impl Iterator<Item = Word<'a>>) -> Option<Vec<Self>> {
        let fetch = words.next()?.raw();
        let (name, argument) = fetch.split_once('(').unwrap_or((fetch, ""));
        let (name, mut method) = name.split_once('_').unwrap_or((name, "str"));
        let is_path = name == "path";
        (is_path || among("hdr req.hdr", name) && argument.eq_ignore_ascii_case("host)")).then_some(())?;
        let (mut all, mut ignores_case) = (Vec::new(), false);
        while let Some(word) = words.next() {
            match word.raw() {
                "-i" if all.is_empty() => ignores_case = true,
                "-m" if all.is_empty() => method = words.next()?.raw(),
                text if text.starts_with('-') || !word.is(text) || all.len() == MAX_PATTERNS => return None,
                text => all.push(Self { is_path, method, ignores_case, text }),
            }
        }
        among("str beg end dom sub", method).then_some(all)
    }

    /// Whether it matches every request that the other one matches.
    fn covers(&self, other: &Self) -> bool {
        let is_comparable = self.is_path == other.is_path
            && (self.ignores_case || !other.ignores_case)
            && (self.method == other.method || other.method == "str" || self.method == "sub");
        is_comparable
            && match self.method {
                "beg" => other.text.starts_with(self.text),
                "end" => other.text.ends_with(self.text),
                "sub" => other.text.contains(self.text),
                "dom" => other.text.strip_suffix(self.text).is_some_and(|rest| rest.is_empty() || rest.ends_with('.')),
                _ => other.text == self.text,
            }
    }
}

/// The patterns of a `use_backend` whose condition is a single ACL.
fn patterns<'a>(line: Line<'a>, acls: &Acls<'a>) -> Option<Vec<Pattern<'a>>> {
    line.word(2).filter(|word| word.is("if") && line.branch().is_none())?;
    let words: Vec<_> = line.words().skip(3).collect();
    let all = match &words[..] {
        [name] => {
            let lines = acls.get(name.raw()).filter(|lines| lines.len() <= MAX_PATTERNS)?;
            let each = lines.iter().map(|acl| Pattern::all(acl.words().skip(2)).filter(|_| acl.branch().is_none()));
            each.collect::<Option<Vec<_>>>()?.into_iter().flatten().collect()
        }
        [open, inner @ .., _] if open.is("{") && !inner.iter().any(|word| word.is("}")) => {
            Pattern::all(inner.iter().copied())?
        }
        _ => return None,
    };
    (1..=MAX_PATTERNS).contains(&all.len()).then_some(all)
}

/// Whether a fetch needs the request. In a response rule, `hdr` reads the response, which has no `Host`.
fn reads_request(fetch: Word<'_>) -> bool {
    let name = fetch.raw().split(['(', ',', '_']).next().unwrap_or_default();
    among("base path query req.cook req.fhdr req.hdr url urlp", name)
        || name == "hdr" && fetch.raw().to_ascii_lowercase().contains("(host)")
}

impl<'a> Search<'_, 'a> {
    pub(super) fn acls(&mut self) {
        let mut acls = Acls::default();
        for (name, line) in self.proxy.section.lines_of(&["acl"]).filter_map(|line| Some((line.word(1)?, line))) {
            acls.entry(name.raw()).or_default().push(line);
        }
        self.covered_routes(&acls);
        acls.retain(|_, lines| lines.iter().all(|line| line.word(2).is_some_and(reads_request)));
        self.response_rules(&acls);
    }

    fn covered_routes(&mut self, acls: &Acls<'a>) {
        let proxy = self.proxy;
        let mut earlier: Vec<(Pattern<'a>, Line<'a>, &str)> = Vec::new();
        for (line, backend) in proxy.uses.iter().filter(|(_, backend)| !backend.raw().contains('%')) {
            let Some(own) = patterns(*line, acls) else { continue };
            let winners: Option<Vec<_>> =
                own.iter().map(|pattern| earlier.iter().find(|(other, ..)| other.covers(pattern))).collect();
            if let Some((_, winner, _)) = winners.into_iter().flatten().find(|(.., other)| *other != backend.raw()) {
                self.add(HaproxyEffect::Covered, line.span(), [winner.span()]);
            }
            earlier.extend(own.into_iter().map(|pattern| (pattern, *line, backend.raw())));
            earlier.truncate(MAX_EARLIER);
        }
    }

    fn response_rules(&mut self, of_request: &Acls<'a>) {
        for line in self.proxy.section.lines().filter(|line| among("http-response http-after-response", line.keyword()))
        {
            let mut is_in_braces = false;
            let pairs = line.words().zip(line.words().skip(1));
            let blind = pairs.skip_while(|(before, _)| !among("if unless", before.raw())).find(|(before, word)| {
                let opens = among("{ !{", before.raw());
                is_in_braces = opens || is_in_braces && !before.is("}");
                opens && reads_request(*word)
                    || !is_in_braces && of_request.contains_key(word.raw().trim_start_matches('!'))
            });
            if let Some((_, word)) = blind {
                self.add(HaproxyEffect::ConditionFails(Blind::RequestGone), word.span(), []);
            }
        }
    }
}
