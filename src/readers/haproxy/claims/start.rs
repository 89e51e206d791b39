//! What HAProxy needs from its container in order to start. `haproxy -c` checks only the files.

use camino::Utf8Path;

use super::binds::ports;
use super::config::Config;
use super::lines::Found;
use crate::readers::among;
use crate::readers::claims::runtime::{Presence, Runtime};
use crate::readers::compose::Text;
use crate::readers::haproxy::faults::{Fault, Faults};
use crate::readers::haproxy::grammar::{Parsed, is_placeholder};
use crate::readers::haproxy::{Line, Word};
use crate::source::{Span, Spanned};
use crate::system::Effect;
use crate::system::line::haproxy::{HaproxyEffect, Obstacle};

/// Users and groups of the official image, on Debian or on Alpine.
const ACCOUNTS: &str = "adm backup bin daemon ftp games guest haproxy irc list lp mail man news nobody nogroup operator \
    proxy root staff sync sys tty users uucp wheel www-data";

/// Whether the official image runs HAProxy and nothing else.
pub(super) fn is_plain_image(runtime: &Runtime<'_>) -> bool {
    runtime.is_official("haproxy") && runtime.runs_only_image_program() == Some(true)
}

/// Whether the entry point of the image adds `-W -db`: it does so only if `haproxy` is its own first argument.
pub(super) fn gets_image_options(runtime: &Runtime<'_>) -> bool {
    runtime.calls().windows(2).any(|pair| pair[0].program == "docker-entrypoint.sh" && pair[1].path == "haproxy")
        && runtime.runs_image_entrypoint() == Some(true)
}

/// The values of an option of the command.
fn arguments<'r>(runtime: &'r Runtime<'_>, option: &str) -> Vec<&'r Spanned<Option<String>>> {
    let calls = runtime.calls().iter().filter(|call| call.program == "haproxy");
    let pairs = calls.flat_map(|call| call.args.windows(2));
    pairs.filter(|pair| pair[0].value.as_deref() == Some(option)).map(|pair| &pair[1]).collect()
}

/// Whether hacc has read all that the command names with `-f`; `None` if the files do not tell.
pub(super) fn reads_known_files(runtime: &Runtime<'_>) -> Option<bool> {
    let mut paths: Vec<_> = arguments(runtime, "-f").iter().map(|path| path.value.as_deref()).collect();
    paths.dedup();
    let is_read = |path: &str| matches!(runtime.path(path), Presence::Present(found) if found.file.is_some());
    if !paths.is_empty() && paths.iter().all(|path| path.is_some_and(is_read)) {
        is_plain_image(runtime).then_some(true)
    } else {
        let is_present = |path: &str| matches!(runtime.path(path), Presence::Present(_));
        (paths.len() > 1 && !paths.iter().all(|path| path.is_some_and(is_present))).then_some(false)
    }
}

fn blocked(obstacle: Obstacle) -> Effect {
    Effect::Haproxy(HaproxyEffect::StartFails(obstacle))
}

pub(super) fn missing_files(runtime: &Runtime<'_>, config: &Config<'_>, parsed: &Parsed<'_>, faults: &mut Faults) {
    let [certificates, authorities, default] = ["crt-base", "ca-base", "default-path"].map(|name| config.global(name));
    let has_store = config.sections().any(|section| among("acme crt-store", section.keyword()));
    for reference in parsed.sections.iter().flat_map(|(_, references)| references) {
        let base = match reference.kind {
            "certificate" if !has_store => certificates,
            "authority" => authorities,
            "file" => None,
            _ => continue,
        };
        let path = Utf8Path::new(&*base.map_or_default(Word::value)).join(&reference.name.value);
        let is_known =
            (path.is_absolute() || default.is_none()) && !path.as_str().contains('@') && !is_placeholder(path.as_str());
        // A certificate can be a bundle of files with these endings.
        if is_known
            && ["", ".rsa", ".ecdsa"].iter().all(|end| runtime.path(&format!("{path}{end}")) == Presence::Absent)
        {
            let help = "correct the path, or mount the file there";
            let fault = Fault::new(reference.name.span, "the container does not have this file", help);
            // People keep keys out of their repository.
            let is_private = reference.kind != "file" && runtime.is_mounted(&path);
            faults.push(fault.unless(is_private.then_some("you put the file into the mounted folder first")));
        }
    }
}

/// Settings that the official image does not allow.
pub(super) fn obstacles(runtime: &Runtime<'_>, config: &Config<'_>, found: &mut Vec<Found>) {
    if !is_plain_image(runtime) {
        return;
    }
    let user: Vec<Span> = runtime.user().map(|user| user.span).into_iter().collect();
    for line in config.global_lines().filter(|line| line.branch().is_none()) {
        if let Some(obstacle) = obstacle(runtime, line) {
            let blames_user =
                runtime.is_root() == Some(false) && matches!(obstacle, Obstacle::NeedsRoot | Obstacle::Unwritable);
            found.push((blocked(obstacle), line.span(), if blames_user { user.clone() } else { Vec::new() }));
        }
    }
    // In a network of its own, Docker lets every user bind every port.
    if runtime.service.network_mode.as_ref().and_then(Text::known) == Some("host")
        && runtime.is_root() == Some(false)
        && !runtime.is_built()
    {
        let mut all = config.active().flat_map(|proxy| ports(&proxy.binds));
        if let Some(port) = all.find(|port| port.number.known().is_some_and(|port| *port < 1024)) {
            found.push((blocked(Obstacle::PrivilegedPort), port.number.span(), user));
        }
    }
    // 3.1 and patch releases of its time limit the open files to a million by default.
    let is_affected = runtime.image().is_some_and(|image| matches!(image.release[..], [2, ..]));
    let has_limit = ["maxconn", "fd-hard-limit", "ulimit-n"].iter().any(|name| config.global(name).is_some());
    if is_affected
        && config.is_closed
        && !has_limit
        && runtime.service.ulimits.is_empty()
        && arguments(runtime, "-n").is_empty()
    {
        let first = config.sections().next().map(|section| section.header().span());
        found.extend(first.map(|at| (Effect::Haproxy(HaproxyEffect::NoConnectionLimit), at, Vec::new())));
    }
    local_peer(runtime, config, found);
}

fn obstacle(runtime: &Runtime<'_>, line: Line<'_>) -> Option<Obstacle> {
    let is_socket = line.starts_with(&["stats", "socket"]);
    let value = line.word(1 + usize::from(is_socket)).filter(|word| !word.is_dynamic())?.value();
    let is_unprivileged = runtime.is_root() == Some(false);
    match line.keyword() {
        "chroot" if value == "auto" => None,
        "chroot" if is_unprivileged => Some(Obstacle::NeedsRoot),
        "chroot" => lacks_folder(runtime, &value).then_some(Obstacle::NoFolder),
        "user" | "group" if !among(ACCOUNTS, &value) => {
            (!runtime.is_built() && !runtime.is_mounted("/etc/passwd".into())).then_some(Obstacle::NoAccount)
        }
        // To HAProxy, the number 0 means "do not change".
        "user" | "group" | "uid" | "gid" if !among("0 99 haproxy root", &value) => {
            (is_unprivileged && runtime.service.user.is_none() && runtime.user()?.value == "haproxy")
                .then_some(Obstacle::NeedsRoot)
        }
        // HAProxy writes this file only as a daemon or with `-W`, which the entry point adds.
        "pidfile" if gets_image_options(runtime) && arguments(runtime, "-p").is_empty() => creation(runtime, &value),
        "stats" if is_socket => creation(runtime, value.trim_start_matches("unix@")),
        _ => None,
    }
}

fn creation(runtime: &Runtime<'_>, path: &str) -> Option<Obstacle> {
    if lacks_folder(runtime, Utf8Path::new(path).parent().filter(|folder| folder.is_absolute())?.as_str()) {
        return Some(Obstacle::NoFolder);
    }
    (runtime.is_writable(path) == Some(false)).then_some(Obstacle::Unwritable)
}

fn lacks_folder(runtime: &Runtime<'_>, folder: &str) -> bool {
    // On a machine, systemd creates `/run/haproxy`.
    let names = ["/run/haproxy", "/var/run/haproxy"];
    let is_provided = |name: &&str| runtime.is_mounted(Utf8Path::new(name)) || runtime.has_files_in(name);
    if names.contains(&folder) && !runtime.is_built() {
        return runtime.is_writable(folder).is_some() && !names.iter().any(is_provided);
    }
    // Git does not keep empty folders.
    !runtime.is_mounted(folder.into()) && runtime.path(folder) == Presence::Absent
}

/// `peers` sections in which no peer has the name of this HAProxy: that of `-L`, of `localpeer`, or its host name.
fn local_peer(runtime: &Runtime<'_>, config: &Config<'_>, found: &mut Vec<Found>) {
    let service = runtime.service;
    let own = match (arguments(runtime, "-L").first(), config.global("localpeer"), &service.hostname) {
        (Some(name), ..) => name.value.as_deref(),
        (_, Some(name), _) => (!name.is_quoted()).then_some(name.raw()),
        (.., Some(name)) => name.known().filter(|name| !name.contains('{')),
        _ => service.network_mode.is_none().then_some(""),
    };
    let Some(own) = own else { return };
    for section in config.sections().filter(|section| section.keyword() == "peers") {
        let is_local = |line: Line<'_>| {
            line.keyword() == "bind" || line.word(1).is_some_and(|name| name.is(own) || name.is_dynamic())
        };
        if section.lines_of(&["peer"]).count() > 1 && !section.lines().any(is_local) {
            found.push((Effect::Haproxy(HaproxyEffect::NoLocalPeer), section.header().span(), vec![service.name.span]));
        }
    }
}
