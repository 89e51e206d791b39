use crate::source::Spanned;
use crate::values::Recipe;

use super::{Component, Id};

/// What the containers of a component have besides what their program needs: files, volumes, limits, and how Docker
/// starts and checks them.
#[derive(Clone, Debug, Default)]
pub struct OwnClaim {
    /// From what the image is built.
    pub recipe: Option<Spanned<Recipe>>,
    /// The number of processors that a container may use, as Docker reads it.
    pub cpus: Option<Spanned<String>>,
    /// Files of the user.
    pub files: Vec<FilesClaim>,
    /// Volumes: the name, and the folder in the container.
    pub volumes: Vec<(Spanned<String>, Spanned<String>)>,
    /// Variables whose values hacc finds out.
    pub told: Vec<(Spanned<String>, Spanned<Told>)>,
    /// The components that start before it.
    pub after: Vec<Spanned<Id<Component>>>,
    /// The arguments for the entry point of the image.
    pub command: Vec<Spanned<String>>,
    /// How Docker checks a container.
    pub health: Option<HealthClaim>,
    /// How many members must run and reach each other.
    pub needs: Option<Spanned<i64>>,
    /// How they replace a failed writer.
    pub failover: Option<Spanned<Failover>>,
    /// The size of `/dev/shm`, in bytes.
    pub shm_size: Option<Spanned<u64>>,
    /// Commands around a change.
    pub hooks: Hooks,
    /// Ports at which not every member may get connections.
    pub roles: Vec<RoleClaim>,
}

impl OwnClaim {
    /// The number of [`needs`](Self::needs), written or not.
    #[must_use]
    pub fn needed(&self) -> usize {
        self.needs.and_then(|needs| usize::try_from(needs.value).ok()).unwrap_or(1)
    }
}

/// What a topology declares of the replication of a service.
#[derive(Clone, Copy, Debug)]
pub struct Failover {
    /// The usual milliseconds from the failure of the writer until another node accepts writes.
    pub typical: u64,
    /// The most milliseconds.
    pub worst: u64,
    /// Whether a confirmed write is on [enough](OwnClaim::needed) nodes, and on two at least.
    pub is_synchronous: bool,
}

/// Shell commands that run in each node of a service when a change recreates one of them.
#[derive(Clone, Debug, Default)]
pub struct Hooks {
    /// In the old containers, before all other steps.
    pub before: Option<Spanned<String>>,
    /// In the new containers, after all other steps.
    pub after: Option<Spanned<String>>,
}

/// Files of the user in a container.
#[derive(Clone, Debug)]
pub struct FilesClaim {
    /// A file or folder, relative to the topology.
    pub path: Spanned<String>,
    /// The folder in the container, without a slash at its end.
    pub at: Spanned<String>,
    /// Whether they hold secrets.
    pub private: bool,
}

/// What a variable tells a container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Told {
    /// The addresses of a port, which a forward of the container has.
    To {
        /// The port, as it is written.
        port: String,
        /// The VIP, or `nodes`; empty: not written.
        via: String,
        /// How each address is written.
        form: String,
    },
    /// A text with `{name}`, `{address}` and `{number}` of the container itself.
    Own(String),
}

/// Docker's check of a container.
#[derive(Clone, Debug)]
pub struct HealthClaim {
    /// The shell command that fails if it is not healthy.
    pub command: Spanned<String>,
    /// If there are any, the command is a program, which runs without a shell.
    pub arguments: Vec<Spanned<String>>,
    /// Milliseconds between two runs.
    pub every: u64,
    /// Milliseconds that one run may take.
    pub timeout: u64,
    /// Failures in a row until it is unhealthy.
    pub fall: i64,
    /// Milliseconds after the start in which failures do not count.
    pub grace: u64,
}

/// A port at which a balancer has to ask each member before it sends connections there.
#[derive(Clone, Debug)]
pub struct RoleClaim {
    /// The port's name.
    pub port: Spanned<String>,
    /// Whether only one member may get connections.
    pub single: bool,
    /// Whether a check tells which members may.
    pub checked: bool,
}
