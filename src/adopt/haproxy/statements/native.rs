//! Lines and whole configurations of HAProxy as native texts.

use std::rc::Rc;

use super::lines::{Role, Use, is_for, keys, of_global};
use crate::adopt::among;
use crate::adopt::haproxy::{File, Line, Word};
use crate::adopt::statements::{Native, Owner};

/// A line as it is written, without its comment.
pub(super) fn raw(line: Line<'_>) -> String {
    line.words().map(Word::raw).collect::<Vec<_>>().join(" ")
}

/// A line for a section that hacc writes; `None`: it needs the names, the order or the checks of its own configuration.
fn line(line: Line<'_>, owner: Owner, section: &'static str) -> Option<Native> {
    let text = raw(line);
    let names = ["table ", "table_", "nbsrv", "srv_", "be_", "fe_", "queue(", "use-server", "-check", "chk"];
    let is_bound = names.iter().any(|part| text.contains(part)) || among("stats mode", line.keyword());
    (!is_bound && line.branch().is_none()).then(|| Native { owner, section, at: line.span(), text })
}

/// Keeps lines of one section.
pub(super) struct Keeper {
    owner: Owner,
    section: &'static str,
    /// Its ACLs, which conditions need; `None`: one of them cannot be kept.
    acls: Option<Rc<[Native]>>,
}

impl Keeper {
    pub fn of(lines: &[Line<'_>], owner: Owner, section: &'static str) -> Self {
        let acls =
            lines.iter().filter(|of| of.keyword() == "acl").map(|of| line(*of, owner.clone(), section)).collect();
        Self { owner, section, acls }
    }

    pub fn lines(&self, own: Line<'_>) -> Vec<Rc<[Native]>> {
        let Some(kept) = line(own, self.owner.clone(), self.section) else { return Vec::new() };
        let kept: Rc<[Native]> = Rc::new([kept]);
        if own.flag("if").or(own.flag("unless")).is_none() {
            return vec![kept];
        }
        self.acls.clone().map_or_else(Vec::new, |acls| vec![kept, acls])
    }
}

/// All sections. `effective`: the lines of each proxy, with those of its `defaults`.
pub(super) fn whole(files: &[&File], effective: &[Vec<Line<'_>>], has_tls: bool) -> Option<Vec<Native>> {
    if files.iter().any(|file| file.branches().len() > 0) {
        return None;
    }
    let sections = || files.iter().flat_map(|file| file.sections());
    let proxies = || sections().filter(|of| among("defaults listen frontend backend", of.keyword()));
    let has_one_defaults = proxies().skip(1).all(|of| of.keyword() != "defaults");
    // The image has neither the pages of Debian nor a local syslog.
    let counts = |line: &Line<'_>| {
        !among("errorfile log", line.keyword())
            || !keys(*line, Use { http: true, forwards: true, checks: true }).is_empty()
    };
    let (mut found, mut effective) = (Vec::new(), effective.iter());
    for section in sections() {
        let keyword = section.keyword();
        let mut lines: Vec<Line<'_>> = section.lines().collect();
        if among("listen frontend backend", keyword) && !has_one_defaults {
            lines.clone_from(effective.next()?);
            lines.retain(|line| {
                let [clients, servers] = [Role::Clients, Role::Servers].map(|role| is_for(*line, role));
                section.span().covers(line.span())
                    || (keyword != "backend" && (clients || line.keyword() == "default_backend"))
                    || (keyword != "frontend" && (servers || line.keyword() == "default-server"))
            });
        }
        lines.retain(|line| if keyword == "global" { of_global(*line, has_tls).is_some() } else { counts(line) });
        let lines = lines.into_iter().map(raw).collect::<Vec<_>>();
        let (name, text) = match keyword {
            "global" => ("global", lines.join("\n")),
            "defaults" if has_one_defaults => ("defaults", lines.join("\n")),
            "defaults" => continue,
            _ => {
                let header: Vec<&str> =
                    section.header().words().map(Word::raw).take_while(|word| *word != "from").collect();
                ("haproxy", format!("{}\n    {}", header.join(" "), lines.join("\n    ")))
            }
        };
        found.push(Native::of_member(name, section.span(), text));
    }
    Some(found)
}
