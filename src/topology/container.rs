use crate::source::{Span, Spanned};
use crate::system::{Needed, VariableChange};
use crate::values::{Recipe, Restart};

use super::{Ref, Via};

/// How Docker runs the containers of a component, and what they have besides what their program needs.
#[derive(Clone, Debug, Default)]
pub struct Container {
    /// When Docker restarts a container that ended.
    pub restart: Option<Spanned<Restart>>,
    /// Milliseconds that a container gets to stop before Docker kills it.
    pub stop_grace: Option<Spanned<u64>>,
    /// Whether its ports for clients listen on every address of the host.
    pub listens_on_all: Option<Spanned<bool>>,
    /// Its log.
    pub log: Option<Log>,
    /// Its memory limit in bytes.
    pub memory: Option<Spanned<u64>>,
    /// The number of processors that it may use, as Docker reads it.
    pub cpus: Option<Spanned<String>>,
    /// From what its image is built.
    pub recipe: Option<Spanned<Recipe>>,
    /// Variables of its environment, then those of `configure`.
    pub env: Vec<Variable>,
    /// Files of the user.
    pub files: Vec<Files>,
    /// Volumes for data.
    pub volumes: Vec<Volume>,
    /// The components that start before it.
    pub after: Vec<Ref>,
}

/// `log size=… files=…`: what Docker keeps of a container's output.
#[derive(Clone, Debug)]
pub struct Log {
    /// Bytes of one file.
    pub size: Option<Spanned<u64>>,
    /// How many files.
    pub files: Option<Spanned<i64>>,
    /// The whole node.
    pub span: Span,
}

/// `env NAME …`.
#[derive(Clone, Debug)]
pub struct Variable {
    /// The variable.
    pub name: Spanned<String>,
    /// Its value.
    pub value: VariableValue,
    /// What stands between two addresses; by default a comma.
    pub separator: Option<Spanned<String>>,
    /// When the program needs the server that it names.
    pub needed: Needed,
    /// Services only: how a new value reaches the nodes.
    pub change: Option<Spanned<VariableChange>>,
    /// Services only: its values in their order, of which neighbours work together.
    pub stages: Option<Spanned<String>>,
}

/// Where the value of a variable comes from.
#[derive(Clone, Debug)]
pub enum VariableValue {
    /// It is written in the topology.
    Text(Spanned<String>),
    /// It is this secret.
    Secret(Ref),
    /// The addresses of this port of a component, through a VIP or not, each written like this text.
    To(Ref, Option<Spanned<Via>>, Option<Spanned<String>>),
    /// A text with facts about the container itself.
    Own(Spanned<String>),
}

/// `files PATH at=…`: files of the user.
#[derive(Clone, Debug)]
pub struct Files {
    /// A file or folder, relative to the topology.
    pub path: Spanned<String>,
    /// The folder in the container; by default `/etc/hacc`.
    pub at: Option<Spanned<String>>,
    /// Whether they hold secrets.
    pub private: Option<Spanned<bool>>,
}

/// `volume NAME at=…`.
#[derive(Clone, Debug)]
pub struct Volume {
    /// Its name, without those of the topology and the node.
    pub name: Spanned<String>,
    /// The folder in the container.
    pub at: Spanned<String>,
}
