//! Unexpected effects of lines of RabbitMQ.

/// What a line does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RabbitmqEffect {}
