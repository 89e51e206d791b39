//! The programs, and what code for all of them may ask about one. The answers are in `table`.

mod defaults;
mod table;

use crate::releases::Stop;
use crate::values::Version;

pub use defaults::Defaults;
pub use table::Program;

/// What a program is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// It stores data for clients, and needs a majority.
    Store,
    /// A store in which instances register. It asks its clients for no password.
    Registry,
    /// It forwards connections. The user declares its ports.
    Proxy,
    /// hacc runs it as the user describes it.
    Foreign,
}

/// Where a port listens with host networking.
#[derive(Clone, Copy, Debug)]
pub enum Bind {
    /// On every address: clients also come through a VIP, which can move here.
    Any,
    /// On 127.0.0.1.
    Loopback,
    /// On the unit's addresses in the LAN.
    Lan,
    /// On the first of them, or 127.0.0.1 if it has none.
    FirstLan,
    /// On all of them, and 127.0.0.1.
    LanAndLoopback,
}

/// The releases that an upgrade must not skip, if known.
type UpgradePath = fn(Version, Version) -> Option<Vec<Stop>>;

/// One row of the table of programs. Times are in milliseconds.
#[derive(Debug)]
pub struct ProgramInfo {
    /// The word that declares it, also the name of its folder in the standard library.
    pub word: &'static str,
    /// Its name in a sentence.
    pub title: &'static str,
    /// What it is for.
    pub role: Role,
    /// The word before the name of a member.
    pub member: &'static str,
    /// The word for several members of a cluster, and the advice to have more of them.
    pub members: (&'static str, &'static str),
    /// Its official image on Docker Hub, and what follows the version in the tag.
    pub image: (&'static str, &'static str),
    /// The oldest release that works with hacc's files, what older ones lack, and the effect.
    pub oldest: Option<(Version, &'static str, &'static str)>,
    /// `None` if its releases do not depend on each other.
    pub upgrade_path: Option<UpgradePath>,
    /// From the start of a container until it serves; rounded from runs of the lab on two cores.
    pub boot: u64,
    /// The timeout that starts an election of Raft: in hacc's files, and by the program's default.
    pub election_timeout: Option<(u64, u64)>,
    /// What is lost with the disks of a majority, if all members have the same data.
    pub contents: Option<&'static str>,
    /// Its case in the schema's default of `stop-grace`.
    pub stop_grace_case: &'static str,
    /// The least time that it needs to stop, and the effect of less.
    pub min_stop_grace: Option<(u64, &'static str)>,
    /// The end of the advice for a memory limit.
    pub memory_hint: &'static str,
    /// Whether clients connect to the port of this name.
    pub is_client_port: fn(&str) -> bool,
    /// Where a port listens, by its name and whether another component connects to it.
    pub bind: fn(&str, bool) -> Bind,
    /// How it runs without a container.
    pub package: Package,
}

/// How a program runs as the package of a distribution.
#[derive(Debug)]
pub struct Package {
    /// Its service in systemd.
    pub service: &'static str,
    /// Lines for the section `[Service]` of its drop-in.
    pub settings: &'static [(&'static str, &'static str)],
    /// Whether `stop-grace` replaces the package's own limit.
    pub sets_stop_timeout: bool,
    /// What systemd starts instead of the package's own command.
    pub start: Option<&'static str>,
    /// The command that checks its health.
    pub health: &'static str,
    /// The folder of the files that its configuration names.
    pub config_folder: Option<&'static str>,
    /// The folder of its data.
    pub data_folder: Option<&'static str>,
}

impl Program {
    /// See [`ProgramInfo::word`].
    pub const fn word(self) -> &'static str {
        self.info().word
    }

    /// Whether hacc knows nothing about the program but what the user says.
    pub const fn is_foreign(self) -> bool {
        matches!(self.info().role, Role::Foreign)
    }

    /// Whether it forwards connections.
    pub const fn is_proxy(self) -> bool {
        matches!(self.info().role, Role::Proxy)
    }

    /// Whether each member has its own volume with data, and the members need a majority to serve.
    pub const fn is_store(self) -> bool {
        matches!(self.info().role, Role::Store | Role::Registry)
    }

    /// The programs that are not [foreign](Self::is_foreign).
    pub fn builtin() -> impl Iterator<Item = Self> {
        Self::ALL.into_iter().filter(|program| !program.is_foreign())
    }

    /// The programs that forward connections.
    pub fn proxies() -> impl Iterator<Item = Self> {
        Self::ALL.into_iter().filter(|program| program.is_proxy())
    }
}
