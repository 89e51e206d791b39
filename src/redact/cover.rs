//! Which parts of a source text a report may repeat.

use std::borrow::Cow;

use crate::diagnostic::{Diagnostic, Label};
use crate::source::{Kind, Source, SourceMap, Span};

use super::files::Lines;
use super::first_tried::is_tried_first;
use super::known::KnownValues;
use super::reader::{Reader, bare};
use crate::syntax::loose::{Token, tokens};

/// Decides what reports show of the texts that they quote, and of the words that messages repeat.
///
/// In a broken text, the places of secrets are not known. So a value is shown only if it is known to be harmless: by
/// its form (addresses, numbers, units), as a word of the language or a declared name, or because the language allows
/// no secret at its place. Everything else is covered. In the files of other programs, most words are settings and names:
/// there, only lines that may name a secret are doubtful.
#[derive(Clone, Debug, Default)]
pub struct Cover {
    /// Sorted, without overlaps, none empty.
    spans: Vec<Span>,
    /// The covered texts.
    values: KnownValues,
    /// The texts of pieces, each with the place that brings it in.
    uses: Vec<(Span, Span)>,
}

impl Cover {
    /// Reads all texts of `map`. Text in `hidden` is always covered.
    #[must_use]
    pub fn new(map: &SourceMap, hidden: &[Span]) -> Self {
        Self::read(map, hidden, None)
    }

    /// The same for a report that shows only the lines around these places: the files of other programs can be large.
    #[must_use]
    pub fn near(map: &SourceMap, hidden: &[Span], mut places: Vec<Span>) -> Self {
        places.sort_unstable();
        places.dedup();
        Self::read(map, hidden, Some(&places))
    }

    fn read(map: &SourceMap, hidden: &[Span], places: Option<&[Span]>) -> Self {
        let (adopted, others): (Vec<&Source>, Vec<&Source>) =
            map.iter().map(|(_, source)| source).partition(|source| source.kind() == Kind::Adopted);
        let parts: Vec<(&Source, Vec<Token>)> =
            others.into_iter().map(|source| (source, tokens(source.text()))).collect();
        let mut reader = Reader::default();
        for (source, tokens) in &parts {
            reader.declare(source.text(), tokens);
        }
        reader.settle();
        for (source, tokens) in &parts {
            match source.kind() {
                Kind::Lock | Kind::Adopted => {}
                Kind::Template => reader.template(source),
                Kind::Topology | Kind::Piece => reader.source(source, tokens),
            }
        }
        let mut lines = Lines::default();
        for source in &adopted {
            let of_source = places.map(|places| {
                let from = places.partition_point(|place| place.start < source.base());
                &places[from..from + places[from..].partition_point(|place| place.start <= source.end())]
            });
            lines.source(source, of_source);
        }
        lines.settle(&mut reader.values);
        reader.found.append(&mut lines.found);
        for span in hidden.iter().filter(|span| span.is_some() && !span.is_empty()) {
            let adopted = map.source_of(*span).is_some_and(|(_, source)| source.kind() == Kind::Adopted);
            // A message about this user would lose the name.
            let is_open = |text: &str| adopted && (is_tried_first(text) || lines.users.contains(text));
            if let Some(text) = map.text_of(*span).map(bare).filter(|text| !reader.is_name(text) && !is_open(text)) {
                reader.values.add_words(text);
            }
            reader.found.push(*span);
        }
        for source in &adopted {
            for range in source.generated().into_iter().flat_map(|file| &file.secrets).filter(|range| !range.is_empty())
            {
                let span = source.span_of(range);
                if let Some(text) = map.text_of(span).filter(|text| !is_tried_first(text)) {
                    reader.values.add_words(text);
                    reader.values.add(super::NOT_SHOWN, text);
                }
                reader.found.push(span);
            }
        }
        let mut found = reader.found;
        found.sort();
        let mut spans: Vec<Span> = Vec::with_capacity(found.len());
        for span in found {
            match spans.last_mut() {
                Some(last) if span.start <= last.end => last.end = last.end.max(span.end),
                _ => spans.push(span),
            }
        }
        let uses = map.iter().filter(|(_, source)| source.used().is_some());
        let uses = uses.map(|(_, source)| (source.span(), source.used())).collect();
        Self { spans, values: reader.values, uses }
    }

    /// Whether the byte at this offset of the common space is covered.
    #[must_use]
    pub fn hides(&self, offset: u32) -> bool {
        let after = self.spans.partition_point(|span| span.start <= offset);
        after.checked_sub(1).is_some_and(|n| offset < self.spans[n].end)
    }

    /// Whether any byte from `start` on and before `end` is covered.
    #[must_use]
    pub fn hides_any(&self, start: u32, end: u32) -> bool {
        self.spans.get(self.spans.partition_point(|span| span.end <= start)).is_some_and(|span| span.start < end)
    }

    /// A message without the values that are covered.
    #[must_use]
    pub fn text<'t>(&self, text: &'t str) -> Cow<'t, str> {
        self.values.hide(text)
    }

    /// The places that bring in the pieces in which a diagnostic has places.
    fn brought(&self, diagnostic: &Diagnostic) -> Vec<Label> {
        let mut found: Vec<Label> = Vec::new();
        let mut wanted: Vec<Span> = diagnostic.labels.iter().map(|label| label.span).collect();
        while let Some(span) = wanted.pop() {
            // In the order of the texts.
            let before = self.uses.partition_point(|(text, _)| text.start <= span.start);
            let used = before.checked_sub(1).map(|n| &self.uses[n]).filter(|(text, _)| text.covers(span));
            let Some((_, used)) = used else { continue };
            if !diagnostic.labels.iter().chain(&found).any(|label| label.span == *used) {
                found.push(Label { span: *used, text: "this brings it in".to_owned() });
                // A piece can use another one.
                wanted.push(*used);
            }
        }
        found
    }

    /// A diagnostic without the values that are covered, and with the places that bring in pieces.
    #[must_use]
    pub fn diagnostic<'d>(&self, diagnostic: &'d Diagnostic) -> Cow<'d, Diagnostic> {
        let brought = self.brought(diagnostic);
        if brought.is_empty() {
            return self.covered(diagnostic);
        }
        let mut diagnostic = self.covered(diagnostic).into_owned();
        diagnostic.labels.extend(brought);
        Cow::Owned(diagnostic)
    }

    fn covered<'d>(&self, diagnostic: &'d Diagnostic) -> Cow<'d, Diagnostic> {
        let Diagnostic { code, message, labels, note, help, .. } = diagnostic;
        let texts = std::iter::once(message).chain(labels.iter().map(|label| &label.text));
        let mut texts = texts.map(String::as_str).chain(note.as_deref()).chain(help.as_deref());
        if texts.all(|text| matches!(self.text(text), Cow::Borrowed(_))) {
            return Cow::Borrowed(diagnostic);
        }
        let label = |label: &Label| Label { span: label.span, text: self.text(&label.text).into_owned() };
        let text = |text: &str| self.text(text).into_owned();
        Cow::Owned(Diagnostic {
            code,
            message: text(message),
            labels: labels.iter().map(label).collect(),
            note: note.as_deref().map(|note| text(note).into()),
            help: help.as_deref().map(|help| text(help).into()),
            more: diagnostic.more.clone(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Lines of each format, with words of several bytes at each place.
    #[test]
    fn letters_of_several_bytes_are_read_everywhere() {
        const TEXT: &str = "global\n stats auth ops:tulip\n# auth_pass tulip\nRABBITMQ_DEFAULT_PASS=tulip\n - password: tulip\n\
                            rabbitmqctl add_user shop tulip\ncurl -u a:tulip http://a:b@mq/\n{\"password\": \"tulip\"}\n";
        for name in ["haproxy.cfg", "compose.yaml", "setup.sh", ".erlang.cookie"] {
            for at in (0..=TEXT.len()).filter(|at| TEXT.is_char_boundary(*at)) {
                for letters in ["。", "é", "密码：", "пароль "] {
                    let text = format!("{}{letters}{}", &TEXT[..at], &TEXT[at..]);
                    let mut map = SourceMap::new();
                    map.add_as(Kind::Adopted, name, text.as_str()).unwrap();
                    let places = map.iter().flat_map(|(_, source)| [source.base() + 9, source.end()]);
                    let places = places.map(|at| Span::new(at, at)).collect();
                    let cover = Cover::near(&map, &[], places);
                    let source = map.iter().next().unwrap().1;
                    assert!((source.base()..source.end()).any(|at| cover.hides(at)), "{text}");
                }
            }
        }
    }

    #[test]
    fn a_value_without_quotes_is_covered_beyond_the_signs_in_it() {
        for value in ["ab;tulip", "a{tulip}", "a//tulip", "a //tulip", "a(b)tulip", " ab;tulip", "#ab;tulip"] {
            let text = format!("secret \"x\" literal={value} // rose\n");
            let mut map = SourceMap::new();
            let id = map.add("topo.kdl", text.as_str()).unwrap();
            let cover = Cover::new(&map, &[]);
            let hides = |word| cover.hides(map.get(id).base() + u32::try_from(text.find(word).unwrap()).unwrap());
            assert!(hides("tulip") && !hides("rose"), "{value}");
            // No message repeats a comment.
            assert!(value.contains("//") || cover.text("`tulip`") == "`(not shown)`", "{value}");
        }
    }

    #[test]
    fn a_value_within_a_text_without_its_end_is_not_repeated() {
        for rest in ["lit\"\"\"\neral=\"tulip\"\n", "x\"\"\"\nliteral=tulip kind=disc\n"] {
            let mut map = SourceMap::new();
            map.add("topo.kdl", format!("secret \"cookie\" {rest}").as_str()).unwrap();
            assert_eq!(Cover::new(&map, &[]).text("`x \"tulip\"`, `disc`"), "`x \"(not shown)\"`, `disc`", "{rest}");
        }
    }

    #[test]
    fn a_password_that_begins_with_white_space_is_covered() {
        for space in [" ", "\u{a0}", "\t"] {
            let text = format!("application \"web\" {{\n    env \"URL\" \"amqp://app:{space}tulip@mq/\"\n}}\n");
            let mut map = SourceMap::new();
            let id = map.add("topo.kdl", text.as_str()).unwrap();
            let at = map.get(id).base() + u32::try_from(text.find("tulip").unwrap()).unwrap();
            assert!(Cover::new(&map, &[]).hides(at), "{space:?}");
        }
    }

    #[test]
    fn a_variable_without_its_end_is_a_value() {
        for (value, is_hidden) in
            [("${Tulip7-x", true), ("${Tulip7\n- B=${B}", true), ("${Tulip7}", false), ("${Tulip7:-}", false)]
        {
            let text = format!("- API_TOKEN={value}\n");
            let mut map = SourceMap::new();
            let id = map.add_as(Kind::Adopted, "compose.yaml", text.as_str()).unwrap();
            let at = map.get(id).base() + u32::try_from(text.find("Tulip").unwrap()).unwrap();
            assert_eq!(Cover::new(&map, &[]).hides(at), is_hidden, "{value}");
        }
    }

    #[test]
    fn names_of_users_and_known_passwords_stay_in_messages() {
        let text = "default_user = shop\ndefault_pass = shop\n\nstats auth ops:guest\nkey_pass = tulip\n";
        let mut map = SourceMap::new();
        map.add_as(Kind::Adopted, "rabbitmq.conf", text).unwrap();
        let base = map.iter().next().unwrap().1.base();
        let at = |from: &str, word: &str| {
            let start = text.find(from).unwrap();
            let start = start + text[start..].find(word).unwrap();
            Span::new(base + u32::try_from(start).unwrap(), base + u32::try_from(start + word.len()).unwrap())
        };
        let hidden = [at("default_pass", "shop"), at("stats", "guest"), at("key_pass", "tulip")];
        let cover = Cover::near(&map, &hidden, hidden.to_vec());
        assert_eq!(cover.text("`shop`, `guest`, `tulip`"), "`shop`, `guest`, `(not shown)`");
        assert!(hidden.iter().all(|span| (span.start..span.end).all(|at| cover.hides(at))));
        assert!(!cover.hides(at("stats", "ops").start) && !cover.hides(at("default_user", "shop").start));
    }
}
