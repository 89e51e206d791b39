//! Whole projects, as people write them. Where a test says what Compose does, it was seen with Docker Compose 2.40.3.

mod errors;
mod forms;
mod merging;
mod properties;
mod variables;

use std::collections::BTreeMap;

use camino::Utf8Path;

use super::{Files, Pair, Project, Request, Text, read};
use crate::diagnostic::Diagnostic;
use crate::source::{Source, SourceMap, Span};

/// Files without a disk.
struct Folder {
    texts: BTreeMap<&'static str, String>,
    sources: SourceMap,
}

impl Files for Folder {
    fn open(&mut self, path: &Utf8Path) -> Option<&Source> {
        let text = self.texts.get(path.as_str())?;
        let id = self.sources.add(path, text.as_str())?;
        Some(self.sources.get(id))
    }
}

/// A project that was read, with the texts that its places refer to.
struct Outcome {
    project: Project,
    problems: Vec<Diagnostic>,
    sources: SourceMap,
}

impl Outcome {
    fn raw(&self, span: Span) -> &str {
        self.sources.text_of(span).unwrap_or("nowhere")
    }

    /// Path and line of a place.
    fn place(&self, span: Span) -> String {
        self.sources
            .place_of(span)
            .map_or_else(|| "nowhere".to_owned(), |place| format!("{}:{}", place.path, place.line))
    }

    fn messages(&self) -> Vec<String> {
        let place =
            |problem: &Diagnostic| problem.labels.first().map_or("nowhere", |label| self.raw(label.span)).to_owned();
        self.problems.iter().map(|problem| format!("{} [{}]", problem.message, place(problem))).collect()
    }
}

/// Reads the Compose files among these, in their order; the others are there to be found.
fn project(files: &[(&'static str, &str)]) -> Outcome {
    let names = files.iter().map(|(path, _)| *path).filter(|path| path.starts_with("docker-compose"));
    request(files, &Request { files: names.map(Into::into).collect(), ..Request::default() })
}

fn request(files: &[(&'static str, &str)], request: &Request) -> Outcome {
    let texts = files.iter().map(|(path, text)| (*path, (*text).to_owned())).collect();
    let mut folder = Folder { texts, sources: SourceMap::new() };
    folder.sources.add("before.yml", "so that no base is 0").unwrap();
    let (project, problems) = read(&mut folder, request);
    Outcome { project, problems, sources: folder.sources }
}

/// Reads one file that has no mistakes.
fn single(text: &str) -> Outcome {
    let outcome = project(&[("docker-compose.yml", text)]);
    assert_eq!(outcome.messages(), [""; 0]);
    outcome
}

/// A file with one service called `a`, which has these lines.
fn service(lines: &str) -> Outcome {
    let lines: Vec<_> = lines.lines().map(|line| format!("    {line}\n")).collect();
    single(&format!("services:\n  a:\n{}", lines.concat()))
}

fn known(texts: &[Text]) -> Vec<&str> {
    texts.iter().map(text).collect()
}

/// Names and values: `-` where there is none, `?` where it is not known.
fn pairs(pairs: &[Pair]) -> Vec<(&str, &str)> {
    pairs.iter().map(|pair| (text(&pair.name), pair.value.as_ref().map_or("-", text))).collect()
}

fn text(text: &Text) -> &str {
    text.known().unwrap_or("?")
}
