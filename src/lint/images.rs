//! The parts of an image's name.

use crate::releases::{Series, repository_and_tag, series_of};

/// `registry/name:tag@digest`, taken apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Image<'a> {
    /// Everything before the tag.
    pub(super) name: &'a str,
    /// The tag.
    pub(super) tag: Option<&'a str>,
    /// Whether a digest pins the image.
    pub(super) pinned: bool,
}

impl<'a> Image<'a> {
    pub(super) fn of(text: &'a str) -> Self {
        let (name, tag) = repository_and_tag(text);
        Self { name, tag, pinned: text.contains('@') }
    }

    /// The numbers with which the tag begins: `[3, 13, 7]` of `3.13.7-management`.
    pub(super) fn numbers(&self) -> Vec<u32> {
        let tag = self.tag.unwrap_or_default();
        let end = tag.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(tag.len());
        let numbers: Option<Vec<u32>> = tag[..end].split('.').map(|part| part.parse().ok()).collect();
        numbers.unwrap_or_default()
    }

    /// A tag to propose instead of this one: of the same series and variant, so that it is no upgrade across series.
    /// It has `VERSION` where hacc cannot tell which release runs, or which tags exist.
    pub(super) fn exact_tag(&self) -> String {
        // Variants that name a release of a distribution end before their series does.
        const LASTING: [&str; 5] = ["alpine", "management", "otel", "perl", "slim"];
        let numbers = self.numbers();
        let variant = || self.tag.unwrap_or_default().split('-').skip(1);
        let name = self.name.trim_start_matches("docker.io/").trim_start_matches("library/");
        let series = series_of(name.trim_start_matches("hashicorp/"), &numbers)
            .filter(|series| series.numbers().count() <= numbers.len() && variant().all(|of| LASTING.contains(&of)));
        let release = series.map_or_else(|| "VERSION".to_owned(), Series::newest_tag);
        variant().fold(release, |tag, part| tag + "-" + part)
    }

    /// The last part of the name: usually the program.
    pub(super) fn last(&self) -> &'a str {
        self.name.rsplit('/').next().unwrap_or(self.name)
    }
}

/// Whether Docker Hub has this image no more. `consul` ended with 1.15, and its `latest` was removed (hashicorp/consul#17973).
pub(super) fn is_gone(image: &Image<'_>) -> bool {
    matches!(image.name, "consul" | "library/consul" | "docker.io/consul" | "docker.io/library/consul")
        && !image.pinned
        && (matches!(image.tag, None | Some("latest")) || image.numbers().as_slice() >= [1, 16].as_slice())
}

#[cfg(test)]
mod tests {
    use super::Image;

    #[test]
    fn parts() {
        let parts = |text| {
            let image = Image::of(text);
            (image.last(), image.tag, image.pinned, image.numbers())
        };
        assert_eq!(parts("nginx"), ("nginx", None, false, vec![]));
        assert_eq!(parts("localhost:5000/a/nginx"), ("nginx", None, false, vec![]));
        assert_eq!(parts("r:5000/nginx:1.26-alpine@sha256:00"), ("nginx", Some("1.26-alpine"), true, vec![1, 26]));
        assert_eq!(parts("x:2.3-dev3"), ("x", Some("2.3-dev3"), false, vec![2, 3]));
        assert_eq!(parts("x:v1..2"), ("x", Some("v1..2"), false, vec![]));
    }
}
