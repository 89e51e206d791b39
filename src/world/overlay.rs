use std::collections::BTreeMap;
use std::io;
use std::process::Command;
use std::sync::Arc;

use camino::{Utf8Path, Utf8PathBuf};

use super::{Entry, EntryKind, World, plain};
use crate::source::Rendered;

/// A world in which some files have another text: what would be, if they were written. These are the texts that an editor
/// has open, or those that fixes make.
#[derive(Clone)]
pub struct Overlay<'w> {
    below: &'w dyn World,
    texts: BTreeMap<Utf8PathBuf, Arc<str>>,
    variables: BTreeMap<String, String>,
    rendered: Option<Arc<Rendered>>,
}

impl<'w> Overlay<'w> {
    /// The world as it is.
    pub fn over(below: &'w dyn World) -> Self {
        Self { below, texts: BTreeMap::new(), variables: BTreeMap::new(), rendered: None }
    }

    /// The same world with the files of a playbook.
    #[must_use]
    pub fn with_rendered(self, rendered: Rendered) -> Self {
        Self { rendered: Some(Arc::new(rendered)), ..self }
    }

    /// Gives a file another text.
    pub fn put(&mut self, path: &Utf8Path, text: impl Into<Arc<str>>) {
        self.texts.insert(plain(path), text.into());
    }

    /// The same world with further variables in its environment.
    #[must_use]
    pub fn with_variables(self, variables: BTreeMap<String, String>) -> Self {
        Self { variables, ..self }
    }

    /// Gives a file its text from below again.
    pub fn remove(&mut self, path: &Utf8Path) {
        self.texts.remove(&plain(path));
    }
}

impl World for Overlay<'_> {
    fn read(&self, path: &Utf8Path) -> io::Result<Vec<u8>> {
        match self.texts.get(&plain(path)) {
            Some(text) => Ok(text.as_bytes().to_vec()),
            None => self.below.read(path),
        }
    }

    fn stdin(&self) -> io::Result<Vec<u8>> {
        self.below.stdin()
    }

    fn list(&self, dir: &Utf8Path) -> io::Result<Vec<Utf8PathBuf>> {
        self.below.list(dir)
    }

    fn entries(&self, dir: &Utf8Path, most: usize) -> io::Result<Vec<Entry>> {
        let mut found = self.below.entries(dir, most)?;
        // Files that an editor has not written yet.
        let dir = plain(dir);
        for name in self.texts.keys().filter(|path| path.parent() == Some(&dir)).filter_map(|path| path.file_name()) {
            if let Err(at) = found.binary_search_by(|entry| entry.name.as_str().cmp(name)) {
                found.insert(at, Entry { name: name.to_owned(), kind: EntryKind::File });
            }
        }
        Ok(found)
    }

    fn start(&self, path: &Utf8Path, most: usize) -> io::Result<Vec<u8>> {
        match self.texts.get(&plain(path)) {
            Some(text) => Ok(text.bytes().take(most).collect()),
            None => self.below.start(path, most),
        }
    }

    fn real(&self, path: &Utf8Path) -> io::Result<Utf8PathBuf> {
        self.below.real(path)
    }

    fn now(&self) -> Option<u64> {
        self.below.now()
    }

    fn env(&self, name: &str) -> Option<String> {
        self.variables.get(name).cloned().or_else(|| self.below.env(name))
    }

    fn random(&self, bytes: &mut [u8]) -> io::Result<()> {
        self.below.random(bytes)
    }

    fn mode(&self, path: &Utf8Path) -> io::Result<u32> {
        self.below.mode(path)
    }

    fn name(&self, path: &Utf8Path) -> Utf8PathBuf {
        self.below.name(path)
    }

    fn rendered(&self) -> Option<&Rendered> {
        self.rendered.as_deref().or_else(|| self.below.rendered())
    }

    fn is_past(&self) -> bool {
        self.below.is_past()
    }

    fn output(&self, command: &str, dir: &Utf8Path) -> io::Result<std::process::Output> {
        self.below.output(command, dir)
    }

    fn git(&self, dir: &Utf8Path) -> io::Result<Command> {
        self.below.git(dir)
    }
}
