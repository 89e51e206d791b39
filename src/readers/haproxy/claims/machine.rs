//! Paths and accounts on a machine. hacc does not see all that a machine has, so it reports only near misses.

use camino::Utf8Path;
use rustc_hash::FxHashSet;

use super::config::Config;
use crate::readers::among;
use crate::readers::folder::Folder;
use crate::readers::haproxy::faults::{Fault, Faults};
use crate::readers::haproxy::grammar::Parsed;
use crate::source::Span;
use crate::suggest::is_one_step;

/// Files beside a configuration that are compared with each of its paths.
const MAX_FILES: usize = 100;

/// The accounts and folders that packages create.
const PACKAGED: [&str; 4] = ["haproxy", "/run/haproxy", "/var/lib/haproxy", "/var/run/haproxy"];

/// The statuses with a page in Debian's package.
const STOCK_PAGES: &str = "400 403 408 500 502 503 504";

fn misspelt(at: Span, meant: &str) -> Fault {
    let meant = meant.escape_debug();
    Fault::new(at, format!("this is probably meant to be `{meant}`"), format!("write `{meant}`"))
        .unless(Some("the machine has what this line names"))
}

pub(super) fn near_misses(folder: &Folder, config: &Config<'_>, parsed: &Parsed<'_>, faults: &mut Faults) {
    for line in config.global_lines() {
        let is_socket = line.starts_with(&["stats", "socket"]);
        let Some(word) = line.word(1 + usize::from(is_socket)) else { continue };
        let name = match line.keyword() {
            "chroot" | "group" | "user" => word.raw(),
            _ if is_socket => word.raw().rsplit_once('/').unwrap_or_default().0,
            _ => continue,
        };
        // `haproxy2` is a second instance, and `_haproxy` the account on OpenBSD.
        if let Some(meant) = PACKAGED.iter().find(|known| !name.contains(**known) && is_one_step(name, known)) {
            faults.push(misspelt(word.span(), meant));
        }
    }
    let Some(copied) = copied_files(folder, config) else { return };
    let references = parsed.sections.iter().flat_map(|(_, references)| references);
    let paths: Vec<_> =
        references.filter(|one| among("authority certificate file", one.kind)).map(|one| &one.name).collect();
    let named: FxHashSet<&str> = paths.iter().map(|path| path.value.as_str()).collect();
    let stock: Vec<_> = STOCK_PAGES.split(' ').map(|status| format!("/etc/haproxy/errors/{status}.http")).collect();
    for path in paths
        .iter()
        .filter(|path| path.value.starts_with('/') && !copied.contains(&path.value) && !stock.contains(&path.value))
    {
        let has_name = |other: &str| Utf8Path::new(other).file_name() == Utf8Path::new(&path.value).file_name();
        let own = copied.iter().filter(|other| has_name(other) || is_one_step(other, &path.value));
        // People add pages for more statuses.
        let digits = |text: &str| text.matches(char::is_numeric).collect::<String>();
        let packaged =
            stock.iter().filter(|other| is_one_step(other, &path.value) && digits(other) == digits(&path.value));
        if let Some(meant) = own.chain(packaged).find(|other| !named.contains(other.as_str())) {
            faults.push(misspelt(path.span, meant));
        }
    }
}

/// The other files in a copy of `/etc/haproxy`, with their paths on the machine. `None` if the configuration is in no such copy.
fn copied_files(folder: &Folder, config: &Config<'_>) -> Option<Vec<String>> {
    let copy = folder.file_at(config.files.first()?.span())?.parent();
    let after = &folder.skipped[folder.skipped.partition_point(|file| file.path.as_path() < copy)..];
    let inside = after.iter().map_while(|file| file.path.strip_prefix(copy).ok()).take(MAX_FILES);
    let files: Vec<_> = inside.map(|path| format!("/etc/haproxy/{path}")).collect();
    (copy.ends_with("etc/haproxy") && !copy.ends_with("local/etc/haproxy") && files.len() < MAX_FILES).then_some(files)
}
