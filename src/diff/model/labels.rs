//! The names of facts that have a [meaning](super::means) or an [aspect](super::Aspect), each in one place: so another
//! wording cannot lose that.

pub(super) const CHECK_KIND: &str = "check kind";
pub(super) const CHECK_EVERY: &str = "check every";
pub(super) const CHECK_FAST: &str = "check fast";
pub(super) const CHECK_TIMEOUT: &str = "check timeout";
pub(super) const CHECK_FALL: &str = "check fall";
pub(super) const CHECK_STEPS: &str = "check steps";
pub(super) const TIMEOUT_CONNECT: &str = "timeout connect";
pub(super) const MONITORING: &str = "monitoring";
pub(super) const MONITORING_PORT: &str = "monitoring port";
pub(super) const MONITORING_EVERY: &str = "monitoring every";
pub(super) const PAGE_AFTER: &str = "monitoring page-after";
pub(super) const WARN_AFTER: &str = "monitoring warn-after";
pub(super) const REGISTRY: &str = "registry";
pub(super) const REGISTRY_PLATFORM: &str = "registry platform";
pub(super) const PORT: &str = "port";
pub(super) const SERVER_NAME: &str = "server-name";

pub(super) const COOKIE: &str = "cookie";
pub(super) const ENCRYPT: &str = "encrypt";
pub(super) const PASSWORD: &str = "password";
pub(super) const CHECK_PASSWORD: &str = "check password";
pub(super) const VARIABLE: &str = "variable";
/// Facts that can have the name of a secret. `auth` is the word of a topology for the password of a VIP.
pub(super) const OF_SECRETS: [&str; 7] = ["auth", COOKIE, ENCRYPT, PASSWORD, CHECK_PASSWORD, CHECK_STEPS, VARIABLE];

pub(super) const TO: &str = "to";
/// The address and port of a server that runs elsewhere.
pub(super) const SERVER: &str = "server";
/// A server's share of the connections; by default 1.
pub(super) const WEIGHT: &str = "weight of server";
/// Whether a server is used only while no other one can serve; by default no.
pub(super) const BACKUP: &str = "backup of server";
pub(super) const SERVER_MAXCONN: &str = "maxconn of server";
pub(super) const OF_SERVERS: [&str; 5] = [TO, SERVER, WEIGHT, BACKUP, SERVER_MAXCONN];
