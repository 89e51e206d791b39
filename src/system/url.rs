//! The parts of a URL for a database, as `as=` has it: with `{address}` and `${secret:NAME}` in it.

use super::{PortProtocol, Told};

/// The schemes of each protocol, and its usual port.
const SCHEMES: [(PortProtocol, &[&str], i64); 4] = [
    (PortProtocol::Postgresql, &["postgres", "postgresql", "postgis"], 5432),
    (PortProtocol::Mysql, &["mysql", "mysql2", "mariadb"], 3306),
    (PortProtocol::Redis, &["redis", "rediss"], 6379),
    (PortProtocol::Mongodb, &["mongodb"], 27017),
];

/// A URL for a database.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientUrl<'a> {
    /// What its scheme speaks.
    pub protocol: PortProtocol,
    /// The user; empty if it has none.
    pub user: &'a str,
    /// The name of the secret that is its whole password.
    pub secret: Option<&'a str>,
    /// The port, unless hacc fills it in.
    pub port: Option<i64>,
    /// Its path, without the slash.
    pub database: &'a str,
    /// The names and values after the `?`.
    pub options: Vec<(&'a str, &'a str)>,
}

impl<'a> ClientUrl<'a> {
    /// `None`: it has another scheme, or none.
    #[must_use]
    pub fn parse(form: &'a str) -> Option<Self> {
        let (scheme, rest) = form.split_once("://")?;
        // As in `jdbc:postgresql` and `mysql+pymysql`.
        let scheme = scheme.trim_start_matches("jdbc:").split('+').next()?.to_ascii_lowercase();
        let (protocol, _, usual) = SCHEMES.iter().find(|(_, schemes, _)| schemes.contains(&scheme.as_str()))?;
        let (rest, query) = rest.split_once('?').unwrap_or((rest, ""));
        let (authority, database) = rest.split_once('/').unwrap_or((rest, ""));
        let (login, hosts) = authority.rsplit_once('@').unwrap_or(("", authority));
        let (user, password) = login.split_once(':').filter(|_| !login.starts_with('$')).unwrap_or((login, ""));
        let secret = password
            .strip_prefix(Told::SECRET)
            .and_then(|name| name.strip_suffix('}'))
            .filter(|name| !name.contains('}'));
        let options = query.split('&').filter(|option| !option.is_empty());
        let options: Vec<_> = options.map(|option| option.split_once('=').unwrap_or((option, ""))).collect();
        let port = match hosts.strip_prefix("{address}") {
            Some("") => options.iter().all(|(name, _)| *name != "port").then_some(*usual),
            rest => rest.and_then(|rest| rest.strip_prefix(':')?.parse().ok()),
        };
        Some(Self { protocol: *protocol, user, secret, port, database, options })
    }
}

#[cfg(test)]
mod tests {
    use super::{ClientUrl, PortProtocol};

    #[test]
    fn the_parts_of_a_form_are_found() {
        let url =
            ClientUrl::parse("postgresql+psycopg://app:${secret:db}@{address}:5433/shop?sslmode=require&x").unwrap();
        let options = vec![("sslmode", "require"), ("x", "")];
        let (protocol, port) = (PortProtocol::Postgresql, Some(5433));
        assert_eq!(url, ClientUrl { protocol, user: "app", secret: Some("db"), port, database: "shop", options });
        let port = |form| ClientUrl::parse(form).unwrap().port;
        assert_eq!(port("redis://:${secret:a}@{address}/0"), Some(6379));
        for form in ["jdbc:mysql://{address}:{port}/a", "mongodb://{addresses}", "postgres://{address}/a?port={port}"] {
            assert_eq!(port(form), None, "{form}");
        }
        assert_eq!(ClientUrl::parse("amqp://{address}"), None);
    }
}
