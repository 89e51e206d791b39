//! `hacc url`, and the same addresses at the end of `hacc apply`.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::io::IsTerminal as _;

use camino::Utf8Path;

use super::output::{self, Output};
use super::secret::Site;
use super::{Exit, Format, Topology, next};
use crate::check::Checked;
use crate::diagnostic::Diagnostic;
use crate::prove;
use crate::report::entries::{self, Clients, Shown};
use crate::secrets::authority_certificate;
use crate::source::SourceMap;
use crate::suggest::closest;
use crate::values::AUTHORITY_SECRET;
use crate::values::{Side, is_kdl};
use crate::world::World;

/// Print the connection strings for clients.
#[derive(Debug, clap::Args)]
#[allow(clippy::struct_excessive_bools)] // each is a flag of the command line
pub(super) struct Arguments {
    /// Print only the strings of this entry, one on each line: COMPONENT/PORT, or one of the two
    entry: Option<String>,
    #[command(flatten)]
    topology: Topology,
    /// Write the password into the strings
    #[arg(long)]
    password: bool,
    /// The user of the brokers or the database [default: the first that is no administrator]
    #[arg(long, value_name = "NAME")]
    user: Option<String>,
    /// For clients on this side [default: the side of each entry]
    #[arg(long, value_parser = ["private", "public"])]
    side: Option<String>,
    /// For clients on the host itself: 127.0.0.1 where the entry has it
    #[arg(long)]
    local: bool,
    /// Print the targets and the health check for a provider's load balancer
    #[arg(long, conflicts_with_all = ["password", "user", "local"])]
    targets: bool,
    /// Print the certificate of hacc's authority, with which clients verify each `tls` that names no files
    #[arg(long, conflicts_with_all = ["password", "user", "local", "targets", "side", "format"])]
    authority: bool,
    /// How the result is printed
    #[arg(long, value_enum, default_value_t)]
    format: Format,
}

impl Arguments {
    /// Takes a single argument that names a file for the topology. Else uses the default.
    pub(super) fn settle(&mut self) -> Result<(), Exit> {
        if self.topology.path.is_none() {
            self.topology.path = self.entry.take_if(|entry| is_kdl(entry)).map(Into::into);
        }
        self.topology.settle()
    }
}

pub(super) fn run(arguments: &Arguments, world: &dyn World, output: &Output) -> Exit {
    let mut sources = SourceMap::new();
    match text(arguments, &arguments.topology.file(), world, &mut sources) {
        Ok(text) => {
            output::result(&text);
            Exit::Fine
        }
        Err(errors) => {
            output.errors(&sources, &errors);
            Exit::Failed
        }
    }
}

/// The lines after a successful `hacc apply`; `topology` may be an output folder.
pub(super) fn after_apply(checked: &Checked, topology: &Utf8Path, are_local: bool) -> Vec<String> {
    let all = entries::entries(&checked.system, &checked.derived, Clients { are_local, ..Clients::default() });
    let mut lines = Vec::from_iter((!all.is_empty()).then(|| "CLIENTS".to_owned()));
    for entry in &all {
        lines.extend(entry.text().lines().map(|line| format!("  {line}")));
    }
    if !topology.is_dir() && all.iter().any(|entry| entry.password().is_some()) {
        lines.push(format!("  with the passwords: {} --password", next::url(topology, are_local)));
    }
    if !topology.is_dir() && checked.system.uses_authority && all.iter().any(Shown::has_tls) {
        lines.push(format!("  the authority for TLS: {} --authority", next::url(topology, false)));
    }
    lines
}

fn text(
    arguments: &Arguments,
    path: &Utf8Path,
    world: &dyn World,
    sources: &mut SourceMap,
) -> Result<String, Vec<Diagnostic>> {
    let site = Site::read(world, path, sources)?;
    let Checked { system, derived, .. } = &site.checked;
    if arguments.authority {
        let Some(seed) = system.secrets.values().find(|of| of.name.value == AUTHORITY_SECRET) else {
            let error = Diagnostic::new("no-authority", "hacc issues no certificate for this topology");
            return Err(vec![error.help("give clients the authority of your own files, or write `tls` without files")]);
        };
        return authority_certificate(&site.value(seed)?);
    }
    let side = arguments.side.as_deref().map(|side| if side == "public" { Side::Public } else { Side::Private });
    let clients = Clients { side, are_local: arguments.local, user: arguments.user.as_deref() };
    let all = entries::entries(system, derived, clients);
    let mut all = selected(all, &site.checked, arguments).map_err(|error| vec![*error])?;
    let mut values = BTreeMap::<_, String>::new();
    for entry in all.iter_mut().filter(|_| arguments.password) {
        let Some(id) = entry.password() else { continue };
        entry.add_password(match values.entry(id) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => new.insert(site.value(&system.secrets[id])?),
        });
    }
    if let Some(user) = all.iter().find_map(Shown::other_user)
        && !arguments.targets
        && std::io::stdout().is_terminal()
    {
        output::say(&format!("hacc: --user selects another user, such as `{}`\n", user.escape_debug()));
    }
    Ok(match (arguments.format, all.as_slice()) {
        (Format::Json, _) => entries::json(&all),
        _ if arguments.targets => all.iter().filter_map(Shown::targets_text).collect(),
        (_, [only]) if arguments.entry.is_some() => only.urls.join("\n") + "\n",
        _ => all.iter().map(Shown::text).collect(),
    })
}

/// The entries that the arguments mean: at least one, and exactly one for a name.
fn selected<'a>(
    mut all: Vec<Shown<'a>>,
    checked: &Checked,
    arguments: &Arguments,
) -> Result<Vec<Shown<'a>>, Box<Diagnostic>> {
    let refuse = |message: String, help: String| Err(Box::new(Diagnostic::new("no-entry", message).help(help)));
    let names = |all: &[Shown<'_>]| all.iter().map(|of| of.name).collect::<Vec<_>>().join(", ");
    all.retain(|entry| !arguments.targets || entry.targets_text().is_some());
    if all.is_empty() {
        let (what, help) = match arguments.side.as_deref() {
            Some("public") => (" on the public side", "give the hosts `public=`, and the port side=\"public\""),
            _ if arguments.targets => {
                (" at proxies that other machines reach", "put a `haproxy` or an `nginx` on the LAN")
            }
            _ => ("", "`publish` a port, or attach its component to the LAN"),
        };
        return refuse(format!("the topology has no entry for clients{what}"), help.to_owned());
    }
    if let Some(name) = &arguments.entry {
        let meant = closest(name, all.iter().map(|of| of.name));
        let others = || format!("write one of {}, or forward a port of a proxy to that component", names(&all));
        let help = meant.map_or_else(others, |of| format!("did you mean `{of}`?"));
        let is_named = |of: &Shown<'_>| of.name == name || of.name.split('/').any(|part| part == name);
        if all.iter().any(is_named) {
            all.retain(is_named);
        } else {
            // `hacc prove` and `expect` also name an entry by its VIP.
            let mut proved = prove::entries(&checked.system, &checked.derived);
            proved.retain(|entry| entry.names.contains(name));
            let ports: BTreeSet<String> = proved.into_iter().flat_map(|entry| entry.names).collect();
            if arguments.side.is_none() && !ports.is_empty() && !all.iter().any(|of| ports.contains(of.name)) {
                let message = format!("`{name}` has no address for clients");
                return refuse(message, format!("write one of {}, or publish that port", names(&all)));
            }
            all.retain(|of| ports.contains(of.name));
        }
        match all.len() {
            0 => {
                let side = arguments.side.as_ref().map_or_default(|side| format!(" on the {side} side"));
                return refuse(format!("no entry{side} is called `{}`", name.escape_debug()), help);
            }
            1 => {}
            _ => {
                return refuse(format!("several entries are called `{name}`"), format!("write one of {}", names(&all)));
            }
        }
    }
    if let Some(user) = arguments.user.as_deref() {
        all.retain(|entry| entry.user == Some(user));
        if all.is_empty() {
            let message = format!("the user `{}` has no permission behind such an entry", user.escape_debug());
            return refuse(message, "name a `user` of a `vhost` or of a `database`".to_owned());
        }
    }
    Ok(all)
}
