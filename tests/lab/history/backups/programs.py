"""The adapters of the histories, with data that a backup could get wrong."""
import json
import os
from abc import abstractmethod
from collections.abc import Callable
from typing import Any

import redis

from ..process import wait_for
from ..system import Login, System
from ..systems import consul, galera, mongodb, patroni, rabbitmq
from ..systems import redis as sentinel
from .objects.server import HERE as OBJECTS

BINARY, TEXT = bytes(range(256)), "größe 😀"
# A user that the topology does not declare.
READER = Login("reader", "PasswordOfTheReader")
# Bytes in a row of `fill`.
ROW = 10_000


class Program(System):
    component: str
    # Whether a restore deletes newer data.
    deletes = True
    # Whether it is refused while a member is down.
    needs_all = False
    has_reader = True  # whether `furnish` creates that undeclared user
    status_codes: tuple[int, ...] = (0,)

    @abstractmethod
    def furnish(self) -> None:
        """Creates other kinds of data than the writer."""

    @abstractmethod
    def sample(self) -> Any:
        """Reads them."""

    def narrow(self) -> Callable[[], str] | None:
        """Takes rights from the undeclared user. The result reads those that remain."""
        return None

    def replace_secrets(self) -> list[Login]:
        """Returns the logins that no restore may bring back."""
        return self.revoke("AnotherPasswordOfTheLab1")


class Database(Program):
    # In the log of a server that waits for a missing one.
    waits = ""

    @abstractmethod
    def fill(self, megabytes: int) -> None:
        """Adds so many data."""

    @abstractmethod
    def filled(self) -> int:
        """Their size in bytes."""

    @abstractmethod
    def named(self, primary: str) -> str:
        """A pattern for the runbook's answer on the first host."""

    def wait_alone(self, primary: str) -> None:
        """Until the primary has noticed that its replicas have stopped."""

    def served(self) -> set[int]:
        """The values that clients read; needed with `waits`."""
        raise NotImplementedError


class Galera(galera.Galera, Database):
    component, waits = "db", galera.UNDECIDED

    def root(self, statements: str) -> str:
        return self.cluster.exec(self.leader(), "mariadb", "--default-character-set=utf8mb4", "-NB", "shop", stdin=statements)

    def furnish(self) -> None:
        self.root((OBJECTS / "mariadb.sql").read_text())
        # Galera does not replicate other engines, and `hacc status` reports them.
        self.root("ALTER TABLE kinds.aria ENGINE InnoDB")
        self.root(f"""
            CREATE DATABASE `it's ``x`; CREATE TABLE `it's ``x`.t (id INT PRIMARY KEY, b BLOB, t TEXT CHARSET utf8mb4);
            INSERT INTO `it's ``x`.t VALUES (1, x'{BINARY.hex()}', '{TEXT}');
            CREATE TABLE child (id INT PRIMARY KEY REFERENCES `it's ``x`.t (id)); CREATE SEQUENCE numbers INCREMENT BY 0;
            CREATE ROLE reading; GRANT SELECT ON *.* TO reading; CREATE USER reader IDENTIFIED BY '{READER.password}';
            GRANT reading TO reader; SET DEFAULT ROLE reading FOR reader; GRANT SELECT ON *.* TO reader WITH GRANT OPTION;
            CREATE TABLE gone (id INT PRIMARY KEY); GRANT SELECT ON gone TO shop; DROP TABLE gone;
            CREATE DEFINER = reader VIEW v AS SELECT HEX(b), t FROM `it's ``x`.t; CREATE FUNCTION f() RETURNS INT DETERMINISTIC RETURN 7;
            CREATE TRIGGER g BEFORE INSERT ON child FOR EACH ROW SET @x = 1; CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO SET @x = 1""")

    def sample(self) -> Any:
        objects = "USE information_schema; SELECT trigger_name FROM triggers ORDER BY 1; SELECT status FROM events WHERE event_name = 'e'"
        return self.root(f"SELECT *, f() FROM v; SHOW TABLES; SHOW GRANTS FOR reader; {objects}"), self.accepts("db2", READER)

    def narrow(self) -> Callable[[], str]:
        self.root("REVOKE ALL, GRANT OPTION FROM reader")
        return lambda: self.root("SHOW GRANTS FOR reader")

    def fill(self, megabytes: int) -> None:
        rows = f"INSERT INTO filler (t) SELECT REPEAT('x', {ROW}) FROM seq_1_to_100;"
        self.root("CREATE TABLE filler (id INT AUTO_INCREMENT PRIMARY KEY, t TEXT);" + rows * megabytes)

    def filled(self) -> int:
        return int(self.root("SELECT SUM(LENGTH(t)) FROM filler"))

    def named(self, primary: str) -> str:
        return rf"^{primary}\t[1-9]"

    def served(self) -> set[int]:
        return set(self.query("vip", "SELECT value FROM history"))


class Patroni(patroni.Patroni, Database):
    component, waits = "pg", "there is no primary"

    def root(self, statements: str) -> str:
        return self.cluster.exec(self.leader(), "psql", "-h/tmp", "-Upostgres", "-qAt", "-vON_ERROR_STOP=1", stdin=statements)

    def furnish(self) -> None:
        self.root(rf"""
            CREATE ROLE "Read; ers"; CREATE ROLE reader LOGIN PASSWORD '{READER.password}' IN ROLE "Read; ers";
            CREATE TABLE beside AS SELECT 'CREATE ROLE app;' AS line; CREATE DATABASE "it's x" OWNER reader;
            \c "it's x"
            CREATE EXTENSION pgcrypto; CREATE TABLE t (id serial, b bytea, t text); GRANT SELECT ON t TO "Read; ers";
            INSERT INTO t (b, t) VALUES ('\x{BINARY.hex()}', '{TEXT}'); SELECT lo_from_bytea(7, 'large');""")
        self.root((OBJECTS / "postgresql.sql").read_text())

    def sample(self) -> Any:
        row = "SELECT digest(b, 'md5'), t, lo_get(7), has_table_privilege('reader', 't', 'select'), last_value FROM t, t_id_seq"
        return self.root(f'TABLE beside;\n\\c "it\'s x"\n{row}'), self.accepts("pg2", READER)

    def narrow(self) -> Callable[[], str]:
        self.root('ALTER ROLE reader NOLOGIN; REVOKE "Read; ers" FROM reader')
        return lambda: self.root("SELECT rolcanlogin, pg_has_role(oid, 'Read; ers', 'member') FROM pg_roles WHERE rolname = 'reader'")

    def fill(self, megabytes: int) -> None:
        self.root(f"CREATE TABLE filler AS SELECT repeat('x', {ROW}) AS t FROM generate_series(1, {megabytes * 100})")

    def filled(self) -> int:
        return int(self.root("SELECT sum(length(t)) FROM filler"))

    def named(self, primary: str) -> str:
        return rf"{primary} .* Leader"

    def wait_alone(self, primary: str) -> None:
        wait_for("no replica is synchronous", lambda: not self.query(primary, "SELECT 1 FROM pg_stat_replication"), 60)

    def served(self) -> set[int]:
        return set(self.query("VIP", "SELECT value FROM history"))


class Redis(sentinel.Redis, Database):
    has_reader = False
    component, waits = "cache", "last stored data at"

    def database(self, number: int) -> Any:
        return redis.Redis(self.cluster.addresses[self.leader()], db=number, password=self.login.password, socket_timeout=60, protocol=2)

    def furnish(self) -> None:
        client = self.database(3)
        client.set(BINARY, BINARY, ex=86400)
        client.xadd("stream", {"text": TEXT})
        client.xgroup_create("stream", "group")
        client.function_load("#!lua name=lab\nredis.register_function('seven', function() return 7 end)")

    def sample(self) -> Any:
        client = self.database(3)
        return client.get(BINARY), client.ttl(BINARY) > 0, client.xrange("stream"), client.xinfo_groups("stream"), client.fcall("seven", 0)

    def fill(self, megabytes: int) -> None:
        client = self.database(4)
        for batch in range(megabytes):
            client.mset({f"{batch}-{row}": os.urandom(ROW) for row in range(100)})
            client.wait(2, 30000)

    def filled(self) -> int:
        return int(self.database(4).dbsize()) * ROW

    def named(self, primary: str) -> str:
        return "role:master" if primary == self.servers[0] else rf"master_host:{self.cluster.addresses[primary]}\b"

    def served(self) -> set[int]:
        return set(map(int, self.connect().smembers("history")))


class MongoDB(mongodb.MongoDB, Database):
    component, needs_all = "docs", True

    def furnish(self) -> None:
        with self.connect(self.login) as client:
            client.admin.command("createUser", READER.user, pwd=READER.password, roles=["readAnyDatabase"])
            client.other.things.insert_one({"bytes": BINARY, "text": TEXT})
            client.other.things.create_index("text", unique=True)
            client.other.command("collMod", "things", validator={"newer": {"$exists": True}})
            client.other.command("create", "view", viewOn="things")

    def sample(self) -> Any:
        with self.connect(READER) as client:
            return list(client.other.view.find()), sorted(client.other.things.index_information()), client.other.things.options()

    def replace_secrets(self) -> list[Login]:
        self.cluster.set_secret("docs-key", "+/=".rjust(64, "k"))
        return super().replace_secrets()

    def fill(self, megabytes: int) -> None:
        with self.connect(self.login) as client:
            for _ in range(megabytes):
                client.lab.filler.insert_many({"text": "x" * ROW} for _ in range(100))

    def filled(self) -> int:
        with self.connect(self.login) as client:
            return client.lab.filler.count_documents({}) * ROW

    def named(self, primary: str) -> str:
        return f"^{self.cluster.addresses[primary]}:27017"


class RabbitMQ(rabbitmq.Khepri, Program):
    """A write is a binding, because a backup has no messages."""

    component, deletes = "mq", False
    # `hacc status` reports the undeclared user.
    status_codes = (0, 1)

    def write(self, value: int) -> None:
        channel, self.channel = self.channel or self.connect("edge", self.login).channel(), None
        timer = channel.connection.limit(10)
        channel.queue_bind(rabbitmq.QUEUE, "amq.direct", str(value))
        channel.connection.lift(timer)
        self.channel = channel

    def read(self) -> dict[str, set[int]]:
        path = "exchanges/%2F/amq.direct/bindings/source"
        return {broker: {int(binding["routing_key"]) for binding in self.api(path, broker)} for broker in rabbitmq.BROKERS}

    def furnish(self) -> None:
        self.cluster.exec("mq1", "sh", "-c", f"rabbitmqctl add_user reader {READER.password} && rabbitmqctl set_permissions reader '.*' '' ''")
        with self.connect("mq1", READER) as connection:
            connection.channel().queue_declare(TEXT, durable=True, arguments={"x-queue-type": "quorum"})

    def sample(self) -> Any:
        return sorted((queue["name"], queue["type"]) for queue in self.api("queues")), self.accepts("mq2", READER)

    def replace_secrets(self) -> list[Login]:
        return System.revoke(self, "AnotherPasswordOfTheLab1")


class Consul(consul.Consul, Program):
    has_reader = False
    component = "kv"

    def furnish(self) -> None:
        self.api("kv/binary", BINARY)
        self.api("catalog/register", json.dumps({"Node": "other", "Address": "127.0.0.1", "Service": {"Service": "mail"}}).encode())

    def sample(self) -> Any:
        return self.api("kv/binary")[0]["Value"], len(self.api("catalog/service/mail"))

    def replace_secrets(self) -> list[Login]:
        return []


PROGRAMS: dict[str, type[Program]] = {
    "rabbitmq": RabbitMQ, "consul": Consul, "galera": Galera, "patroni": Patroni, "redis": Redis, "mongodb": MongoDB,
}
