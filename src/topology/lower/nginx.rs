use crate::schema::RefKind;
use crate::source::Spanned;

use super::super::{Followed, Http, Nginx, Stream, Timeouts, Via};
use super::common::{member, publishes};
use super::servers::servers;
use super::{At, Lowering};
use crate::values::{Balance, Follow};

impl Lowering<'_> {
    pub(super) fn nginx(&mut self, at: At<'_>) -> Option<Nginx> {
        let nodes = at.list("node", member);
        let streams = at.list("stream", stream);
        let https = at.list("http", |site| Some(Http { tls: self.tls_of_port(site, at), ..http(site)? }));
        for http in &https {
            self.paths(http.path.as_ref(), true);
            let names = http.server_name.as_ref().filter(|names| !names.value.is_empty());
            self.not_blank(names, "`server-name=`", "write a host name, or leave it out");
            if let Some(tls) = &http.tls {
                self.tls_is_complete(tls, &tls.files, &format!("`{}`", http.name.value), true);
            }
        }
        let vips = at.list("vip", |at| self.vip(at));
        Some(Nginx {
            component: self.component(at, nodes)?,
            version: self.version(at)?,
            workers: at.prop("workers").integer(),
            connections: at.prop("connections").integer(),
            streams,
            https,
            vips,
            error_pages: self.error_pages(at),
        })
    }
}

fn stream(at: At<'_>) -> Option<Stream> {
    let timeouts = at.child("timeout").map_or_else(Timeouts::default, |at| Timeouts {
        connect: at.prop("connect").duration(),
        client: at.prop("client").duration(),
        ..Timeouts::default()
    });
    let (via, followed, balance) = (via(at), followed(at), balance(at));
    let (to, servers) = servers(at)?;
    Some(Stream {
        name: at.arg("name").name()?,
        port: at.prop("port").port()?,
        side: super::common::side(at),
        to,
        via,
        balance,
        servers,
        followed,
        accept_proxy: at.prop("accept-proxy").boolean(),
        send_proxy: at.prop("send-proxy").boolean(),
        timeouts,
        publish: publishes(at),
        span: at.span(),
    })
}

fn http(at: At<'_>) -> Option<Http> {
    let timeouts = at.child("timeout").map_or_else(Timeouts::default, |at| Timeouts {
        connect: at.prop("connect").duration(),
        client: at.prop("client").duration(),
        server: at.prop("server").duration(),
        ..Timeouts::default()
    });
    let (via, followed, balance) = (via(at), followed(at), balance(at));
    let (server_name, max_body) = (at.prop("server-name").text(), at.prop("max-body").size());
    let (to, servers) = servers(at)?;
    Some(Http {
        name: at.arg("name").name()?,
        port: at.prop("port").port()?,
        side: super::common::side(at),
        to,
        via,
        tls: None,
        server_name,
        path: at.prop("path").text(),
        max_body,
        balance,
        servers,
        followed,
        timeouts,
        publish: publishes(at),
        span: at.span(),
    })
}

fn balance(at: At<'_>) -> Option<Spanned<Balance>> {
    let all = [Balance::Leastconn, Balance::Roundrobin, Balance::Source, Balance::Random];
    at.prop("balance").choice(&all.map(|balance| (balance.word(), balance)))
}

pub(super) fn via(at: At<'_>) -> Option<Spanned<Via>> {
    let via = at.prop("via").reference(RefKind::Vip)?;
    Some(via.map(|name| if name == "nodes" { Via::Nodes } else { Via::Vip(name) }))
}

fn followed(at: At<'_>) -> Option<Followed> {
    let method = at.prop("follow").choice(&[Follow::Upsync, Follow::Dns].map(|method| (method.word(), method)));
    let (key, interval, wait) = (at.prop("key").text(), at.prop("interval").duration(), at.prop("wait").duration());
    Some(Followed { through: at.prop("through").reference(RefKind::Component)?, method, key, interval, wait })
}
