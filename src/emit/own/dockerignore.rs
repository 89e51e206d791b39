//! The files that `.dockerignore` keeps out of an image: <https://docs.docker.com/build/concepts/context/#dockerignore-files>.

use camino::Utf8Path;
use globset::{GlobBuilder, GlobMatcher};

use crate::source::BYTE_ORDER_MARK;
use crate::world::plain;

/// Its patterns, each with whether it leaves files out or takes them back.
pub(super) struct DockerIgnore(Vec<(GlobMatcher, bool)>);

impl DockerIgnore {
    /// With a line that it does not understand, nothing is left out: Docker reads the file again.
    pub(super) fn parse(text: &str) -> Self {
        let lines = text.trim_start_matches(BYTE_ORDER_MARK).lines().filter(|line| !line.starts_with('#'));
        let patterns = lines.map(str::trim).filter(|line| !line.is_empty()).map(|line| {
            let (pattern, leaves_out) = line.strip_prefix('!').map_or((line, true), |rest| (rest.trim(), false));
            let pattern = plain(Utf8Path::new(pattern.trim_start_matches('/')));
            // Docker has no `{a,b}`, and its `**` also crosses folders within a name.
            let is_other = |part: &str| part.contains('{') || part.contains("**") && part != "**";
            let glob = GlobBuilder::new(pattern.as_str()).literal_separator(true).build().ok();
            Some((glob.filter(|_| !pattern.iter().any(is_other))?.compile_matcher(), leaves_out))
        });
        Self(patterns.collect::<Option<_>>().unwrap_or_default())
    }

    /// The last pattern that matches the file, or a folder above it, decides.
    pub(super) fn has(&self, file: &str) -> bool {
        let places = || Utf8Path::new(file).ancestors().filter(|place| !place.as_str().is_empty());
        let last = self.0.iter().rev().find(|(pattern, _)| places().any(|place| pattern.is_match(place)));
        last.is_some_and(|(_, leaves_out)| *leaves_out)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_begin_at_the_folder_and_the_last_one_decides() {
        let list = DockerIgnore::parse("# keys\r\n.env\r\n**/*.key\r\n/cache/\r\n*.md\r\n!README.md\r\n");
        for file in [".env", "a.key", "deep/er/a.key", "cache/a/b", "notes.md"] {
            assert!(list.has(file), "{file}");
        }
        for file in ["app/.env", "app/cache/a", "texts/notes.txt", "README.md", "main.py"] {
            assert!(!list.has(file), "{file}");
        }
        assert!(!DockerIgnore::parse("*\n!{a,b}\n").has("a"));
    }
}
