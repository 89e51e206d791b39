//! How the other services of a project log in to brokers: addresses such as `amqp://app:secret@mq1/shop`, and variables such as
//! `RABBITMQ_HOST`, `RABBITMQ_USER` and `RABBITMQ_PASSWORD`.

use rustc_hash::{FxHashMap, FxHashSet};

use super::Builder;
use super::cluster::Brokers;
use crate::adopt::compose::{PLACEHOLDER, Pair, Service, Text};
use crate::adopt::machines::Member;
use crate::source::Span;
use crate::system::{Component, Fact, Id, LoginClaim, Origin, Program, Value};

/// The ends of variables with a host name, and those beside them with the user, the password and the virtual host.
const HOSTS: [&str; 3] = ["HOST", "HOSTNAME", "SERVER"];
const USERS: [&str; 4] = ["USER", "USERNAME", "LOGIN", "DEFAULT_USER"];
const PASSWORDS: [&str; 4] = ["PASSWORD", "PASS", "PWD", "DEFAULT_PASS"];
const VHOSTS: [&str; 4] = ["VHOST", "VIRTUAL_HOST", "VIRTUALHOST", "DEFAULT_VHOST"];

/// The parts of an address of AMQP, as they are written.
struct Address<'a> {
    user: Option<&'a str>,
    password: Option<&'a str>,
    host: &'a str,
    vhost: Option<&'a str>,
}

impl<'f> Builder<'f> {
    /// The logins of services beside brokers.
    pub(super) fn logins(&mut self, brokers: &Brokers<'f>) {
        let mut hosts: FxHashMap<(usize, &str), Id<Component>> = FxHashMap::default();
        for broker in &brokers.all {
            let component = self.system.units[self.units[broker.member]].component;
            for alias in broker.aliases() {
                hosts.extend(broker.service.map(|(project, _)| ((project, alias), component)));
            }
        }
        let is_broker = |member: &&Member| member.program == Program::Rabbitmq;
        let own: FxHashSet<(usize, usize)> =
            self.machines.members.iter().filter(is_broker).filter_map(|member| member.service).collect();
        let projects = self.folder.projects.iter().enumerate();
        let services = projects.flat_map(|(project, of)| {
            of.model.services.iter().enumerate().map(move |(number, service)| (project, number, service))
        });
        for (project, number, service) in services {
            if own.contains(&(project, number)) {
                continue;
            }
            let meant = |host: &str| hosts.get(&(project, host)).copied();
            for pair in &service.environment {
                let Some(text) = &pair.value else { continue };
                if let Some((id, address)) = address(text.masked()).and_then(|found| Some((meant(found.host)?, found)))
                {
                    let user = part(address.user, text.span);
                    let password = match address.password {
                        Some(password) if !password.contains(PLACEHOLDER) => {
                            self.password_of(&decoded(password), within(text, password), address.user)
                        }
                        other => part(other, text.span),
                    };
                    let vhost = part(address.vhost.filter(|vhost| !vhost.is_empty()), text.span);
                    self.login(id, service, user, password, vhost);
                } else if let (Some(before), Some(id)) = (stem(pair, &HOSTS), text.known().and_then(meant)) {
                    let beside = |ends: &[&str]| {
                        let mut pairs = service.environment.iter();
                        pairs.find(|other| stem(other, ends) == Some(before))?.value.as_ref()
                    };
                    let said = |text: Option<&Text>| {
                        text.map_or_else(Fact::absent, |text| part(Some(text.masked()), text.span))
                    };
                    let password = match beside(&PASSWORDS) {
                        Some(text) if text.known().is_some() => {
                            let user = beside(&USERS).map(Text::masked);
                            self.password_of(text.masked(), text.span, user)
                        }
                        other => said(other),
                    };
                    self.login(id, service, said(beside(&USERS)), password, said(beside(&VHOSTS)));
                }
            }
        }
    }

    fn login(
        &mut self,
        cluster: Id<Component>,
        service: &Service,
        user: Fact<String>,
        password: Fact<String>,
        vhost: Fact<String>,
    ) {
        let by = service.name.written().to_owned();
        self.system.logins.push(LoginClaim { cluster, by, user, password, vhost });
    }
}

/// Where a password is in an address; the whole address if that is not clear.
fn within(address: &Text, password: &str) -> Span {
    let written = address.written();
    let quotes = (address.span.len() as usize).checked_sub(written.len()).filter(|more| matches!(more, 0 | 2));
    let start = written
        .find(&format!(":{password}@"))
        .zip(quotes)
        .and_then(|(at, quotes)| u32::try_from(at + 1 + quotes / 2).ok().map(|skip| address.span.start + skip));
    let length = u32::try_from(password.len()).unwrap_or_default();
    start.map_or(address.span, |start| Span::new(start, start + length))
}

/// The name of a variable without its end: `RABBITMQ_` of `RABBITMQ_HOST`.
fn stem<'p>(pair: &'p Pair, ends: &[&str]) -> Option<&'p str> {
    let name = pair.name.known()?;
    ends.iter().filter_map(|end| name.strip_suffix(end)).find(|before| before.is_empty() || before.ends_with('_'))
}

/// A part of an address; absent if it is not there.
fn part(text: Option<&str>, span: Span) -> Fact<String> {
    match text {
        None => Fact::absent(),
        Some(text) if text.contains(PLACEHOLDER) => {
            Fact { value: Value::unresolved(text), origin: Origin::Written(span) }
        }
        Some(text) => Fact::written(decoded(text), span),
    }
}

fn address(text: &str) -> Option<Address<'_>> {
    let rest = text.strip_prefix("amqp://").or_else(|| text.strip_prefix("amqps://"))?;
    let rest = rest.split(['?', '#', ',', ' ']).next().unwrap_or(rest);
    let (authority, vhost) = rest.split_once('/').map_or((rest, None), |(authority, path)| (authority, Some(path)));
    let (login, place) = authority.rsplit_once('@').map_or((None, authority), |(login, place)| (Some(login), place));
    let (user, password) = match login.map(|login| login.split_once(':').map_or((login, None), |(a, b)| (a, Some(b)))) {
        Some((user, password)) => (Some(user), password),
        None => (None, None),
    };
    let host = place.split(':').next().unwrap_or(place);
    // `//` at the end means `/` for some libraries, and nothing for others.
    Some(Address { user, password, host, vhost: vhost.filter(|vhost| !vhost.starts_with('/')) })
}

/// A text without the `%2F` of addresses.
fn decoded(text: &str) -> String {
    let mut bytes = Vec::with_capacity(text.len());
    let mut rest = text.as_bytes();
    while let Some((first, after)) = rest.split_first() {
        let code = if *first == b'%' { after.get(..2).and_then(|code| std::str::from_utf8(code).ok()) } else { None };
        let byte = code.and_then(|code| u8::from_str_radix(code, 16).ok());
        bytes.push(byte.unwrap_or(*first));
        rest = if byte.is_some() { &after[2..] } else { after };
    }
    String::from_utf8(bytes).unwrap_or_else(|_| text.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_of_addresses() {
        let parts = |text| {
            let address = address(text)?;
            Some((address.user, address.password, address.host, address.vhost))
        };
        assert_eq!(parts("amqp://app:p%40ss@mq1:5672/shop"), Some((Some("app"), Some("p%40ss"), "mq1", Some("shop"))));
        assert_eq!(parts("amqps://mq1"), Some((None, None, "mq1", None)));
        assert_eq!(parts("amqp://app@mq1//"), Some((Some("app"), None, "mq1", None)));
        assert_eq!(parts("http://mq1"), None);
        assert_eq!(
            (decoded("%2Fa%4"), decoded("p%40ss"), decoded("%ff")),
            ("/a%4".into(), "p@ss".into(), "%ff".into())
        );
    }
}
