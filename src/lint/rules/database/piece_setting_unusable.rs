use crate::lint::proxies::containers;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::schema::{Type, value::amount};
use crate::system::{ApplicationClaim, ContainerClaim, PortProtocol};

/// A parameter of a database piece that cannot have its effect.
pub const RULE: Rule = Rule {
    name: "piece-setting-unusable",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/piece-setting-unusable.md"),
    check: Check::Claims(check),
};

/// The options that `stdlib/pieces/galera/options.sh` sets, with the spellings of a value that is always the same.
const GALERA_OPTIONS: [(&str, &[&str]); 18] = [
    ("bind-address", &[]),
    ("binlog-format", &["row"]),
    ("datadir", &["/var/lib/mysql", "/var/lib/mysql/"]),
    ("default-storage-engine", &["innodb"]),
    ("gmcast.listen-addr", &[]),
    ("innodb-autoinc-lock-mode", &["2"]),
    ("ist.recv-bind", &[]),
    ("pc.recovery", &["false", "no", "off", "0"]),
    ("user", &["mysql"]),
    ("wsrep-cluster-address", &[]),
    ("wsrep-cluster-name", &[]),
    ("wsrep-node-address", &[]),
    ("wsrep-node-name", &[]),
    ("wsrep-on", &["on", "true", "1", ""]),
    ("wsrep-provider", &["/usr/lib/galera/libgalera_smm.so"]),
    ("wsrep-sst-auth", &["mysql:"]),
    ("wsrep-sst-method", &["mariabackup"]),
    ("wsrep-start-position", &[]),
];

/// Open files of a server besides those of clients: data, checks and other members.
const SPARE_FILES: i64 = 128;
/// With fewer, `mongod` warns at its start.
const MONGOD_FILES: i64 = 64_000;

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    // A copy of a piece can have other scripts.
    let is_standard =
        |claim: &&ApplicationClaim| claim.own.files.iter().any(|of| of.path.value.starts_with(crate::pieces::FOLDER));
    let pieces: rustc_hash::FxHashMap<_, _> =
        system.applications.values().filter(is_standard).map(|claim| (claim.application, claim)).collect();
    for container in containers(context) {
        let Some(claim) = pieces.get(&system.units[container.unit].component) else { continue };
        let name = &system.components[claim.application].name.value;
        let protocols = system.operations.get(&claim.application).into_iter().flat_map(|of| of.protocols.values());
        match protocols
            .map(|of| of.value)
            .find(|of| matches!(of, PortProtocol::Mysql | PortProtocol::Redis | PortProtocol::Mongodb))
        {
            Some(PortProtocol::Mysql) => {
                let is_wide = system.listen_addresses(container).iter().all(std::net::IpAddr::is_unspecified);
                galera_options(claim, is_wide, sink);
                connections(name, claim, container, 1, sink);
            }
            Some(PortProtocol::Redis) => {
                redis_memory(name, claim, container, sink);
                connections(name, claim, container, 1, sink);
            }
            Some(PortProtocol::Mongodb) => {
                mongod_files(name, container, sink);
                // `mongod` admits connections for 80 % of its files, and some releases for half of that.
                connections(name, claim, container, 3, sink);
            }
            _ => {}
        }
    }
}

/// The name of an option as mariadbd reads it, and its value.
fn option(word: &str) -> (String, &str) {
    let (name, value) = word.split_once('=').unwrap_or((word, ""));
    let name = name.to_lowercase().replace('_', "-");
    let name = name.trim_start_matches('-').trim_start_matches("loose-").trim_start_matches("enable-");
    let negated = name.strip_prefix("skip-").or_else(|| name.strip_prefix("disable-"));
    negated.map_or_else(|| (name.to_owned(), value.trim_matches(['"', '\''])), |name| (name.to_owned(), "0"))
}

fn galera_options(claim: &ApplicationClaim, is_wide: bool, sink: &mut Sink) {
    let Some((text, at)) = claim.variable("OPTIONS") else { return };
    let options = || text.split_whitespace().map(option);
    let of_provider = options().filter(|(name, _)| name == "wsrep-provider-options");
    for (name, value) in options().chain(of_provider.flat_map(|(_, list)| list.split(';').map(option))) {
        let differs = |same: &[&str]| !same.iter().any(|same| same.eq_ignore_ascii_case(value));
        let help = match name.as_str() {
            "bind-address" if is_wide && value == "0.0.0.0" => continue,
            "bind-address" => "remove it; listen-on=\"all\" opens the port on every address",
            "max-connections" if claim.variable("CONNECTIONS").is_some() => "remove it: connections= sets it",
            _ if GALERA_OPTIONS.iter().any(|(own, same)| *own == name && differs(same)) => {
                "remove it, or copy the piece from hacc's source and change its file `options.sh`"
            }
            _ => continue,
        };
        sink.finding(format!("the piece `galera` overrides the option `{name}`"))
            .label(at, "has no effect")
            .note("every server would restart, and keep the value that the piece sets")
            .help(help)
            .emit();
    }
}

fn redis_memory(name: &str, claim: &ApplicationClaim, container: &ContainerClaim, sink: &mut Sink) {
    let data = claim.variable("MEMORY").and_then(|(text, at)| Some((amount(Type::Size, text)?, at)));
    match (data, container.memory.known(), claim.variable("EVICTION")) {
        (Some((data, at)), Some(memory), _) if data >= *memory => sink
            .finding(format!("the data of `{name}` do not fit into its memory"))
            .level(Level::Warning)
            .label(at, "Redis keeps this much")
            .label(container.memory.span(), "the limit of the container")
            .note("the kernel kills the master and its replicas before Redis evicts a key or refuses a write")
            .help("leave data= out (75 % of memory=), or raise memory=")
            .emit(),
        (None, None, Some((policy, at))) if policy != "noeviction" => sink
            .finding(format!("`{name}` never evicts a key"))
            .level(Level::Warning)
            .label(at, "applies only at a limit")
            .note("Redis grows until the host has no free memory, and the kernel kills a process")
            .help("write memory= or data=")
            .emit(),
        _ => {}
    }
}

/// `factor`: the open files that the program wants for each connection.
fn connections(name: &str, claim: &ApplicationClaim, container: &ContainerClaim, factor: i64, sink: &mut Sink) {
    let Some((text, at)) = claim.variable("CONNECTIONS") else { return };
    let (Ok(most), Some(files)) = (text.parse::<i64>(), container.open_files.known()) else { return };
    let needed = most.saturating_mul(factor).saturating_add(SPARE_FILES);
    if needed > *files {
        sink.finding(format!("{most} connections to `{name}` need {needed} open files, but only {files} are allowed"))
            .label(at, "the connections of each server")
            .note("the server runs out of files first, and then refuses health checks and the other servers too")
            .help(format!("write open-files={needed} or more, or fewer connections="))
            .emit();
    }
}

fn mongod_files(name: &str, container: &ContainerClaim, sink: &mut Sink) {
    if let Some(files) = container.open_files.known().filter(|files| **files < MONGOD_FILES) {
        sink.finding(format!("the servers of `{name}` can open only {files} files each"))
            .level(Level::Advice)
            .confidence(Confidence::Possible)
            .label(container.open_files.span(), format!("MongoDB asks for {MONGOD_FILES}"))
            .note("mongod stops if it cannot open a file; each connection, collection and index needs one")
            .help("write open-files=65536, if the limit of the Docker daemon allows it")
            .emit();
    }
}
