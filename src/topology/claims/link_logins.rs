//! A login that is written at a link has to be one that the other cluster declares.

use rustc_hash::FxHashMap;

use crate::diagnostic::Diagnostic;
use crate::schema::shown;
use crate::source::Spanned;
use crate::system::{Component, Id, UserClaim};
use crate::topology::{Far, Rabbitmq, User, Vhost};

/// The declared users of all clusters.
#[derive(Default)]
pub(super) struct Logins<'a> {
    /// By cluster, vhost and name.
    users: FxHashMap<(Id<Component>, &'a str, &'a str), &'a User>,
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
                    logins.users.insert((*cluster, &vhost.name.value, name), user);
                    logins.passwords.extend(user.password.as_ref().map(|password| ((*cluster, name), password)));
                }
            }
        }
        logins
    }

    /// The report on a user that may do nothing where a link needs to. `needs`: the patterns for configure, write and read that
    /// hacc would give it.
    pub(super) fn forbidden(
        &self,
        far: &Far,
        cluster: Id<Component>,
        vhost: &Vhost,
        needs: &[String; 3],
    ) -> Option<Diagnostic> {
        let user = far.user.as_ref()?;
        let has = self.users.get(&(cluster, vhost.name.value.as_str(), user.value.as_str()))?.permission.as_ref()?;
        let mut all =
            [("configure", &has.configure), ("write", &has.write), ("read", &has.read)].into_iter().zip(needs);
        let ((word, has), needed) =
            all.find(|((_, has), needed)| matches!(has.value.as_str(), "" | "^$") && !needed.is_empty())?;
        Some(
            Diagnostic::new(
                "link-login",
                format!("user {} may not {word} anything in the other cluster", shown(&user.value)),
            )
            .label(user.span, "the link logs in as this user")
            .label(has.span, format!("the link needs {}", shown(needed)))
            .note("the other cluster would refuse the link, and no message would be moved")
            .help("leave user= and password= out: hacc then creates a user for the link"),
        )
    }

    /// The report on a login that this vhost of the other cluster would refuse.
    pub(super) fn refused(&self, far: &Far, cluster: Id<Component>, vhost: &Vhost) -> Option<Diagnostic> {
        let (user, password) = (far.user.as_ref()?, far.password.as_ref()?);
        let name = shown(&user.value);
        let found = if self.users.contains_key(&(cluster, vhost.name.value.as_str(), user.value.as_str())) {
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

/// The reports on declared users that have the name of one that hacc creates. The first `declared` of `users` are declared.
pub(super) fn taken(users: &[UserClaim], declared: usize) -> impl Iterator<Item = Diagnostic> {
    let (declared, made) = users.split_at(declared);
    let declared: FxHashMap<_, _> =
        declared.iter().map(|user| ((user.cluster, &user.name.value), user.name.span)).collect();
    made.iter().filter_map(move |user| {
        let report =
            Diagnostic::new("duplicate-name", format!("hacc creates a user {} for a link", shown(&user.name.value)));
        let report = report.label(*declared.get(&(user.cluster, &user.name.value))?, "has the same name");
        Some(report.label(user.span, "this link").help("give the declared user another name"))
    })
}
