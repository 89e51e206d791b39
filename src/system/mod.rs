//! What is claimed, per member: the single model for rules, plans and comparisons, whether the facts come from a
//! topology or from hand-written files.
//!
//! Nothing here is shared between members by construction. A VRRP group does not *have* a VRID: each member claims
//! one, and a mistake is a disagreement between claims. Groups are [derived](crate::derive) from claims.

mod allow;
mod application;
mod arena;
mod claim;
mod configure;
mod container;
mod database;
mod definitions;
mod expect;
mod fact;
mod finding;
mod gap;
mod guess;
mod ignored;
mod jobs;
pub mod line;
mod lock;
mod lookup;
mod membership;
mod monitoring;
pub mod native;
mod nginx;
mod operations;
mod own;
mod piece;
mod problem;
mod program;
mod proxy;
mod reference;
mod registry;
mod released;
mod script;
mod second_login;
mod secret;
mod service;
mod settings;
mod shared_vrid;
mod sides;
mod stages;
mod tls;
mod unit;
mod url;
mod volumes;
mod vrrp;
pub mod watch;

pub use allow::{Allow, Scope};
pub use application::{ApplicationClaim, InitClaim};
pub use arena::{Arena, Id};
pub use claim::{
    AddressClaim, AdmitClaim, BrokerClaim, CookieClaim, Elsewhere, ForwardClaim, Known, ListenClaim, MEMBER_PORT,
    Needed, PublishClaim, ReleaseClaim, SettingClaim, Target, Transport, VolumeClaim,
};
pub use configure::{Access, ChangeEffect, ChangeRule, Configure, DeclaredData, ServiceLogin, VariableChange};
pub use container::{ContainerClaim, OPEN_FILES, SPARE_FILES};
pub use database::{
    Admits, DatabaseAddress, DatabaseClaim, DatabaseMember, DatabaseSettings, Engine, database_clusters,
};
pub use definitions::{
    ALL_UPSTREAMS, BindingClaim, Definitions, ExchangeClaim, LinkClaim, OWN_APPLY_TO, ParameterClaim, PluginClaim,
    PolicyClaim, QueueClaim, QueuePlace, SHOVEL, UPSTREAM, UserClaim, VhostClaim,
};
pub use expect::ExpectClaim;
pub use fact::{Fact, Origin, Value};
pub use finding::{Confidence, Finding, Fix, Level};
pub use gap::{Doubt, Gap, Part};
pub use guess::{Guess, GuessKind};
pub use ignored::{AddedClaim, Ignored, IgnoredClaim, KeywordHint};
pub use jobs::{Acme, Backups, Bucket, Jobs, Notify};
pub use line::{Effect, LineClaim, ServerAddressClaim};
pub use lock::Lock;
pub use lookup::{LookupClaim, Named};
pub use membership::{HostsClaim, JoinClaim, Leads, LoadClaim, LoginClaim, Peer, PeersClaim};
pub use monitoring::{METRICS_PORT, MonitoringClaim, Scraper, Unmonitored};
pub use nginx::{NginxBuild, NginxClaim};
pub use operations::{
    BackupFormat, JOB, Metrics, MetricsCheck, MetricsSource, MetricsStep, OperationFile, OperationKind, Operations,
    PortProtocol,
};
pub use own::{Failover, FilesClaim, HealthClaim, Hooks, OwnClaim, PortBinds, RoleClaim, Told};
pub use problem::{Happens, ProblemClaim};
pub use program::{Bind, Defaults, Package, Program, ProgramInfo, Role};
pub use proxy::{
    AskClaim, Avoids, OWN_FALL, OWN_INTER, OWN_RISE, ProbeClaim, ProcessClaim, ProxyClaim, ServerClaim, ServerState,
    StatsClaim, StepClaim, TimeoutClaims, USUAL_WEIGHT,
};
pub use reference::{
    Agreement, Consequence, Endpoint, MemberValuesClaim, NameKind, PortEvidence, ScopeClaim, Unreachable,
    UnreachableClaim, ValueKind,
};
pub use registry::{
    ConsulClaim, DeclaredFollow, FollowClaim, KeyClaim, POLL_GIVE_UP, POLL_HOLD, RegisterClaim, key_folder,
    register_name,
};
pub use released::Released;
pub use script::ScriptClaim;
pub use second_login::{SECOND_SUFFIX, Second, SecondLogin};
pub use secret::{FileReference, Secret, SecretId};
pub use service::{RedefinedClaim, ServiceClaim};
pub use settings::Visitor;
pub use shared_vrid::{SharedVrid, share_vrids};
pub use sides::Floating;
pub use stages::{ConsulStage, skipped};
pub use tls::{CertificateFile, Certificates, Issued, PortTls, TlsClaim, UnusableFile};
pub use unit::{Component, Coverage, FirewallOwner, Host, Segment, SegmentKind, Unit};
pub use url::ClientUrl;
pub use volumes::VolumeNames;
pub use vrrp::{CheckClaim, GarpClaim, REVERSED, SyncGroup, TrackClaim, Vip, VrrpClaim, VrrpSettings};

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::source::{Span, Spanned};
use crate::values::TlsFiles;

/// How a cluster was described. It selects rules, words and fixes. Values that follow from it are [`Defaults`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// As a topology of hacc.
    Topology,
    /// By the files of its programs.
    Files,
}

/// Everything that is claimed.
#[derive(Clone, Debug)]
pub struct System {
    /// Prefix of container, volume and network names.
    pub name: Spanned<String>,
    /// How it was described.
    pub form: Form,
    /// Whether what is not claimed does not exist.
    pub coverage: Coverage,
    /// The declaration as a whole.
    pub span: Span,
    /// A folder whose templates replace those of hacc.
    pub templates: Option<Spanned<String>>,
    /// The registry from which all hosts pull their images.
    pub registry: Option<crate::values::Registry>,
    /// The keys for which the secret store is encrypted.
    pub recipients: Vec<crate::values::Recipient>,
    /// The values of a topology with a `${secret:NAME}` that is no part of a native text.
    pub unfilled_references: Vec<Span>,
    /// What pieces report with `warn`. A stored topology has no pieces, and none of these.
    pub piece_findings: Vec<Finding>,
    /// The same in the files beside a topology.
    pub file_references: Vec<FileReference>,
    /// The path and text of each Dockerfile beside a topology, at the place that names its folder.
    pub dockerfiles: Vec<(Spanned<String>, String)>,
    /// After what the volumes of each node are named.
    pub volume_names: VolumeNames,
    /// How each `service` of a topology is operated.
    pub operations: BTreeMap<Id<Component>, Operations>,
    /// The native texts of each unit that has some: first those of its component, then its own.
    pub natives: BTreeMap<Id<Unit>, Vec<Arc<native::Native>>>,
    /// What the rules for files find in them.
    pub native_findings: Vec<Finding>,
    /// What the files of TLS hold.
    pub certificates: Certificates,
    /// The `allow` nodes and comments.
    pub allows: Vec<Allow>,
    /// What entries have to survive.
    pub expects: Vec<ExpectClaim>,
    /// The hosts of each zone, in their order. Either every host is in one, or none.
    pub zones: BTreeMap<String, Vec<Id<Host>>>,
    /// The clients outside of the topology that the firewall lets through.
    pub admits: Vec<AdmitClaim>,
    /// How Prometheus watches the cluster.
    pub monitoring: Option<Box<MonitoringClaim>>,
    /// Machines.
    pub hosts: Arena<Host>,
    /// Networks: places where members see each other directly.
    pub segments: Arena<Segment>,
    /// Secrets; their values are elsewhere.
    pub secrets: Arena<Secret>,
    /// Named groups of units that were declared together.
    pub components: Arena<Component>,
    /// Containers or machines that run one program (or two that belong together).
    pub units: Arena<Unit>,
    /// Addresses of units.
    pub addresses: Arena<AddressClaim>,
    /// Ports on which units listen.
    pub listens: Arena<ListenClaim>,
    /// The ports on the public side, each with the place that says so.
    pub public_ports: BTreeMap<Id<ListenClaim>, Span>,
    /// What is published on which host.
    pub publishes: Arena<PublishClaim>,
    /// VIPs, each declared for several members together.
    pub vips: Arena<Vip>,
    /// VRRP instances.
    pub vrrps: Arena<VrrpClaim>,
    /// Groups of VRRP instances.
    pub sync_groups: Arena<SyncGroup>,
    /// What keepalived ignores in hand-written files.
    pub ignored: Arena<IgnoredClaim>,
    /// Addresses that scripts add to interfaces.
    pub added: Arena<AddedClaim>,
    /// Erlang cookies.
    pub cookies: Arena<CookieClaim>,
    /// Membership in broker clusters.
    pub brokers: Arena<BrokerClaim>,
    /// Members of clusters, as the files of brokers list them.
    pub peers: Arena<PeersClaim>,
    /// The addresses that brokers have for host names.
    pub host_names: Arena<HostsClaim>,
    /// Commands that join brokers.
    pub joins: Arena<JoinClaim>,
    /// Files of definitions that brokers load.
    pub loads: Arena<LoadClaim>,
    /// Programs that log in to brokers.
    pub logins: Arena<LoginClaim>,
    /// Virtual hosts of brokers.
    pub vhosts: Arena<VhostClaim>,
    /// Users of brokers, one claim per node.
    pub users: Arena<UserClaim>,
    /// The secrets whose users have a second login.
    pub second_logins: Vec<SecondLogin>,
    /// The images that `hacc release` has replaced.
    pub released: Vec<Released>,
    /// What the hosts do on their own.
    pub jobs: Jobs,
    /// Broker policies.
    pub policies: Arena<PolicyClaim>,
    /// Those that hacc adds. Brokers get them, and no rule judges them.
    pub added_policies: Vec<PolicyClaim>,
    /// The certificates that hacc issues, by what stands for their paths.
    pub issued: BTreeMap<String, Issued>,
    /// Those with which brokers and Consul servers know each other, by cluster.
    pub member_tls: BTreeMap<Id<Component>, TlsFiles>,
    /// The places at which clusters of brokers demand TLS between them.
    pub member_tls_written: BTreeMap<Id<Component>, Span>,
    /// Those of Consul that do not require it yet, or any more.
    pub consul_stages: BTreeMap<Id<Component>, Spanned<ConsulStage>>,
    /// Whether a member gets the certificate of hacc's authority, or one that it has signed.
    pub uses_authority: bool,
    /// Whether `tls` of a broker closes the ports in plain text that nothing names.
    pub closes_plain_ports: bool,
    /// Queues that exist from the start.
    pub queues: Arena<QueueClaim>,
    /// Exchanges that exist from the start.
    pub exchanges: Arena<ExchangeClaim>,
    /// Bindings that exist from the start.
    pub bindings: Arena<BindingClaim>,
    /// Shovels and federations.
    pub parameters: Arena<ParameterClaim>,
    /// Plugins of brokers.
    pub plugins: Arena<PluginClaim>,
    /// Volumes of brokers on Kubernetes.
    pub volumes: Arena<VolumeClaim>,
    /// Keys of rabbitmq.conf.
    pub settings: Arena<SettingClaim>,
    /// Which ports forward to which servers.
    pub forwards: Arena<ForwardClaim>,
    /// The settings of ports that forward.
    pub proxies: Arena<ProxyClaim>,
    /// The limits of the processes of proxies.
    pub processes: Arena<ProcessClaim>,
    /// Statistics pages of balancers.
    pub stats: Arena<StatsClaim>,
    /// The servers of proxies, as hand-written files name them.
    pub server_addresses: Arena<ServerAddressClaim>,
    /// Lines of hand-written files that do something else than it seems.
    pub lines: Arena<LineClaim>,
    /// How Docker runs containers.
    pub containers: Arena<ContainerClaim>,
    /// The same containers, as hand-written Compose files have them.
    pub services: Arena<ServiceClaim>,
    /// What several Compose files define.
    pub redefined: Arena<RedefinedClaim>,
    /// Consul servers.
    pub consuls: Arena<ConsulClaim>,
    /// Other agents of Consul that join these servers; only hand-written files have them.
    pub consul_clients: Vec<ConsulClaim>,
    /// What components run, and what the user adds to them.
    pub applications: Arena<ApplicationClaim>,
    /// Members of databases in hand-written files.
    pub databases: Vec<DatabaseClaim>,
    /// Registrations of instances.
    pub registers: Arena<RegisterClaim>,
    /// Ports whose servers follow registered instances.
    pub follows: Arena<FollowClaim>,
    /// Keys of the key-value store that scripts and programs write.
    pub keys: Arena<KeyClaim>,
    /// Host names that proxies look up.
    pub lookups: Arena<LookupClaim>,
    /// What configurations of nginx need of their package.
    pub nginxes: Arena<NginxClaim>,
    /// Shell scripts.
    pub scripts: Arena<ScriptClaim>,
    /// Hosts and ports at which nothing answers.
    pub unreachable: Vec<UnreachableClaim>,
    /// The HTTP ports of hand-written nginx files, each with whether it expects the PROXY protocol.
    pub web_ports: BTreeMap<Id<ListenClaim>, Fact<bool>>,
    /// Names with their references.
    pub scopes: Vec<ScopeClaim>,
    /// Values that have to be unique or equal among members.
    pub member_values: Vec<MemberValuesClaim>,
    /// What programs do not understand of the files that people wrote.
    pub problems: Vec<ProblemClaim>,
    /// Lines of these files that hacc could not follow, such as an include of a file that is not there.
    pub unread: Vec<Span>,
    /// What hacc assumes about these files.
    pub guesses: Vec<Guess>,
    /// Those of them whose project describes something redundant, in order.
    pub redundant: Vec<Span>,
    /// Those of them that only deployments for development, tests, manuals or builds use, in order. For a proof, also the
    /// services that are tools.
    pub aside: Vec<Span>,
    /// The VRIDs that other deployments use on its LANs.
    pub shared_vrids: Vec<SharedVrid>,
    /// The same files as a proof reads them, if they have a proxy or something redundant.
    pub for_proof: Option<Box<Self>>,
    /// What `hacc prove` does not understand of these files.
    pub gaps: Vec<Gap>,
    /// The parts that their files and sections configure. A place belongs to the innermost ones around it.
    pub owners: Vec<(Span, Part)>,
    /// Places of secrets in plain text in these files.
    pub secret_places: Vec<Span>,
}

impl System {
    /// The files of error pages; each once.
    #[must_use]
    pub fn error_pages(&self) -> Vec<Spanned<String>> {
        let mut seen = BTreeSet::new();
        let pages = self.processes.values().flat_map(|claim| &claim.error_pages);
        pages.filter(|page| seen.insert(&page.file.value)).map(|page| page.file.clone()).collect()
    }

    /// A system without any claims. It is closed: what is not claimed does not exist.
    #[must_use]
    pub fn new(name: Spanned<String>, span: Span, form: Form) -> Self {
        Self {
            name,
            form,
            coverage: Coverage::Closed,
            span,
            templates: None,
            registry: None,
            recipients: Vec::new(),
            unfilled_references: Vec::new(),
            piece_findings: Vec::new(),
            file_references: Vec::new(),
            dockerfiles: Vec::new(),
            second_logins: Vec::new(),
            released: Vec::new(),
            jobs: Jobs::default(),
            volume_names: VolumeNames::default(),
            operations: BTreeMap::new(),
            natives: BTreeMap::new(),
            native_findings: Vec::new(),
            certificates: Certificates::default(),
            allows: Vec::new(),
            expects: Vec::new(),
            zones: BTreeMap::new(),
            admits: Vec::new(),
            monitoring: None,
            hosts: Arena::default(),
            segments: Arena::default(),
            secrets: Arena::default(),
            components: Arena::default(),
            units: Arena::default(),
            addresses: Arena::default(),
            listens: Arena::default(),
            public_ports: BTreeMap::new(),
            publishes: Arena::default(),
            vips: Arena::default(),
            vrrps: Arena::default(),
            sync_groups: Arena::default(),
            ignored: Arena::default(),
            added: Arena::default(),
            cookies: Arena::default(),
            brokers: Arena::default(),
            peers: Arena::default(),
            host_names: Arena::default(),
            joins: Arena::default(),
            loads: Arena::default(),
            logins: Arena::default(),
            vhosts: Arena::default(),
            users: Arena::default(),
            policies: Arena::default(),
            added_policies: Vec::new(),
            issued: BTreeMap::new(),
            member_tls: BTreeMap::new(),
            member_tls_written: BTreeMap::new(),
            consul_stages: BTreeMap::new(),
            uses_authority: false,
            closes_plain_ports: false,
            queues: Arena::default(),
            exchanges: Arena::default(),
            bindings: Arena::default(),
            parameters: Arena::default(),
            plugins: Arena::default(),
            volumes: Arena::default(),
            settings: Arena::default(),
            forwards: Arena::default(),
            proxies: Arena::default(),
            processes: Arena::default(),
            stats: Arena::default(),
            server_addresses: Arena::default(),
            lines: Arena::default(),
            containers: Arena::default(),
            services: Arena::default(),
            redefined: Arena::default(),
            consuls: Arena::default(),
            consul_clients: Vec::new(),
            applications: Arena::default(),
            databases: Vec::new(),
            registers: Arena::default(),
            follows: Arena::default(),
            keys: Arena::default(),
            lookups: Arena::default(),
            nginxes: Arena::default(),
            scripts: Arena::default(),
            unreachable: Vec::new(),
            web_ports: BTreeMap::new(),
            scopes: Vec::new(),
            member_values: Vec::new(),
            problems: Vec::new(),
            guesses: Vec::new(),
            redundant: Vec::new(),
            aside: Vec::new(),
            shared_vrids: Vec::new(),
            for_proof: None,
            unread: Vec::new(),
            gaps: Vec::new(),
            owners: Vec::new(),
            secret_places: Vec::new(),
        }
    }

    /// Whether the program of a unit runs as a package of its host, without a container.
    #[must_use]
    pub fn is_packaged(&self, unit: Id<Unit>) -> bool {
        self.hosts[self.units[unit].host].packages.is_some()
    }

    /// The program of a unit.
    #[must_use]
    pub fn program(&self, unit: Id<Unit>) -> Program {
        self.components[self.units[unit].component].program
    }

    /// The number of clusters in which instances can register.
    #[must_use]
    pub fn registries(&self) -> usize {
        self.components.values().filter(|of| of.program.info().role == Role::Registry).count()
    }

    /// Whether two hosts are certainly different machines.
    #[must_use]
    pub fn are_apart(&self, one: Id<Host>, other: Id<Host>) -> bool {
        one != other && self.hosts[one].row == self.hosts[other].row
    }

    /// The files of TLS of every broker, service and port of a balancer; each group of equal neighbours once.
    #[must_use]
    pub fn tls_files(&self) -> Vec<TlsFiles> {
        let brokers = self.brokers.values().filter_map(|claim| claim.tls.as_deref());
        let proxies = self.proxies.values().flat_map(|claim| claim.tls.iter().chain(&claim.send_tls));
        let services = self.operations.values().filter_map(|of| of.tls.as_ref());
        let mut files: Vec<TlsFiles> = brokers.chain(proxies).chain(services).map(|tls| tls.files.clone()).collect();
        files.dedup();
        files.extend(self.member_tls.values().cloned());
        files
    }

    /// How many members a component needs in order to serve.
    #[must_use]
    pub fn needed_members(&self, id: Id<Component>) -> usize {
        let component = &self.components[id];
        match component.program {
            Program::Rabbitmq | Program::Consul => component.units.len() / 2 + 1,
            _ => self.applications.values().find(|claim| claim.application == id).map_or(1, |claim| claim.own.needed()),
        }
    }
}

/// The fact that a value is this secret, as written at `span`.
pub(crate) const fn secret_fact(id: SecretId, span: Span) -> Fact<String> {
    Fact { value: Value::Opaque(id), origin: Origin::Written(span) }
}
