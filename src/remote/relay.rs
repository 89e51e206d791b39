//! Hands scripts to the playbook, which runs them over the connections of Ansible.
//!
//! Each script has its own connection to a Unix socket, with one line of JSON in each direction.
//! The other end is `stdlib/ansible/action_plugins/hacc_apply.py`. Users keep old copies of it, so only add fields.

use std::io::{self, BufRead, BufReader, ErrorKind, Write};
use std::net::IpAddr;
use std::os::unix::net::UnixStream;
use std::time::Duration;

use camino::{Utf8Path, Utf8PathBuf};
use serde::Deserialize;
use serde_json::json;

use super::{Reply, Shell, Unreachable};
use crate::world::why;

/// Added to each limit: Ansible logs in, and runs `sudo`, for each script.
const LOGIN: Duration = Duration::from_secs(30);

/// The shell of a host of the playbook.
pub struct Relay {
    socket: Utf8PathBuf,
    host: String,
    address: Option<IpAddr>,
    as_root: bool,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Answer {
    Reply { code: i32, stdout: String, stderr: String },
    Failure { unreachable: String },
}

impl Relay {
    /// The playbook uses `address` and `as_root` only for a host that is no longer in its inventory.
    pub fn new(socket: &Utf8Path, host: &str, address: Option<IpAddr>, as_root: bool) -> Self {
        Self { socket: socket.to_owned(), host: host.to_owned(), address, as_root }
    }

    fn ask(&self, script: &str, limit: Duration) -> io::Result<String> {
        let limit = Some(limit.saturating_add(LOGIN));
        let mut stream = UnixStream::connect(&self.socket)?;
        stream.set_write_timeout(limit)?;
        stream.set_read_timeout(limit)?;
        let request = json!({"host": self.host, "address": self.address, "root": self.as_root, "script": script});
        stream.write_all(format!("{request}\n").as_bytes())?;
        let mut line = String::new();
        BufReader::new(stream).read_line(&mut line)?;
        Ok(line)
    }
}

impl Shell for Relay {
    fn run(&self, script: &str, limit: Duration) -> Result<Reply, Unreachable> {
        let line = self.ask(script, limit).map_err(|error| {
            Unreachable(match error.kind() {
                ErrorKind::WouldBlock | ErrorKind::TimedOut => format!("no reply within {} s", limit.as_secs()),
                _ => format!("cannot reach the playbook: {}", why(&error)),
            })
        })?;
        match serde_json::from_str(&line) {
            Ok(Answer::Reply { code, stdout, stderr }) => Ok(Reply { code, stdout, stderr }),
            Ok(Answer::Failure { unreachable }) => Err(Unreachable(unreachable.trim().replace(char::is_control, " "))),
            Err(_) => Err(Unreachable("the playbook gave no complete reply".to_owned())),
        }
    }
}
