use std::ops::Deref;
use std::sync::Arc;

use crate::source::{Span, Spanned};
use crate::system::native::Native;

use super::{Application, Attach, Consul, Container, Haproxy, Nginx, Node, Rabbitmq, Ref};

/// What every component has, whatever program it runs.
#[derive(Clone, Debug)]
pub struct Component {
    /// Its name.
    pub name: Spanned<String>,
    /// The image; by default the official one of the release.
    pub image: Option<Spanned<String>>,
    /// The host of every node that names none; by default the only host of the topology. `None`: each node names its
    /// own.
    pub on: Option<Ref>,
    /// Files and connections that each container may have open.
    pub open_files: Option<Spanned<i64>>,
    /// How Docker runs each container.
    pub container: Container,
    /// Networks of every node.
    pub attach: Vec<Attach>,
    /// Its nodes.
    pub nodes: Vec<Node>,
    /// The native texts anywhere in it.
    pub natives: Vec<Arc<Native>>,
    /// The whole node.
    pub span: Span,
}

macro_rules! components {
    ($($declaration:ident)*) => {
        $(impl Deref for $declaration {
            type Target = Component;

            fn deref(&self) -> &Component {
                &self.component
            }
        })*
    };
}

components! { Rabbitmq Haproxy Nginx Consul Application }
