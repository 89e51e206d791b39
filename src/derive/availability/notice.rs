//! Which failures of the program behind a VIP the checks of keepalived notice.

use crate::system::{System, VrrpClaim};
use crate::values::Tracked;

/// What makes a tracked thing fail. Each one includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Notices {
    /// No failure of the program: it is about something else.
    Nothing,
    /// That the program has ended.
    End,
    /// Also that it runs and does not answer.
    Silence,
}

/// Programs that send a request, and wait for the answer.
const ASKERS: [&str; 2] = ["curl", "wget"];
/// Programs that look for a process.
const FINDERS: [&str; 8] = ["kill", "killall", "pkill", "pgrep", "pidof", "ps", "systemctl", "service"];
/// Programs that look for a port. The kernel accepts connections also for a process that is stopped.
const KNOCKERS: [&str; 3] = ["ss", "netstat", "lsof"];
/// Programs whose result does not depend on a proxy.
const UNRELATED: [&str; 5] = ["true", "exit", "ping", "test", "["];

impl Notices {
    /// What the tracked thing of this number in [`VrrpClaim::weights`] notices.
    #[must_use]
    pub fn of(system: &System, claim: &VrrpClaim, n: usize) -> Self {
        let Some(n) = n.checked_sub(usize::from(claim.check.is_some())) else {
            // hacc's own check has no command.
            let command = claim.check.as_ref().and_then(|check| check.script.known());
            return command.and_then(|command| Self::by_command(command)).unwrap_or(Self::Silence);
        };
        let Some(track) = claim.tracks.get(n) else { return Self::Nothing };
        let name = track.name.known().map_or("", String::as_str);
        let mentions = |words: &[&str]| words.iter().any(|word| name.contains(word));
        let unit = &system.units[claim.unit];
        // Without ports, the files do not tell which program the VIP is for.
        let is_about = mentions(&[system.components[unit.component].program.word(), "$"]) || unit.listens.is_empty();
        match track.what {
            Tracked::Process if is_about => Self::End,
            Tracked::Script if is_about || mentions(&["localhost", "127.0.0.1"]) => {
                Self::by_command(name).unwrap_or(Self::Silence)
            }
            // The only check is taken as that of the program, unless it looks for another one.
            Tracked::Script if claim.check.is_none() && !runs(name, &FINDERS) => {
                Self::by_command(name).unwrap_or(Self::Silence)
            }
            _ => Self::Nothing,
        }
    }

    /// What a command notices of the program that it is about. `None`: it runs a script, or a program that hacc does not know.
    #[must_use]
    pub fn by_command(command: &str) -> Option<Self> {
        let scans = |word: &str| word.starts_with('-') && !word.starts_with("--") && word.contains('z');
        let knocks = || {
            command.contains("/dev/tcp/")
                || runs(command, &["socat"])
                || (runs(command, &["nc", "ncat"]) && command.split_whitespace().any(scans))
        };
        // Without a request to send, socat only connects.
        if runs(command, &ASKERS) || (runs(command, &["socat"]) && command.contains('|')) {
            Some(Self::Silence)
        } else if runs(command, &FINDERS) || runs(command, &KNOCKERS) || knocks() {
            Some(Self::End)
        } else if runs(command, &UNRELATED) {
            Some(if command.contains(".pid") { Self::End } else { Self::Nothing })
        } else {
            None
        }
    }
}

/// Whether a command runs one of these programs, also through a shell.
fn runs(command: &str, programs: &[&str]) -> bool {
    // With the usual values of their options.
    const RUNNERS: [&str; 9] = ["sh", "bash", "env", "sudo", "timeout", "!", "root", "KILL", "TERM"];
    let is_program =
        |word: &&str| !RUNNERS.contains(word) && !word.starts_with(|c: char| c == '-' || c.is_ascii_digit());
    command.split([';', '|', '&', '(', '`', '\'', '"']).any(|part| {
        let mut words = part.split_whitespace().map(|word| word.rsplit('/').next().unwrap_or(word));
        words.find(is_program).is_some_and(|program| programs.contains(&program))
    })
}
