//! What `--help` says beyond `-h`. The manual pages and `docs/commands` are made from it.

/// The paragraphs below the first line of a command.
pub(super) const PARAGRAPHS: &[(&str, &[&str])] = &[
    (
        "fmt",
        &["The layout has one node on each line, four spaces for each level, and aligned columns. It keeps comments, \
           the spelling of strings and numbers, blocks on one line up to 120 columns, and continued lines. A build \
           after it has nothing to change."],
    ),
    (
        "secret",
        &[
            "These commands contact no host, and change no output folder. `rotate` refuses a secret that stored data \
             need, such as the key of an archive, and so does `set` after the first `hacc apply`. For a secret with \
             `generate=`, `set` takes a value of the same length.",
            "For an encrypted store, hacc takes your private key from `HACC_AGE_KEY`, or from the file in \
             `HACC_AGE_KEY_FILE`. Without both, it tries `~/.config/hacc/keys.txt`, `~/.ssh/id_ed25519` and \
             `~/.ssh/id_rsa`. It asks for the passphrase of an SSH key at the terminal, except in `hacc watch`. \
             ssh-agent, ECDSA keys, hardware keys and the plugins of age are not supported. Post-quantum keys cannot \
             be mixed with others.",
            "`build`, `apply` and all of these commands but `list` need that key. Without it, `status` shows the \
             health, but cannot compare the files with secrets, and exits with 1. `diff` still shows which secrets \
             of the store changed, but not those from other sources in an output folder.",
            "`encrypt` removes `topo.secrets` only after it has decrypted the new store with your key. A first build \
             with recipients needs no key, so check yours with `get`. `decrypt` also ends the reminders of secrets \
             that a removed recipient could read.",
        ],
    ),
    (
        "build",
        &[
            "The same topology, lock file and secrets give the same bytes on any machine. Only `STEPS.txt` and the \
             files kept for removed containers depend on earlier builds. A build with nothing to change writes \
             nothing, and the next build repairs an interrupted one. Files that hacc did not write, or that you \
             edited, stay as they are.",
            "It also writes beside the topology. Commit `topo.lock`, which has the addresses, ports and names that \
             hacc chose. Back up `topo.secrets`, and never commit it. With recipients, the secrets are in \
             `topo.secrets.enc` instead, which you can commit.",
            "hacc lists each file with secrets in a block of its own in `.gitignore`. That includes your keys, each \
             `env_file`, and each file that the topology names if it has a password. To keep one of yours in git, \
             commit it with `git add -f`. hacc writes no secret into a file that git tracks without a filter such as \
             git-crypt.",
            "A password in the topology or in a copied file counts as a secret if hacc recognises it. hacc then closes \
             that host's folder and `manifest.json` to other users. If root builds in a folder of another user, the \
             new files belong to that user.",
            "`--dry-run` can pass where a build fails. It accepts secrets, certificates, error pages and other files \
             of yours that are missing or unusable. `--check` tests them as a build does.",
            "`--format json` has `diagnostics` and `summary` as in the JSON of `hacc lint`, without possible \
             findings. With `--ansible`, the field `ansible` has the result for each file of the playbook.",
        ],
    ),
    (
        "watch",
        &["It watches the files that it has read: the topology, its includes, templates and own files. It starts \
           when none has changed for 0.1 s. If one changes while hacc reads, it writes nothing and begins again. \
           Ctrl-C ends it."],
    ),
    (
        "lint",
        &["Findings go to standard output. With `--diff`, or with `--fix` on `-`, the changed text goes there, and \
           the findings go to standard error."],
    ),
    (
        "graph",
        &[
            "In `svg` and `dot`, each host is a column, and each component or VIP is a row. Clients are above their \
             servers. In `mermaid`, each member names its host.",
            "One arrow shows all connections from one component to another. A red one shows those that cannot reach \
             their target. Connections within a cluster are not drawn.",
        ],
    ),
    (
        "images",
        &[
            "The list needs no Docker, network or secrets. `--format json` has `version`, `topology`, `registry`, \
             `platform` and `images`; without a registry, that field and `platform` are null. Each image has `name`, \
             `kind` (`built`, `copied` or `pulled`), `from`, `components` and `hosts`.",
            "In a registry, each tag ends with a hash of the original name, the platform and the files of the build, \
             but not of the registry's name. hacc never replaces a tag, so old images stay for a rollback. The hash \
             does not cover what a build downloads, or where `latest` points. For newer packages, change the \
             release, the digest or the Dockerfile.",
            "Your own pipeline pushes an `image=` that begins with the registry's host: `--push` only checks that it \
             exists, and `--save` leaves it out. To build for another platform, Docker needs emulation, or \
             `DOCKER_HOST` with such a machine.",
        ],
    ),
    (
        "release",
        &[
            "It applies no edit of the topology, and neither starts nor awaits other components. `hacc build` and \
             `hacc diff` contact no host, so they keep using the tag of the topology. A tag that runs already \
             changes nothing: give each image a tag of its own, or add its digest.",
            "After Ctrl-C or a kill, release again or run `hacc rollback`. While a host is down, add `--lost HOST`. \
             If `before-release` belongs there, it runs beside another instance, with the volumes of that one.",
            "It refuses an image that hacc builds, or copies into a `registry`: change its `image=` instead. It also \
             refuses while a change is unfinished, a host has missed one, or a file on a host was edited. Run \
             `hacc apply` first.",
        ],
    ),
    (
        "url",
        &[
            "It reads only the topology and its secrets, and contacts no host. A name from `hacc prove` works as \
             ENTRY only if its port is in the list: `COMPONENT/VIP`, or `\"COMPONENT/VIP PORT\"` if the VIP has \
             several ports.",
            "Clients get the VIPs of their side. Without one, they get the address of each member, and have to try \
             another after a failure. Ports on 127.0.0.1 and VIPs on a bridge are listed only for an entry that has \
             nothing else. The first `server-name=` of an entry replaces the address.",
            "Each address has a string of its own. PostgreSQL has one for all, with `connect_timeout=5`, and without \
             a balancer with `target_session_attrs=read-write`. So has MongoDB, unless it is behind balancers: then \
             each string has `directConnection=true`. Sentinel and unknown protocols get `HOST:PORT`.",
            "Users and databases are known for brokers, for the ready-made databases, and for a service with \
             `login`. MQTT, STOMP, streams and MySQL have no standard form, so a client may need the parts from \
             `--format json`.",
            "If a database accepts TLS, the string asks for it. Give the client the certificate of the authority \
             too. With a certificate of your own, `sslmode=require` and `ssl-mode=REQUIRED` only encrypt: write \
             `verify-full` or `VERIFY_IDENTITY` if it has the address.",
        ],
    ),
    (
        "logs",
        &[
            "hacc hides the secrets that it knows, and what looks like a password. It needs no cluster lock, so it \
             works during a change. If a host does not answer, it prints the other logs. `--follow` ends for a \
             container when that stops.",
            "The source is Docker's log or, with packages, the journal. A packaged broker writes files in \
             `/var/log/rabbitmq`, and `--tail` counts for each.",
        ],
    ),
    (
        "exec",
        &[
            "The command runs in the container or, with packages, as root on the host. hacc names the chosen node on \
             standard error. The output is not redacted.",
            "The clients are `psql` and `mariadb` as the owner of the first database, `mongosh` as `admin`, \
             `etcdctl` as `root`, `redis-cli`, `rabbitmqctl`, `consul` with the management token, the runtime API of \
             HAProxy, and the `client` of a service. Without arguments, `rabbitmqctl`, `etcdctl` and `consul` list \
             the members, and the other programs open a prompt.",
            "A client reads its password beside the program. What you write after `--` is in the lists of processes \
             of your machine and of the host.",
        ],
    ),
    (
        "restart",
        &[
            "It applies no change of the topology. Unhealthy nodes go first, and primaries and VIP holders last. A \
             primary hands its role over, and a broker waits until no replicated queue needs it. Nodes on a drained \
             or lost host are left out. A healthy node never stops while its component lacks other healthy ones, \
             even with `--force`.",
            "`--empty-disk` is for damaged data. hacc stops the member, copies its data to \
             `~/hacc/TOPOLOGY/.state/old-disks/NODE` on the host, deletes them, and starts it. The copy goes when \
             the member is healthy. After a failure it stays, and `hacc apply` continues. Without room for the copy, \
             the member starts again with its data. Only the volumes that hacc has named are emptied.",
            "That needs a cluster with a node to spare: brokers, Consul servers, or a service with `failover` and \
             either `needs=` of 2 or more or `alone=#true`. A witness has no copy of the data. hacc refuses while \
             another node is not healthy, the primary is in doubt, a queue needs this broker, or a change is \
             unfinished.",
            "It also refuses if the broker has a durable queue without a replica, such as a classic queue. `--force` \
             deletes such a queue with its bindings, but only if it is empty. Stop its publishers first: messages \
             after hacc's last check can be lost although they were confirmed.",
        ],
    ),
    (
        "diff",
        &[
            "`--ref` reads the includes, templates and lock file of that revision too. It shows a changed value of a \
             secret only with an encrypted store.",
            "Secrets are shown by name, and never with their values. A renamed secret counts as changed. If a command \
             repeats a password from `env`, hacc hides it there too, unless it looks like a usual word such as \
             `postgres`.",
            "It contacts no host. After a build it finds no difference, whether you ran the steps or not. It does not \
             show a change of `ssh=`, which is in no file of a host.",
            "Steps that destroy data come last, and their commands begin with `#`. Remove that to consent.",
        ],
    ),
    (
        "apply",
        &[
            "hacc looks at the members before each step, so a fault or a new primary changes the order. A step that \
             would then need another consent ends the run. A crash loop ends it at once. A single command, such as a \
             hook, may take an hour. After an interruption, checks, hooks, repairs and starts can run again, so they \
             must be safe to repeat.",
            "Each step has an id, such as `restart/mq/mq2`, which `hacc diff` prints too. `--skip` also takes the \
             first parts of one, such as `prepare/db`. It refuses the id of a restart, reload or start. `--skip \
             configure` leaves that command to a later run.",
            "To install files that you edited in an output folder, name that folder instead of the topology.",
        ],
    ),
    (
        "status",
        &["What does not answer is unknown, never healthy. A drained host or a failed task is no outage: the first \
           line then says `serving`."],
    ),
    (
        "rollback",
        &[
            "It restores no deleted data, and changes neither the topology nor the output folder. After an unfinished \
             change, it restarts only the members that have changed. A second rollback has the same target as the \
             first; `--to` chooses another. It cannot return to a generation that a lost host has missed.",
            "It needs `--old-logins` to bring back a secret, key, private file, user, `admit` or right that was \
             replaced or removed, and to lose TLS, ACLs or the firewall.",
        ],
    ),
    (
        "stop",
        &["Clients stop before their servers, and primaries last. The members stay stopped after a reboot, unless \
           they have `restart=\"always\"`. `hacc apply` starts them again, except on a drained host."],
    ),
    (
        "patch",
        &[
            "For each host, hacc waits until all members are healthy and the cluster serves without it. Then it drains \
             the host, runs the command, reboots, and undrains it. That needs systemd, and root or `sudo` without a \
             password. Do not run it on one of the hosts.",
            "It refuses a host that even the healthy cluster needs. It also refuses while another host is drained or \
             lost, or a change is unfinished.",
            "The command gets an hour, and no input. If it fails, hacc undrains that host and stops. A host that is \
             not back after 15 minutes, or `--timeout`, stays drained. After an interruption, the same call continues; \
             on another day it begins again.",
        ],
    ),
    (
        "backup",
        &[
            "The tool runs in the primary, which has to be healthy. For RabbitMQ, Consul and Galera, any healthy \
             member is enough. A backup holds the cluster lock, so `hacc apply` is refused meanwhile. It fails if a \
             tool prints nothing for 900 s, or `--timeout`.",
            "hacc writes to `FOLDER.partial-…`, and renames that when all tools have succeeded. After `kill -9`, \
             delete it yourself.",
            "`--verify` uses the member's image and memory limit, and none of its volumes or secrets. With packages, \
             it runs the installed program in private namespaces. It stops when less than 256 MiB of disk are left.",
        ],
    ),
    (
        "restore",
        &[
            "`--overwrite` is needed for a component that has tables, collections, keys or stored programs. For \
             RabbitMQ, undeclared queues, users, policies and parameters count, and for Consul also external services. \
             With `--into`, `--only` has the name in the backup, and `--overwrite` that in the cluster.",
            "With `--no-trial`, the SQL databases load what they can, and the restore fails if something is missing. \
             `--no-copy` is for present data that are too damaged to read. Members on a host of `--lost` catch up when \
             they return.",
            "The load deletes no user. A ready-made database then gets its declared users and databases, as in `hacc \
             apply`.",
        ],
    ),
    (
        "recover",
        &[
            "Each `hacc apply` leaves a copy of these files on the hosts, which a rollback does not change. This \
             command writes those that the working folder lacks. Read the topology before you apply it: a host could \
             have changed a `command=` in it.",
            "An encrypted store comes back whole, and needs a recipient's key. Of a plain store, a host has only the \
             secrets that its own files contain. So `hacc-authority`, and passwords of which the hosts know only a \
             hash, are lost. Enter those that you know with `hacc secret set`, and replace the others with `hacc apply \
             --new-secrets`.",
            "The copy has the `.kdl` files in and below the topology's folder, and none of your scripts or \
             certificates. A secret that was written there, or its `command=`, is replaced by `\\secret`, which is an \
             error.",
        ],
    ),
    (
        "destroy",
        &[
            "hacc stops the members, and removes the cluster's containers, networks and built images. With packages, \
             it disables the services, removes the files that it wrote, and puts back those that they replaced. It \
             refuses a cluster with another identity. After an interruption, run it again.",
            "Volumes and the data of packaged programs stay. If there are any, so does hacc's folder on the host \
             with its secrets, and `hacc apply` brings the cluster back. `--delete-data` deletes all that, also the \
             volumes of removed nodes.",
            "What is not the cluster's stays. hacc lists under `REMAINS`: pulled images, built ones that something \
             else uses, Debian's packages, and your files in its folder. It also lists firewall rules that you \
             loaded yourself, which still close the ports, and its copies in `/var/lib/hacc`, which can hold data \
             and secrets.",
            "These stay and are not listed: Docker's build cache, mounted folders of the host, volumes that you \
             named, and unnamed volumes of containers that were removed earlier. The topology, its lock file, its \
             secrets and its output folders stay too.",
            "hacc also cleans hosts that have left the topology, if a kept generation names them. It lists each host \
             that it does not reach. When that host is back, run the command again with a topology that has it.",
        ],
    ),
];

/// The meanings of the exit codes 0, 1 and 2. A command never has a code without a meaning.
pub(super) const EXIT_CODES: &[(&[&str], [&str; 3])] = &[
    (
        &["hacc"],
        [
            "Done, without findings or differences",
            "Done or refused, with findings or differences",
            "Not possible, or the result could not be written",
        ],
    ),
    (&["init", "import"], ["Written", "", "Not possible: nothing was written"]),
    (
        &["fmt"],
        [
            "The files have the layout",
            "With `--check` or `--diff`: a file would change",
            "Not possible: nothing was written",
        ],
    ),
    (&["secret", "graph", "url", "explain", "man"], ["Done", "", "Not possible"]),
    (
        &["build"],
        [
            "Built, or nothing to change",
            "Refused for findings of level error. With `--check` also: the folder is not up to date",
            "Not possible: errors, or a change that `hacc apply` would refuse",
        ],
    ),
    (&["watch"], ["", "", "Not possible"]),
    (
        &["lint"],
        [
            "No findings at or above `--fail-on`, or `--exit-zero`",
            "Such findings, changes with `--diff`, or unchecked files with `--fail-on-unchecked`",
            "Errors: the check is not complete, or there is nothing to check",
        ],
    ),
    (
        &["prove"],
        [
            "Every entry survives, or does what its `expect` demands",
            "An entry does not, that is unknown, or there is no entry",
            "Not possible, or a file could not be read",
        ],
    ),
    (&["diff"], ["No difference", "Different", "Not possible"]),
    (
        &["apply", "release", "restart", "drain", "undrain", "stop", "destroy", "rollback", "unlock"],
        [DONE, REFUSED, "Not possible: nothing has changed"],
    ),
    (&["patch"], [DONE, REFUSED, "Not possible; some hosts may be finished"]),
    (
        &["status"],
        [
            "Healthy but for a drain or a failed task, and equal to the topology. With `--without`: yes",
            "Not so, or unknown",
            "Not possible: the topology has errors, or no host reports its members",
        ],
    ),
    (&["notify"], ["Each host has sent a message", "A host cannot send it", "Not possible"]),
    (&["logs"], ["Printed", "A log cannot be read", "Not possible"]),
    (
        &["exec"],
        [
            "That of the command",
            "That of the command, as is any higher code; ssh fails with 255",
            "That of the command, or not possible",
        ],
    ),
    (
        &["backup", "restore"],
        [
            "Complete, or `--dry-run`",
            "No consent, a tool failed, or the backup is incomplete or does not load",
            "Not possible: nothing has changed",
        ],
    ),
    (&["recover"], ["Written, as far as the hosts have it", "", "Not possible"]),
    (
        &["images"],
        ["Done", "A build or a transfer failed, or the registry lacks an image that you push", "Not possible"],
    ),
    (&["parse"], ["Read", "", "Not KDL 2, or not possible"]),
    (&["lsp"], ["The editor has ended it", "", "The editor broke off, or does not speak the protocol"]),
];

const DONE: &str = "Done, nothing to do, or `--dry-run`";
const REFUSED: &str = "No consent, findings of level error, a step failed, or clients are not served";
