use super::word::Word;
use crate::source::Spanned;

/// Where a directive connects to or listens, split into its parts: `http://app:8080/api`, `10.0.0.1:5672`, `[::1]:80`, `unix:/run/a.sock`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Address<'a> {
    /// `http`, `https`, `grpc`, … before `://`.
    pub scheme: Option<Spanned<&'a str>>,
    /// A name, an IPv4 address, an IPv6 address without brackets, `*`, or a variable such as `$upstream`.
    pub host: Option<Spanned<&'a str>>,
    /// As written: a number, a range such as `8000-8010` (`listen` only), or a variable.
    pub port: Option<Spanned<&'a str>>,
    /// The path of a Unix socket.
    pub socket: Option<Spanned<&'a str>>,
    /// From the first `/` or `?` after host and port on. With `proxy_pass`, it replaces the path of the location.
    pub path: Option<Spanned<&'a str>>,
}

impl Address<'_> {
    /// The port as a number: the written one, or else the usual one of the scheme. `None` for a variable, a range or a socket.
    ///
    /// Without a scheme the module decides: `listen` and `server` of `http` use 80, `server` of `stream` needs a port.
    #[must_use]
    pub fn port_number(&self) -> Option<u16> {
        match (self.port, self.scheme) {
            (Some(port), _) => port.value.parse().ok(),
            (None, _) if self.host.is_none() => None,
            (None, Some(scheme)) if scheme.value.eq_ignore_ascii_case("https") => Some(443),
            (None, Some(scheme)) if scheme.value.eq_ignore_ascii_case("http") => Some(80),
            _ => None,
        }
    }
}

impl<'a> Word<'a> {
    /// This word as the address of `proxy_pass`, `grpc_pass`, `fastcgi_pass` or of a `server` in an `upstream`.
    #[must_use]
    pub fn address(self) -> Address<'a> {
        let text = self.content();
        let part =
            |start: usize, end: usize| Spanned::new(&text[start..end], self.inner(self.content_start(), start, end));
        let mut address = Address::default();
        let mut start = 0;
        if let Some(len) = text.find("://") {
            address.scheme = Some(part(0, len));
            start = len + 3;
        }
        if text[start..].starts_with("unix:") {
            start += 5;
            // `http://unix:/run/app.sock:/path`
            let end = text[start..].find(':').map_or(text.len(), |len| start + len);
            address.socket = Some(part(start, end));
            address.path = (end + 1 < text.len()).then(|| part(end + 1, text.len()));
            return address;
        }
        let end = text[start..].find(['/', '?']).map_or(text.len(), |len| start + len);
        address.path = (end < text.len()).then(|| part(end, text.len()));
        let server = &text[start..end];
        let (host, port) = match server.find(']') {
            Some(close) if server.starts_with('[') => {
                (start + 1..start + close, server[close..].find(':').map(|at| close + at))
            }
            _ => {
                let colon = server.rfind(':');
                (start..start + colon.unwrap_or(server.len()), colon)
            }
        };
        address.host = (!host.is_empty()).then(|| part(host.start, host.end));
        address.port = port.filter(|at| at + 1 < server.len()).map(|at| part(start + at + 1, end));
        address
    }

    /// This word as the first argument of `listen`, where a number alone is a port.
    #[must_use]
    pub fn listen_address(self) -> Address<'a> {
        let address = self.address();
        match address.host {
            Some(host)
                if address.port.is_none() && host.value.bytes().all(|byte| byte.is_ascii_digit() || byte == b'-') =>
            {
                Address { host: None, port: Some(host), ..address }
            }
            _ => address,
        }
    }
}
