//! The Erlang cookie of a broker: from a variable, an option of Erlang, or a file.

use super::broker::Broker;
use crate::adopt::rabbitmq::Parsed;
use crate::source::Span;

/// The variables of the official image, and of Bitnami's.
const VARIABLES: [&str; 2] = ["RABBITMQ_ERLANG_COOKIE", "RABBITMQ_ERL_COOKIE"];

/// Variables with options for Erlang.
const OPTIONS: [&str; 2] = ["RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", "RABBITMQ_SERVER_START_ARGS"];

/// An Erlang cookie.
#[derive(Clone, Copy)]
pub(super) struct Cookie<'f> {
    /// The cookie, or the variable that has it.
    pub text: &'f str,
    /// Whether only the running container knows it.
    pub is_open: bool,
    /// Where it is written.
    pub span: Span,
}

impl<'f> Broker<'f> {
    /// Its cookie. A variable of the container wins over one of the image, and both over the file.
    pub fn cookie(&self) -> Option<Cookie<'f>> {
        let variable = VARIABLES.iter().find_map(|name| self.variable(name)).map(|text| Cookie {
            text: text.known().unwrap_or(text.written()),
            is_open: text.is_unresolved(),
            span: text.span,
        });
        let option = || {
            let options = OPTIONS.iter().filter_map(|name| self.variable(name));
            options.into_iter().find_map(|text| {
                let mut words = text.known()?.split_whitespace().skip_while(|word| *word != "-setcookie");
                Some(Cookie { text: words.nth(1)?.trim_matches(['"', '\'']), is_open: false, span: text.span })
            })
        };
        let built_in = || {
            let value = self.built_in.iter().rfind(|pair| VARIABLES.contains(&&*pair.name.value))?.value.as_ref()?;
            // An argument of the build can replace a default.
            Some(Cookie { text: &value.text, is_open: !value.is_known || value.assumed, span: value.span })
        };
        let file = || {
            self.files.iter().find_map(|(file, _)| match file.tree.get()? {
                Parsed::Cookie(cookie) => Some(Cookie { text: cookie.secret(), is_open: false, span: cookie.span() }),
                _ => None,
            })
        };
        variable.or_else(option).or_else(built_in).or_else(file)
    }

    /// Whether nothing can give its container a cookie, so that Erlang makes a random one.
    pub fn has_random_cookie(&self) -> bool {
        let Some((_, service)) = self.service else { return false };
        let mut targets = service.volumes.iter().map(|mount| mount.target.known());
        let is_home = |target: &str| {
            target.contains("cookie")
                || matches!(target.trim_end_matches('/'), "/var" | "/var/lib" | "/var/lib/rabbitmq")
        };
        let mut names = service.environment.iter().map(|pair| pair.name.known());
        self.known.settings
            && self.cookie().is_none()
            && service.env_files.is_empty()
            && service.secrets.is_empty()
            && service.configs.is_empty()
            && !targets.any(|target| target.is_none_or(is_home))
            && !names.any(|name| name.is_none_or(|name| name.contains("COOKIE") || name.contains("ERL_")))
    }
}
