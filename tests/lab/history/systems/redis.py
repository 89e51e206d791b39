"""Redis with Sentinel, behind HAProxy."""
import math
import socket
import threading
import time
from collections.abc import Callable
from contextlib import ExitStack, suppress
from typing import Any

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

from .. import declared, shape
from ..cluster import Cluster
from ..history import History
from ..pieces import crowd
from ..process import Failure, require, run, wait_for
from ..system import Fault, Login, System, Write, broken, example

# Seconds, from "What can be lost" in docs/guides/databases/redis.md.
LAG = 1
CUT_OFF = 3
WITHOUT_MAJORITY = 12
RETURNED = 5
STALE = 15

CLI = "sh /etc/hacc/client"
PROMOTE = "/etc/hacc/files/promote"


def outages(server: str, faults: list[Fault]) -> list[tuple[Fault, float]]:
    """The faults of a server, each with the time at which it was healed."""
    own = [fault for fault in faults if server in fault.nodes]
    heals = [fault.done for fault in own if fault.action == "heal"]
    return [(fault, min((at for at in heals if at > fault.done), default=math.inf)) for fault in own if fault.action != "heal"]


class Redis(System):
    name = "redis"
    images = ("redis", "--release sid haproxy")
    members = tuple((f"cache{number}", f"cache-sentinel{number}") for number in (1, 2, 3))
    user = "default"
    secret = "cache-password"
    client_ports = (6379, 26379)
    port_parameters = {"port": 6379, "sentinel-port": 26379}
    good_settings = {
        "save": ("900 5 60 100000", "900 5 60 100000"),
        "lazyfree-lazy-user-del": (True, "yes"),
        "repl-backlog-size": ("32mb", str(32 << 20)),
        "ignore-warnings": ("a \"b\" 'c' $d `e` \\n é",) * 2,
        "databases": (32, "32"),
        "sentinel.down-after-milliseconds": (4000, "4000"),
    }
    bad_settings = {"no-such-setting": 1, "appendfsync": "sometimes", "databases": 0, "appendonly": False}
    derived_settings = {
        "appendfsync": "always",
        "maxmemory": str(600 << 20),
        "maxmemory-clients": "40%",
        "repl-backlog-size": str(12 << 20),
        "client-output-buffer-limit": f"normal 0 0 0 slave {256 << 20} 0 0 pubsub {32 << 20} {8 << 20} 60",
        "stop-writes-on-bgsave-error": "no",
    }
    lockouts = {
        "OOM": (f"{CLI} config set maxmemory-clients 0 maxmemory 1", f"{CLI} config set maxmemory-clients 40% maxmemory 600mb"),
        "NOPERM": (f"{CLI} acl setuser default -@write", f"{CLI} acl setuser default +@all"),
    }

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster)
        self.client: redis.Redis | None = None
        self.writing = threading.Lock()
        self.masters: dict[int, str] = {}  # the address of the server that confirmed each value

    @property
    def servers(self) -> list[str]:
        return [member[0] for member in self.members]

    @property
    def sentinels(self) -> list[str]:
        return [node for member in self.members for node in member[1:]] + list(self.witness)

    def topology(self) -> str:
        return example("redis", image="lab/redis:1.0")

    def connect(self, node: str = "", login: Login | None = None, **options: Any) -> redis.Redis:
        """To a node, or to the VIP."""
        login = login or self.login
        usual = {
            "host": self.cluster.addresses[node] if node else self.cluster.vip,
            "port": self.port(26379 if node in self.sentinels else 6379) if node else 6379,
            "ssl": self.shape.tls or bool(node in self.sentinels and self.cluster.authority()),
            "ssl_ca_certs": str(self.authority),
            "ssl_check_hostname": not node,
            "socket_timeout": 3,
            "decode_responses": True,
        }
        if self.shape.tls:
            usual["ssl_certfile"] = str(self.certificates / "db.both")
        return redis.Redis(
            username=login.user, password=login.password, socket_connect_timeout=3, retry=Retry(NoBackoff(), 0), protocol=2, **usual | options
        )

    def prepare(self) -> None:
        self.connect().ping()

    def write(self, value: int) -> None:
        client, self.client = self.client or self.connect(), None
        with self.writing:
            _, config = client.pipeline(transaction=False).sadd("history", value).config_get("replica-announce-ip").execute()
        self.masters[value] = config["replica-announce-ip"]
        self.client = client

    def read(self) -> dict[str, set[int]]:
        return {node or "the VIP": set(map(int, self.connect(node).smembers("history"))) for node in ("", *self.servers)}

    def is_master(self, server: str) -> bool:
        return bool(self.connect(server).info("replication")["role"] == "master")

    def leader(self) -> str:
        [master] = filter(self.is_master, self.servers)
        return master

    def accepts(self, node: str, login: Login) -> bool:
        """The server and its Sentinel have to agree."""
        answers = set()
        for part in next(member for member in self.members if node in member):
            try:
                answers.add(bool(self.connect(part, login).ping()))
            except redis.AuthenticationError:
                answers.add(False)
        require(len(answers) == 1, f"{node} and its Sentinel accept different passwords")
        return answers.pop()

    def open_session(self, node: str, cleanup: ExitStack) -> Callable[[], str]:
        client = self.connect(node)
        session = cleanup.enter_context(client).client_id()

        def ask() -> str:
            require(client.client_id() == session, "a session has ended")
            return str(client.config_get("replica-announce-ip")["replica-announce-ip"])

        return ask

    def may(self, login: Login, action: str) -> bool:
        """Of the commands for a key, only an owner has SORT."""
        client, key = self.connect(login=login), f"{login.database}:list"
        try:
            if action == "read":
                return bool(client.llen(key))
            if action == "define":
                client.sort(key)
            return bool(client.rpush(key, 1))
        except (redis.AuthenticationError, redis.exceptions.NoPermissionError):
            return False

    def hold_session(self, login: Login, cleanup: ExitStack) -> Callable[[], object]:
        client = cleanup.enter_context(self.connect(login=login))
        session = client.client_id()
        return lambda: require(client.llen(f"{login.database}:list") and client.client_id() == session, "a session has ended")

    def has_data(self, database: str) -> bool:
        return bool(self.connect().keys(f"{database}:*"))

    def create_by_hand(self, login: Login) -> None:
        for node in self.servers + self.sentinels:
            self.connect(node).execute_command("ACL", "SETUSER", login.user, "on", f">{login.password}", "+ping")

    def tamper(self, user: str, database: str) -> None:
        self.connect().execute_command("ACL", "SETUSER", user, f"~{database}:*", "+@write")

    def read_setting(self, node: str, name: str) -> str:
        if name.startswith("sentinel."):
            return str(self.connect(dict(self.members)[node]).sentinel_master("cache")[name.removeprefix("sentinel.")])
        return str(self.connect(node).config_get(name)[name])

    def served_certificate(self, node: str) -> bytes:
        """The server and its Sentinel have to agree."""
        found = set()
        for part, port in ((node, 6379), (dict(self.members)[node], 26379)):
            with self.tls_context().wrap_socket(socket.create_connection((self.cluster.addresses[part], self.port(port)), 10)) as link:
                found.add(link.getpeercert(binary_form=True) or b"")
        [certificate] = found
        return certificate

    def refuse_stranger(self) -> None:
        """Neither a client without a login nor the owner of all keys can replicate, vote, or announce a master."""
        self.cluster.edit("^use ", r'secret "lab-all" generate=24\n\g<0>', count=1)
        shape.declare(self.cluster, "stranger", 'database "all" keys="*" { user "all" password="lab-all" access="owner"; }')
        self.cluster.change()
        master, sentinel, owner = self.leader(), self.sentinels[0], declared.login_of(self, "all")
        require(self.connect(sentinel, owner).sentinel_master("cache")["ip"] == self.cluster.addresses[master], "a user cannot find the master")
        hello = "PUBLISH __sentinel__:hello text"
        commands = {master: ("SYNC", "PSYNC ? -1", "CONFIG GET masterauth", hello), sentinel: ("SENTINEL FAILOVER cache", hello)}
        for node, lines in commands.items():
            for line, login in ((line, login) for line in lines for login in (Login("", ""), owner)):
                with suppress(redis.AuthenticationError, redis.exceptions.NoPermissionError):
                    self.connect(node, login).execute_command(*line.split())
                    raise Failure(f"{node} accepts {line} from {login.user or 'a client without a login'}")
            require(not self.shape.tls or declared.fails(self.connect(node, ssl=False).ping), f"{node} accepts plain text")

    def intervene(self) -> str | None:
        """Of two servers, the master has lost its disk and the replica is fenced."""
        logs = {server: self.cluster.logs(server, "12s") for server in self.servers if len(self.servers) == 2}
        if any("another server to become the master. This server is empty" in log for log in logs.values()):
            for server in (server for server, log in logs.items() if "waiting for the master" in log and PROMOTE in log):
                return self.cluster.exec(server, "sh", "-c", f"{PROMOTE} 2>&1 || :").strip()
        return None

    def tune(self) -> Callable[[str], None]:
        self.cluster.edit('data="600MiB"', 'eviction="volatile-lru"')

        def check(server: str) -> None:
            found = self.connect(server).config_get("maxmemory*")
            require((found["maxmemory"], found["maxmemory-policy"]) == (str(768 << 20), "volatile-lru"), str(found))

        return check

    def may_lose(self, write: Write, faults: list[Fault]) -> bool:
        def between(first: float, last: float) -> bool:
            return write.confirmed >= first and write.sent <= last

        def out(server: str, first: float, last: float) -> bool:
            return any(fault.began <= last and healed + RETURNED >= first for fault, healed in outages(server, faults))

        master = next((server for server in self.servers if self.cluster.addresses[server] == self.masters[write.value]), "")
        is_wiped = any(fault.action == "wipe" and master in fault.nodes for fault in faults)

        def harmful(server: str) -> list[tuple[Fault, float]]:
            """After a power cut of all, the master continues with its disk."""
            whole = [fault for fault in faults if fault.action == "power-cut" and set(self.servers) <= set(fault.nodes)]
            return [(fault, healed) for fault, healed in outages(server, faults) if is_wiped or fault not in whole]

        for fault, healed in harmful(master):
            if fault.action != "stop" and between(fault.began - LAG, fault.done + ((CUT_OFF if len(self.servers) > 2 else WITHOUT_MAJORITY) if fault.action == "partition" else 0)):
                return True
            returned = next((heal.began for heal in faults if heal.done == healed), math.inf)
            if fault.action in ("pause", "partition", "disconnect") and between(returned, healed + RETURNED):
                return True
            # Of two servers, only the master had the write, and it lost its disk before the replica had caught up.
            if fault.action == "wipe" and len(self.servers) == 2:
                [replica] = set(self.servers) - {master}
                if any(between(gone.began - LAG, fault.done) and back + RETURNED >= fault.began for gone, back in outages(replica, faults)):
                    return True
        # A replica missed the write, and every other server failed before that replica had caught up.
        return any(
            between(fault.began - LAG, fault.done + (STALE if fault.action in ("pause", "partition") else 0))
            and all(out(server, write.sent, healed + RETURNED) for server in self.servers)
            for replica in self.servers
            if replica != master
            for fault, healed in harmful(replica)
        )

    def mistakes(self) -> list[tuple[str, str]]:
        return [("lab/redis:1.0", broken("lab/redis:1.0", "redis-server"))]

    def stored_members(self) -> dict[str, list[str]]:
        lists = {}
        for node in self.sentinels:
            client = self.connect(node)
            lists[f"{node}, of Sentinels,"] = [self.cluster.addresses[node], *(of["ip"] for of in client.sentinel_sentinels("cache"))]
            lists[f"{node}, of servers,"] = [of["ip"] for of in (client.sentinel_master("cache"), *client.sentinel_slaves("cache"))]
        return lists

    def verify(self) -> None:
        for node in self.servers + self.sentinels:
            process = self.connect(node).info("server")["process_id"]
            status, uid = self.cluster.exec(node, "cat", f"/proc/{process}/status"), self.cluster.exec(node, "id", "-u", "redis").strip()
            require(f"Uid:\t{uid}\t" in status, f"{node} does not run as the user redis")

    def scenario_full(self, history: History) -> None:
        """Clients that bypass HAProxy fill the master, so that its watchdog cannot connect. It stays the master."""
        master = self.leader()
        client = self.connect(master)
        limit = client.config_get("maxclients")["maxclients"]
        client.config_set("maxclients", 50)
        crowd(self, history, master)
        client.config_set("maxclients", limit)

    def scenario_lower_memory(self, history: History) -> None:
        """A limit below the present data is refused in the first step, and accepted once they are deleted."""
        cluster, keys = self.cluster, [f"filler:{number}" for number in range(100)]
        cluster.apply()
        for key in keys:
            self.connect().setrange(key, 1_000_000, "x")
        before = declared.starts(history)
        shape.parameter(cluster, "data", None)
        # The data exceed the container, and then only `maxmemory`.
        for memory in ("96MiB", "128MiB"):
            shape.parameter(cluster, "memory", memory)
            process = cluster.spawn("apply", "--yes", "--timeout=60")
            output = process.communicate(timeout=600)[0]
            steps = [line for line in output.splitlines() if line.startswith("[")]
            require(process.returncode == 1 and "delete keys first" in " ".join(output.replace("│", "").split()), f"{memory} is not refused: {output}")
            history.log(f"{memory} is refused after {steps}")
            require(len(steps) == 1, f"{memory} is refused only after {steps}")
            require(declared.starts(history) == before and cluster.is_healthy(), f"{memory} has stopped a member")
            history.write()
        require(self.connect().delete(*keys) == len(keys), "keys were evicted")
        cluster.apply()
        for server in self.servers:
            require(self.read_setting(server, "maxmemory") == str(96 << 20), f"{server} lacks the lower limit")

    def scenario_torn_aof(self, history: History) -> None:
        """A power failure has left the new size of the master's AOF on the disk, but not its new content."""
        master = self.leader()
        process = self.connect(master).info("server")["process_id"]
        self.cluster.exec(master, "sh", "-c", f"kill -STOP {process}; for file in /data/*/*.incr.aof; do truncate -s +300 $file; done")
        history.kill(master)
        history.heal(master)

    def scenario_unprivileged(self, _: History) -> None:
        """Servers and Sentinels start through the image's entry point."""
        self.verify()

    def scenario_emptied_master(self, history: History) -> None:
        """All stop, one replica earlier than the other, and the master returns empty."""
        (master, _), (stale, _), _ = history.ranked()
        history.stop(stale)
        history.write(100)
        history.stop_all()
        history.wipe(master)
        history.heal(master, *self.sentinels)
        wait_for(f"{master} answers", lambda: self.connect(master).ping())
        self.cluster.refuses(master, PROMOTE, because="may have data")
        history.heal(*history.nodes)

    def scenario_two_disks(self, history: History) -> None:
        """Only a replica keeps its data. The servers wait until an operator promotes it."""
        (master, _), (other, _), (last, _) = history.ranked()
        history.stop_all()
        history.wipe(master, other)
        history.heal(*history.nodes)
        require(not history.writer.advances(40, 1), "the servers have chosen the only copy")
        require(PROMOTE in self.cluster.logs(last), f"{last} names no way out")
        self.cluster.exec(last, PROMOTE)

    def scenario_stale_master(self, history: History) -> None:
        """The master returns with an old copy of its disk, before the Sentinels can replace it."""
        master, copy = history.ranked()[0][0], self.cluster.folder / "backup"
        run("docker", "cp", f"{self.cluster.container(master)}:/data", copy)
        history.write(100)
        history.kill(master, *self.sentinels)
        run("docker", "cp", f"{copy}/.", f"{self.cluster.container(master)}:/data")
        history.heal(master)
        # Sentinels that start so late distrust both replicas.
        time.sleep(35)
        history.heal(*self.sentinels)

    def scenario_silent_replicas(self, history: History) -> None:
        """A master without replicas is not healthy. After a restart it waits for them: they can be newer than its disk."""
        master, *replicas = [member[0] for member in history.ranked()]
        history.pause(*replicas)
        wait_for(f"{master} is unhealthy", lambda: self.cluster.unhealthy(master), 60)
        history.kill(master)
        history.heal(master)
        wait_for(f"{master} waits", lambda: "may have newer data" in self.cluster.logs(master), 120)
        require(not self.is_master(master), f"{master} has not waited")
        history.heal(*replicas)

    def scenario_emptied_sentinels(self, history: History) -> None:
        """The first server is stale, all stop, and no Sentinel remembers the master."""
        history.stop(self.servers[0])
        history.write(100)
        history.stop_all()
        history.wipe(*self.sentinels)
        history.heal(*history.nodes)

    def scenario_stale_replica(self, history: History) -> None:
        """The Sentinels find only a replica that was down, or one that was cut off."""
        for fault in (history.kill, history.partition):
            (master, _), (stale, _), (other, _) = history.ranked()
            fault(stale)
            history.write(200)
            history.kill(master, other)
            history.heal(stale)
            # The Sentinels try several failovers.
            time.sleep(40)
            require(not self.is_master(stale), f"{stale} was promoted without the last writes")
            history.heal(master, other)
            history.recover()

    def scenario_cut_off_master(self, history: History) -> None:
        """A client still reaches the master and its Sentinel. The master refuses writes before another one is promoted."""
        require(len(self.servers) > 2, "of two servers, the master writes alone")
        member = history.ranked()[0]
        client, others = self.connect(member[0]), [server for server in self.servers if server not in member]
        with history.recorded("partition", member):
            history.cut([{self.cluster.addresses[node] for node in member}])
        cut = sent = confirmed = history.faults[-1].done
        is_replaced = False
        while not is_replaced:
            require(sent < cut + 60, "no other server is promoted")
            time.sleep(0.05)
            # A promotion closes the connections of clients.
            with suppress(redis.ConnectionError):
                is_replaced = any(map(self.is_master, others))
            sent = time.monotonic()
            with suppress(redis.ResponseError):
                client.set("cut-off", 1)
                confirmed = sent
        history.log(f"the master confirms for {confirmed - cut:.1f} s, and is replaced after {sent - cut:.1f} s")
        require(confirmed < sent and confirmed - cut <= CUT_OFF, f"{member[0]} confirms writes for too long")
        history.write()
        history.heal(*member)

    def scenario_stalled_sentinels(self, history: History) -> None:
        """The Sentinels stall, as on a busy disk, and then the master dies. They replace it without their own pause of 30 s."""
        master = self.leader()
        history.pause(*self.sentinels)
        time.sleep(2.5)
        history.heal(*self.sentinels)
        history.kill(master)
        require(history.writer.advances(20), f"{master} is not replaced in time")
        require(all("+tilt" in self.cluster.logs(node) for node in self.sentinels), "a Sentinel has not noticed its stall")
        history.heal(master)

    def scenario_alone(self, history: History) -> None:
        """With --witness: the master writes without its replica, but only while the witness confirms it."""
        require(len(self.servers) == 2, "this scenario needs --witness")
        (master, _), replica, witness = history.ranked()
        history.kill(*replica)
        history.write(150)
        history.kill(*witness)
        time.sleep(WITHOUT_MAJORITY)
        require(declared.fails(lambda: self.connect(master).set("alone", 1)), f"{master} writes without a majority")
        wait_for(f"{master} is fenced", lambda: not self.is_master(master), 60)
        history.heal(*witness)
        history.write()
        history.heal(*replica)

    def scenario_second_port(self, history: History) -> None:
        """TLS only for clients arrives one server at a time, and demands their certificates."""
        began = time.monotonic()
        shape.certify(self)
        shape.declare(self.cluster, "tls", shape.TLS.replace("inter-node=#true", 'inter-node=#false verify="required" minimum="1.3"'))
        self.cluster.edit('^    listen "redis".*', r'\g<0>\n    listen "rediss" port=6380 to="cache/rediss"')
        history.change()
        history.check_downtime(began)
        client = self.connect(port=6380, ssl=True, ssl_certfile=str(self.certificates / "db.both"))
        wait_for("a write over TLS", lambda: client.set("encrypted", 1), 30)
        require(declared.fails(self.connect(port=6380, ssl=True).ping), "a client without a certificate gets in")

    def scenario_neighbour(self, history: History) -> None:
        """With --lan: a second Redis on the same hosts has its own data, fails over alone, and exchanges backups with the first."""
        cluster, master = self.cluster, self.leader()
        require(cluster.machines, "this scenario needs --lan")
        use = 'name="jobs" image="lab/redis:1.0" network="front" port=6390 primary="b" { on "a" "b" "c"; }'
        cluster.edit(r'(?s)^(use "[^"]*").*', rf"\g<0>\1 {use}\n")
        cluster.edit('^    listen "redis".*', r'\g<0>\n    listen "jobs" port=6390 to="jobs/redis"')
        history.change()
        jobs = self.connect(login=Login("default", cluster.secret("jobs-password")), port=6390, ssl=False)
        wait_for("a write on all servers", lambda: jobs.set("job", 1) and jobs.wait(2, 2000) == 2, 30)
        require(cluster.addresses["jobs2"] in jobs.config_get("replica-announce-ip").values(), "jobs2 is not the first master")
        cluster.docker("kill", "jobs2")
        wait_for("another master of jobs", lambda: jobs.incr("job") > 1, 60)
        require(jobs.keys() == ["job"] and not self.connect().exists("job") and self.leader() == master, "the two are not apart")
        cluster.docker("start", "jobs2")
        history.recover()
        # A restore replaces what the writer adds.
        with self.writing:
            for source, target in (("cache", "jobs"), ("jobs", "cache")):
                jobs.set("job", source)
                cluster.operate("backup", source, "--only", source)
                cluster.operate("restore", source, "--yes", "--only", source, "--into", target, "--overwrite", target)
        require(self.connect().get("job") == "jobs", "the backup of jobs has not arrived")

    def scenario_password(self, history: History) -> None:
        """A password with special characters replaces the old one, and stays after a crash."""
        history.revoked += self.revoke("#a$b&c/d;e`f*%s>=0123456")
        history.change()
        history.kill_all()
        history.heal(*history.nodes)
