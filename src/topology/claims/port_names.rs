//! What an unknown port name probably means. A name that asks for TLS never leads to a port in plain text.

use crate::suggest::closest;

use super::broker_ports::encrypted;

/// What was probably meant.
pub(super) enum Meant<'a> {
    /// An existing port.
    Port(&'a str),
    /// A service over TLS that has no port yet: its name, and that of the service in plain text.
    Encrypted(&'static str, &'static str),
    /// Unclear.
    Unknown,
}

/// What `wanted` probably means where the ports are `ports`. Of names that are equally near, one with TLS wins.
pub(super) fn meant<'a>(wanted: &str, ports: &[&'a str]) -> Meant<'a> {
    let wanted = wanted.to_ascii_lowercase();
    // `amqp-ssl`, `mqtt_tls`, `https`: other names for ports with TLS.
    let plain = ["tls", "ssl"].iter().find_map(|end| {
        let rest = wanted.strip_suffix(end)?;
        Some(rest.trim_end_matches(['-', '_', '+', '.', '/']))
    });
    let plain = match wanted.as_str() {
        "https" => Some("management"),
        // Without the name of a service: AMQP.
        "tls" | "ssl" | "5671" => Some("amqp"),
        line if line.starts_with("listeners.ssl") => Some("amqp"),
        // As with `amqps`.
        other => plain.or_else(|| other.strip_suffix('s').filter(|of| encrypted().any(|(_, plain)| plain == *of))),
    };
    let service = plain.and_then(|plain| closest(plain, encrypted().map(|(_, service)| service)));
    let tls = match service {
        Some(service) => encrypted().find(|(_, of)| *of == service).map(|(tls, _)| tls),
        None => closest(&wanted, encrypted().map(|(tls, _)| tls).chain(ports.iter().copied()))
            .and_then(|near| encrypted().find(|(tls, _)| *tls == near).map(|(tls, _)| tls)),
    };
    if let Some(tls) = tls {
        let service = encrypted().find(|(of, _)| *of == tls).map_or("", |(_, service)| service);
        return ports
            .iter()
            .find(|port| **port == tls)
            .map_or(Meant::Encrypted(tls, service), |port| Meant::Port(port));
    }
    // For another name that asks for TLS, the report lists the ports.
    let near = if plain.is_some() { None } else { closest(&wanted, ports.iter().copied()) };
    near.map_or(Meant::Unknown, Meant::Port)
}

/// How a broker of `component` gets the port `tls`.
pub(super) fn opens(tls: &str, component: &str) -> String {
    format!(
        "write tls {{ certificate file=\"…\"; key file=\"…\"; }} in `{component}`: its brokers then open port `{tls}`"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    const PORTS: [&str; 7] = ["amqp", "management", "prometheus", "health", "epmd", "stream", "mqtt"];

    fn said(wanted: &str, ports: &[&str]) -> String {
        match meant(wanted, ports) {
            Meant::Port(port) => port.to_owned(),
            Meant::Encrypted(tls, service) => format!("{tls} for {service}"),
            Meant::Unknown => String::new(),
        }
    }

    #[test]
    fn a_name_for_tls_never_leads_to_plain_text() {
        for (wanted, meant) in [
            ("amqps", "amqps for amqp"),
            ("managements", "management-tls for management"),
            ("web-mqtts", "web-mqtt-tls for web-mqtt"),
            ("AMQPS", "amqps for amqp"),
            ("amqsp", "amqps for amqp"),
            ("ampqs", "amqps for amqp"),
            ("amqpss", "amqps for amqp"),
            ("amqp-ssl", "amqps for amqp"),
            ("amqp/ssl", "amqps for amqp"),
            ("amqp_tls", "amqps for amqp"),
            ("mqtts", "mqtts for mqtt"),
            ("stream-tls", "stream-tls for stream"),
            ("streams", "stream-tls for stream"),
            ("stream-ssl", "stream-tls for stream"),
            ("management-tls", "management-tls for management"),
            ("https", "management-tls for management"),
            ("tls", "amqps for amqp"),
            ("ssl", "amqps for amqp"),
            ("5671", "amqps for amqp"),
            ("listeners.ssl.default", "amqps for amqp"),
            ("foreign-tls", ""),
        ] {
            assert_eq!(said(wanted, &PORTS), meant, "{wanted}");
        }
        assert_eq!(said("amqsp", &["amqp", "amqps"]), "amqps");
        assert_eq!(said("amqp-ssl", &["amqp", "amqps"]), "amqps");
    }

    #[test]
    fn other_names_are_found_as_before() {
        for (wanted, meant) in [("ampq", "amqp"), ("amq", "amqp"), ("managment", "management"), ("strem", "stream")] {
            assert_eq!(said(wanted, &PORTS), meant, "{wanted}");
        }
        assert_eq!(said("order", &["orders"]), "orders");
    }
}
