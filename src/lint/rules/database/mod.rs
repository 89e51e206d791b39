//! Rules about the clusters of Redis, Patroni, etcd, Galera and MongoDB in hand-written files, and about their pieces.
//!
//! `tests/programs/databases` shows each error with the real program. All other findings are warnings.

mod database_address_unusable;
mod database_login_refused;
mod database_member_list;
mod database_quorum;
mod database_role_unchecked;
mod database_setting_unusable;
mod database_value_refused;
mod piece_setting_unusable;

use crate::lint::{Context, Level};
use crate::system::{DatabaseMember, Engine, database_clusters};

pub(super) const RULES: &[super::Rule] = &[
    database_address_unusable::RULE,
    database_login_refused::RULE,
    database_member_list::RULE,
    database_quorum::RULE,
    database_role_unchecked::RULE,
    database_setting_unusable::RULE,
    database_value_refused::RULE,
    piece_setting_unusable::RULE,
];

/// The members of each cluster.
fn clusters<'a>(context: &Context<'a>) -> impl Iterator<Item = Vec<&'a DatabaseMember>> + use<'a> {
    database_clusters(&context.system.databases).into_iter().map(|all| all.into_iter().map(|of| &of.1).collect())
}

fn running<'a>(cluster: &[&'a DatabaseMember], engine: Engine) -> Vec<&'a DatabaseMember> {
    cluster.iter().copied().filter(|of| of.engine == engine).collect()
}

/// The member that the first peer of this one is: its primary, or a member of its etcd.
fn upstream<'a>(context: &Context<'a>, member: &DatabaseMember) -> Option<&'a DatabaseMember> {
    Some(&context.system.databases[member.peers.first()?.member?].1)
}

const fn error_if(is_certain: bool) -> Level {
    if is_certain { Level::Error } else { Level::Warning }
}
