"""PostgreSQL with Patroni and etcd."""
import json
import time
from collections.abc import Callable
from contextlib import ExitStack, closing
from urllib.parse import urlsplit

import psycopg2
from psycopg2.extensions import connection

from .. import network
from ..cluster import ROOT
from ..history import History
from ..pieces import crowd
from ..process import require, wait_for
from ..system import Login, broken, example
from .patroni_client import execute
from .patroni_declared import Declared

SERVERS = ("pg1", "pg2", "pg3")
ETCD = ("pg-etcd1", "pg-etcd2", "pg-etcd3")
# The secret of each user: three of PostgreSQL, one of Patroni's API, and one of etcd.
SECRETS = {"app": "pg-password", "postgres": "pg-superuser", "replicator": "pg-replication", "patroni": "pg-restapi", "root": "pg-etcd-root"}
ALTER_ROLE = """psql -h /tmp -U postgres -c "ALTER ROLE app {}" \\
    -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'app'" """


class Patroni(Declared):
    name = "patroni"
    images = ("postgres etcd", "--release sid haproxy")
    members = tuple(zip(SERVERS, ETCD))
    user, secret = "app", "pg-password"
    entry = "lb/entry write"
    client_ports, local_ports, member_ports = (5432, 8008), (2379,), (2380,)
    lockouts = {
        "read-only": (ALTER_ROLE.format("SET default_transaction_read_only = on"), ALTER_ROLE.format("RESET ALL")),
        "cannot log in": (ALTER_ROLE.format("PASSWORD 'other'"), "/etc/hacc/files/apply after"),
    }
    session: connection | None = None

    def topology(self) -> str:
        return example("patroni", base="lab/postgres:1.0", etcd="lab/etcd:1.0")

    def member(self, number: int) -> tuple[str, ...]:
        """A witness is the third member of etcd."""
        return f"pg{number}", f"pg-etcd{number + (self.shape.witness and number > 2)}"

    def prepare(self) -> None:
        self.query("VIP", "CREATE TABLE IF NOT EXISTS history (value integer PRIMARY KEY)")

    def write(self, value: int) -> None:
        if not self.session or self.session.closed:
            self.session = self.connect("VIP", self.login)
        try:
            execute(self.session, f"INSERT INTO history VALUES ({value})")
        except Exception:
            self.session.close()
            raise

    def read(self) -> dict[str, set[int]]:
        return {place: set(self.query(place, "SELECT value FROM history")) for place in ("VIP", *self.servers)}

    def leader(self) -> str:
        [leader] = [node for node in self.servers if self.http(node, 8008, "GET /primary")[0] == 200]
        return leader

    def accepts(self, node: str, login: Login) -> bool:
        if login.user == "patroni":
            status, text = self.http(node, 8008, "PATCH /config", {"ttl": 20}, login)
            require(status in (200, 401), text)
            return status == 200
        if login.user == "root":
            bodies = [{"name": user, "password": login.password} for user in ("root", "patroni-a", "patroni-b", "patroni-c")]
            answers = [self.http(node, 2379, "POST /v3/auth/authenticate", body) for body in bodies]
            require(all(status == 200 or "authentication failed" in text for status, text in answers), str(answers))
            return any(status == 200 for status, _ in answers)
        try:
            self.connect(node, login).close()
            return True
        except psycopg2.OperationalError as error:
            require("password authentication failed" in str(error), str(error))
            return False

    def open_session(self, node: str, cleanup: ExitStack) -> Callable[[], str]:
        session = cleanup.enter_context(closing(self.connect(node or "VIP", self.login)))
        return lambda: str(execute(session, "SELECT host(inet_server_addr())")[0])

    def tune(self) -> Callable[[str], None]:
        """A copy of the piece changes one setting and drops another. One of the operator stays."""
        self.cluster.exec("pg1", "patronictl", "edit-config", "--force", "--quiet", "--pg", "work_mem=5MB")
        self.cluster.use_pieces(ROOT / "stdlib/pieces")
        self.cluster.edit("maximum_lag_on_failover: .*", "max_timelines_history: 50", "pieces/patroni/patroni.yml")

        def check(server: str) -> None:
            stored = json.loads(self.http(server, 8008, "GET /config")[1])
            require(stored.get("max_timelines_history") == 50 and "maximum_lag_on_failover" not in stored, str(stored))
            found = [self.query(server, f"SHOW {name}")[0] for name in ("work_mem", "max_connections")]
            require(found == ["5MB", "130"], f"{server} has {found}")

        return check

    def logins(self) -> list[Login]:
        return [Login(user, self.cluster.secret(secret)) for user, secret in SECRETS.items()]

    def revoke(self, password: str) -> list[Login]:
        """All secrets at once, with characters that are special in YAML, SQL, .pgpass and the shell. Each keeps its length."""
        old = self.logins()
        for user, secret in SECRETS.items():
            self.cluster.set_secret(secret, f'{password[:10]}: "$x" #%s;`{user[:2]}')
        return old

    def mistakes(self) -> list[tuple[str, str]]:
        """With the second, Patroni keeps running, and PostgreSQL fails at each start."""
        return [("lab/etcd:1.0", broken("lab/etcd:1.0", "etcd")), ('name="pg"', r'\g<0> shm-size="4KiB"')]

    def stored_members(self) -> dict[str, list[str]]:
        lists = {node: [of["host"] for of in json.loads(self.http(node, 8008, "GET /cluster")[1])["members"]] for node in self.servers}
        client = (ROOT / "stdlib/pieces/patroni/operate/etcd-client.sh").read_text()
        for node in self.coordinators:
            listing = self.cluster.hook(node, "sh", "-s", "member", "list", "-w", "json", stdin=client)
            lists[node] = [urlsplit(of["peerURLs"][0]).hostname for of in json.loads(listing)["members"]]
        return lists

    def verify(self) -> None:
        for node in self.servers:
            require(self.http(node, 8008, "PATCH /config", {"ttl": 20})[0] == 401, f"the API of {node} needs no login")
            _, text = self.http(node, 2379, "POST /v3/kv/range", {"key": "Lw=="})
            require("user name is empty" in text, f"etcd beside {node} needs no login: {text}")
            stored = json.loads(self.http(node, 8008, "GET /config")[1])
            require(stored.get("synchronous_mode_strict") == (len(self.members) > 2) and stored.get("primary_start_timeout") == 15, f"etcd has {stored}")
            for login in self.logins():
                wait_for(f"{node} accepts {login.user}", lambda: self.accepts(node, login), 60)
        for node in self.servers + self.coordinators:
            log = self.cluster.logs(node)
            require(not any(login.password[:10] in log for login in self.logins()), f"the log of {node} has a password")

    def roles(self) -> list[str]:
        """The primary, the synchronous replica and the other one."""
        roles = {member["role"]: member["name"] for member in json.loads(self.http("pg1", 8008, "GET /cluster")[1])["members"]}
        return [roles[role] for role in ("leader", "sync_standby", "replica")]

    def wait_for_log(self, node: str, text: str) -> None:
        wait_for(f"{node} logs `{text}`", lambda: text in self.cluster.logs(node, "10s"), 180)

    def scenario_logins(self, history: History) -> None:
        """The API and etcd need a login. The second change returns to Patroni's first user in etcd."""
        self.verify()
        for _ in range(2):
            history.password()
            self.verify()

    def scenario_full(self, history: History) -> None:
        """Without `connections=`, the limit follows from `memory=`."""
        crowd(self, history)

    def scenario_crashed_postgresql(self, history: History) -> None:
        """Only PostgreSQL of the primary crashes, and its recovery hangs. A replica takes over long before Patroni's default of 300 s."""
        primary, data = wait_for("all roles", self.roles)[0], "/var/lib/patroni/data"
        # The recovery opens this file first, and waits for a writer.
        self.cluster.exec(primary, "sh", "-ec", f"mkfifo -m 644 {data}/backup_label; kill -KILL $(head -n 1 {data}/postmaster.pid)")
        wait_for("a replica takes over", lambda: self.leader() != primary, 90)
        self.cluster.exec(primary, "rm", "-f", f"{data}/backup_label")
        history.kill(primary)
        history.heal(primary)

    def scenario_replica_ahead(self, history: History) -> None:
        """The primary dies when only the asynchronous replica has its last WAL. That replica needs no rewind."""
        primary, synchronous, other = wait_for("all roles", self.roles)
        rewinds = self.cluster.logs(other).count("running pg_rewind")
        sender = self.cluster.exec(primary, "psql", "-h/tmp", "-Upostgres", "-Atc", "SELECT pid FROM pg_stat_replication WHERE sync_state = 'sync'")
        self.cluster.exec(primary, "sh", "-c", f"kill -STOP {sender}")
        time.sleep(1)
        history.kill(primary)
        history.write()
        require(f"{other} has WAL up to" in self.cluster.logs(synchronous), f"{synchronous} has not found {other} ahead")
        require(self.cluster.logs(other).count("running pg_rewind") == rewinds, f"{other} was rewound")
        history.heal(primary)

    def scenario_no_replica(self, history: History) -> None:
        """A primary without replicas confirms nothing."""
        _, *replicas = wait_for("all roles", self.roles)
        history.stop(*replicas)
        require(not history.writer.advances(40, 2), "the primary confirms writes that are on one disk")
        history.heal(*replicas)

    def scenario_no_primary(self, history: History) -> None:
        """A replica that lacks writes is neither promoted nor healthy."""
        primary, synchronous, stale = wait_for("all roles", self.roles)
        history.stop(stale)
        history.write()
        history.kill(primary, synchronous)
        history.heal(stale)
        wait_for(f"{stale} runs", lambda: self.query(stale, "SELECT 1"))
        require(not history.writer.advances(40, 2), f"{stale} was promoted")
        require(self.cluster.unhealthy(stale), f"{stale} is healthy without a primary")
        self.wait_for_log(stale, "patronictl failover")
        history.heal(primary, synchronous)

    def scenario_last_primary_lost(self, history: History) -> None:
        """The primary loses its disk after both replicas have stopped at different positions."""
        primary, *replicas = wait_for("all roles", self.roles)
        history.stop(replicas[0])
        history.write()
        history.stop(replicas[1])
        time.sleep(10)
        history.wipe(primary)
        history.heal(*SERVERS)

    def scenario_etcd_disk(self, history: History) -> None:
        """An emptied member returns. While another one is down, it gives the third no majority."""
        history.wipe(ETCD[0])
        history.heal(ETCD[0])
        wait_for("the emptied member is healthy", lambda: not self.cluster.unhealthy(ETCD[0]), 120)
        history.kill(ETCD[2])
        history.wipe(ETCD[1])
        history.heal(ETCD[1])
        self.wait_for_log(ETCD[1], "start-alone")
        history.heal(ETCD[2])

    def scenario_etcd_lost(self, history: History) -> None:
        """Two members lose their disks, and then all three. The commands in the logs bring the cluster back."""
        history.wipe(*ETCD[:2])
        history.heal(*ETCD[:2])
        self.wait_for_log(ETCD[0], "touch /var/lib/etcd/start-alone")
        self.cluster.exec(ETCD[2], "touch", "/var/lib/etcd/start-alone")
        self.cluster.docker("restart", ETCD[2])
        history.recover()
        self.cluster.exec(ETCD[2], "sh", "-c", "ls /var/lib/etcd/before-start-alone-*/member/wal/*.wal")
        primary, _, replica = wait_for("all roles", self.roles)
        history.kill_all()
        history.wipe(*ETCD, replica)
        history.heal(*history.nodes)
        for node in self.servers:
            self.wait_for_log(node, "touch /var/lib/patroni/start-alone")
        self.cluster.exec(primary, "touch", "/var/lib/patroni/start-alone")
        history.recover()
        self.verify()

    def scenario_failsafe(self, history: History) -> None:
        """Without etcd, the primary stays for longer than its lease."""
        primary = self.leader()
        history.kill(*self.coordinators[1:])
        time.sleep(40)
        require(history.writer.advances(10), "the primary has stepped down")
        history.heal(*self.coordinators[1:])
        history.recover()
        require(self.leader() == primary, f"{primary} has lost its role")

    def scenario_dead_or_slow(self, history: History) -> None:
        """A primary that hangs keeps its lease. A dead one loses it early, and a dead synchronous replica its role."""
        primary = self.leader()
        history.pause(primary)
        time.sleep(12)
        history.heal(primary)
        history.recover()
        require(self.leader() == primary, f"{primary} has lost its role")
        for inject, dead in ((history.kill, 0), (history.disconnect, 0), (history.disconnect, 1)):
            pair, began = wait_for("all roles", self.roles), time.monotonic()
            inject(pair[dead])
            history.check_downtime(began)
            log = self.cluster.logs(pair[1 - dead], f"{time.monotonic() - began:.0f}s")
            require(f"{pair[dead]} has accepted no connection" in log, f"{pair[dead]} has kept its whole lease")
            history.heal(pair[dead])
            history.recover()

    def scenario_broken_link(self, history: History) -> None:
        """Only the primary and its synchronous replica lose each other. Both keep their leases.

        The balancers on their hosts can both hold the VIP then, so the client's downtime says nothing.
        """
        primary, synchronous, other = wait_for("all roles", self.roles)
        addresses = self.cluster.addresses
        network.block(self.cluster.name, {(addresses[primary], addresses[synchronous])})
        wait_for(f"{other} is synchronous", lambda: self.query(primary, "SHOW synchronous_standby_names") == [other], 20)
        history.cut([])
        history.recover()
        require(self.leader() == primary, f"{primary} has lost its role")

    def scenario_shared_memory(self, _: History) -> None:
        """A parallel hash join that needs more than Docker's 64 MB."""
        primary = self.leader()
        rows = "SELECT n, repeat('x', 1000) AS filler FROM generate_series(1, 100000) n"
        self.query(primary, f"CREATE UNLOGGED TABLE wide AS {rows}; ANALYZE wide", 120)
        settings = "SET work_mem = '512MB'; SET parallel_setup_cost = 0; SET enable_mergejoin = off"
        self.query(primary, f"{settings}; SELECT max(a.filler || b.filler) FROM wide a JOIN wide b USING (n); DROP TABLE wide", 120)

    def scenario_synchronous(self, history: History) -> None:
        """The steps turn synchronous replication off, and on again."""
        for wanted in (False, True):
            self.cluster.edit(r'name="pg"( synchronous=#\w+)?', f'name="pg" synchronous=#{str(wanted).lower()}')
            history.change()
            wait_for(f"synchronous is {wanted}", lambda: any(self.query("VIP", "SHOW synchronous_standby_names")) == wanted, 60)
        self.verify()
