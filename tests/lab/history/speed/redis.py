"""The reference has the timers of the tutorial in Sentinel's manual, and the check of "HAProxy advanced Redis health check"."""
from contextlib import ExitStack

from ..systems import redis
from .program import CLIENTS, Program, Send
from .reference import PASSWORD, Reference


class Redis(Program[redis.Redis]):
    adapter, port, entry_port, check_interval = redis.Redis, 6379, 6379, 1

    def start_reference(self, reference: Reference) -> None:
        master, common = reference.addresses["cache1"], ["dir /data", f"requirepass {PASSWORD}"]
        for node in self.servers:
            lines = [*common, f"masterauth {PASSWORD}", "appendonly yes", "appendfsync always", "min-replicas-to-write 1"] + [f"replicaof {master} 6379"] * (node != "cache1")
            reference.start(node, "redis", "exec redis-server /tmp/config", "\n".join(lines))
        for node in self.system.sentinels:
            settings = {"monitor": f"{master} 6379 2", "auth-pass": PASSWORD, "down-after-milliseconds": 5000, "failover-timeout": 60000}
            lines = [*common, *(f"sentinel {name} cache {value}" for name, value in settings.items())]
            reference.start(node, "redis", "exec redis-sentinel /tmp/config", "\n".join(lines))
        check = "option tcp-check", rf'tcp-check send "AUTH {PASSWORD}\r\nINFO replication\r\n"', "tcp-check expect string role:master"
        reference.start_haproxy(self.entry_port, [*map(self.address, self.servers)], *check, "default-server inter 1s")

    def is_complete(self) -> bool:
        self.system.leader()
        views = [self.system.connect(node).sentinel_slaves("cache") for node in self.system.sentinels]
        return all([(of["flags"], of["master-link-status"]) for of in view] == [("slave", "ok")] * 2 for view in views)

    def session(self, node: str, seconds: int, cleanup: ExitStack) -> Send:
        connection = self.system.connect(node, socket_timeout=seconds).connection_pool.make_connection()
        cleanup.callback(connection.disconnect)
        # The pool would replace a closed connection silently.
        return lambda value: (connection.send_command("SADD", "history", value), connection.read_response())

    def lost(self, values: set[int]) -> set[int]:
        return values - set(map(int, self.system.connect(self.system.leader()).smembers("history")))

    def switch_over(self, leader: str) -> None:
        self.system.connect(self.system.sentinels[0]).sentinel_failover("cache")

    def throughput(self, node: str) -> float:
        options = f"-h {self.address(node)[0]} -a {self.system.login.password} -t set -d 100 -r 10000 -n 30000 -c {CLIENTS} --csv"
        return float(self.tool("lab/redis:1.0", "redis-benchmark", *options.split()).splitlines()[-1].split('"')[3])
