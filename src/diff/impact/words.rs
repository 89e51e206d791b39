//! The text of steps, with the same commands as in the README.txt of a host.

use std::fmt::Write as _;

use crate::releases::rabbitmq_has;
use crate::values::Version;

use super::definitions::{Kind, Resource};
use super::erlang;
use super::outages::{listed, networks};
use super::packages::Packaged;
use super::task::{Act, Aim, Container, DestructiveTask, Reader, Request, Task};
use super::{Destructive, Side, Step};

/// Marks steps that are based on documentation and source alone (`docs/operating/upgrades.md`).
const NOT_TRIED: &str = " (not tried)";

/// Prints the queues that are neither durable nor exclusive, and fails if there is one.
const TRANSIENT: &str = "sh -c 'rabbitmqctl -s list_vhosts | while read -r vhost; do rabbitmqctl -s list_queues -p \
                         \"$vhost\" durable exclusive name </dev/null | while read -r durable exclusive name; do [ \
                         \"$durable $exclusive\" != \"false false\" ] || echo \"rabbitmqctl delete_queue -p \
                         \\\"$vhost\\\" \\\"$name\\\"\"; done; done | { ! grep .; }'";

/// Lets the running servers of Consul install and use the gossip key of the file.
pub(super) fn use_gossip_key(file: &str) -> String {
    format!("sh -c 'key=$(jq -r .encrypt {file}) && consul keyring -install \"$key\" && consul keyring -use \"$key\"'")
}

/// Writes the steps from one side to the other.
pub(super) fn written(old: &Side, new: &Side, packaged: &Packaged<'_>, tasks: &[Task<'_>]) -> Vec<Step> {
    let names = Names { old: &old.checked.system.name.value, new: &new.checked.system.name.value };
    let step = |task: &Task<'_>| Step {
        host: task.host.to_owned(),
        services: task.services.iter().map(ToString::to_string).collect(),
        what: task.aims.iter().map(aim).collect::<Vec<_>>().join(", "),
        commands: if packaged.has(task.host) {
            packaged.commands(&task.acts)
        } else {
            task.acts.iter().map(|act| names.command(act)).collect()
        },
        shows_health: if packaged.has(task.host) {
            format!("./install --healthy {}", task.healthy.join(" "))
        } else {
            "docker compose ps -a".to_owned()
        },
        definitions: matches!(task.aims[..], [Aim::Delete { .. } | Aim::Import]),
        healthy: task.healthy.iter().map(|service| names.container(Container::New(service))).collect(),
    };
    tasks.iter().map(step).collect()
}

/// The same for steps that destroy data.
pub(super) fn destructive(
    old: &Side,
    new: &Side,
    packaged: &Packaged<'_>,
    tasks: Vec<DestructiveTask<'_>>,
) -> Vec<Destructive> {
    let (losses, tasks): (Vec<_>, Vec<_>) = tasks.into_iter().map(|of| ((of.id, of.destroys), of.task)).unzip();
    let steps = losses.into_iter().zip(written(old, new, packaged, &tasks));
    steps
        .map(|((id, destroys), step)| Destructive { id, destroys, step: Step { definitions: false, ..step } })
        .collect()
}

/// The deletion of one or more resources of one kind.
fn deletion(resources: &[Resource<'_>]) -> String {
    let [one, many] = match resources[0].kind {
        Kind::Shovel => ["shovel", "shovels"],
        Kind::Upstream => ["upstream", "upstreams"],
        Kind::User => ["user", "users"],
        Kind::Permissions => ["permissions of"; 2],
        Kind::Connections | Kind::VhostConnections => ["connections of"; 2],
        Kind::Policy => ["policy", "policies"],
        Kind::QueueBinding | Kind::ExchangeBinding => ["binding", "bindings"],
        Kind::Exchange => ["exchange", "exchanges"],
        Kind::Queue => ["queue", "queues"],
        Kind::Vhost => ["vhost", "vhosts"],
    };
    let names = resources.iter().map(|Resource { vhost, name, route, .. }| {
        let name = route.map_or_else(|| quoted(name), |[to, _]| format!("from {} to {}", quoted(name), quoted(to)));
        name + &vhost.map(|vhost| format!(" in {}", quoted(vhost))).unwrap_or_default()
    });
    let verb = if resources[0].is_connections() { "close" } else { "delete" };
    format!("{verb} the {} {}", if resources.len() == 1 { one } else { many }, listed(names))
}

/// A name that stays text if it is pasted into a shell with the commands around it.
fn quoted(name: &str) -> String {
    format!("'{}'", name.replace('\'', r"'\''"))
}

/// [`NOT_TRIED`], unless the lab upgrades to the series of this release: RabbitMQ 3.13 to 4.3, and none of Consul.
fn caveat(to: Version) -> &'static str {
    if ((3, 13)..=(4, 3)).contains(&to.series()) { "" } else { NOT_TRIED }
}

/// What a step is for, in a few words.
pub(super) fn aim(aim: &Aim<'_>) -> String {
    let again = |word: &str, service: &str, unregistered: bool| {
        format!("{word} {service}{}", if unregistered { " while it is not registered" } else { "" })
    };
    match aim {
        Aim::TakeAway(services) => format!("remove {}", services.join(", ")),
        Aim::RemoveNetworks(names) => format!("remove {}", networks(names)),
        Aim::RemakeNetworks(names) => format!("recreate {}, with all containers there", networks(names)),
        Aim::RemakeHost => "recreate everything, because its folder has another name".to_owned(),
        Aim::Start { services, empty, instead } => {
            let mut text = format!("start {}{}", services.join(", "), if *empty { " with an empty disk" } else { "" });
            if !instead.is_empty() {
                let _ = write!(text, ", replacing {}", instead.join(", "));
            }
            text
        }
        Aim::Stop(services) => format!("stop {}", services.join(", ")),
        Aim::StopBeside { services, holder } => {
            format!("stop {}, so that only {holder} has the VIP meanwhile", services.join(", "))
        }
        Aim::Readdress { services, address } => {
            format!("stop {}, then give the machine its new address, {address}", services.join(", "))
        }
        Aim::UpgradeMachine { from, to } => {
            format!("upgrade the machine from {from} to {to}, keep its configuration files, and reboot it{NOT_TRIED}")
        }
        Aim::Reinstall { to } => format!("set the machine up again with {to}, and copy its folder to it{NOT_TRIED}"),
        Aim::CheckMachine => "check that its services run again".to_owned(),
        Aim::Prepare(services) => format!("prepare {} for the change", services.join(", ")),
        Aim::Complete(services) => format!("complete the change in {}", services.join(", ")),
        Aim::RunHookManually => "by running the hook there yourself: it contains a password".to_owned(),
        Aim::Reload(service) => format!("reload {service}"),
        Aim::Restart { service, unregistered } => again("restart", service, *unregistered),
        Aim::Recreate { service, unregistered, series } => {
            let with = series.map(|version| format!(" with {version}{}", caveat(version))).unwrap_or_default();
            again("recreate", service, *unregistered) + &with
        }
        Aim::Forget { cluster, broker } => format!("let `{cluster}` forget {broker}"),
        Aim::Refill { cluster } => {
            format!("give the quorum queues of `{cluster}` an odd number of replicas again")
        }
        Aim::Replicate { broker, streams } => {
            format!("give {broker} its replicas of the quorum queues{}", if *streams { " and streams" } else { "" })
        }
        Aim::TellGossipKey => "install the new gossip key on the running servers".to_owned(),
        Aim::EnableFlagsFor { of, next } => format!(
            "enable all feature flags of {}.{}: {next} does not start without those that it requires{}",
            of.major,
            of.minor,
            caveat(*next)
        ),
        Aim::EnableFlags { of } => format!(
            "enable all feature flags of {}.{}: the next release series requires them{}",
            of.major,
            of.minor,
            caveat(*of)
        ),
        Aim::DeleteTransientQueues { next } => format!(
            "find and delete queues that are neither durable nor exclusive: {next} does not start with one{NOT_TRIED}"
        ),
        Aim::Delete { cluster, resources } => {
            let kinds: Vec<String> = resources.chunk_by(|a, b| a.kind == b.kind).map(deletion).collect();
            format!("in {cluster}, {}", kinds.join(", "))
        }
        Aim::Import => "import the definitions".to_owned(),
        Aim::CheckStorage(node) => format!("check that no data of an earlier {node} are left"),
        Aim::DeleteStorage(storage) => format!("delete {}", storage.name()),
        Aim::Put { files, into } => {
            let into: Vec<String> = into.iter().map(|service| format!("{service}/")).collect();
            format!("copy {} into {}", files.join(" "), into.join(" "))
        }
    }
}

/// The names of both topologies, with which the names of containers and networks begin.
struct Names<'a> {
    old: &'a str,
    new: &'a str,
}

impl Names<'_> {
    fn container(&self, container: Container<'_>) -> String {
        match container {
            Container::Old(service) => format!("{}-{service}", self.old),
            Container::New(service) => format!("{}-{service}", self.new),
        }
    }

    /// One command, for the folder of the step's host.
    fn command(&self, act: &Act<'_>) -> String {
        let old = |services: &[&str]| {
            services.iter().map(|service| self.container(Container::Old(service))).collect::<Vec<_>>().join(" ")
        };
        match act {
            Act::Stop(services) => format!("docker stop {}", old(services)),
            Act::Remove(services) => format!("docker rm {}", old(services)),
            Act::StayStopped(service) => format!("docker update --restart=no {}", old(&[service])),
            Act::RemoveNetworks(names) => {
                format!("docker network rm {}", old(&names.iter().copied().collect::<Vec<_>>()))
            }
            Act::Pause(services) => format!("docker compose stop {}", services.join(" ")),
            Act::Resume(services) => format!("docker compose start {}", services.join(" ")),
            Act::Start { services, build, recreate } => format!(
                "docker compose up -d --no-deps{}{} {}",
                if *recreate { " --force-recreate" } else { "" },
                if *build { " --build" } else { "" },
                services.join(" ")
            ),
            Act::Ask(container, request) => {
                format!("docker exec {} {}", self.container(*container), asked(*request))
            }
            Act::Delete(broker, batch) => format!("docker exec {} {}", self.container(*broker), erlang::delete(batch)),
            Act::Import(broker) => format!(
                "docker exec {} rabbitmqctl import_definitions /etc/hacc/definitions.json",
                self.container(*broker)
            ),
            Act::CheckStorage(storage) => storage.check(),
            Act::DeleteStorage(storage) => storage.delete(),
            Act::Find(files) => {
                let files: Vec<String> = files.iter().map(|(service, file)| format!("{service}/{file}")).collect();
                format!("ls {}", files.join(" "))
            }
        }
    }
}

/// A program with its arguments, as a shell reads them.
pub(super) fn asked(request: Request<'_>) -> String {
    let plain = match request {
        Request::Reload(Reader::Nginx) => "nginx -c /etc/hacc/nginx.conf -s reload",
        Request::Reload(Reader::Follower) => "/etc/hacc/start reload",
        Request::Reload(Reader::Balancer) => "sh -c 'kill -HUP 1'",
        Request::CopyDefinitions => "install -o rabbitmq -g rabbitmq -m 0400 /etc/hacc/definitions.json /etc/rabbitmq/",
        Request::CopyCertificates => "/etc/hacc/start files",
        Request::ForgetCertificates => "rabbitmqctl eval 'ssl:clear_pem_cache().'",
        Request::AwaitQuorum => "rabbitmq-upgrade await_online_quorum_plus_one",
        Request::AwaitMirrors => "rabbitmq-upgrade await_online_synchronized_mirror",
        Request::EnableFlags => "rabbitmqctl enable_feature_flag all",
        Request::FindTransientQueues => TRANSIENT,
        Request::CheckOnlyCopies => erlang::CHECK_ONLY_COPIES,
        Request::Leave => "consul leave",
        Request::Hook(command) => return format!("sh -c {}", quoted(command)),
        Request::UseGossipKey => return use_gossip_key("/etc/hacc/consul.json"),
        Request::DropReplicas(broker) => return format!("rabbitmq-queues shrink rabbit@{broker}"),
        Request::DropStreams(broker) => return each_stream("delete_replica", broker),
        Request::AddReplicas(broker) => return format!("rabbitmq-queues grow rabbit@{broker} all"),
        Request::AddLostReplicas(broker) => return format!("rabbitmq-queues grow rabbit@{broker} even"),
        Request::AddStreams(broker, version) => return add_streams(version, broker),
        Request::Forget(broker) => return format!("rabbitmqctl forget_cluster_node rabbit@{broker}"),
    };
    plain.to_owned()
}

/// Adds a replica of every stream on a broker: `rabbitmq-queues grow` leaves streams out.
fn add_streams(version: Version, broker: &str) -> String {
    if rabbitmq_has("streams-grow", version) {
        format!("rabbitmq-streams grow rabbit@{broker} all")
    } else {
        each_stream("add_replica", broker)
    }
}

/// One command of `rabbitmq-streams` for every stream of every vhost. The tools would read standard input, so they get
/// an empty one.
fn each_stream(command: &str, broker: &str) -> String {
    format!(
        "sh -c 'rabbitmqctl -s list_vhosts | while read -r vhost; do rabbitmqctl -s list_queues -p \"$vhost\" type \
         name </dev/null | while read -r type name; do [ \"$type\" != stream ] || rabbitmq-streams {command} -p \
         \"$vhost\" \"$name\" rabbit@{broker} </dev/null; done; done'"
    )
}
