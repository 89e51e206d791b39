//! What `keepalived -t` complains of: each line against the table of keywords.

mod lists;
mod required;
mod values;

use rustc_hash::{FxHashMap, FxHashSet};

use super::config::{Block, Config, Entry};
use super::keywords::{self, Keyword, NEWEST, TOP, is_essential};
use crate::diagnostic::Diagnostic;
use crate::readers::among;
use crate::readers::keepalived::{Directive, File, Word, pasted, scan};
use crate::readers::problems::{MAX_PROBLEMS, error};
use crate::source::{Span, Spanned};
use crate::system::{Happens, Ignored, KeywordHint, ProblemClaim};
use crate::values::Version;

const STOPS: &str = "no VIP of this machine works: keepalived stops when it starts";
const IGNORES: &str = "keepalived logs it and goes on without this setting; `keepalived -t` refuses the file";

/// The check of one configuration, and its results.
pub(super) struct Grammar<'g, 'c> {
    config: &'g Config<'c>,
    release: Option<Version>,
    /// Whether all braces match. If not, lines are in the wrong block for a reason that is already reported.
    is_balanced: bool,
    /// Whether values are left for the reader to fill in: keepalived never gets the file as it is.
    is_form: bool,
    /// Keywords that were found in the wrong block: they are not reported as missing too, unless keepalived stops.
    misplaced: FxHashSet<&'c str>,
    missing: Vec<(&'static str, bool, Diagnostic)>,
    /// Whether pasted characters break the instances: keepalived does not run them as they were meant.
    pub is_garbled: bool,
    pub problems: Vec<ProblemClaim>,
    pub unknown: Vec<(Spanned<String>, Ignored)>,
}

impl<'g, 'c> Grammar<'g, 'c> {
    pub(super) fn check(config: &'g Config<'c>, mains: &[usize], release: Option<Version>) -> Self {
        let files = config.files();
        let mut grammar = Self {
            config,
            release,
            is_balanced: files.iter().all(|file| file.is_balanced),
            is_form: false,
            is_garbled: false,
            misplaced: FxHashSet::default(),
            missing: Vec::new(),
            problems: Vec::new(),
            unknown: Vec::new(),
        };
        for file in files {
            grammar.pasted(file);
        }
        let mut top = config.top(mains);
        // Without any keyword of the top level, it is a part that another file includes in a block.
        top.correct(TOP);
        if top.entries.iter().any(|entry| keywords::find(TOP, entry.name).is_some()) {
            grammar.block(&top, TOP);
        }
        for (keyword, refused, text) in std::mem::take(&mut grammar.missing) {
            if refused || !grammar.misplaced.contains(keyword) {
                grammar.report(refused, text);
            }
        }
        for problem in grammar.problems.iter_mut().filter(|_| grammar.is_form) {
            problem.happens = Happens::Unknown;
        }
        grammar
    }

    fn report(&mut self, refused: bool, text: Diagnostic) {
        if self.problems.len() < MAX_PROBLEMS {
            let happens = if self.release > Some(NEWEST) { Happens::Unknown } else { Happens::Yes };
            self.problems.push(ProblemClaim { refused, happens, text });
        }
    }

    fn pasted(&mut self, file: &File) {
        let Some(first) = file.pasted.first() else { return };
        let name = pasted::name(first.character).unwrap_or_default();
        let start = file.span().start;
        let place = |at: usize| start + u32::try_from(at).unwrap_or(0);
        let keywords = file.pasted.iter().map(|line| line.keyword.as_str());
        let mut essential = keywords.filter(|keyword| is_essential(keyword) || values::is_network(keyword)).peekable();
        let fails = essential.peek().is_some();
        self.is_garbled |= essential.any(|keyword| !scan::takes_command(keyword));
        let label = match file.pasted.len() {
            1 => "here".to_owned(),
            lines => format!("the first of {lines} lines with such characters"),
        };
        let text = error(format!("this file contains a {name} (U+{:04X})", u32::from(first.character)))
            .label(Span::new(place(first.at), place(first.at + first.character.len_utf8())), label)
            .note("keepalived does not understand these lines: it takes the character for a part of a word")
            .help("type the plain character; `grep -nP '[^\\x00-\\x7F]' FILE` lists the lines");
        self.report(fails, text);
    }

    /// Checks a block whose misspelt keywords are corrected.
    fn block(&mut self, block: &Block<'c>, sections: &'static str) {
        let mut seen = FxHashMap::default();
        let mut after_stray = false;
        for entry in &block.entries {
            let Some(word) = entry.directive.words().next() else { continue };
            let Some(keyword) = keywords::find(sections, entry.name) else {
                // Several lines of pasted text have one cause.
                let is_stray = keywords::named(entry.name).is_empty();
                if !(std::mem::replace(&mut after_stray, is_stray) && is_stray) {
                    self.foreign(*entry, word, sections);
                }
                continue;
            };
            after_stray = false;
            if let Some(hint) = self.hint(keyword, word) {
                let is_certain = matches!(hint, KeywordHint::Meant(_));
                self.unknown(*entry, word, hint, is_certain && is_fatal(*entry, sections));
            } else {
                self.arguments(entry.directive, keyword);
                self.repeated(*entry, keyword, &mut seen);
            }
            self.body(*entry, keyword);
        }
    }

    /// Why keepalived does not take a word as this keyword, if so.
    fn hint(&self, keyword: &Keyword, word: Word<'_>) -> Option<KeywordHint> {
        let release = self.release.unwrap_or(NEWEST);
        if !word.is(keyword.name) {
            return Some(KeywordHint::Meant(keyword.name));
        }
        let since = keyword.since.filter(|since| release < *since).map(KeywordHint::Since);
        since.or(keyword.until.filter(|until| release > *until).map(KeywordHint::Until))
    }

    /// A word that neither is nor resembles a keyword of its block.
    fn foreign(&mut self, entry: Entry<'c>, word: Word<'c>, sections: &str) {
        let homes = keywords::named(entry.name);
        if !self.is_balanced || (homes.is_empty() && (word.is_dynamic() || self.literal(word).is_none())) {
            return;
        }
        self.misplaced.insert(entry.name);
        let twin = match entry.name {
            "nb_get_retry" => Some("retry".to_owned()),
            "timeout" => Some("connect_timeout".to_owned()),
            name if sections == "global_defs" => Some(format!("vrrp_{name}")),
            name => name.strip_prefix("vrrp_").map(str::to_owned),
        };
        let hint = match twin.and_then(|twin| keywords::find(sections, &twin)) {
            Some(twin) => KeywordHint::Meant(twin.name),
            None if homes.is_empty() => KeywordHint::None,
            None => KeywordHint::Belongs(homes.iter().rev().map(|home| home.place()).collect()),
        };
        self.unknown(
            entry,
            word,
            hint,
            !homes.is_empty() && entry.directive.block().is_some() && is_fatal(entry, sections),
        );
    }

    fn unknown(&mut self, entry: Entry<'_>, word: Word<'_>, hint: KeywordHint, is_fatal: bool) {
        if self.unknown.len() < MAX_PROBLEMS {
            let (block, is_fatal) = (entry.directive.block().is_some(), is_fatal && self.release <= Some(NEWEST));
            let word = Spanned::new(word.raw().to_owned(), word.span());
            self.unknown.push((word, Ignored::Keyword { hint, block, is_fatal }));
        }
    }

    fn body(&mut self, entry: Entry<'c>, keyword: &'static Keyword) {
        let name = keyword.name;
        match (keyword.block, entry.directive.block()) {
            (Some(sections), Some(_)) => {
                let mut inner = self.config.inside([entry]);
                if let Some(kind) = sections.strip_prefix("list:") {
                    self.list(&inner, name, kind);
                } else {
                    inner.correct(sections);
                    self.block(&inner, sections);
                }
                self.required(entry, &inner);
            }
            (Some(_), None) if self.is_balanced => self.report(
                false,
                error(format!("`{name}` has no block"))
                    .label(head(entry.directive), "no `{` follows")
                    .note("keepalived reads the next lines, up to a `}`, as its block")
                    .help("write `{` at the end of this line, then its entries, then `}`"),
            ),
            (None, Some(_))
                if entry
                    .directive
                    .children()
                    .any(|inner| inner.arg(0).is_some() || inner.name().contains(['.', '/'])) =>
            {
                self.report(
                    false,
                    error(format!("`{name}` takes no block"))
                        .label(head(entry.directive), "a `{` follows")
                        .note("its `}` ends the block around it, and keepalived ignores the settings after that")
                        .help("write its value in the same line, without braces"),
                );
            }
            _ => {}
        }
    }

    fn repeated(&mut self, entry: Entry<'c>, keyword: &Keyword, seen: &mut FxHashMap<String, Entry<'c>>) {
        const NAMED: &str = "bfd_instance group real_server track_group vrrp_script vrrp_sync_group vrrp_track_process";
        const ADDS: &str = "include_check key lvs_timeouts regex_options status_code";
        let (name, line) = (keyword.name, entry.directive);
        let values = |line: Directive<'_>| line.args().map(Word::value).collect::<Vec<_>>().join(" ");
        let key = match keyword.block {
            Some(_) if among(NAMED, name) => format!("{name} {}", values(line)),
            None if !among(ADDS, name) && keyword.section != "garp_group" => name.to_owned(),
            _ => return,
        };
        let Some(first) = seen.insert(key, entry) else { return };
        // A line for one host, or in another file, overrides on purpose.
        let is_plain = |line: Directive<'_>| line.condition().is_none() && line.words().all(|w| w.used_at().is_none());
        let first_counts =
            keyword.block.is_some() || name == "process" || (keyword.argument == "command" && name != "script");
        let matters = first_counts || values(first.directive) != values(line);
        if matters && self.is_balanced && first.file == entry.file && is_plain(line) && is_plain(first.directive) {
            let text = error(format!("`{name}` is repeated"))
                .label(head(line), "again here")
                .label(head(first.directive), "first here")
                .note(if first_counts { "keepalived ignores the second one" } else { "keepalived uses only one value" })
                .help("remove one of them, or correct it");
            self.report(false, text);
        }
    }
}

/// Whether a VIP or a check fails if keepalived does not know this line. The `}` of an unknown block ends the block around it.
fn is_fatal(entry: Entry<'_>, sections: &str) -> bool {
    let ends_block = entry.directive.block().is_some() && sections != TOP && sections != "global_defs";
    ends_block || is_essential(entry.name)
}

/// The words of a directive, without its block.
pub(super) fn head(directive: Directive<'_>) -> Span {
    directive.words().fold(Span::NONE, |span, word| span.to(word.span()))
}
