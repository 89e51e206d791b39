"""Redis with Sentinel, behind HAProxy."""
import math
import time
from collections.abc import Callable
from contextlib import ExitStack

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

from ..cluster import Cluster
from ..history import History
from ..pieces import crowd
from ..process import require, run, wait_for
from ..system import Fault, Login, System, Write, broken, example

# Seconds, from "What can be lost" in docs/guides/databases/redis.md.
LAG = 1
CUT_OFF = 12
RETURNED = 5
STALE = 15

CLI = "REDISCLI_AUTH=$PASSWORD redis-cli"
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
    lockouts = {
        "OOM": (f"{CLI} config set maxmemory 1", f"{CLI} config set maxmemory 600mb"),
        "NOPERM": (f"{CLI} acl setuser default -@write", f"{CLI} acl setuser default +@all"),
    }

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster)
        self.client: redis.Redis | None = None
        self.masters: dict[int, str] = {}  # the server that confirmed each value

    @property
    def servers(self) -> list[str]:
        return [member[0] for member in self.members]

    @property
    def sentinels(self) -> list[str]:
        return [node for member in self.members for node in member[1:]]

    def topology(self) -> str:
        return example("redis", image="lab/redis:1.0")

    def connect(self, node: str = "", password: str = "") -> redis.Redis:
        """To a node, or to the VIP."""
        return redis.Redis(
            self.cluster.addresses[node] if node else self.cluster.vip,
            26379 if node in self.sentinels else 6379,
            password=password or self.login.password,
            socket_timeout=3,
            socket_connect_timeout=3,
            retry=Retry(NoBackoff(), 0),
            protocol=2,
            decode_responses=True,
        )

    def prepare(self) -> None:
        self.connect().ping()

    def write(self, value: int) -> None:
        client, self.client = self.client or self.connect(), None
        _, config = client.pipeline(transaction=False).sadd("history", value).config_get("replica-announce-ip").execute()
        self.masters[value] = {self.cluster.addresses[server]: server for server in self.servers}[config["replica-announce-ip"]]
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
                answers.add(bool(self.connect(part, login.password).ping()))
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

        master = self.masters[write.value]
        for fault, healed in outages(master, faults):
            if fault.action != "stop" and between(fault.began - LAG, fault.done + (CUT_OFF if fault.action == "partition" else 0)):
                return True
            if fault.action in ("pause", "partition", "disconnect") and between(fault.done, healed + RETURNED) and write.confirmed >= healed - RETURNED:
                return True
        # A replica missed the write, and every other server failed before that replica had caught up.
        return any(
            between(fault.began - LAG, fault.done + (STALE if fault.action in ("pause", "partition") else 0))
            and all(out(server, write.sent, healed + RETURNED) for server in self.servers)
            for replica in self.servers
            if replica != master
            for fault, healed in outages(replica, faults)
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
            # The Sentinels try a failover every 30 s.
            time.sleep(40)
            require(not self.is_master(stale), f"{stale} was promoted without the last writes")
            history.heal(master, other)
            history.recover()

    def scenario_password(self, history: History) -> None:
        """A password with special characters replaces the old one, and stays after a crash."""
        history.revoked += self.revoke("#a$b&c/d;e`f*%s>=0123456")
        history.change()
        history.kill_all()
        history.heal(*history.nodes)
