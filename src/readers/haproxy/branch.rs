//! The conditional parts of a configuration: `.if`, `.elif`, `.else`, `.endif`.

use super::file::{File, Lines, NONE};
use super::line::Line;
use super::word::Word;

/// How many branches may be inside each other, as in HAProxy. Code that walks the outer branches of a line may rely on it.
pub const MAX_BRANCHES: usize = 99;

/// The lines between `.if`, `.elif` or `.else` and the next of these, or `.endif`. HAProxy takes one branch of an `.if` at most.
#[derive(Clone, Copy, Debug)]
pub struct Branch<'a> {
    pub(super) file: &'a File,
    pub(super) index: usize,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct BranchData {
    /// Index of the line with `.if`, `.elif` or `.else`.
    pub line: u32,
    /// One past the index of its last line.
    pub end: u32,
    /// Index of the branch around this one, or [`NONE`].
    pub outer: u32,
    /// Index of the branch that starts with the `.if` it belongs to.
    pub first: u32,
}

impl<'a> Branch<'a> {
    /// The line with `.if`, `.elif` or `.else`.
    #[must_use]
    pub fn header(self) -> Line<'a> {
        Line { file: self.file, index: self.data().line }
    }

    /// Its condition as HAProxy evaluates it, with one space between two words. `None` for `.else`.
    #[must_use]
    pub fn condition(self) -> Option<String> {
        let words: Vec<_> = self.header().words().skip(1).map(Word::value).collect();
        (self.header().keyword() != ".else").then(|| words.join(" "))
    }

    /// Its lines, those of inner branches too.
    #[must_use]
    pub fn lines(self) -> Lines<'a> {
        Lines::new(self.file, self.data().line + 1, self.data().end)
    }

    /// The branch around it.
    #[must_use]
    pub fn outer(self) -> Option<Self> {
        let outer = self.data().outer;
        (outer != NONE).then_some(Self { index: outer as usize, ..self })
    }

    /// The branch of its `.if`: itself, unless it is an `.elif` or `.else`. HAProxy never takes two branches with the same first one.
    #[must_use]
    pub fn first(self) -> Self {
        Self { index: self.data().first as usize, ..self }
    }

    fn data(self) -> &'a BranchData {
        &self.file.branches[self.index]
    }
}

impl PartialEq for Branch<'_> {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self.file, other.file) && self.index == other.index
    }
}

impl Eq for Branch<'_> {}
