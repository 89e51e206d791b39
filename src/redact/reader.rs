//! Which values of a text are covered.

mod mistaken;
mod node;

use std::ops::Range;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::schema::{RefKind, Schema, Shape, Slot, Type};
use crate::secret_scan::commands::passwords_in_words;
use crate::secret_scan::harmless::{doubtful, is_harmless, is_mixed, suspect};
use crate::secret_scan::names::{behind_name, is_swapped, may_be_secret, may_have_login, names_secret};
use crate::secret_scan::within::{secrets_in_commands, secrets_within};
use crate::source::{Source, Span};

use super::fitting::Fitting;
use super::known::KnownValues;
use super::language::{Content, LANGUAGE};
use super::native::Covered;
use crate::syntax::loose::{Kind, Token};
pub(super) use node::bare;
use node::{Around, Node, is_unfinished, runs_on};

/// Reads nodes, as far as possible.
#[derive(Default)]
pub(super) struct Reader<'t> {
    /// Names of things that are declared.
    names: FxHashSet<&'t str>,
    /// Names of secrets that are declared.
    secrets: FxHashSet<&'t str>,
    /// Texts in the place of the name of a secret without a source, which may be its value.
    sourceless: FxHashSet<&'t str>,
    /// Names of secrets in references, and values that were written instead.
    referred: FxHashSet<&'t str>,
    /// The word of the language that was probably meant by another one.
    meant: FxHashMap<&'t str, Option<&'static str>>,
    /// The values of the variables that are named like secrets.
    passwords: Vec<&'t str>,
    /// The covered places, in no order.
    pub(super) found: Vec<Span>,
    /// The covered texts.
    pub(super) values: KnownValues,
}

impl<'t> Reader<'t> {
    /// Notes names that are declared.
    pub(super) fn declare(&mut self, text: &'t str, tokens: &[Token]) {
        let begins = |n: usize| {
            n.checked_sub(1)
                .is_none_or(|before| !matches!(tokens[before].kind, Kind::Word | Kind::Quoted | Kind::Equals))
        };
        for (n, pair) in tokens.windows(2).enumerate() {
            let [word, name] = pair else { continue };
            let names = word.kind == Kind::Word && matches!(name.kind, Kind::Word | Kind::Quoted) && begins(n);
            if !names && name.kind != Kind::Equals {
                continue;
            }
            let word_text = &text[word.start..word.end];
            // `secret literal="…"`: a key is not a name.
            let is_key = tokens.get(n + 2).is_some_and(|next| next.kind == Kind::Equals);
            let name = &text[name.start..name.end];
            if names && !is_key && LANGUAGE.declares(word_text) && !runs_on(name) {
                let name = bare(name);
                if word_text != "secret" {
                    // The name of a user may have its password with it.
                    if !name.contains([':', '@']) {
                        self.names.insert(name);
                    }
                } else if tokens.get(n + 3).is_some_and(|next| next.kind == Kind::Equals) {
                    self.names.insert(name);
                    self.secrets.insert(name);
                } else {
                    self.sourceless.insert(name);
                }
            }
            if pair[1].kind == Kind::Equals
                && LANGUAGE.key(word_text) == Some(Content::SecretName)
                && let Some(value) = tokens.get(n + 2)
            {
                self.referred.insert(bare(&text[value.start..value.end]));
            }
        }
    }

    /// To be called after all texts have declared their names: a text that is used twice as a name is one.
    pub(super) fn settle(&mut self) {
        let both = self.sourceless.intersection(&self.referred);
        for name in both {
            self.names.insert(name);
            self.secrets.insert(name);
        }
    }

    /// A template is not a topology: its lines are read as sentences.
    pub(super) fn template(&mut self, source: &'t Source) {
        let text = source.text();
        let mut at = 0;
        for line in text.split_inclusive('\n') {
            for range in doubtful(line.trim_end(), |word| self.is_known(word)) {
                self.hide(source, at + range.start, at + range.end, false);
            }
            at += line.len();
        }
    }

    /// Covers possible secrets in a topology, or in a text that was meant as one.
    pub(super) fn source(&mut self, source: &'t Source, tokens: &[Token]) {
        let text: &'t str = source.text();
        // Of each open block: whether it can contain nodes of any name, and its node.
        let mut blocks: Vec<(bool, Option<&'static Shape>)> = Vec::new();
        let (mut line_comment, mut block_comment, mut unfinished) = (false, false, false);
        let is_part = |token: &Token| matches!(token.kind, Kind::Word | Kind::Quoted | Kind::Equals);
        let mut rest = tokens;
        while !rest.is_empty() {
            let length = rest.iter().take_while(|token| is_part(token)).count();
            let (node, behind) = rest.split_at(length);
            let (open, parent) = blocks.last().copied().unwrap_or((false, Some(Schema::builtin().document())));
            let around = Around { comment: line_comment || block_comment, unfinished, open, parent };
            if !node.is_empty() {
                self.node(source, node, around);
                unfinished = is_unfinished(text, node);
            }
            let Some((end, behind)) = behind.split_first() else { break };
            match end.kind {
                Kind::Open => {
                    let head = node.first().map_or("", |head| &text[head.start..head.end]);
                    let shape = parent.and_then(|parent| Schema::builtin().child(parent, head));
                    blocks.push((LANGUAGE.is_open(head), shape));
                }
                Kind::Close => drop(blocks.pop()),
                Kind::Comment if text[end.start..].starts_with("/*") => block_comment = true,
                Kind::Comment => line_comment = true,
                Kind::CommentEnd => block_comment = false,
                _ => line_comment &= !text[end.start..].starts_with('\n'),
            }
            rest = behind;
        }
        let passwords = super::declared::distinctive(self.passwords.iter().copied().filter(|of| !self.is_name(of)));
        for range in secrets_in_commands(text).into_iter().chain(passwords.found(text).map(|(place, _)| place)) {
            self.hide(source, range.start, range.end, false);
        }
        for (n, token) in tokens.iter().enumerate().filter(|(_, token)| token.kind == Kind::Quoted) {
            let raw = &text[token.start..token.end];
            let is_native = tokens[n.saturating_sub(2)..n].iter().any(|of| &text[of.start..of.end] == "native");
            let found = if is_native { self.native(source, token) } else { secrets_within(raw) };
            for range in found {
                self.hide(source, token.start + range.start, token.start + range.end, false);
            }
        }
    }

    /// The places of the passwords in a native text. If they are not all known, it covers the whole text.
    fn native(&mut self, source: &Source, token: &Token) -> Vec<Range<usize>> {
        let Covered { places, passwords } = Covered::of(&source.text()[token.start..token.end]);
        for password in &passwords {
            if !self.is_name(password) {
                self.values.add_words(password);
            }
        }
        if places.is_none() {
            // As in a comment, messages may repeat its other words.
            self.hide_word(source, token.start, token.end, true);
        }
        places.unwrap_or_default()
    }

    /// One node.
    fn node(&mut self, source: &'t Source, tokens: &[Token], around: Around) {
        let text = source.text();
        let first = bare(&text[tokens[0].start..tokens[0].end]);
        let node = Node { text, tokens, first, word: None, around };
        // A password can be a word of its own, after its option.
        for run in tokens.split(|token| token.kind != Kind::Quoted) {
            let words: Vec<&str> = run.iter().map(|token| bare(&text[token.start..token.end])).collect();
            // In a Dockerfile, a blank is enough between name and value. Its key may be misspelt.
            let recipes = words.iter().enumerate().filter(|(_, word)| word.to_ascii_lowercase().contains("env "));
            let built = recipes.flat_map(|(n, word)| {
                super::dockerfile_passwords(&word.replace("\\n", " \n")).into_iter().map(move |place| (n, place))
            });
            for (n, place) in passwords_in_words(&words).into_iter().chain(built).filter(|_| first != "native") {
                let start = run[n].start + text[run[n].start..run[n].end].find(words[n]).unwrap_or_default();
                self.hide(source, start + place.start, start + place.end, around.comment);
            }
        }
        if let [_, name, value] = tokens
            && first == "env"
            && names_secret(bare(&text[name.start..name.end]))
        {
            self.passwords.push(bare(&text[value.start..value.end]));
        }
        let fitting = around.parent.filter(|_| !around.comment && !around.unfinished);
        match fitting.and_then(|parent| Fitting::of(parent, text, tokens)) {
            Some(fitting) => self.fitting(source, &node, &fitting),
            None => self.mistaken(source, node),
        }
    }

    /// Hides possible secrets among values whose meaning is known.
    fn fitting(&mut self, source: &'t Source, node: &Node<'t, '_>, fitting: &Fitting<'_>) {
        let text = source.text();
        let value = |n: usize| fitting.values.get(n).map(|(token, _)| bare(&text[token.start..token.end]));
        for (n, (token, slot)) in fitting.values.iter().enumerate() {
            let said = value(n).unwrap_or_default();
            let name = if matches!(node.first, "env" | "set") { value(0).unwrap_or_default() } else { node.first };
            // The name of a variable or a setting may be its value: the other one is missing, or they are swapped.
            let swapped = n == 0
                && matches!(node.first, "env" | "set")
                && said.contains(char::is_lowercase)
                && value(1).is_none_or(|other| !node.has_properties() && is_swapped(said, other));
            if slot.ty == Type::Text
                && matches!((&*fitting.shape.word, &*slot.name), ("user", "name") | (_, "user"))
                && let Some((at, password)) = behind_name(said)
            {
                let start = token.start + text[token.start..token.end].find(said).unwrap_or_default() + at;
                self.hide(source, start, start + password.len(), false);
            } else if swapped || !self.fits(fitting.shape, slot, token, name, said) {
                self.hide(source, token.start, token.end, false);
            } else if slot.ty == Type::Text && !self.is_known(said) {
                // Within the quotes.
                let start = token.start + text[token.start..token.end].find(said).unwrap_or_default();
                for range in suspect(said) {
                    self.hide(source, start + range.start, start + range.end, false);
                }
            }
        }
    }

    /// Whether a value of a valid node may be shown, except for some of its words.
    fn fits(&self, shape: &Shape, slot: &Slot, token: &Token, name: &str, said: &str) -> bool {
        match slot.ty {
            Type::Ref(RefKind::Secret) => self.secrets.contains(said) || said.is_empty(),
            Type::Text if slot.name == "literal" => false,
            Type::Text if matches!(&*slot.name, "own" | "as" | "separator") => {
                !super::form_has_password(name, said) && !may_have_login(said)
            }
            Type::Text if slot.name == "public-key" => ["age1", "ssh-", "ecdsa-"].iter().any(|of| said.starts_with(of)),
            Type::Text | Type::Setting | Type::Scalar if slot.name == "value" => {
                !name.is_empty() && (matches!(said, "#true" | "#false" | "#null") || !may_be_secret(name, said))
            }
            Type::Name if shape.word == "secret" => self.secrets.contains(said),
            // A length is written without quotes.
            Type::Integer if shape.word == "secret" => {
                token.kind == Kind::Word && said.bytes().all(|byte| byte.is_ascii_digit())
            }
            Type::Enum if shape.word == "secret" => slot.values.iter().any(|choice| choice.text == said),
            Type::Regex => true,
            Type::Text => shape.word == "native" || !may_have_login(said),
            _ => !(may_have_login(said) || is_mixed(said)) || self.is_known(said),
        }
    }

    /// Whether a value is a word of the language or a declared name as well: then messages may repeat it.
    pub(super) fn is_name(&self, value: &str) -> bool {
        LANGUAGE.has(value) || self.names.contains(value)
    }

    /// Words of the language, declared names, and texts that are harmless by their form.
    fn is_known(&self, text: &str) -> bool {
        let known = |text: &str| LANGUAGE.has(text) || self.names.contains(text) || is_harmless(text);
        // `" on="`, where a quotation mark is missing before it.
        known(text.trim_end_matches('=').trim())
            || matches!(text, "true" | "false" | "null")
            || text.split_once('/').is_some_and(|(component, port)| known(component) && known(port))
    }

    fn hide(&mut self, source: &Source, from: usize, to: usize, comment: bool) {
        /// Bytes after a value that can still belong to it.
        const LONGEST: usize = 64;
        const SIGNS: [char; 6] = [';', '{', '}', '(', ')', '/'];
        self.hide_word(source, from, to, comment);
        let text = source.text();
        // `hacc fmt` makes `literal=ab //cd` of `literal=ab//cd`.
        let to = to + usize::from(text[to..].starts_with(" //"));
        if !text[..from].ends_with(['=', ' ', '\t']) || text[from..to].contains('"') || !text[to..].starts_with(SIGNS) {
            return;
        }
        // `literal=ab;cd`: without quotes, a sign of the language ends the value too early.
        let rest = &text[to..text.floor_char_boundary(to + LONGEST)];
        let mut at = to;
        for word in rest.split(char::is_whitespace).next().unwrap_or_default().split(SIGNS) {
            self.hide_word(source, at, at + word.len(), comment);
            at += word.len() + 1;
        }
    }

    fn hide_word(&mut self, source: &Source, from: usize, to: usize, comment: bool) {
        let offset = |local: usize| source.base().saturating_add(u32::try_from(local).unwrap_or(u32::MAX));
        if from < to {
            self.found.push(Span::new(offset(from), offset(to)));
            let value = bare(&source.text()[from..to]);
            if !comment && !self.is_name(value) {
                self.values.add_words(value);
                // A text whose end is missing has taken in the properties after it. Messages repeat their values.
                let lines = source.text()[from..to].contains('\n').then_some(value);
                for behind in lines.into_iter().flat_map(|lines| lines.split('=').skip(1)) {
                    let taken = bare(behind.split([' ', '\t', '\n', ';', '{', '}']).next().unwrap_or_default());
                    if !self.is_known(taken) {
                        self.values.add_words(taken);
                    }
                }
            }
        }
    }
}
