"""Users, settings and TLS of the piece `patroni`."""
import socket
import ssl
from collections.abc import Callable
from contextlib import ExitStack, closing, suppress

import psycopg2

from .. import declared, shape
from ..history import History
from ..process import Failure, require, run, wait_for
from ..status import Status, summary
from ..system import Login
from .patroni_client import Client, execute

PORTS = {"port": 5432, "api-port": 8008, "etcd-port": 2379, "etcd-peer-port": 2380}
STATEMENTS = {
    "define": "CREATE TABLE IF NOT EXISTS pages (id serial); COMMENT ON TABLE pages IS 'defined'",
    "write": "INSERT INTO pages DEFAULT VALUES",
    "read": "SELECT id FROM pages",
}


def refused(action: Callable[[], object], *reasons: str) -> None:
    try:
        action()
    except (psycopg2.Error, OSError, Failure) as error:
        return require(any(reason in str(error) for reason in reasons), f"refused for another reason than {reasons}: {error}")
    raise Failure(f"accepted, and not refused with {reasons}")


class Declared(Client):
    port_parameters = PORTS
    staged_port = 5432
    good_settings = {
        "work_mem": ("12MB", "12MB"),
        "jit": (False, "off"),
        "log_line_prefix": ("%m it's \\ $x #", "%m it's \\ $x #"),
        "shared_buffers": ("200MB", "200MB"),
        "max_connections": (150, "150"),
        "wal_level": ("logical", "logical"),
    }
    bad_settings = {"work_men": "8MB", "statement_timeout": "soon", "shared_preload_libraries": "missing", "pg_stat_statements.trak": "all", "port": 5433}
    derived_settings = {"shared_buffers": "1GB", "effective_cache_size": "3GB", "max_connections": "138", "max_slot_wal_keep_size": "10GB"}

    def may(self, login: Login, action: str) -> bool:
        try:
            self.query("VIP", STATEMENTS[action], login=login)
            return True
        except psycopg2.Error as error:
            require(any(text in str(error) for text in ("permission denied", "must be owner", "authentication failed")), str(error))
            return False

    def hold_session(self, login: Login, cleanup: ExitStack) -> Callable[[], object]:
        """On a replica, and without a table: it fails only if the session has ended there."""
        replica = next(server for server in self.servers if server != self.leader())
        session = cleanup.enter_context(closing(self.connect(replica, login)))
        return lambda: execute(session, "SELECT 1")

    def has_data(self, database: str) -> bool:
        return database in self.administer("SELECT datname FROM pg_database") and bool(self.administer(STATEMENTS["read"], database))

    def create_by_hand(self, login: Login) -> None:
        self.administer(f"CREATE USER {login.user} PASSWORD '{login.password}'")

    def tamper(self, user: str, database: str) -> None:
        self.administer(f"GRANT ALL ON pages, pages_id_seq TO {user}", database)

    def read_setting(self, node: str, name: str) -> str:
        return str(self.administer(f"SHOW {name}", place=node)[0])

    def certified_addresses(self) -> list[str]:
        """etcd compares the addresses of its members. These include the hosts that `shape.place` adds."""
        return [self.cluster.vip, *(f"{self.cluster.prefix}{number}" for number in (11, 12, 13, *range(44, 49)))]

    def served_certificate(self, node: str) -> bytes:
        [certificate] = {self.handshake(node, port) for port in PORTS.values()}
        return certificate

    def staged_port_of(self, node: str) -> int:
        return 2380 if node in self.coordinators else self.staged_port

    def refuse_uncertified(self) -> None:
        """What the stages accept besides TLS has ended."""
        replicator = Login("replicator", self.cluster.secret("pg-replication"))
        for node in self.servers:
            refused(lambda: self.connect(node, replicator, replication="true", sslmode="disable"), "no encryption")
        for node, port in [(node, 8008) for node in self.servers] + [(node, 2379) for node in self.coordinators]:
            with socket.create_connection((self.cluster.addresses[node], self.port(port)), 10) as plain, suppress(ConnectionResetError):
                plain.sendall(b"GET /health HTTP/1.0\r\n\r\n")
                require(b" 200 " not in plain.recv(20), f"port {port} of {node} answers in plain text")

    def refuse_stranger(self) -> None:
        """With TLS, even the password of the replicas is not enough, and etcd refuses any certificate from this address."""
        node, replicator = self.leader(), Login("replicator", self.cluster.secret("pg-replication"))
        refused(lambda: self.connect(node, Login("replicator", "wrong"), replication="true"), "authentication failed")
        _, text = self.http(node, 2379, "POST /v3/cluster/member/add", {"peerURLs": [f"http://{self.cluster.prefix}250:2380"]})
        require("user name is empty" in text, f"etcd answers {text}")
        require(self.shape.tls, "only --tls protects the peer port of etcd")
        for kind in ("true", "database"):
            self.connect(node, replicator, replication=kind).close()
            refused(lambda: self.connect(node, replicator, replication=kind, sslmode="disable"), "no encryption")
            refused(lambda: self.connect(node, replicator, replication=kind, **self.certificate("none")), "valid client certificate")
            refused(lambda: self.connect(node, replicator, replication=kind, **self.certificate("stranger")), "unknown ca", "closed", "reset")
        refused(lambda: self.connect("VIP", self.login, sslmode="disable"), "no encryption")
        request = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=client -CA ca.pem -CAkey ca.key -keyout -"
        (self.certificates / "client.both").write_text(run(*request.split(), cwd=self.certificates))
        for certificate in ("", "stranger", "client", "db"):
            refused(lambda: self.http(node, 2380, "GET /members", certificate=certificate), "alert", "reset", "EOF", "closed")

    def scenario_strict_tls(self, history: History) -> None:
        """`minimum=` reaches all ports, `verify=` the clients. Then the cluster leaves TLS."""
        require(self.shape.tls, "this scenario needs --tls")
        self.cluster.edit("tls inter-node", 'tls minimum="1.3" verify="required" inter-node')
        self.cluster.change()
        for port in PORTS.values():
            self.handshake("pg1", port)
            refused(lambda: self.handshake("pg1", port, ssl.TLSVersion.TLSv1_2), "alert")
        refused(lambda: self.connect("VIP", self.login), "valid client certificate")
        self.connect("VIP", self.login, **self.certificate("db")).close()
        shape.declare(self.cluster, "tls")
        self.shape.tls = False
        history.change()

    def scenario_owners(self, history: History) -> None:
        """hacc takes over only what has its comment. Tables survive a change of their owner."""
        cluster = self.cluster
        self.create_by_hand(old := Login("old", history.new_password(), "crm"))
        for name in ("crm", "other"):
            self.administer(f"CREATE DATABASE {name} OWNER old")
        require(self.may(old, "define") and self.may(old, "write") and self.may(self.login, "define"), "an owner cannot create a table")
        declared.grant(self, {"crm": {"old": "owner"}})
        refused(cluster.apply, "has not created the role old")
        require(self.may(old, "read"), "the user has lost its password")
        self.administer("COMMENT ON ROLE old IS 'Managed by hacc'; COMMENT ON DATABASE crm IS 'Managed by hacc'")
        for grants in (
            {"crm": {"old": "owner", "new-one": "owner"}, "app": {"new-one": "read-only"}},
            {"crm": {"new-one": "owner", "old": "read-only"}, "app": {"old": "owner"}},
            {"crm": {"new-one": "owner"}},
        ):
            declared.grant(self, grants)
            history.change()
            declared.check_rights(self, grants)
        require(not self.accepts(self.leader(), declared.login_of(self, "old", "other")), "a REVOKED user can log in")
        require(self.administer("SELECT datname FROM pg_database WHERE datdba = 'old'::regrole") == ["other"], "another database has lost its owner")
        require(1 in self.administer(STATEMENTS["read"], "crm"), "the first row is LOST")

    def scenario_edited_settings(self, history: History) -> None:
        """`set` wins over an operator's edit, and that over a default. Patroni keeps a logical slot, and the limit ends it."""
        cluster, status = self.cluster, Status(history.writer)
        lines = ('set "wal_level" "logical"', 'set "max_slot_wal_keep_size" "64MB"', 'set "wal_keep_size" "16MB"', 'set "jit" #false', 'set "patroni.ttl" 30')
        shape.declare(cluster, "settings", *lines)
        history.change()
        self.administer("SELECT pg_create_logical_replication_slot('reader', 'pgoutput')")
        cluster.exec("pg1", "patronictl", "edit-config", "--force", "--quiet", "--pg", "work_mem=5MB", "--set", "ttl=25")
        self.administer("ALTER SYSTEM SET jit = on", place="pg2")
        self.administer("SELECT pg_reload_conf()", place="pg2")
        status.expect("both edits", lambda report: all(f"setting {name}" in summary(report) for name in ("ttl", "jit")), 60)
        cluster.apply()
        found = [self.read_setting("pg2", name) for name in ("jit", "work_mem")]
        require(found == ["off", "5MB"] and '"ttl": 30' in self.http("pg2", 8008, "GET /config")[1], f"pg2 has {found}, or another ttl")

        def is_lost() -> bool:
            self.administer("SELECT pg_switch_wal(); CHECKPOINT")
            return self.administer("SELECT wal_status FROM pg_replication_slots WHERE slot_name = 'reader'") == ["lost"]

        wait_for("the slot loses its WAL", is_lost, 120)
        require("slot reader has lost" in cluster.operate("status", codes=(0, 1)), "hacc status does not name the slot")
        self.administer("SELECT pg_drop_replication_slot('reader')")
        cluster.exec("pg1", "patronictl", "edit-config", "--force", "--quiet", "--pg", "work_mem=null")
        shape.declare(cluster, "settings")
        history.change()
