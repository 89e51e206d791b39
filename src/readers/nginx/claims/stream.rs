//! `stream`: TCP services.

use super::config::Config;
use super::pass::Pass;
use super::ports::{Ports, Shared};
use super::scope::Scope;
use super::upstream::upstreams;
use crate::readers::claims::Builder;
use crate::readers::nginx::Directive;
use crate::system::{Id, Unit};
use crate::values::Mode;

impl<'f> Builder<'f> {
    /// The TCP services of a `stream` block with these directives.
    pub(super) fn stream(&mut self, unit: Id<Unit>, config: &Config<'f>, block: &[Directive<'f>], ports: &mut Ports) {
        let scope = Scope::default().inside(block);
        let upstreams = upstreams(config, block);
        for upstream in block.iter().filter(|directive| directive.is("upstream")) {
            self.lookups_of(unit, &config.children(*upstream), None);
        }
        for server in block.iter().filter(|directive| directive.is("server")) {
            let children = config.children(*server);
            let named = children.iter().any(|directive| directive.is("server_name"));
            let shared = if named { Shared::Named } else { Shared::Own(server.span()) };
            let listens = self.nginx_ports(unit, *server, &children, shared, ports);
            let scope = scope.inside(&children);
            let Some(directive) = super::last(&children, "proxy_pass") else { continue };
            for port in listens {
                let pass = Pass { unit, port, directive, scope, mode: Mode::Tcp, server_name: None };
                self.pass(&pass, &upstreams);
            }
        }
    }
}
