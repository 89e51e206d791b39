//! What the stages of [`readers`](super) ask about a program.

use super::claims::ClaimPass;
use super::folder::{Folder, Kind, Sample, Verdict};
use super::machines::{Machines, Member};
use super::statements::StatementPass;
use super::{ADAPTERS, among};
use crate::system::{Program, System};

/// How hacc recognises and reads one program. Lists of words have blanks between the words.
pub(super) struct Adapter {
    /// Its name in images, commands, folders and file names.
    pub name: &'static str,
    /// Other names of its images and commands.
    pub aliases: &'static str,
    /// Names that mean it only as the whole name of a locally built image.
    pub local_images: &'static str,
    /// The types of its files. The first one is its main configuration.
    pub files: &'static [Kind],
    /// Recognises one of them; `None` leaves the file to other programs.
    pub detect: fn(&Sample<'_>) -> Option<Verdict>,
    /// Other words than `name` with which the names of its files begin.
    pub file_prefixes: &'static str,
    /// Other words in the names of its files that name no machine.
    pub file_words: &'static str,
    /// Parts of the names of source files that `detect` examines.
    pub source_words: &'static str,
    /// Folders whose files it reads together with the main one.
    pub include_folders: &'static str,
    /// Other folders for its files.
    pub folders: &'static str,
    /// Its folder in `/var/lib`, if files that hacc reads are there.
    pub state_folder: Option<&'static str>,
    /// Whether a container that has its configuration below `name` probably runs it.
    pub guess_from_files: bool,
    /// Why a container with this command only runs its tools, if so.
    pub setup_job: fn(&[&str]) -> Option<&'static str>,
    /// The numbers of files that stand for no further machine, given the services of Compose.
    pub unused_files: fn(&Folder, &Machines) -> Vec<usize>,
    /// The name of one of its default ports.
    pub port_name: fn(i64) -> Option<&'static str>,
    /// Ports that it has after an import, whatever the files say.
    pub implied_ports: &'static [i64],
    /// Whether it raises its limit of open files to the hard limit.
    pub raises_file_limit: bool,
    /// Why a topology cannot declare a member as this program, if so.
    pub unsupported: fn(&Folder, &Member) -> Option<&'static str>,
    /// The commands that start it or wait for it.
    pub start_commands: &'static str,
    /// Starts its pass over a folder.
    pub claims: for<'f> fn(&'f Folder, &'f Machines) -> Box<dyn ClaimPass<'f> + 'f>,
    /// Starts its pass for an import.
    pub statements: for<'a> fn(&'a System) -> Box<dyn StatementPass + 'a>,
}

impl Adapter {
    /// A program of which nothing is known. An adapter sets only what differs.
    pub const DEFAULT: Self = Self {
        name: "",
        aliases: "",
        local_images: "",
        files: &[],
        detect: |_| None,
        file_prefixes: "",
        file_words: "",
        source_words: "",
        include_folders: "",
        folders: "",
        state_folder: None,
        guess_from_files: true,
        setup_job: |_| None,
        unused_files: |_, _| Vec::new(),
        port_name: |_| None,
        implied_ports: &[],
        raises_file_limit: false,
        unsupported: |_, _| None,
        start_commands: "",
        claims: |_, _| Box::new(()),
        statements: |_| Box::new(()),
    };

    /// The adapter of a member's main program.
    pub fn of(program: Program) -> &'static Self {
        ADAPTERS.iter().find(|of| of.name == program.word()).copied().unwrap_or(&Self::DEFAULT)
    }

    /// All adapters, those of [sidecars](super::folder::FileType::is_sidecar) first.
    pub fn sidecars_first() -> impl Iterator<Item = &'static Self> {
        [true, false].into_iter().flat_map(|first| ADAPTERS.iter().copied().filter(move |of| of.is_sidecar() == first))
    }

    /// The adapter that has this word as its name, or in one of its lists.
    pub fn named(word: &str, list: fn(&Self) -> &'static str) -> Option<&'static Self> {
        ADAPTERS.iter().copied().find(|of| of.name == word || among(list(of), word))
    }

    /// The program of a member that runs it.
    pub fn program(&self) -> Option<Program> {
        self.files.first()?.program
    }

    pub fn is_sidecar(&self) -> bool {
        self.files.iter().any(|kind| kind.is_sidecar)
    }
}
