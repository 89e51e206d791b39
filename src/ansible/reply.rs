//! Turns the JSON of `stdlib/render/` into generated files.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::net::IpAddr;
use std::ops::Range;
use std::sync::Arc;

use camino::{Utf8Path, Utf8PathBuf};
use serde::Deserialize;

use super::Request;
use crate::source::{Binding, FileLine, Generated, LineOrigin, Owner, Rendered};
use crate::world::{World, plain};

#[derive(Deserialize)]
struct Reply {
    fatal: Option<Failure>,
    hosts: Vec<Host>,
    unknown: Vec<Unknown>,
    failures: Vec<Failure>,
}

#[derive(Deserialize)]
struct Host {
    name: String,
    addresses: Vec<String>,
    files: Vec<File>,
}

#[derive(Deserialize)]
struct File {
    dest: String,
    source: Option<String>,
    text: String,
    certain: bool,
    complete: bool,
    edited: bool,
    lines: Vec<Place>,
    variables: BTreeMap<String, Variable>,
    unknown: Vec<Hole>,
    secret: Vec<Range<usize>>,
}

#[derive(Deserialize)]
struct Place {
    path: Option<String>,
    line: Option<u32>,
    #[serde(default)]
    variables: Vec<String>,
}

#[derive(Deserialize)]
struct Variable {
    value: Option<String>,
    place: Option<Place>,
}

#[derive(Deserialize)]
struct Hole {
    start: usize,
    end: usize,
    causes: Vec<String>,
}

#[derive(Deserialize)]
struct Unknown {
    kind: String,
    name: String,
    place: Option<Place>,
}

#[derive(Deserialize)]
struct Failure {
    message: String,
    place: Option<Place>,
    dest: Option<String>,
    #[serde(default)]
    hosts: Vec<String>,
}

/// The working folder, from which reports name files.
struct Here(Utf8PathBuf);

impl Here {
    fn path(&self, path: &str) -> Utf8PathBuf {
        let path = plain(Utf8Path::new(path));
        path.strip_prefix(&self.0).unwrap_or(&path).to_owned()
    }

    fn line(&self, place: Option<&Place>) -> Option<FileLine> {
        Some((self.path(place?.path.as_deref()?), place?.line.unwrap_or(1)))
    }

    fn file(&self, host: &str, file: File, has_failures: bool) -> Generated {
        let binding = |name: &String| {
            let Variable { value, place } = file.variables.get(name)?;
            Some(Binding { name: name.clone(), value: value.clone(), at: self.line(place.as_ref()) })
        };
        let origin = |line: &Place| LineOrigin {
            at: self.line(Some(line)),
            variables: line.variables.iter().filter_map(binding).collect(),
        };
        let mut unknown = Vec::new();
        for Hole { start, end, causes } in file.unknown {
            let causes = if causes.is_empty() { vec!["an expression".to_owned()] } else { causes };
            unknown.extend(causes.into_iter().map(|cause| (start..end, cause)));
        }
        unknown.sort_by_key(|(range, _)| range.start);
        Generated {
            owner: Owner::Host(host.to_owned()),
            dest: plain(Utf8Path::new(&file.dest)),
            template: self.path(file.source.as_deref().unwrap_or(&file.dest)),
            lines: file.lines.iter().map(origin).collect(),
            text: file.text,
            unknown,
            secrets: file.secret,
            is_conditional: !file.certain,
            is_partial: !file.complete || has_failures,
            is_edited: file.edited,
            unexpanded: Vec::new(),
        }
    }
}

/// The files, and the warnings.
pub(super) fn read(world: &dyn World, request: &Request<'_>, bytes: &[u8]) -> Result<(Rendered, Vec<String>), String> {
    // The parser's message can quote a secret.
    let reply: Reply = serde_json::from_slice(bytes)
        .map_err(|_| "Ansible ended without a result: check that `ansible-playbook --syntax-check` works here")?;
    let here = Here(world.real(Utf8Path::new(".")).unwrap_or_default());
    let playbook = request.playbooks.first().map_or_default(|path| here.path(path.as_str()));
    let file_of = |place: Option<&Place>| here.line(place).map_or_else(|| playbook.clone(), |(path, _)| path);
    let prefix = |place: Option<&Place>| here.line(place).map_or_default(|(path, line)| format!("{path}:{line}: "));
    let (mut all, mut warnings) = (Rendered::default(), Vec::new());
    if let Some(Failure { message, place, .. }) = &reply.fatal {
        all.errors.push((format!("Ansible cannot load the playbook: {message}"), here.line(place.as_ref())));
    }
    for Failure { message, place, dest, hosts } in &reply.failures {
        let (path, line) = here.line(place.as_ref()).unwrap_or_else(|| (playbook.clone(), 1));
        all.unread.push((path.clone(), None));
        if let Some(dest) = dest {
            let more = if hosts.len() > 3 { format!(" and {} more", hosts.len() - 3) } else { String::new() };
            let hosts = hosts[..hosts.len().min(3)].join(", ");
            all.errors
                .push((format!("Ansible cannot render `{dest}` for {hosts}{more}: {message}"), Some((path, line))));
        } else {
            warnings.push(format!("{}left out: {message}", prefix(place.as_ref())));
        }
    }
    for Unknown { kind, name, place } in reply.unknown {
        let at = prefix(place.as_ref());
        let warning = match kind.as_str() {
            "edit" => Some(format!(
                "{at}the result of this edit of `{name}` is unknown: errors in that file are warnings, and some findings need --pedantic"
            )),
            "unwritten" => {
                Some(format!("{at}`{name}` is not checked: this task edits it, but no task writes all of it"))
            }
            "password" => Some(format!("{at}no given password opens {name}: its values are unknown")),
            "file" => Some(format!("{at}the source `{name}` is missing")),
            _ => None,
        };
        all.unread.push((file_of(place.as_ref()), warning.is_none().then_some(name)));
        warnings.extend(warning);
    }
    let failed: BTreeSet<&String> = reply.failures.iter().flat_map(|one| &one.hosts).collect();
    let fails_all = reply.failures.iter().any(|one| one.hosts.is_empty());
    let inventory = request.inventories.first().map_or_else(|| playbook.clone(), |path| here.path(path.as_str()));
    all.files.push(Arc::new(addresses(world, inventory, &reply.hosts)));
    for Host { name, files, .. } in reply.hosts {
        all.files.extend(
            files.into_iter().map(|file| Arc::new(here.file(&name, file, fails_all || failed.contains(&name)))),
        );
    }
    Ok((all, warnings))
}

/// The addresses of the inventory, in the form of `/etc/hosts`.
fn addresses(world: &dyn World, inventory: Utf8PathBuf, hosts: &[Host]) -> Generated {
    let bytes = world.read(&inventory).unwrap_or_default();
    let text = String::from_utf8_lossy(&bytes);
    let mut numbers = BTreeMap::new();
    for (line, number) in text.lines().zip(1..) {
        numbers.entry(line.split_whitespace().next().unwrap_or_default().trim_end_matches(':')).or_insert(number);
    }
    // Ansible may reach a host through NAT or a management network: an address counts if the files use its /24.
    let words = hosts
        .iter()
        .flat_map(|host| &host.files)
        .flat_map(|file| file.text.split(|c: char| !c.is_ascii_digit() && c != '.'));
    let networks: BTreeSet<&str> = words.filter_map(|word| Some(word.rsplit_once('.')?.0)).collect();
    let is_used = |address: &&String| address.rsplit_once('.').is_none_or(|(network, _)| networks.contains(network));
    let mut owners: BTreeMap<IpAddr, Vec<&str>> = BTreeMap::new();
    for host in hosts {
        for address in host.addresses.iter().filter(is_used).filter_map(|address| address.parse().ok()) {
            owners.entry(address).or_default().push(&host.name);
        }
    }
    let mut file = Generated { dest: "inventory:/hosts".into(), template: inventory, ..Generated::default() };
    for (address, names) in owners {
        // An address of several hosts is that of a gateway, or of a bridge on each of them.
        let [name] = names[..] else { continue };
        let _ = writeln!(file.text, "{address} {name}");
        let at = Some((file.template.clone(), numbers.get(name).copied().unwrap_or(1)));
        file.lines.push(LineOrigin { at, variables: Vec::new() });
    }
    file
}
