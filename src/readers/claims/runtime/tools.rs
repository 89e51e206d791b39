//! The programs that a container has.

use camino::Utf8Path;

use super::Runtime;
use crate::readers::among;

/// The folders of `PATH`.
pub(super) const PATH: [&str; 6] = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];

/// Programs that install packages.
pub(super) const INSTALLERS: &str = "apk apt apt-get dnf microdnf yum";

/// Packages, the tools that they have besides the one of their own name, and those that their dependencies can add.
/// Any other package can add any tool.
const PACKAGES: [(&str, &str, &str); 7] = [
    (
        "bash ca-certificates curl gettext gettext-base iptables ipvsadm jq less nano openssl socat tcpdump tini tzdata vim wget",
        "",
        "",
    ),
    ("haproxy keepalived nginx", "", "ip ss"),
    ("iproute2", "ip ss", ""),
    ("iputils iputils-ping net-tools", "", "netstat ping"),
    ("netcat netcat-openbsd netcat-traditional", "nc", ""),
    ("procps procps-ng", "pgrep pkill ps", "killall"),
    ("psmisc", "killall", ""),
];

impl Runtime<'_> {
    /// Whether a program of this name is in `PATH`.
    pub fn has_tool(&self, name: &str) -> Option<bool> {
        let paths = PATH.map(|folder| Utf8Path::new(folder).join(name));
        let row = |package: &str| PACKAGES.iter().find(|(names, ..)| among(names, package));
        if paths.iter().any(|path| self.is_provided(path))
            || self
                .packages()
                .any(|package| package == name || row(package).is_some_and(|(_, tools, _)| among(tools, name)))
        {
            return Some(true);
        }
        let image = self.described()?;
        let (has, lacks) = if image.is_alpine? {
            ("ip killall nc netstat pgrep pidof ping pkill ps sh wget", image.facts.alpine_lacks)
        } else {
            ("bash sh", image.facts.lacks)
        };
        if among(has, name) || name == image.program() {
            return Some(true);
        }
        let may_get = self.build.is_open
            || !self.all_calls_known()
            || self.environment.contains_key("PATH")
            || self.instructions.iter().any(|one| one.flag("from").is_some())
            || self.packages().any(|package| row(package).is_none_or(|(.., tools)| among(tools, name)))
            || paths.iter().any(|path| self.is_mounted(path) || self.may_create(path));
        (among(lacks, name) && image.is_at_least(image.facts.since)? && !may_get).then_some(false)
    }

    /// The packages that its Dockerfile and its start commands install. An unknown one has an empty name.
    pub(super) fn packages(&self) -> impl Iterator<Item = &str> {
        let calls = self.build.calls.iter().chain(&self.start.calls).filter(|call| among(INSTALLERS, &call.program));
        let words = calls.flat_map(|call| call.words().skip_while(|word| !among("add install", word)).skip(1));
        words.filter(|word| !word.starts_with('-')).filter_map(|word| word.split(['=', '~']).next())
    }
}
