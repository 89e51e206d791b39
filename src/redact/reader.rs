//! Which values of a text are covered.

use rustc_hash::{FxHashMap, FxHashSet};

use crate::schema::{RefKind, Schema, Shape, Slot, Type};
use crate::secret_scan::harmless::{doubtful, is_harmless, is_mixed, is_number, is_plain, odd, suspect};
use crate::secret_scan::names::{behind_name, is_swapped, may_be_secret, may_have_login};
use crate::secret_scan::within::{secrets_in_commands, secrets_within};
use crate::source::{Source, Span};
use crate::suggest::closest_within;

use super::fitting::Fitting;
use super::known::KnownValues;
use super::language::{Content, LANGUAGE};
use crate::syntax::loose::{Kind, Token};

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
    /// The covered places, in no order.
    pub(super) found: Vec<Span>,
    /// The covered texts.
    pub(super) values: KnownValues,
}

/// The place of a node.
#[derive(Clone, Copy, Default)]
struct Around {
    /// In a comment: messages never repeat it.
    comment: bool,
    /// After a node whose value is missing.
    unfinished: bool,
    /// Among nodes of any name.
    open: bool,
    /// The node around it, if known.
    parent: Option<&'static Shape>,
}

/// A node, or what looks like one.
struct Node<'t, 'n> {
    text: &'t str,
    /// Words, quoted texts and `=`; at least one.
    tokens: &'n [Token],
    /// The first of them, without quotes.
    first: &'t str,
    /// The word of the language that it is, or was probably meant to be.
    word: Option<&'static str>,
    around: Around,
}

impl<'t> Node<'t, '_> {
    /// A token without its quotes.
    fn bare(&self, n: usize) -> &'t str {
        bare(&self.text[self.tokens[n].start..self.tokens[n].end])
    }

    fn is_key(&self, n: usize) -> bool {
        self.tokens[n].kind != Kind::Equals && self.tokens.get(n + 1).is_some_and(|next| next.kind == Kind::Equals)
    }

    fn has_properties(&self) -> bool {
        self.tokens.iter().any(|token| token.kind == Kind::Equals)
    }

    /// The places of the values after its keys.
    fn places(&self) -> impl Iterator<Item = Content> {
        (0..self.tokens.len()).filter(|n| self.is_key(*n)).filter_map(|n| LANGUAGE.key(self.bare(n)))
    }

    fn has_open_key(&self) -> bool {
        self.places().any(|place| place <= Content::Number)
    }

    /// A comment that accepts findings: names of rules, and a reason.
    fn is_remark(&self) -> bool {
        self.around.comment && self.first == "hacc:"
    }

    /// Whether it is a sentence: in a comment, or outside of a topology.
    fn is_prose(&self) -> bool {
        let quotes = self.tokens.iter().any(|token| token.kind == Kind::Quoted);
        !quotes
            && !self.around.unfinished
            && !matches!(self.word, Some("env" | "set" | "secret"))
            && !self.places().any(|place| place >= Content::Named)
            && (self.around.comment || (self.word.is_none() && !self.has_properties()))
    }
}

/// A text without its quotes.
pub(super) fn bare(text: &str) -> &str {
    // Most texts end in letters or digits, with or without one pair of quotes.
    match text.as_bytes() {
        [first, .., last] if first.is_ascii_alphanumeric() && last.is_ascii_alphanumeric() => return text,
        [b'"', first, .., last, b'"'] if first.is_ascii_alphanumeric() && last.is_ascii_alphanumeric() => {
            return &text[1..text.len() - 1];
        }
        _ => {}
    }
    text.trim_matches(|c| matches!(c, '"' | '#' | '\'' | '“' | '”' | '„' | '‘' | '’' | '«' | '»')).trim()
}

/// Whether a node lacks a value, which may be what the next line begins with.
fn is_unfinished(text: &str, node: &[Token]) -> bool {
    let has_properties = node.iter().any(|token| token.kind == Kind::Equals);
    let takes = match &text[node[0].start..node[0].end] {
        "env" | "set" => 3,
        "secret" => usize::MAX,
        _ => 0,
    };
    node[node.len() - 1].kind == Kind::Equals || (!has_properties && node.len() < takes)
}

/// Whether a quoted text continues after its end, because there is one quotation mark too few or too many.
fn runs_on(text: &str) -> bool {
    let inner = text.trim_start_matches('#').strip_prefix('"').unwrap_or_default();
    let inner = inner.trim_end_matches('#');
    !inner.ends_with('"') && inner.contains(['"', '='])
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
        for range in secrets_in_commands(text) {
            self.hide(source, range.start, range.end, false);
        }
        for (n, token) in tokens.iter().enumerate().filter(|(_, token)| token.kind == Kind::Quoted) {
            let raw = &text[token.start..token.end];
            let is_native = tokens[n.saturating_sub(2)..n].iter().any(|of| &text[of.start..of.end] == "native");
            let found = if is_native {
                // Escapes keep their length.
                super::native_passwords(&raw.replace("\\n", " \n").replace("\\\"", " \"").replacen('"', " ", 1))
            } else {
                secrets_within(raw)
            };
            for range in found {
                self.hide(source, token.start + range.start, token.start + range.end, false);
            }
        }
    }

    /// One node: its word, arguments and properties, in any order.
    fn node(&mut self, source: &'t Source, tokens: &[Token], around: Around) {
        let text = source.text();
        let first = bare(&text[tokens[0].start..tokens[0].end]);
        let fitting = around.parent.filter(|_| !around.comment && !around.unfinished);
        if let Some(fitting) = fitting.and_then(|parent| Fitting::of(parent, text, tokens)) {
            self.fitting(source, &Node { text, tokens, first, word: None, around }, &fitting);
            return;
        }
        let is_key = tokens.get(1).is_some_and(|next| next.kind == Kind::Equals);
        let word = if tokens[0].kind == Kind::Equals || is_key { None } else { self.node_word(first) };
        // Among nodes of any name none is misspelt.
        let word = word.filter(|word| !around.open || *word == first);
        let node = Node { text, tokens, first, word, around };
        if node.is_remark() {
            return;
        }
        if node.is_prose() {
            let (start, end) = (tokens[0].start, tokens[tokens.len() - 1].end);
            let known = |word: &str| self.is_known(word);
            let found = if around.comment { odd(&text[start..end], known) } else { doubtful(&text[start..end], known) };
            for range in found {
                self.hide(source, start + range.start, start + range.end, around.comment);
            }
            return;
        }
        let plain = self.properties(source, &node);
        let Some((head, arguments)) = plain.split_first() else { return };
        if *head > 0 || !self.is_head(&node) {
            self.hide(source, tokens[*head].start, tokens[*head].end, around.comment);
        }
        for index in 0..arguments.len() {
            if !self.shows_argument(&node, arguments, index) {
                let token = &tokens[arguments[index]];
                self.hide(source, token.start, token.end, around.comment);
            }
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

    /// Hides the values after keys, and invalid keys. Returns the places of the other words: the node's own and its
    /// arguments.
    fn properties(&mut self, source: &'t Source, node: &Node<'t, '_>) -> Vec<usize> {
        let Node { tokens, around, .. } = *node;
        let mut plain = Vec::new();
        let mut n = 0;
        while n < tokens.len() {
            let token = &tokens[n];
            if token.kind != Kind::Equals && !node.is_key(n) {
                plain.push(n);
                n += 1;
                continue;
            }
            // `==` is a spelling mistake as well.
            let value = (n + 1..tokens.len()).find(|at| tokens[*at].kind != Kind::Equals);
            if token.kind == Kind::Equals {
                // Without a key before it.
                if let Some(value) = value.filter(|value| !self.is_known(node.bare(*value))) {
                    self.hide(source, tokens[value].start, tokens[value].end, around.comment);
                }
            } else {
                if !self.is_name_like(node.bare(n), token) {
                    self.hide(source, token.start, token.end, around.comment);
                }
                if let Some(value) = value {
                    self.property(source, node.bare(n), &tokens[value], around);
                }
            }
            n = value.map_or(tokens.len(), |value| value + 1);
        }
        plain
    }

    /// Whether an argument may be shown, by its place in the language.
    fn shows_argument(&self, node: &Node<'t, '_>, arguments: &[usize], index: usize) -> bool {
        let at = arguments[index];
        let token = &node.tokens[at];
        let text = node.bare(at);
        if self.is_known(text) {
            return true;
        }
        // Such as `value "…"` after a secret without a source, or in its braces.
        let Around { parent, unfinished, .. } = node.around;
        let is_stray = |parent: &Shape| Schema::builtin().child(parent, node.first).is_none();
        if parent.is_some_and(|parent| {
            (unfinished || parent.word == "secret" || node.word == Some("values")) && is_stray(parent)
        }) {
            return false;
        }
        // If the end of a text is missing, the rest of the line belongs to it.
        let next_is_glued = node.tokens.get(at + 1).is_some_and(|next| next.glued);
        let broken = next_is_glued || runs_on(&node.text[token.start..token.end]);
        if token.glued || (broken && (token.kind == Kind::Word || self.holds_value(text))) {
            return false;
        }
        let value = |n: usize| arguments.get(n).map(|at| node.bare(*at));
        let place = match node.word {
            None if node.around.open => return !may_be_secret(node.first, text),
            // A component that hacc does not support, by its properties.
            None => (index == 0 && node.has_open_key()).then_some(Content::Words),
            Some(word) => LANGUAGE.argument(word, index),
        };
        // The name of a variable or a setting, unless it may be the value: the other one is missing, or they are swapped.
        let swapped = index == 0
            && matches!(node.word, Some("env" | "set"))
            && text.contains(char::is_lowercase)
            && value(1).map_or(!node.has_properties(), |other| is_swapped(text, other));
        !swapped
            && match place {
                Some(Content::Open) => true,
                Some(Content::Number) => is_number(text),
                Some(Content::Words) => token.kind == Kind::Quoted || is_plain(text),
                Some(Content::Named) => arguments.len() == 2 && !may_be_secret(value(0).unwrap_or_default(), text),
                Some(Content::SecretName) => self.secrets.contains(text),
                Some(Content::Secret) | None => false,
            }
    }

    /// Whether a text that was joined with others may contain a secret, and not only words and keys.
    fn holds_value(&self, text: &str) -> bool {
        let mut keys = text.match_indices('=').map(|(at, _)| text.split_at(at));
        let behind_key = keys.any(|(before, behind)| {
            let key = before.rsplit(|c: char| c.is_whitespace() || c == '"').next().unwrap_or_default();
            behind.len() > 1 && LANGUAGE.key(key).is_none_or(|place| place >= Content::Named)
        });
        behind_key || !doubtful(text, |word| self.is_known(word)).is_empty()
    }

    /// The value after a key.
    fn property(&mut self, source: &'t Source, key: &str, token: &Token, around: Around) {
        let text = source.text();
        let value = bare(&text[token.start..token.end]);
        let shown = match LANGUAGE.key(key) {
            Some(Content::Open | Content::Number) => true,
            Some(Content::Words) => {
                // Within the quotes.
                let start = token.start + text[token.start..token.end].find(value).unwrap_or_default();
                for range in doubtful(value, |word| self.is_known(word)) {
                    self.hide(source, start + range.start, start + range.end, around.comment);
                }
                true
            }
            Some(Content::SecretName) => self.secrets.contains(value),
            Some(Content::Named | Content::Secret) => false,
            None => !may_be_secret(key, value) && self.is_known(value),
        };
        if !shown {
            self.hide(source, token.start, token.end, around.comment);
        }
    }

    /// Whether the word of a node is really one, and not the rest of a value.
    fn is_head(&self, node: &Node<'_, '_>) -> bool {
        let glued = node.tokens.get(1).is_some_and(|next| next.glued);
        let is_word = node.tokens[0].kind == Kind::Word && !glued && !node.around.unfinished;
        self.is_known(node.first) || ((node.around.open || is_word) && is_plain(node.first))
    }

    /// Whether a key may be repeated: it is a key, or looks like one.
    fn is_name_like(&mut self, key: &'t str, token: &Token) -> bool {
        self.is_known(key) || (token.kind == Kind::Word && !token.glued && (is_plain(key) || self.meant(key).is_some()))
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
            || text.split_once('/').is_some_and(|(component, port)| known(component) && known(port))
    }

    /// The word of the node that this one is, or was probably meant to be.
    fn node_word(&mut self, word: &'t str) -> Option<&'static str> {
        self.meant(word).filter(|word| LANGUAGE.is_node(word))
    }

    fn meant(&mut self, word: &'t str) -> Option<&'static str> {
        *self.meant.entry(word).or_insert_with(|| {
            let nodes = closest_within(word, LANGUAGE.node_words(), 1);
            nodes.or_else(|| closest_within(word, LANGUAGE.words(), if word.len() > 5 { 2 } else { 1 }))
        })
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
