//! What the official images contain: `stdlib/releases/images.tsv`.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use super::table;

static TABLE: LazyLock<BTreeMap<&str, OfficialImage>> = LazyLock::new(|| {
    let rows = table::rows(include_str!("../../stdlib/releases/images.tsv")).flat_map(|mut fields| {
        let [names, entrypoint, command, data, since, lacks, alpine_lacks] =
            std::array::from_fn(|_| fields.next().filter(|field| *field != "-").unwrap_or_default());
        let row = move |name| OfficialImage { name, entrypoint, command, data, since, lacks, alpine_lacks };
        names.split(' ').map(move |name| (name, row(name)))
    });
    rows.collect()
});

/// An official image of Docker Hub. None has a health check. Lists have blanks between their words.
#[derive(Debug)]
pub struct OfficialImage {
    /// Its name.
    pub name: &'static str,
    /// Its entry point; empty if it has none.
    pub entrypoint: &'static str,
    /// Its default command; empty if nothing but its name is known.
    pub command: &'static str,
    /// The folder in which its program stores data; empty if there is none.
    pub data: &'static str,
    /// The first release for which the lists of tools hold.
    pub since: &'static str,
    /// Tools that its default variant does not have.
    pub lacks: &'static str,
    /// Tools that its variant for Alpine does not have.
    pub alpine_lacks: &'static str,
}

/// The parts of `registry/name:tag@digest` before and after the colon of its tag.
pub fn repository_and_tag(image: &str) -> (&str, Option<&str>) {
    let name = image.split_once('@').map_or(image, |(name, _)| name);
    // A colon before the last slash is a registry's port.
    name.rsplit_once(':').filter(|(_, tag)| !tag.contains('/')).map_or((name, None), |(name, tag)| (name, Some(tag)))
}

/// The official image with this repository, which is an image reference without tag and digest.
pub fn official_image(repository: &str) -> Option<&'static OfficialImage> {
    let mirrors = ["docker.io/", "index.docker.io/", "mirror.gcr.io/", "public.ecr.aws/docker/"];
    let name = mirrors.iter().find_map(|mirror| repository.strip_prefix(mirror)).unwrap_or(repository);
    TABLE.get(if name == "hashicorp/consul" { "consul" } else { name.strip_prefix("library/").unwrap_or(name) })
}
