use crate::diagnostic::Diagnostic;
use crate::schema::RefKind;
use crate::schema::value::Scalar;
use crate::source::Spanned;

use super::super::{Check, Haproxy, Listen, Role, Stats, Step};
use super::common::{member, publishes, timeouts};
use super::servers::servers;
use super::{At, Lowering, tls};
use crate::values::{CheckKind, CheckPort, Mode};

impl Lowering<'_> {
    /// Checks `path=` of a port.
    pub(super) fn paths(&mut self, paths: Option<&Spanned<String>>, is_http: bool) {
        let Some(paths) = paths else { return };
        // nginx compares the decoded path, HAProxy the encoded one.
        let fits = |c: char| c.is_ascii_alphanumeric() || "/-._~:@+,=".contains(c);
        let is_prefix = |path: &str| path.starts_with('/') && path.chars().all(fits);
        let (message, help) = if !is_http {
            ("HAProxy cannot route by path in mode `tcp`", "write mode=\"http\", or remove path=")
        } else if paths.value.trim().is_empty() || !paths.value.split_ascii_whitespace().all(is_prefix) {
            (
                "a prefix begins with `/`, and has only letters, digits and `/-._~:@+,=`",
                "write path=\"/api/ /v2/\"; patterns need `native`",
            )
        } else {
            return;
        };
        self.found
            .push(Diagnostic::new("invalid-path", message).label(paths.span, "no request would match").help(help));
    }

    pub(super) fn haproxy(&mut self, at: At<'_>) -> Option<Haproxy> {
        let vips = at.list("vip", |at| self.vip(at));
        let nodes = at.list("node", member);
        let declared = Haproxy {
            component: self.component(at, nodes)?,
            version: self.version(at)?,
            maxconn: at.prop("maxconn").integer(),
            drain: at.prop("drain").duration(),
            listens: at.list("listen", |listen| self.listen(listen, at)),
            stats: at.child("stats").and_then(stats),
            vips,
            timeouts: timeouts(at),
            error_pages: self.error_pages(at),
        };
        self.logins(&declared);
        Some(declared)
    }

    fn listen(&mut self, at: At<'_>, proxy: At<'_>) -> Option<Listen> {
        let tls = self.tls_of_port(at, proxy);
        let send_tls = at.child("send-tls").map(|at| tls::send_tls(at, self.server_name(at)));
        let listen = Listen { tls, send_tls, ..listen(at)? };
        self.paths(listen.path.as_ref(), listen.mode.as_ref().is_some_and(|mode| mode.value == Mode::Http));
        let name = format!("`{}`", listen.name.value);
        for (tls, ends) in [(&listen.tls, true), (&listen.send_tls, false)] {
            if let Some(tls) = tls {
                self.tls_is_complete(tls, &tls.files, &name, ends);
            }
        }
        Some(listen)
    }

    /// A user and a password belong together.
    fn logins(&mut self, declared: &Haproxy) {
        let checks = declared.listens.iter().filter_map(|listen| listen.check.as_ref());
        let checks = checks.map(|check| ("a check", &check.role.user, &check.role.password, check.span));
        let stats = declared.stats.iter().map(|of| ("the statistics page", &of.user, &of.password, Some(of.span)));
        for (what, user, password, span) in checks.chain(stats) {
            let (one, lacking) = match (user, password) {
                (Some(user), None) => (user.span, "password="),
                (None, Some(password)) => (password.span, "user="),
                _ => continue,
            };
            if span.is_some_and(|span| self.is_sound(span)) {
                self.found.push(
                    Diagnostic::new("check-login", format!("the login of {what} lacks `{lacking}`"))
                        .label(one, "one part of the login")
                        .help("write user=\"NAME\" password=\"SECRET\", where SECRET is the name of a declared secret"),
                );
            }
        }
    }
}

fn listen(at: At<'_>) -> Option<Listen> {
    let (balance, check) = (at.prop("balance").text(), at.child("check").map(check));
    let mode = at.prop("mode").choice(&[Mode::Tcp, Mode::Http].map(|mode| (mode.word(), mode)));
    let (to, servers) = servers(at)?;
    Some(Listen {
        name: at.arg("name").name()?,
        port: at.prop("port").port()?,
        side: super::common::side(at),
        to,
        balance,
        mode,
        server_name: at.prop("server-name").host_names(),
        path: at.prop("path").text(),
        maxconn: at.prop("maxconn").integer(),
        accept_proxy: at.prop("accept-proxy").boolean(),
        send_proxy: at.prop("send-proxy").boolean(),
        tls: None,
        send_tls: None,
        servers,
        check,
        timeouts: timeouts(at),
        publish: publishes(at),
        span: at.span(),
    })
}

pub(super) fn check(at: At<'_>) -> Check {
    Check {
        every: at.prop("every").duration(),
        fast: at.prop("fast").duration(),
        down: at.prop("down").duration(),
        rise: at.prop("rise").integer(),
        fall: at.prop("fall").integer(),
        timeout: at.prop("timeout").duration(),
        role: role(at),
        span: Some(at.span()),
    }
}

/// What a check asks.
fn role(at: At<'_>) -> Role {
    let kinds = [("member", CheckKind::Member), ("tcp", CheckKind::Tcp), ("http", CheckKind::Http)];
    let port = |port: Spanned<Scalar<'_>>| {
        let value = match port.value {
            Scalar::Text(name) => CheckPort::Name(name.to_owned()),
            Scalar::Integer(number) => CheckPort::Number(number),
            Scalar::Bool(yes) => CheckPort::Name(yes.to_string()),
        };
        Spanned::new(value, port.span)
    };
    let send = |at: At<'_>| {
        let secret = at.prop("secret").reference(RefKind::Secret);
        Some(Step::Send(at.arg("text").text()?, secret))
    };
    let expect = |at: At<'_>| {
        let regex = at.prop("regex").boolean().is_some_and(|regex| regex.value);
        Some(Step::Expect(at.arg("text").text()?, regex))
    };
    let mut steps: Vec<(u32, Step)> = at.children("send").filter_map(|at| Some((at.span().start, send(at)?))).collect();
    steps.extend(at.children("expect").filter_map(|at| Some((at.span().start, expect(at)?))));
    steps.sort_by_key(|(start, _)| *start);
    Role {
        kind: at.prop("kind").choice(&kinds),
        port: at.prop("port").setting().map(port),
        method: at.prop("method").choice(&[("GET", "GET"), ("HEAD", "HEAD"), ("OPTIONS", "OPTIONS")]),
        path: at.prop("path").uri_path(),
        status: at.prop("status").integer(),
        host: at.prop("host").http_host(),
        user: at.prop("user").text(),
        password: at.prop("password").reference(RefKind::Secret),
        steps: steps.into_iter().map(|(_, step)| step).collect(),
    }
}

fn stats(at: At<'_>) -> Option<Stats> {
    let path = at.prop("path").uri_path();
    Some(Stats {
        port: at.prop("port").port()?,
        path,
        user: at.prop("user").text(),
        password: at.prop("password").reference(RefKind::Secret),
        span: at.span(),
    })
}
