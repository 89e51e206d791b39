"""The part of Galera's adapter for users, settings, ports and TLS."""
import re
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from typing import Any

import pymysql

from .. import shape
from ..cluster import ROOT
from ..history import History
from ..process import require, run
from ..system import Login, System

# Of a database, a login, a table, an unknown user, and a connection without TLS.
DENIED = (1044, 1045, 1142, 1698, 3159)
WITH_GARBD = "FROM lab/mariadb:1.0\nRUN apt-get update && apt-get install -y --no-install-recommends galera-arbitrator-4\n"
STATEMENTS = {
    "define": "CREATE TABLE IF NOT EXISTS pages (id INT AUTO_INCREMENT PRIMARY KEY)",
    "write": "INSERT INTO pages VALUES ()",
    "read": "SELECT * FROM pages",
}


class Declared(System):
    port_parameters = {"port": 3306, "state-port": 9200, "cluster-port": 4567, "ist-port": 4568, "sst-port": 4444}
    good_settings = {
        "wait_timeout": (777, "777"),
        "innodb-buffer-pool-size": ("384M", "402653184"),
        "innodb_print_all_deadlocks": (True, "ON"),
        "log_bin": (True, "ON"),
        "wsrep_mode": ("STRICT_REPLICATION", "STRICT_REPLICATION"),
        "init_connect": (r'''SET @a = '$x #;\n', @b = "c"''',) * 2,
        "gcache.size": ("20M", "20M"),
        "gcs.fc_limit": (99, "99"),
    }
    bad_settings = {"wait_timeut": 1, "net_read_timeout": 0, "sql_mode": "LAX", "gcs.fc_limt": 1, "evs.suspect_timeout": "PT1S", "datadir": "/tmp"}
    derived_settings = {"innodb_buffer_pool_size": "1073741824", "max_connections": "161", "wsrep_slave_threads": "4", "gcache.size": "256M"}
    shows_certificate = False
    staged_port = 4567
    while_clients_move = ('set "require_secure_transport" #false',)

    def connect(self, place: str, login: Login | None = None, select: bool = True, **tls: Any) -> Any:
        """`place` is a server or `vip`."""
        login = login or self.login
        if self.shape.tls and not tls:
            tls = {"ssl": self.tls_context()}
            if self.shows_certificate:
                tls["ssl"].load_cert_chain(self.certificates / "db.both")
        host, port = (self.cluster.vip, 3306) if place == "vip" else (self.cluster.addresses[place], self.port(3306))
        return pymysql.connect(
            host=host, port=port, user=login.user, password=login.password.encode(), database=(login.database or "shop") if select else None,
            autocommit=True, connect_timeout=3, read_timeout=10, write_timeout=10, **(tls or {"ssl_disabled": True}),
        )

    def administer(self, statements: str, node: str = "") -> str:
        return self.cluster.exec(node or self.leader(), "mariadb", "-NBr", stdin=statements).rstrip("\n")

    def may(self, login: Login, action: str, **tls: Any) -> bool:
        try:
            with self.connect("vip", login, **tls) as connection:
                connection.query(STATEMENTS[action])
        except pymysql.OperationalError as error:
            if error.args[0] in DENIED:
                return False
            raise
        return True

    def hold_session(self, login: Login, cleanup: ExitStack) -> Callable[[], object]:
        """On the last server, which does not make the change itself."""
        connection = cleanup.enter_context(self.connect(self.members[-1][0], login))
        return lambda: connection.query(STATEMENTS["read"])

    def has_data(self, database: str) -> bool:
        return database in self.administer("SHOW DATABASES").split()

    def create_by_hand(self, login: Login) -> None:
        self.administer(f"CREATE USER {login.user} IDENTIFIED BY '{login.password}'")

    def tamper(self, user: str, database: str) -> None:
        self.administer(f"GRANT INSERT ON {database}.pages TO {user}")

    def read_setting(self, node: str, name: str) -> str:
        if "." in name:
            return str(re.findall(rf" {name} = ([^;]*)", self.administer("SELECT @@wsrep_provider_options", node))[0])
        return self.administer(f"SHOW GLOBAL VARIABLES LIKE '{name.replace('-', '_')}'", node).partition("\t")[2]

    def served_certificate(self, node: str) -> bytes:
        with self.connect(node) as connection:
            return bytes(connection._sock.getpeercert(binary_form=True))

    def joins(self, node: str, certificate: str | None) -> bool:
        """Whether a garbd on the client's machine gets into the cluster through this node."""
        cluster, options = self.cluster, "pc.wait_prim_timeout=PT5S"
        if self.shape.tls and certificate:
            options += f";socket.ssl=yes;socket.ssl_cert=/certs/{certificate}.pem;socket.ssl_key=/certs/{certificate}.key;socket.ssl_ca=/certs/ca.pem"
        address = f"{cluster.addresses[node]}:{4569 if node in self.witness else self.port(4567)}"
        image = f"{cluster.name}/stranger:built"
        (context := cluster.folder / "stranger").mkdir(exist_ok=True)
        (context / "Dockerfile").write_text(WITH_GARBD)
        run(ROOT / "tests/lab/history/bin/build-image", image, context)
        log = run(
            "docker", "run", "--rm", f"--name={cluster.container('stranger')}", f"--network=container:{cluster.container('client')}",
            f"--volume={self.certificates}:/certs:ro", image, "sh", "-c",
            f"timeout -k 10 15 garbd --group=db --address=gcomm://{address} --options='{options}' 2>&1", codes=None,
        )
        require("connecting to group" in log, f"garbd has not started: {log}")
        return "New COMPONENT: primary = yes" in log

    @contextmanager
    def listing_client(self) -> Iterator[None]:
        for server, in self.members:
            self.administer(f"SET wsrep_on = OFF, sql_log_bin = 0; INSERT INTO mysql.wsrep_allowlist VALUES ('{self.cluster.prefix}250')", server)
        yield
        for server, in self.members:
            self.cluster.hook(server, "/etc/hacc/files/configure", "declared")

    def refuse_stranger(self) -> None:
        require(not self.joins("db1", "db"), "an address that is not listed has JOINED")
        with self.listing_client():
            for node in ("db1", *self.witness) if self.shape.tls else ():
                require(not self.joins(node, "stranger"), f"a certificate of another authority has JOINED through {node}")
            require(self.joins("db1", "db"), "the control: a listed address cannot join either")

    def refuse_uncertified(self) -> None:
        with self.listing_client():
            for node in ("db1", *self.witness):
                require(not self.joins(node, None), f"a member without a certificate has JOINED through {node}")

    def scenario_client_certificates(self, history: History) -> None:
        """Plain text is refused; with `verify="required"` also a client without a certificate, until that word is removed."""
        require(self.shape.tls, "this scenario needs --tls")
        require(not self.may(self.login, "define", ssl_disabled=True), "a client without TLS gets in")
        self.shows_certificate = True
        for words in ('verify="required" minimum="1.3" ', ""):
            shape.declare(self.cluster, "tls", shape.TLS.replace("tls ", f"tls {words}", 1))
            history.change()
            require(self.may(self.login, "define", ssl=self.tls_context()) != bool(words), f"the wrong answer without a certificate, with `{words}`")
            require(("1.2" in self.read_setting("db1", "tls_version")) != bool(words), "minimum= has no effect")
            self.cluster.operate("status")
