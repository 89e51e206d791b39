//! The syntax trees of YAML and JSON as entries.

use crate::readers::{json, yaml};
use crate::source::{Source, Span};
use crate::system::native::{Data, Entry};

use super::{Reader, refusal};

/// How many nodes the aliases of a user's template may stand for.
const MAX_NODES: u64 = 100_000;

impl Reader<'_> {
    pub(super) fn yaml(&mut self, source: &Source) -> Vec<Entry> {
        let documents = self.parsed(yaml::read(source));
        let Some(root) = documents.roots().next() else { return Vec::new() };
        let is_usable = documents.roots().len() == 1 && documents.explodes(MAX_NODES).is_none();
        let data = if is_usable { self.yaml_entry(root, root.span(), 0).value } else { Data::Reset };
        self.mapping(data, root.span(), "write the keys of one service, such as `read_only: true`")
    }

    pub(super) fn json(&mut self, source: &Source) -> Vec<Entry> {
        let tree = self.parsed(json::read(source));
        let data = self.json_data(tree.root());
        self.mapping(data, tree.root().span(), "write a JSON object, such as {\"log_level\": \"warn\"}")
    }

    fn mapping(&mut self, data: Data, span: Span, help: &'static str) -> Vec<Entry> {
        if let Data::Map(entries) = data {
            return entries;
        }
        if self.problems.is_empty() {
            self.problems.push(refusal(self.place(span), "this text is not one mapping of keys to values", help));
        }
        Vec::new()
    }

    fn yaml_entry(&mut self, written: yaml::Node<'_>, span: Span, depth: usize) -> Entry {
        let at = self.place(span);
        let node = written.target().filter(|_| self.section.is_none() && depth < yaml::MAX_DEPTH).unwrap_or(written);
        let tag = node.tag().map_or("", |tag| tag.value);
        let is_simple = node.text().chars().all(|c| c.is_ascii_alphanumeric() || "_.-+/~".contains(c));
        let value = match node.kind() {
            _ if tag == "!reset" => Data::Reset,
            yaml::Kind::Alias => {
                self.problems.push(refusal(at, "hacc does not merge aliases", "write the value itself"));
                Data::Reset
            }
            yaml::Kind::Scalar
                if node.style() == yaml::Style::Plain && is_simple && tag != "!!str" && node.text() != "-" =>
            {
                Data::Plain(if matches!(node.text(), "" | "~") { "null" } else { node.text() }.to_owned())
            }
            yaml::Kind::Scalar => Data::Text(node.text().to_owned()),
            yaml::Kind::Sequence => {
                let items = node.items().map(|item| self.yaml_entry(item, item.span(), depth + 1)).collect();
                Data::List(items, self.section.is_none() && node.style() == yaml::Style::Flow)
            }
            yaml::Kind::Mapping => {
                let entry = |of: yaml::Entry<'_>| Entry {
                    key: of.key.text().to_owned(),
                    is_quoted: of.key.style() != yaml::Style::Plain,
                    ..self.yaml_entry(of.value, of.key.span().to(of.value.span()), depth + 1)
                };
                Data::Map(node.entries().map(entry).collect())
            }
        };
        Entry { overrides: tag == "!override", ..Entry::new("", value, at) }
    }

    fn json_data(&self, value: json::Value<'_>) -> Data {
        let entry = |key: &str, span: Span, of: json::Value<'_>| {
            Entry::new(key, self.json_data(of), self.place(span.to(of.span())))
        };
        match value.kind() {
            json::Kind::Object => {
                Data::Map(value.entries().map(|of| entry(of.key.value, of.key.span, of.value)).collect())
            }
            json::Kind::List => Data::List(value.items().map(|item| entry("", item.span(), item)).collect(), true),
            json::Kind::String => Data::Text(value.text().to_owned()),
            json::Kind::Number => Data::Plain(value.text().to_owned()),
            json::Kind::Bool => Data::Plain((value.as_bool() == Some(true)).to_string()),
            json::Kind::Null | json::Kind::Unread => Data::Plain("null".to_owned()),
        }
    }
}
