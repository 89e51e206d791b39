//! Shovels and upstreams: what connects one cluster of brokers to another.

use crate::diagnostic::Diagnostic;
use crate::schema::{self, RefKind};
use crate::source::Spanned;

use super::super::{Far, Shovel, Upstream};
use super::at::Field;
use super::{At, Lowering, nginx, servers};

impl Lowering<'_> {
    pub(super) fn shovel(&mut self, at: At<'_>) -> Option<Shovel> {
        let (to, from) = (at.prop("to"), at.prop("from"));
        if to.is_written() == from.is_written() && self.is_sound(at.span()) {
            let both = to.is_written();
            let message = if both { "a shovel moves messages in one direction" } else { "a shovel leads nowhere" };
            let found = Diagnostic::new("shovel-direction", message);
            self.found.push(if both {
                found.label(from.span(), "from there").label(to.span(), "to there").help("keep to= or from=")
            } else {
                found
                    .label(at.arg("name").span(), "to= or from= is missing")
                    .help("write to=\"component/port\" to move messages there, or from= to get them from there")
            });
            return None;
        }
        let inward = from.is_written();
        let (far, other_queue) = (self.far(at, if inward { from } else { to }), at.prop("other-queue").text());
        self.not_blank(other_queue.as_ref(), "`other-queue=`", "write the name of the queue, or leave it out");
        let (name, queue) = (at.arg("name").name(), at.prop("queue").text());
        Some(Shovel { name: name?, queue: queue?, other_queue, inward, far: far?, span: at.span() })
    }

    pub(super) fn upstream(&mut self, at: At<'_>) -> Option<Upstream> {
        let (far, max_hops) = (self.far(at, at.prop("from")), at.prop("max-hops").integer());
        self.within("rabbitmq/vhost/upstream", "max-hops", max_hops);
        Some(Upstream { name: at.arg("name").name()?, max_hops, far: far?, span: at.span() })
    }

    /// The other end, which `end` names.
    fn far(&mut self, at: At<'_>, end: Field<'_>) -> Option<Far> {
        let (user, password) = (at.prop("user").text(), at.prop("password").reference(RefKind::Secret));
        let via = nginx::via(at);
        let (tls, vhost) = (at.prop("tls").boolean(), at.prop("vhost").text());
        let (prefetch, reconnect) = (at.prop("prefetch").integer(), at.prop("reconnect").duration());
        self.not_blank(user.as_ref(), "`user=`", "write the name of a user of the other cluster");
        self.not_blank(vhost.as_ref(), "`vhost=`", "write the name of the vhost, such as \"/\", or leave it out");
        self.within("rabbitmq/vhost/shovel", "prefetch", prefetch);
        self.within("rabbitmq/vhost/shovel", "reconnect", reconnect);
        let (to, server) = servers::service(end)?;
        let login = at.prop("user").is_written() && at.prop("password").is_written();
        if self.is_sound(at.span()) {
            let part = at.prop(if at.prop("user").is_written() { "user" } else { "password" });
            if part.is_written() && !login {
                self.found.push(
                    Diagnostic::new("link-login", "a login needs user= and password=")
                        .label(part.span(), "one part of the login")
                        .help("write both; or leave both out for a cluster of this topology: hacc then creates a user"),
                );
            } else if !login && to.is_none() {
                self.found.push(
                    Diagnostic::new("link-login", "a cluster that runs elsewhere needs a login")
                        .label(end.span(), "hacc cannot create a user there")
                        .help("write user=\"NAME\" password=\"SECRET\", where SECRET is the name of a declared secret"),
                );
            }
            if let (Some(tls), Some(to)) = (&tls, &to) {
                self.found.push(
                    Diagnostic::new("link-tls", "tls= is only for a cluster that runs elsewhere")
                        .label(tls.span, "has no effect here")
                        .label(to.span, "this port decides")
                        .help("remove it; write port `amqps` of the other cluster for an encrypted connection"),
                );
            }
        }
        let (servers, server_name) = (server.into_iter().collect(), self.server_name(at));
        Some(Far { to, via, servers, vhost, user, password, tls, server_name, prefetch, reconnect })
    }

    /// Reports a number that its program cannot use.
    pub(super) fn within<T: Copy + Into<i128>>(&mut self, path: &str, property: &str, written: Option<Spanned<T>>) {
        let range = schema::range(path, property);
        if let Some(written) = written.filter(|written| !range.contains(written.value)) {
            self.found.push(
                Diagnostic::new("out-of-range", format!("`{property}=` is out of range"))
                    .label(written.span, range.to_string())
                    .help("write a value in this range, or leave it out"),
            );
        }
    }
}
