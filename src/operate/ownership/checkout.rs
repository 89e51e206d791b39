//! The folder from which an operator runs hacc.

use std::process::Stdio;

use camino::Utf8Path;
use serde::{Deserialize, Serialize};

use crate::operate::Cluster;
use crate::operate::state::Holder;

/// Who ran hacc, where and when.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checkout {
    /// `USER@MACHINE`.
    pub operator: String,
    /// In UTC.
    pub time: String,
    /// The absolute path of the folder that has the topology or the output folder; empty: not known.
    pub folder: String,
    /// The name of the topology's file; `None` for an output folder.
    pub file: Option<String>,
    /// That folder, from the top of its git repository.
    pub prefix: Option<String>,
    /// The `HEAD` of that repository.
    pub commit: Option<String>,
    /// Whether that commit has the topology as it was applied.
    pub is_committed: bool,
}

impl Checkout {
    /// Whether both can be one topology. A folder can have several.
    pub fn has_file_of(&self, other: &Self) -> bool {
        self.file.as_ref().zip(other.file.as_ref()).is_none_or(|(this, other)| this == other)
    }
}

impl Cluster<'_> {
    /// The folder around the topology or the output folder.
    pub(super) fn project(&self) -> String {
        let path = self.request.path.canonicalize_utf8().unwrap_or_default();
        path.parent().map_or_default(Utf8Path::to_string)
    }

    pub(super) fn checkout(&self) -> Checkout {
        let Holder { operator, time, .. } = Holder::current();
        let prefix = self.git(&["rev-parse", "--show-prefix"]);
        let commit = prefix.as_ref().and_then(|_| self.git(&["rev-parse", "--verify", "HEAD"]));
        let file = self.request.path.file_name().unwrap_or_default();
        let is_committed = commit.is_some()
            && self.git(&["ls-files", "--error-unmatch", "--", file]).is_some()
            && self.git(&["diff", "--quiet", "HEAD", "--", ":/", ":!*.lock"]).is_some();
        let file = (!self.request.path.is_dir()).then(|| file.to_owned());
        Checkout { operator, time, folder: self.project(), file, prefix, commit, is_committed }
    }

    /// The short name of the commit of this checkout.
    pub(in crate::operate) fn commit(&self) -> Option<String> {
        self.git(&["rev-parse", "--short", "--verify", "HEAD"])
    }

    /// Whether this checkout is the same folder of a repository as `other`, at its commit or a later one.
    pub(super) fn descends(&self, this: &Checkout, other: &Checkout) -> bool {
        let commit = other.commit.as_deref().filter(|commit| commit.bytes().all(|b| b.is_ascii_hexdigit()));
        this.prefix == other.prefix
            && this.has_file_of(other)
            && commit.is_some_and(|commit| self.git(&["merge-base", "--is-ancestor", commit, "HEAD"]).is_some())
    }

    /// `None` if git fails or is missing.
    pub(super) fn git(&self, arguments: &[&str]) -> Option<String> {
        let mut git = self.reader.world.git(self.project().as_str().into()).ok()?;
        let output = git.args(arguments).stdin(Stdio::null()).output().ok()?;
        output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
    }
}
