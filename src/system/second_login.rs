//! A second login, on which clients stay while the password of the first one changes.

use std::collections::{BTreeMap, BTreeSet};

use crate::source::{Span, Spanned};

use super::{ApplicationClaim, Component, Fact, Id, SecretId, ServiceLogin, System, Told, UserClaim, secret_fact};

/// Follows the name of a user in that of its second login.
pub const SECOND_SUFFIX: &str = ".hacc-next";

/// `second-login`. `S` refers to a secret.
#[derive(Clone, Copy, Debug)]
pub struct SecondLogin<S = SecretId> {
    /// The password of the users.
    pub secret: S,
    /// That of their second logins.
    pub password: S,
    /// Whether the clients in the topology use those.
    pub moves_clients: bool,
}

/// `second=` of a login.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Second {
    /// Another user, with the same rights.
    User,
    /// A further password of the same user.
    Password,
}

impl Second {
    /// Each with its word in a topology.
    pub const WORDS: [(&'static str, Self); 2] = [("user", Self::User), ("password", Self::Password)];

    /// Its word in a topology.
    #[must_use]
    pub const fn word(self) -> &'static str {
        Self::WORDS[self as usize].0
    }

    fn name(self, user: &str) -> String {
        if self == Self::User { format!("{user}{SECOND_SUFFIX}") } else { user.to_owned() }
    }
}

/// The users with one secret. `None`: one of that name can get no second login, or they differ in the kind.
type Users = BTreeMap<String, Option<Second>>;

impl System {
    /// Whether a component uses passwords to log in. The services of a database have them in order to set them.
    #[must_use]
    pub fn is_client(&self, claim: &ApplicationClaim) -> bool {
        let is_server = |id| self.operations.get(id).is_some_and(|of| !of.logins.is_empty() || of.engine.is_some());
        claim.own.once.is_none() && !is_server(&claim.application)
    }

    fn users_with(&self, secret: SecretId) -> Users {
        let of_brokers = self.users.values().map(|user| (&user.name, &user.password, Some(Second::User)));
        let logins = self.operations.values().flat_map(|of| &of.logins);
        let all = of_brokers.chain(logins.map(|login| (&login.user, &login.password, login.second)));
        let mut users = Users::new();
        for (name, _, second) in all.filter(|(_, password, _)| password.secret() == Some(secret)) {
            users.entry(name.value.clone()).or_insert(second).take_if(|known| Some(*known) != second);
        }
        users
    }

    /// Whether a `second-login` for this secret would move a client wholly.
    #[must_use]
    pub fn can_move(&self, client: &ApplicationClaim, secret: SecretId) -> bool {
        let login = SecondLogin { secret, password: secret, moves_clients: true };
        let (name, uses) = (&*self.secrets[secret].name.value, client.secrets().filter(|id| *id == secret).count());
        uses > 0 && move_client(&mut client.clone(), &self.users_with(secret), login, [name; 2]) == uses
    }

    /// Adds the users, and moves their clients. Returns whether there is such a user.
    pub fn add_second_login(&mut self, login: SecondLogin, at: Span) -> bool {
        let (users, password) = (self.users_with(login.secret), secret_fact(login.password, at));
        if users.values().all(Option::is_none) || self.second_logins.iter().any(|of| of.secret == login.secret) {
            return false;
        }
        self.second_logins.push(login);
        self.add_to_brokers(login.secret, &password);
        self.add_to_services(login.secret, &password, at);
        if login.moves_clients {
            let names = [login.secret, login.password].map(|id| self.secrets[id].name.value.clone());
            let clients = Vec::from_iter(self.applications.iter().filter(|(_, of)| self.is_client(of)).map(|of| of.0));
            for id in clients {
                move_client(&mut self.applications[id], &users, login, names.each_ref().map(String::as_str));
            }
        }
        true
    }

    fn add_to_brokers(&mut self, secret: SecretId, password: &Fact<String>) {
        let key = |user: &UserClaim| (user.cluster, user.name.value.clone());
        let users: BTreeSet<_> =
            self.users.values().filter(|of| of.password.secret() == Some(secret)).map(key).collect();
        for mut user in Vec::from_iter(self.users.values().filter(|user| users.contains(&key(user))).cloned()) {
            user.name.value += SECOND_SUFFIX;
            if user.password.secret().is_some() {
                user.password = password.clone();
            }
            self.users.push(user);
        }
    }

    fn add_to_services(&mut self, secret: SecretId, password: &Fact<String>, at: Span) {
        let services: Vec<(_, Id<Component>)> = self.applications.iter().map(|(id, of)| (id, of.application)).collect();
        for (id, component) in services {
            let ApplicationClaim { env, own, .. } = &mut self.applications[id];
            let Some((operations, configure)) = self.operations.get_mut(&component).zip(own.hooks.configure.as_mut())
            else {
                continue;
            };
            let mut told = BTreeSet::new();
            for login in operations.logins.clone().into_iter().filter(|of| of.password.secret() == Some(secret)) {
                let Some(second) = login.second else { continue };
                if told.insert(login.user.value.clone()) {
                    let number = configure.variables.iter().filter(|name| name.starts_with("HACC_SECOND_")).count() / 2;
                    let user = Fact::written(login.user.value.clone(), login.user.span);
                    for (end, value) in [("", user), ("_PASSWORD", password.clone())] {
                        let name = format!("HACC_SECOND_{}{end}", number + 1);
                        configure.variables.insert(name.clone());
                        env.push((Spanned::new(name, at), value));
                    }
                }
                let user = Spanned::new(second.name(&login.user.value), login.user.span);
                let (password, overlaps) = (password.clone(), second == Second::Password);
                operations.logins.push(ServiceLogin { user, password, overlaps, second: None, ..login });
            }
        }
    }
}

impl ApplicationClaim {
    /// The secret of each variable that has one, also in a URL.
    pub fn secrets(&self) -> impl Iterator<Item = SecretId> {
        self.env.iter().chain(&self.own.url_secrets).filter_map(|(_, value)| value.secret())
    }
}

/// Gives a client the second login in each place where it names its user. `names` are those of the two secrets.
/// Returns the number of these places.
fn move_client(client: &mut ApplicationClaim, users: &Users, login: SecondLogin, names: [&str; 2]) -> usize {
    let mut moved = 0;
    for (variable, told) in &mut client.own.told {
        let Told::To { form, .. } = &mut told.value else { continue };
        let Some(url) = moved_url(form, users, names) else { continue };
        *form = url;
        let mut secrets = client.own.url_secrets.iter_mut().filter(|(name, _)| name.value == variable.value);
        if let Some((_, secret)) = secrets.find(|(_, value)| value.secret() == Some(login.secret)) {
            *secret = secret_fact(login.password, secret.span());
            moved += 1;
        }
    }
    for n in 0..client.env.len() {
        if client.env[n].1.secret() != Some(login.secret) {
            continue;
        }
        let user = client.env.iter().position(|(name, _)| names_user_of(&name.value, &client.env[n].0.value));
        if let Some((_, user)) = user.map(|at| &mut client.env[at]) {
            let Some(second) = user.known().and_then(|name| Some((*users.get(name)?)?.name(name))) else { continue };
            *user = Fact::written(second, user.span());
        } else if users.values().any(|second| *second != Some(Second::Password)) {
            continue;
        }
        client.env[n].1 = secret_fact(login.password, client.env[n].1.span());
        moved += 1;
    }
    moved
}

/// A URL with the second login in place of `USER:PASSWORD@`, or of `user=USER&password=PASSWORD`.
fn moved_url(url: &str, users: &Users, names: [&str; 2]) -> Option<String> {
    let [old, new] = names.map(|name| format!("{}{name}}}", Told::SECRET));
    users.iter().find_map(|(user, second)| {
        let second = (*second)?.name(user);
        [("://", ":"), ("user=", "&password=")].into_iter().find_map(|(before, between)| {
            let (start, end) = url.split_once(&format!("{before}{user}{between}{old}"))?;
            Some(format!("{start}{before}{second}{between}{new}{end}"))
        })
    })
}

/// Whether two variables belong together, as `DB_USER` and `DB_PASSWORD` do.
fn names_user_of(user: &str, password: &str) -> bool {
    let stem = |name: &str, ends: &[&str]| {
        let name = name.to_ascii_uppercase();
        ends.iter().find_map(|end| name.strip_suffix(end).map(str::to_owned))
    };
    stem(user, &["USER", "USERNAME", "USER_NAME", "LOGIN"])
        .is_some_and(|start| Some(start) == stem(password, &["PASSWORD", "PASSWD", "PASS", "PWD"]))
}
