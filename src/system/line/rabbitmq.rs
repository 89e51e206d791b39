//! Unexpected effects of lines of RabbitMQ.

/// What a line does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RabbitmqEffect {
    /// A script waits for this number of brokers.
    AwaitsNodes(i64),
    /// The broker cannot use the file with its cookie.
    CookieFile(CookieFault),
    /// A setting names this file, which the container does not have.
    FileMissing(String),
    /// A script does not make the broker a running member.
    JoinFails(JoinFault),
    /// Other brokers list this one, which has no list itself.
    NoList,
    /// No setting or script joins the broker to another one.
    NotJoined,
    /// No list of members has the broker.
    NotListed,
    /// Each new container has another node name. The other place mounts its data.
    RandomNodeName,
}

/// Why a broker cannot use the file with its cookie.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CookieFault {
    /// It gets a mode with rights for the group or for others.
    Shared,
    /// It is copied into the image with the mode that it has on the host.
    ModeOfCheckout,
    /// The entry point cannot change its owner.
    ReadOnly,
}

/// What a script lacks around `join_cluster`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JoinFault {
    /// `stop_app` before it.
    NotStopped,
    /// `start_app` after it.
    NotStarted,
}
