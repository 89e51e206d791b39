//! The shell commands of steps: the same as in the README.txt of a host.

use std::collections::{BTreeMap, BTreeSet};

use crate::releases::rabbitmq_has;
use crate::values::Version;

use super::wait::OPERATOR_LIMIT_MINUTES;
use super::{Action, Container, Kubectl, Platform, Precondition, Proxy, Request, Step, Wait, erlang};

impl<'a> Step<'a> {
    /// The commands for the folder of its host, in order, each after its action.
    pub fn script(&self) -> Vec<(&Action<'a>, String)> {
        let all = self.actions.iter().filter_map(|action| Some((action, self.platform.command(action)?)));
        // One run of `install` does several actions.
        let (is_packaged, mut seen) = (matches!(self.platform, Platform::Packages { .. }), BTreeSet::new());
        all.filter(|(_, command)| !is_packaged || seen.insert(command.clone())).collect()
    }

    /// The [script](Self::script) without its actions.
    pub fn commands(&self) -> Vec<String> {
        self.script().into_iter().map(|(_, command)| command).collect()
    }

    /// The command that shows a person the health of the services in `waits`, if all are on the step's host.
    pub fn status_command(&self) -> String {
        match self.platform {
            Platform::Docker { .. } => "docker compose ps -a".to_owned(),
            Platform::Packages { .. } => {
                format!("./install --healthy {}", self.waits.iter().map(|of| of.service).collect::<Vec<_>>().join(" "))
            }
            Platform::Kubernetes { namespace } => format!("kubectl get rabbitmqcluster -n {namespace}"),
        }
    }
}

impl Wait<'_> {
    /// A command for the folder of its host that succeeds if the service is healthy now.
    pub fn command(&self) -> String {
        let service = self.service;
        match self.platform {
            Platform::Docker { new, .. } => {
                format!("docker ps -q -f 'name=^{new}-{service}$' -f health=healthy -f health=none | grep -q .")
            }
            Platform::Packages { .. } => format!("./install --healthy {service}"),
            Platform::Kubernetes { namespace } => {
                format!(
                    "kubectl wait -n {namespace} rabbitmqcluster/{service} --for=condition=AllReplicasReady --timeout=0"
                )
            }
        }
    }
}

impl Platform<'_> {
    /// The command for an action. `None`: a person does it, or there is nothing to do on this platform.
    fn command(&self, action: &Action<'_>) -> Option<String> {
        Some(match action {
            Action::Require(Precondition::QuorumWithout(broker)) => {
                self.exec(*broker, "rabbitmq-upgrade await_online_quorum_plus_one")
            }
            Action::Require(Precondition::MirrorsWithout(broker)) => {
                self.exec(*broker, "rabbitmq-upgrade await_online_synchronized_mirror")
            }
            Action::Require(Precondition::NoSoleCopies(broker)) => self.exec(*broker, erlang::CHECK_ONLY_COPIES),
            Action::Require(Precondition::NoTransientQueues(broker)) => self.exec(*broker, TRANSIENT),
            Action::Require(Precondition::FeatureVersion(server)) => self.exec(*server, FEATURE_VERSION),
            Action::Require(Precondition::NoStaleData(storage)) => storage.check(),
            Action::Exec(container, request) => match (self, request) {
                // `install` notices what changed.
                (
                    Self::Packages { .. },
                    Request::Reload(_)
                    | Request::UpdateMembers
                    | Request::CopyDefinitions
                    | Request::CopyCertificates
                    | Request::ClearCertificateCache,
                ) => format!("./install {}", container.service()),
                // Debian has no wrapper for `rabbitmq-streams`.
                (Self::Packages { .. }, Request::AddStreams(..) | Request::DropStreams(_)) => {
                    let program = "runuser -u rabbitmq -- env -C / /usr/lib/rabbitmq/bin/rabbitmq-streams";
                    command_line(*request).replacen("rabbitmq-streams", program, 1)
                }
                (Self::Packages { .. }, Request::UseGossipKey) => use_gossip_key("/etc/consul.d/hacc.json"),
                _ => self.exec(*container, &command_line(*request)),
            },
            Action::Delete { broker, resources, .. } => self.exec(*broker, &erlang::delete(resources)),
            Action::Import(broker) => {
                let folder = if matches!(self, Self::Packages { .. }) { "/etc/rabbitmq" } else { "/etc/hacc" };
                let import = self.exec(*broker, &format!("rabbitmqctl import_definitions {folder}/definitions.json"));
                format!("{import} && {}", self.exec(*broker, erlang::CHECK_IMPORT))
            }
            Action::DeleteStorage(storage) => storage.delete(),
            _ => match self {
                Self::Docker { old, .. } => docker(old, action)?,
                Self::Packages { units } => packages(units, action)?,
                Self::Kubernetes { namespace } => kubernetes(namespace, action)?,
            },
        })
    }

    /// Runs a command where a service runs.
    pub(crate) fn exec(&self, container: Container<'_>, command: &str) -> String {
        match (self, container) {
            (Self::Docker { old: topology, .. }, Container::Old(service))
            | (Self::Docker { new: topology, .. }, Container::New(service)) => {
                format!("docker exec {topology}-{service} {command}")
            }
            (Self::Packages { .. }, _) => command.to_owned(),
            (Self::Kubernetes { namespace }, _) => {
                format!("kubectl exec -n {namespace} {}-server-0 -c rabbitmq -- {command}", container.service())
            }
        }
    }
}

fn docker(old_topology: &str, action: &Action<'_>) -> Option<String> {
    let old = |name: &&str| format!("{old_topology}-{name}");
    Some(match action {
        Action::Stop(services) => format!("docker stop {}", words(services.iter().map(old))),
        Action::Remove(services) => format!("docker rm {}", words(services.iter().map(old))),
        Action::DisableRestart(service) => format!("docker update --restart=no {}", old(service)),
        Action::RemoveNetworks(names) => format!("docker network rm {}", words(names.iter().map(old))),
        Action::Build(services) => format!("docker compose build {}", services.join(" ")),
        Action::Pause(services) => format!("docker compose stop {}", services.join(" ")),
        Action::Resume(services) => format!("docker compose start {}", services.join(" ")),
        Action::Start { services, build, recreate, .. } => format!(
            "docker compose up -d --no-deps{}{} {}",
            if *recreate { " --force-recreate" } else { "" },
            if *build { " --build" } else { "" },
            services.join(" ")
        ),
        Action::Require(Precondition::FilesExist(files)) => {
            format!("ls {}", words(files.iter().map(|(service, file)| format!("{service}/{file}"))))
        }
        _ => return None,
    })
}

fn packages(units: &BTreeMap<&str, Vec<&str>>, action: &Action<'_>) -> Option<String> {
    let units = |nodes: &[&str]| words(nodes.iter().filter_map(|node| Some(units.get(node)?.join(" "))));
    Some(match action {
        // Like a container that is removed, it does not start with the machine.
        Action::Stop(nodes) => format!("systemctl disable --now {}", units(nodes)),
        Action::Remove(nodes) => format!("./install --remove {}", nodes.join(" ")),
        Action::Pause(nodes) => format!("systemctl stop {}", units(nodes)),
        Action::Resume(nodes) => format!("systemctl start {}", units(nodes)),
        Action::Start { services, .. } => format!("./install {}", services.join(" ")),
        Action::Require(Precondition::FilesExist(files)) => {
            format!("ls {}", words(files.iter().map(|(_, file)| format!("/etc/rabbitmq/own-{file}"))))
        }
        _ => return None,
    })
}

fn kubernetes(namespace: &str, action: &Action<'_>) -> Option<String> {
    Some(match action {
        Action::Kubectl(change) => change.command(namespace),
        Action::Require(Precondition::ImageUpdated { cluster, image }) => format!(
            "kubectl wait -n {namespace} statefulset/{cluster}-server \
             --for=jsonpath='{{.spec.template.spec.containers[0].image}}'={image} --timeout={OPERATOR_LIMIT_MINUTES}m"
        ),
        Action::Require(Precondition::RolledOut { cluster, .. }) => {
            format!("kubectl rollout status -n {namespace} statefulset/{cluster}-server")
        }
        _ => return None,
    })
}

impl Kubectl<'_> {
    /// Its command, for the output folder.
    pub(in crate::diff::impact) fn command(&self, namespace: &str) -> String {
        match self {
            Self::ApplyNamespace => format!("kubectl apply -f {namespace}/namespace.yaml"),
            Self::ApplySecrets(cluster) => format!("kubectl apply -f {namespace}/{cluster}/secrets.yaml"),
            Self::ApplyAll { .. } => format!("kubectl apply -R -f {namespace}"),
            Self::Restart(cluster) => format!("kubectl rollout restart -n {namespace} statefulset/{cluster}-server"),
            Self::Reconcile(objects) => {
                format!(
                    "kubectl annotate --overwrite -n {namespace} {} hacc/applied=\"$(date +%s)\"",
                    objects.join(" ")
                )
            }
            Self::Delete { objects, .. } => {
                format!("kubectl delete --ignore-not-found -n {namespace} {}", objects.join(" "))
            }
        }
    }
}

fn words(words: impl Iterator<Item = String>) -> String {
    words.collect::<Vec<_>>().join(" ")
}

/// A name that stays text if it is pasted into a shell with the commands around it.
pub(super) fn quoted(name: &str) -> String {
    format!("'{}'", name.replace('\'', r"'\''"))
}

/// Prints the queues that are neither durable nor exclusive, and fails if there is one.
const TRANSIENT: &str = "sh -c 'rabbitmqctl -s list_vhosts | while read -r vhost; do rabbitmqctl -s list_queues -p \
                         \"$vhost\" durable exclusive name </dev/null | while read -r durable exclusive name; do [ \
                         \"$durable $exclusive\" != \"false false\" ] || echo \"rabbitmqctl delete_queue -p \
                         \\\"$vhost\\\" \\\"$name\\\"\"; done; done | { ! grep .; }'";

/// Fails unless the last upgrade of a server of the MongoDB piece is complete.
const FEATURE_VERSION: &str = "env HOME=/root mongosh --quiet --norc --nodb --eval '\
    const server = new Mongo(\"mongodb://127.0.0.1:27017/?directConnection=true\"), admin = server.getDB(\"admin\"); \
    server.getDB(\"local\").auth({user: \"__system\", pwd: process.env.KEY.replace(/ /g, \"\"), mechanism: \"SCRAM-SHA-256\"}); \
    const series = admin.runCommand({buildInfo: 1}).version.split(\".\", 2).join(\".\"); \
    if (admin.runCommand({getParameter: 1, featureCompatibilityVersion: 1}).featureCompatibilityVersion.version === series) quit(0); \
    print(\"The next series cannot read these data. Run setFeatureCompatibilityVersion with \" + series + \" on the primary, \
    and repeat this step.\"); quit(1);'";

/// Lets the running servers of Consul install and use the gossip key of the file.
fn use_gossip_key(file: &str) -> String {
    format!("sh -c 'key=$(jq -r .encrypt {file}) && consul keyring -install \"$key\" && consul keyring -use \"$key\"'")
}

/// A program with its arguments, as a shell reads them.
fn command_line(request: Request<'_>) -> String {
    let plain = match request {
        Request::Reload(Proxy::Nginx) => "nginx -c /etc/hacc/nginx.conf -s reload",
        Request::Reload(Proxy::Follower) => "/etc/hacc/start reload",
        Request::Reload(Proxy::Balancer) => "sh -c 'kill -HUP 1'",
        Request::CopyDefinitions => "install -o rabbitmq -g rabbitmq -m 0400 /etc/hacc/definitions.json /etc/rabbitmq/",
        Request::CopyCertificates => "/etc/hacc/start files",
        Request::ClearCertificateCache => "rabbitmqctl eval 'ssl:clear_pem_cache().'",
        Request::UpdateMembers => "/etc/hacc/update-members",
        Request::EnableFlags => "rabbitmqctl enable_feature_flag all",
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
