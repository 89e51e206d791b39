//! A login that is written at a link has to be one that the other cluster declares.

use rustc_hash::{FxHashMap, FxHashSet};

use crate::diagnostic::Diagnostic;
use crate::schema::shown;
use crate::source::Spanned;
use crate::system::{Component, Id};
use crate::topology::{Far, Rabbitmq, Vhost};

/// The declared users of all clusters.
#[derive(Default)]
pub(super) struct Logins<'a> {
    /// By cluster, vhost and name.
    users: FxHashSet<(Id<Component>, &'a str, &'a str)>,
    /// The secret of each, by cluster and name.
    passwords: FxHashMap<(Id<Component>, &'a str), &'a Spanned<String>>,
}

impl<'a> Logins<'a> {
    pub(super) fn of(clusters: &[(&'a Rabbitmq, Id<Component>)]) -> Self {
        let mut logins = Self::default();
        for (rabbitmq, cluster) in clusters {
            for vhost in &rabbitmq.vhosts {
                for user in &vhost.users {
                    let name = user.name.value.as_str();
                    logins.users.insert((*cluster, &vhost.name.value, name));
                    logins.passwords.extend(user.password.as_ref().map(|password| ((*cluster, name), password)));
                }
            }
        }
        logins
    }

    /// The report on a login that this vhost of the other cluster would refuse.
    pub(super) fn refused(&self, far: &Far, cluster: Id<Component>, vhost: &Vhost) -> Option<Diagnostic> {
        let (user, password) = (far.user.as_ref()?, far.password.as_ref()?);
        let name = shown(&user.value);
        let found = if self.users.contains(&(cluster, vhost.name.value.as_str(), user.value.as_str())) {
            let right = self.passwords.get(&(cluster, user.value.as_str()))?;
            (right.value != password.value).then_some(())?;
            Diagnostic::new("link-login", format!("user {name} has another password in the other cluster"))
                .label(password.span, "the link logs in with this secret")
                .label(right.span, "the secret of the user")
        } else {
            Diagnostic::new("link-login", format!("the other cluster has no user {name} in its vhost"))
                .label(user.span, "the link logs in as this user")
                .label(vhost.name.span, "this vhost")
        };
        Some(
            found
                .note("the other cluster would refuse the link, and no message would be moved")
                .help("leave user= and password= out: hacc then creates a user for the link"),
        )
    }
}
