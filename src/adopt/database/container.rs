//! The database of a container: its files, then its variables, then its command.

use std::collections::BTreeMap;

use camino::Utf8Path;

use super::adapter::{KEY, OF_REDIS};
use super::settings::{Layer, UNKNOWN, words};
use super::{MAX_MEMBERS, variables};
use crate::adopt::among;
use crate::adopt::claims::runtime::{Call, Presence, Runtime};
use crate::adopt::compose::Text;
use crate::adopt::dockerfile::Keyword;
use crate::adopt::folder::Folder;
use crate::adopt::machines::Member;
use crate::source::Spanned;
use crate::system::Engine;

/// Each program with its commands, and the names of its images.
const PROGRAMS: [(Engine, &str, &str); 6] = [
    (Engine::Patroni, "patroni patroni.py", "patroni spilo"),
    (Engine::Redis, "redis-server valkey-server", "redis valkey"),
    (Engine::Sentinel, "redis-sentinel valkey-sentinel", "redis-sentinel"),
    (Engine::Etcd, "etcd", "etcd"),
    (Engine::Galera, "mariadbd mysqld mysqld_safe", "mariadb mariadb-galera percona-xtradb-cluster"),
    (Engine::Mongo, "mongod", "mongo mongodb mongodb-community-server"),
];

/// Commands that change no setting.
const HARMLESS: &str = ": [ chmod chown cp getent mkdir nc ping set sleep test true wait";

/// What a container or a machine runs.
pub(super) struct Configured {
    pub layer: Layer,
    /// The numbers of its files.
    pub files: Vec<usize>,
    pub release: Option<Vec<u32>>,
    /// Whether an entry point that hacc has not read makes the settings.
    pub is_assumed: bool,
}

fn started(word: &str) -> Option<Engine> {
    PROGRAMS.iter().find(|row| among(row.1, word.rsplit('/').next().unwrap_or(word))).map(|row| row.0)
}

fn arguments(call: &Call) -> Vec<Spanned<&str>> {
    call.args.iter().map(|word| Spanned::new(word.value.as_deref().unwrap_or(UNKNOWN), word.span)).collect()
}

/// The program, its arguments, and whether a command names it.
fn command<'r>(runtime: &'r Runtime<'_>, image: &str) -> Option<(Engine, Vec<Spanned<&'r str>>, bool)> {
    // The words of Compose keep the name of an option whose value is not known.
    let written = runtime.service.entrypoint.iter().chain(&runtime.service.command).flat_map(|of| &of.words);
    let written: Vec<_> = written.map(|word| Spanned::new(word.masked(), word.span)).collect();
    let has_only_options = written.first().is_some_and(|first| first.value.starts_with('-'));
    let mut calls = runtime.calls().iter().filter_map(|call| Some((started(&call.program)?, call)));
    let named = written.iter().take(2).enumerate().find_map(|(n, word)| Some((n, started(word.value)?)));
    if let Some((n, engine)) = named.filter(|_| !has_only_options) {
        return Some((engine, written[n + 1..].to_vec(), true));
    }
    if let Some((engine, call)) = calls.next() {
        let own = if has_only_options && call.args.len() == written.len() { written } else { arguments(call) };
        return Some((engine, if calls.next().is_none() { own } else { vec![Spanned::new(UNKNOWN, call.span)] }, true));
    }
    let is_patroni = runtime.variables().any(|(name, ..)| name == "PATRONI_NAME");
    let of_image = PROGRAMS.iter().find(|row| among(row.2, image)).map(|row| row.0);
    // Jobs and clients use the image of the server.
    let is_server = written.is_empty() || has_only_options || written[0].value.starts_with("/opt/bitnami/scripts/");
    let engine =
        is_patroni.then_some(Engine::Patroni).or(of_image.filter(|_| is_server && runtime.image().is_none()))?;
    Some((engine, written, false))
}

pub(super) fn read(folder: &Folder, member: &Member, runtime: &Runtime<'_>) -> Option<Configured> {
    let service = runtime.service;
    let image = member.base.as_ref().map(|base| base.text.as_str()).or(service.image.as_ref().map(Text::masked));
    let image = image.unwrap_or_default();
    let last = image.rsplit('/').next().unwrap_or_default();
    let (name, tag) = last.split_once(':').unwrap_or((last, "latest"));
    let name = name.trim_end_matches(|c: char| !c.is_alphabetic());
    let (engine, given, is_named) = command(runtime, name)?;
    let engine = if given.iter().any(|word| word.value == "--sentinel") { Engine::Sentinel } else { engine };
    let vendor = match name {
        _ if image.contains("bitnami") && !is_named => "bitnami",
        "spilo" if !is_named => "spilo",
        _ if runtime.runs_image_entrypoint() == Some(true) => "official",
        _ => "",
    };
    let (mut options, mut variables) = (Layer::new(engine), variables::read(engine, vendor, runtime));
    options.options(&given);
    let is_stock = PROGRAMS.iter().any(|row| row.0 != Engine::Patroni && among(row.2, name))
        && (runtime.image().is_some()
            || ["bitnami", "coreos/", "gcr.io/", "valkey/"].iter().any(|of| image.contains(of)));
    let mut found = Configured {
        layer: Layer::new(engine),
        files: Vec::new(),
        release: release(tag).filter(|_| is_stock),
        is_assumed: vendor == "bitnami",
    };
    let path = match engine {
        Engine::Galera => None,
        Engine::Etcd | Engine::Mongo => [(&options, "config"), (&options, "config-file"), (&variables, "config-file")]
            .iter()
            .find_map(|(layer, key)| layer.settings.values.get(*key))
            .map(|path| path.value.clone().unwrap_or_default()),
        _ => given.first().filter(|word| is_named && !word.value.starts_with('-')).map(|word| word.value.to_owned()),
    };
    found.add_files(folder, member, runtime, path.as_deref(), is_named);
    let layer = &mut found.layer;
    // With a file, etcd ignores its variables and options.
    if engine != Engine::Etcd || path.is_none() {
        layer.overlay(&variables);
        let code = runtime.scripts().iter().map(|file| &*folder.files[*file].text);
        let code =
            code.chain(service.entrypoint.iter().chain(&service.command).flat_map(|of| &of.words).map(Text::masked));
        let assigned = code.flat_map(str::split_whitespace).filter_map(|word| word.split_once('='));
        for key in assigned.filter_map(|(name, _)| variables::own_key(engine, name)) {
            layer.set(&key, Spanned::new(UNKNOWN, member.span));
        }
        layer.overlay(&options);
        let twice = options.settings.values.keys().find_map(|key| variables.settings.get(key));
        if let Some(twice) = twice.filter(|_| engine == Engine::Etcd) {
            layer.set("image.shadowed", twice);
        }
    }
    layer.secrets.extend(options.secrets.drain(..).chain(variables.secrets.drain(..)));
    let has_entrypoint = service.entrypoint.is_some() || runtime.last(Keyword::Entrypoint).is_some();
    layer.settings.is_open |= !(is_stock || is_named && (has_entrypoint || runtime.image().is_some()))
        || !is_plain(runtime)
        || layer.settings.place("configuration").is_some();
    if engine == Engine::Mongo {
        found.add_mongo(folder, runtime, vendor);
    }
    let has_galera = found.layer.settings.values.keys().any(|key| key.starts_with("wsrep"));
    (engine != Engine::Galera || has_galera || name.contains('-')).then_some(found)
}

fn release(tag: &str) -> Option<Vec<u32>> {
    let numbers = tag.trim_start_matches('v').split('-').next()?.split('.');
    let numbers: Vec<u32> = numbers.map_while(|number| number.parse().ok()).collect();
    (!numbers.is_empty() || among("alpine latest", tag)).then_some(numbers)
}

/// Whether all variables were read, and no command can change a setting.
fn is_plain(runtime: &Runtime<'_>) -> bool {
    let is_harmless = |call: &Call| {
        call.is_wrapper
            || started(&call.program).is_some()
            || among(HARMLESS, &call.program)
            || call.path.starts_with('-')
            || call.path.starts_with("/opt/bitnami/scripts/")
    };
    runtime.is_closed
        && runtime.calls().iter().all(is_harmless)
        && (runtime.service.env_files.is_empty() || runtime.project.model.files.iter().all(|file| file.found))
}

/// The file of the folder at a path of the container, also after a `cp`.
fn file_at(runtime: &Runtime<'_>, path: &str) -> Option<usize> {
    let copies = runtime.calls().iter().filter(|call| among("cp install", &call.program));
    let source = copies.map(arguments).find_map(|words| match words[..] {
        [.., from, to] if to.value == path => Some(from.value),
        _ => None,
    });
    if let Presence::Present(found) = runtime.path(source.unwrap_or(path)) { found.file } else { None }
}

/// The configurations that are mounted or copied into a container, by their paths there; `None`: not read.
fn provided(folder: &Folder, runtime: &Runtime<'_>) -> BTreeMap<String, Option<usize>> {
    let service = runtime.service;
    let targets = service.volumes.iter().map(|of| &of.target).chain(service.configs.iter().flat_map(|of| &of.target));
    let mut paths: Vec<String> = targets.map(|target| target.masked().to_owned()).collect();
    for copied in runtime.instructions.iter().filter_map(|one| one.copied()) {
        let target = Utf8Path::new(&copied.target.text);
        let names = copied.sources.iter().filter_map(|source| Utf8Path::new(&source.text).file_name());
        paths.extend(
            names.filter(|_| matches!(target.extension(), None | Some("d"))).map(|of| target.join(of).to_string()),
        );
        paths.push(target.to_string());
    }
    let mut found = BTreeMap::new();
    for path in paths.into_iter().take(MAX_MEMBERS) {
        match runtime.path(&path) {
            Presence::Present(at) if at.is_folder => {
                let inside = folder.inventory.entries(&at.source).iter().take(MAX_MEMBERS);
                let inside = inside.map(|entry| format!("{path}/{}", entry.name));
                found.extend(inside.map(|path| (path.clone(), file_at(runtime, &path))));
            }
            _ => found.extend([(path.clone(), file_at(runtime, &path))]),
        }
    }
    found.retain(|path, _| [".cnf", "conf", "mounted-etc", ".yaml", ".yml"].iter().any(|part| path.contains(part)));
    found
}

impl Configured {
    /// `path`: the file that the command names.
    fn add_files(
        &mut self,
        folder: &Folder,
        member: &Member,
        runtime: &Runtime<'_>,
        path: Option<&str>,
        is_named: bool,
    ) {
        let engine = self.layer.engine;
        let layer_of = |file: usize| folder.files[file].tree.get::<Layer>().filter(|of| of.engine == engine);
        let mut files = match path {
            Some(path) => BTreeMap::from([(path.to_owned(), file_at(runtime, path))]),
            None if engine == Engine::Galera || !is_named => provided(folder, runtime),
            None => BTreeMap::new(),
        };
        let mut mapped = member.files.iter().map(|used| used.file);
        if let Some(file) = mapped.find(|file| folder.files[*file].user.is_some() && layer_of(*file).is_some()) {
            files = BTreeMap::from([(path.unwrap_or_default().to_owned(), Some(file))]);
        }
        for (at, file) in &files {
            let name = at.rsplit('/').next().unwrap_or_default();
            let mut calls = runtime.calls().iter().chain(runtime.build_calls());
            let is_edited = calls.any(|call| {
                among("perl sed yq", &call.program)
                    && call.words().last().is_some_and(|of| of.is_empty() || of.ends_with(name))
            });
            let is_loaded = if engine == Engine::Galera { at.starts_with("/etc/my") } else { path.is_some() };
            let own = file.and_then(layer_of).filter(|_| !is_edited && (is_loaded || files.len() == 1));
            let is_built = || runtime.build_calls().iter().any(|call| among("cat echo printf tee", &call.program));
            self.layer.settings.is_open |=
                own.is_none() || !is_loaded || runtime.may_create(Utf8Path::new(at)) && is_built();
            if let Some(own) = own {
                self.layer.overlay(own);
                self.files.extend(*file);
            }
        }
        let Some(path) = path.filter(|_| matches!(engine, Engine::Redis | Engine::Sentinel)) else { return };
        // `echo "sentinel monitor …" >> sentinel.conf`
        for call in runtime.calls().iter().filter(|call| call.program == "echo" && !call.is_conditional) {
            let line: Vec<_> = arguments(call).into_iter().flat_map(words).collect();
            if line
                .first()
                .is_some_and(|first| among(OF_REDIS, first.value) || among("bind port sentinel", first.value))
            {
                self.layer.directive(&line);
            }
        }
        let mounts = runtime.service.volumes.iter().filter(|of| Utf8Path::new(path).starts_with(of.target.masked()));
        if let Some(mount) = mounts.max_by_key(|of| of.target.masked().len()).filter(|of| of.read_only) {
            self.layer.set("image.read-only", Spanned::new("yes", mount.target.span));
        }
    }

    fn add_mongo(&mut self, folder: &Folder, runtime: &Runtime<'_>, vendor: &str) {
        let settings = &mut self.layer.settings;
        let key = settings.get("security.keyfile").and_then(|path| Some((file_at(runtime, path.value)?, path.span)));
        if let Some((file, at)) = key.filter(|(file, _)| folder.files[*file].kind == KEY) {
            settings.values.insert("key".to_owned(), Spanned::new(Some(key_of(&folder.files[file].text)), at));
            self.files.push(file);
        }
        if vendor == "official" && settings.place("net.bindip").is_none() {
            self.layer.set("net.bindipall", Spanned::new("true", runtime.service.name.span));
        }
    }
}

/// MongoDB ignores white space in a key, which has at most 1,024 characters.
pub(super) fn key_of(text: &str) -> String {
    text.chars().filter(char::is_ascii_graphic).take(1_024).collect()
}
