//! Unexpected effects of lines of Compose, a Dockerfile or a start script.

/// What a line does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DockerEffect {
    /// It mounts a path that the host does not have.
    SourceMissing {
        /// The path.
        path: String,
        /// A similar one that exists.
        meant: Option<String>,
        /// Whether a program that hacc knows reads it.
        is_needed: bool,
        /// Whether other files show that the folder should have it.
        has_evidence: bool,
    },
    /// It mounts a file on a folder, or a folder on a file.
    WrongKind {
        /// Whether the source is the file.
        is_file: bool,
    },
    /// It puts something at a path that the program does not use.
    TargetUnread {
        /// The path that it uses.
        meant: String,
    },
    /// The path in the container has a variable, which Compose takes from the host.
    TargetOfHost {
        /// Its name.
        variable: String,
    },
    /// The list replaces that of a merge key, which has the mount at the other place.
    MountReplaced,
    /// The program is started with a configuration that its container does not have.
    ConfigurationAbsent {
        /// The path that it opens.
        path: String,
        /// Where the container has a configuration.
        found: Option<String>,
        /// Whether the project has one at all.
        has_evidence: bool,
    },
    /// The service does not get the configuration at the other place, nor any other.
    NoConfiguration {
        /// Where its program looks.
        folder: String,
    },
    /// It names a program that cannot run.
    CannotRun {
        /// The program.
        program: String,
        /// Why not.
        obstacle: Obstacle,
        /// Whether it belongs to the health check.
        in_check: bool,
        /// Whether the container certainly ends.
        is_fatal: bool,
    },
    /// It has this command of bash, and dash runs it.
    NeedsBash(&'static str),
    /// The container ends after it.
    Ends(Ending),
    /// The entry point of a database stops.
    ConditionUnmet {
        /// Why.
        condition: StartCondition,
        /// Whether it does so on every host.
        is_certain: bool,
    },
}

/// Why a program cannot run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// Nothing puts a file at its path.
    NoFile,
    /// The image does not have the tool.
    NotInstalled,
    /// The file is not executable.
    NotExecutable,
    /// It is a script for bash, which the image does not have.
    NoBash,
    /// The program and its arguments are one word.
    OneWord,
}

/// Why the last command of a container ends at once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// It has `&` at its end.
    Background,
    /// It needs systemd.
    ServiceManager,
    /// It is an init script.
    Service,
    /// It is nginx, which detaches unless its configuration has `daemon off`.
    Nginx,
    /// It detaches because of this option.
    Detached(&'static str),
    /// It follows a log that no program writes.
    MissingLog,
    /// It is a short command after a server that runs in the background.
    ScriptEnds,
}

/// What the official image of a database refuses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StartCondition {
    /// This variable is not set, nor one that replaces it.
    Variable(&'static str),
    /// `MYSQL_USER` is `root`.
    UserIsRoot,
    /// A volume is where releases of `postgres` before 18 had their data.
    OldDataFolder,
}
