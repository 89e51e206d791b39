//! What the readers could not understand.

use rustc_hash::FxHashSet;

use super::Builder;
use super::scripts::started;
use crate::adopt::compose::NO_VARIABLE;
use crate::adopt::folder::{File, HARMLESS, Kind, UNREADABLE};
use crate::adopt::haproxy::NO_LINE_FEED;
use crate::adopt::json::REPEATED;
use crate::diagnostic::Diagnostic;
use crate::source::Span;
use crate::system::{Coverage, Happens, ProblemClaim};
use crate::values::Version;

impl Builder<'_> {
    pub(super) fn problems(&mut self) {
        let mut missing = Vec::new();
        let started = started(self.folder, self.machines);
        for problem in &self.folder.problems {
            // hacc's own limits: the program may have others.
            if problem.code.ends_with("-limit") {
                missing.push(problem.message.clone());
                continue;
            }
            let file = problem.labels.first().and_then(|label| self.folder.file_at(label.span));
            let (refused, effect) = match file.map(|file| file.kind) {
                // hacc reads the common part of shells; only those of a member are certainly run by one of them.
                Some(Kind::Shell) if !self.is_used(problem) => continue,
                Some(Kind::Keepalived | Kind::Hosts | Kind::Hostname) => {
                    (problem.code == UNREADABLE, "the program ignores this part of the file")
                }
                _ if problem.code == NO_VARIABLE => {
                    (false, "Compose takes the value for a part of the name: the container lacks the variable")
                }
                Some(Kind::Dockerfile) => (true, "Docker does not build the image"),
                Some(Kind::Shell) => (true, "the shell stops here"),
                Some(Kind::Compose) | None => (true, "Docker Compose refuses the file: no container of it starts"),
                Some(_) => (true, "the program does not start with this file"),
            };
            let refused = refused && problem.code != REPEATED;
            let mut text = problem.clone();
            text.note.get_or_insert_with(|| effect.to_owned().into());
            text.help.get_or_insert("correct this place, or remove it".into());
            let happens = file.map_or(Happens::Yes, |file| self.happens(problem, file, &started));
            self.system.problems.push(ProblemClaim { refused, happens, text });
        }
        self.system.coverage = Coverage::Open { missing };
    }

    /// A file that includes itself; `refused`: the effect, if the program does not start.
    pub(super) fn circle(&mut self, at: Span, refused: Option<&'static str>) {
        let text = Diagnostic::new("include-circle", "this file includes itself")
            .label(at, "leads back to this line")
            .note(refused.unwrap_or("keepalived reads it again and again, until it can open no more files"))
            .help("remove this line, or the one that includes this file");
        self.system.problems.push(ProblemClaim { refused: refused.is_some(), happens: Happens::Yes, text });
    }

    /// Whether the program that reads this file has the problem; `started`: the scripts that are.
    fn happens(&self, problem: &Diagnostic, file: &File, started: &FxHashSet<usize>) -> Happens {
        let number = self.folder.files.partition_point(|other| other.span.start < file.span.start);
        if file.kind == Kind::Shell {
            return if started.contains(&number) { Happens::Yes } else { Happens::Later };
        }
        if problem.code == HARMLESS {
            return Happens::Later;
        }
        if problem.code != NO_LINE_FEED {
            return Happens::Yes;
        }
        let members = self.machines.members.iter().zip(&self.units);
        let readers = members.filter(|(member, _)| member.files.iter().any(|used| used.file == number));
        let releases: Vec<_> = readers.map(|(member, unit)| self.haproxy_release(member, *unit)).collect();
        let since = |release: &Option<Version>| release.is_some_and(|release| release.at_least(2, 3, 0));
        if releases.iter().any(since) {
            Happens::Yes
        } else if !releases.is_empty() && !releases.contains(&None) {
            Happens::Later
        } else {
            // It is probably for another HAProxy of the folder, whose mount depends on a variable.
            let members = self.machines.members.iter().zip(&self.units);
            let all = members.filter_map(|(member, unit)| self.haproxy_release(member, *unit)).map(Some);
            let newest = all.max().flatten();
            if newest.is_some() && !since(&newest) { Happens::Later } else { Happens::Unknown }
        }
    }

    fn is_used(&self, problem: &Diagnostic) -> bool {
        let Some(place) = problem.labels.first().map(|label| label.span) else { return false };
        let mut used = self.machines.members.iter().flat_map(|member| &member.files);
        used.any(|used| {
            let span = self.folder.files[used.file].span;
            span.start <= place.start && place.end <= span.end
        })
    }
}
