//! Work on a host itself. It is the same with Docker and with packages, and gets root for one command.

use super::quoted;

/// After this time, a host undoes rules that hacc has not confirmed.
const UNDO_SECONDS: u64 = 90;

/// Runs its standard input as root.
pub(crate) const ROOT_SHELL: &str = r#"if [ "$(id -u)" = 0 ]; then sh; else sudo -n sh; fi"#;

/// A change of a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HostAction<'a> {
    /// These rules of the firewall replace the present ones, until a timer undoes that.
    TryRules(&'a str),
    /// The rules that were tried stay, and return at each boot. That this command arrives shows that they admit hacc.
    KeepRules,
    /// The rules, their file and their unit go.
    RemoveRules,
}

impl<'a> HostAction<'a> {
    /// Its command, for [`host_script`].
    pub(crate) fn call(self) -> String {
        match self {
            Self::TryRules(_) => format!("try_rules {UNDO_SECONDS}"),
            Self::KeepRules => "keep_rules".to_owned(),
            Self::RemoveRules => "remove_rules".to_owned(),
        }
    }

    /// The text that its command reads.
    pub(crate) const fn input(self) -> &'a str {
        if let Self::TryRules(rules) = self { rules } else { "" }
    }

    /// What the timer on the host does if the command fails.
    pub(crate) fn fallback(self) -> Option<String> {
        (self != Self::RemoveRules).then(|| {
            format!("has its earlier rules in {UNDO_SECONDS} s at the latest, unless hacc has confirmed these")
        })
    }

    /// The same for an operator who loads the rules of this table without hacc.
    pub(crate) fn by_hand(self, table: &str) -> String {
        match self {
            Self::TryRules(_) | Self::KeepRules => "in the host's folder: nft -f firewall.nft".to_owned(),
            Self::RemoveRules => format!("remove the old rules: nft delete table {table}"),
        }
    }
}

/// Prints the script of a command, into a pipe to [`ROOT_SHELL`]. As an argument, its size would be limited.
pub(crate) fn host_script(topology: &str, call: &str, input: &str) -> String {
    const FUNCTIONS: &str =
        concat!(include_str!("../../stdlib/operate/host.sh"), include_str!("../../stdlib/operate/firewall.sh"));
    let [topology, input] = [topology, input].map(quoted);
    format!(
        "printf %s {} | ",
        quoted(&format!("{{\ntopology={topology} input={input}\n{FUNCTIONS}{call}\n}} </dev/null\n"))
    )
}
