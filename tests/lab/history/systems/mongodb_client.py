"""A MongoDB replica set. Clients use the default write concern, which is `majority`."""
import re
import socket
import struct
from collections.abc import Callable
from contextlib import ExitStack
from typing import Any

import bson
from pymongo import MongoClient, WriteConcern
from pymongo.errors import OperationFailure, WTimeoutError

from .. import declared, shape
from ..cluster import Cluster
from ..process import require
from ..system import Fault, Login, System, Write, broken, example

IMAGE = "lab/mongodb:1.0"
# The user as which members log in, with the key as its password.
INTERNAL = "__system"
UNAUTHORIZED, AUTHENTICATION_FAILED = 13, 18
OP_MSG = 2013
CACHE = "storage.wiredTiger.engineConfig.cacheSizeGB"
COMMANDS = """mongosh "mongodb://127.0.0.1:${PORT:-27017}/?directConnection=true$TLS_QUERY" \\
    --eval 'db.getSiblingDB("local").auth("__system", process.env.KEY); for (const c of [%s]) db.adminCommand(c)'"""
Client = MongoClient[dict[str, Any]]


class ReplicaSet(System):
    images = ("mongodb",)
    members = (("docs1",), ("docs2",), ("docs3",))
    user, secret = "admin", "docs-password"
    # The replica set is no entry. The writer takes the place of this application.
    entry = "api/main"
    client_ports = (27017,)
    staged_port = 27017
    has_intermediate = True
    lockouts = {
        "fsyncLock": (COMMANDS % "{fsync: 1, lock: true}", COMMANDS % "{fsyncUnlock: 1}"),
        "cannot log in": (COMMANDS % '{dropUser: "admin"}, {createUser: "admin", pwd: "x", roles: ["root"]}', "/etc/hacc/files/after-change"),
    }
    port_parameters = {"port": 27017, "witness-port": 27020}
    derived_settings = {CACHE: "1.5", "settings.electionTimeoutMillis": "4000"}
    good_settings = {
        CACHE: (1, "1.0"),
        "operationProfiling.slowOpThresholdMs": (250, "250"),
        "setParameter.cursorTimeoutMillis": (123000, "123000"),
        "settings.electionTimeoutMillis": (7000, "7000"),
        "settings.chainingAllowed": (False, "False"),
        "defaultWriteConcern.w": (1, "1"),
    }
    bad_settings = {"net.port": 1, "storage.nothing": 1, "setParameter.nothing": 1, "operationProfiling.mode": 'a"\nnet.port: $(id)'}

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster)
        self.client: Client | None = None  # of the writer
        self.single: set[int] = set()  # the values that only the primary has confirmed

    @property
    def servers(self) -> list[str]:
        return [server for server, in self.members]

    def topology(self) -> str:
        """Without the declared user, which an older hacc cannot read."""
        text = re.sub(r"^(secret|    database) .*\n", "", example("mongodb", image=IMAGE), flags=re.M)
        return text.replace("api:${secret:api-db}", "admin:${secret:docs-password}")

    def certified_addresses(self) -> list[str]:
        """Not that of the witness."""
        return [f"{self.cluster.prefix}{number}" for number in (11, 12, 13, *range(44, 49)) if number != 13 or not self.shape.witness]

    def connect(self, login: Login | None, node: str | None = None, **further: Any) -> Client:
        """To one server, or to the replica set."""
        options: dict[str, Any] = {"directConnection": True} if node else {"replicaSet": "docs"}
        if login:
            source = "local" if login.user == INTERNAL else "admin"
            options |= {"username": login.user, "password": login.password, "authSource": source, "authMechanism": "SCRAM-SHA-256"}
        if self.shape.tls and further.get("tls", True):
            options |= {"tls": True, "tlsCAFile": str(self.certificates / "ca.pem")}
            if 'verify="required"' in shape.text(self.cluster):
                options["tlsCertificateKeyFile"] = str(self.certificates / "db.both")
        options |= {"port": self.port(27017)} | further
        # The address of a new server is known only after its change.
        addresses = [self.cluster.addresses[server] for server in ([node] if node else self.cluster.addresses.keys() & self.servers)]
        return MongoClient(addresses, serverSelectionTimeoutMS=3000, connectTimeoutMS=3000, socketTimeoutMS=5000, **options)

    def hello(self, node: str) -> dict[str, Any]:
        with self.connect(None, node) as client:
            return client.admin.command("hello")

    def prepare(self) -> None:
        self.cluster.cleanup.callback(self.disconnect)

    def disconnect(self) -> None:
        if self.client is not None:
            self.client.close()
        self.client = None

    def write(self, value: int) -> None:
        if self.client is None:
            self.client = self.connect(self.login)
        # The default of two servers with a witness is w: 1. The wait tells which of those writes may be lost.
        concern = WriteConcern("majority", wtimeout=500) if len(self.members) == 2 else None
        try:
            self.client.lab.get_collection("history", write_concern=concern).insert_one({"_id": value})
        except WTimeoutError:
            self.single.add(value)
        except Exception:
            self.disconnect()
            raise

    def may_lose(self, write: Write, faults: list[Fault]) -> bool:
        return write.value in self.single

    def read(self) -> dict[str, set[int]]:
        copies = {}
        for node in (None, *self.servers):
            with self.connect(self.login, node) as client:
                copies[node or "the replica set"] = {document["_id"] for document in client.lab.history.find()}
        return copies

    def leader(self) -> str:
        return next(server for server in self.servers if self.hello(server)["isWritablePrimary"])

    def accepts(self, node: str, login: Login) -> bool:
        try:
            with self.connect(login, node) as client:
                client.admin.command("ping")
            return True
        except OperationFailure as error:
            if error.code != AUTHENTICATION_FAILED:
                raise
            return False

    def open_session(self, node: str, cleanup: ExitStack) -> Callable[[], str]:
        """Without the driver, which opens several connections and replaces lost ones."""
        address = (self.cluster.addresses[node], self.port(27017)) if node or self.client is None else self.client.primary
        session = socket.create_connection(address, 10)
        session = self.tls_context().wrap_socket(session) if self.shape.tls else session

        def ask() -> str:
            body = bytes(5) + bson.encode({"hello": 1, "$db": "admin"})
            session.sendall(struct.pack("<4i", 16 + len(body), 1, 0, OP_MSG) + body)
            with session.makefile("rb") as reply:
                return str(bson.decode(reply.read(struct.unpack("<i17x", reply.read(21))[0] - 21))["me"].split(":")[0])

        ask()
        cleanup.enter_context(session)
        return ask

    def may(self, login: Login, action: str) -> bool:
        with self.connect(login) as client:
            database = client[login.database]
            try:
                if action == "define":
                    database.pages.create_index("title")
                    database.command("collMod", "pages", validationLevel="moderate")
                elif action == "write":
                    database.pages.insert_one({})
                else:
                    database.pages.find_one()
            except OperationFailure as error:
                require(error.code in (UNAUTHORIZED, AUTHENTICATION_FAILED), str(error))
                return False
        return True

    def hold_session(self, login: Login, cleanup: ExitStack) -> Callable[[], object]:
        pages = cleanup.enter_context(self.connect(login, maxPoolSize=1))[login.database].pages
        pages.find_one()
        return pages.find_one

    def command(self, *words: Any, node: str | None = None, **fields: Any) -> Any:
        """As the administrator."""
        with self.connect(self.login, node) as client:
            return client.admin.command(*words, **fields)

    def has_data(self, database: str) -> bool:
        return bool(self.command("listDatabases", filter={"name": database})["databases"])

    def create_by_hand(self, login: Login) -> None:
        self.command("createUser", login.user, pwd=login.password, roles=[])

    def tamper(self, user: str, database: str) -> None:
        self.command("grantRolesToUser", user, roles=[{"role": "readWrite", "db": database}])

    def read_setting(self, node: str, name: str) -> str:
        section, _, key = name.partition(".")
        with self.connect(self.login, node) as client:
            ask = client.admin.command
            readers = {
                "storage": lambda: ask("serverStatus")["wiredTiger"]["cache"]["maximum bytes configured"] / 2**30,
                "operationProfiling": lambda: ask("profile", -1)["slowms"],
                "setParameter": lambda: ask({"getParameter": 1, key: 1})[key],
                "settings": lambda: ask("replSetGetConfig")["config"]["settings"][key],
                "defaultWriteConcern": lambda: ask("getDefaultRWConcern")[section][key],
                "replication": lambda: int(client.local.command("collStats", "oplog.rs")["maxSize"]) >> 20,
                "featureCompatibilityVersion": lambda: ask({"getParameter": 1, name: 1})[name]["version"],
            }
            return str(readers[section]())

    def refuse_stranger(self) -> None:
        """A member logs in with the key. With TLS, not even the right one is enough."""
        for server in self.servers:

            def reads_oplog(login: Login | None, **options: Any) -> bool:
                with self.connect(login, server, **options) as client:
                    return not declared.fails(client.local["oplog.rs"].find_one)

            require(reads_oplog(self.login) and not reads_oplog(None), f"the oplog of {server} does not depend on a login")
            require(not self.accepts(server, Login(INTERNAL, "k" * 64)), f"{server} accepts another key")
            require(self.accepts(server, self.logins()[1]) != self.shape.tls, f"{server} has the wrong answer to the key from another machine")
            if self.shape.tls:
                require(not reads_oplog(self.login, tls=False), f"{server} accepts plain text")
                foreign = str(self.certificates / "stranger.both")
                require(not reads_oplog(self.login, tlsCertificateKeyFile=foreign), f"{server} accepts another authority")

    def refuse_uncertified(self) -> None:
        """Without `tls`, the port accepts plain text for the clients, so only the address is refused."""
        for server in self.servers:
            with self.connect(self.logins()[1], server, tls=False) as client:
                require(declared.fails(client.local["oplog.rs"].find_one), f"{server} accepts the key without a certificate")

    def revoke(self, password: str) -> list[Login]:
        """The password keeps its length, and gets characters that mean something in a shell, a URI and JavaScript."""
        return super().revoke(password[:12] + ' "$x`;#%@:/é')

    def logins(self) -> list[Login]:
        return [self.login, Login(INTERNAL, self.cluster.secret("docs-key"))]

    def rotate(self, password: str) -> None:
        self.revoke(password)
        self.cluster.set_secret("docs-key", (password[::-1] * 3)[:64])

    def mistakes(self) -> list[tuple[str, str]]:
        return [(IMAGE, broken(IMAGE, "mongod"))]

    def stored_members(self) -> dict[str, list[str]]:
        """`hosts` lacks a member that may not become the primary."""
        answers = {server: self.hello(server) for server in self.servers}
        return {server: [host.split(":")[0] for host in of["hosts"] + of.get("arbiters", [])] for server, of in answers.items()}

    def verify(self) -> None:
        secrets = [self.login.password, self.cluster.secret("docs-key")]
        readable = "find /tmp /run -type f -perm -o=r -exec cat {} +; cat /proc/[0-9]*/cmdline; true"
        for server in self.servers:
            public = self.cluster.exec(server, "sh", "-c", readable) + self.cluster.logs(server)
            require(not any(secret in public for secret in secrets), f"{server} has a secret in a readable file, an argument or its log")
            owner = self.cluster.exec(server, "sh", "-c", 'stat -c %U "/proc/$(cat /data/db/mongod.lock)"').strip()
            require(owner == "mongodb", f"mongod of {server} runs as {owner}")
        concern = self.read_setting(self.leader(), "defaultWriteConcern.w")
        require(concern == ("1" if len(self.members) == 2 else "majority"), f"the default write concern is {concern}")
