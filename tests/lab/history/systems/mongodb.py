"""A MongoDB replica set. Clients use the default write concern, which is `majority`."""
import re
import socket
import struct
import time
from collections.abc import Callable
from contextlib import ExitStack
from typing import Any

import bson
from pymongo import MongoClient
from pymongo.errors import OperationFailure

from ..history import History
from ..process import Failure, require, run, wait_for
from ..system import Login, System, broken, example

IMAGE = "lab/mongodb:1.0"
# The user as which members log in, with the key as its password.
INTERNAL = "__system"
AUTHENTICATION_FAILED = 18
OP_MSG = 2013
COMMANDS = """mongosh --eval 'db.getSiblingDB("local").auth("__system", process.env.KEY); for (const c of [%s]) db.adminCommand(c)'"""
Client = MongoClient[dict[str, Any]]


class MongoDB(System):
    name = "mongodb"
    images = ("mongodb",)
    members = (("docs1",), ("docs2",), ("docs3",))
    user, secret = "admin", "docs-password"
    # The replica set is no entry. The writer takes the place of this application.
    entry = "api/main"
    client_ports = (27017,)
    lockouts = {
        "fsyncLock": (COMMANDS % "{fsync: 1, lock: true}", COMMANDS % "{fsyncUnlock: 1}"),
        "cannot log in": (COMMANDS % '{dropUser: "admin"}, {createUser: "admin", pwd: "x", roles: ["root"]}', "/etc/hacc/files/after-change"),
    }
    # The writer's connection.
    client: Client | None = None

    @property
    def servers(self) -> list[str]:
        return [server for server, in self.members]

    def topology(self) -> str:
        return example("mongodb", image=IMAGE)

    def connect(self, login: Login | None, node: str | None = None) -> Client:
        """To one server, or to the replica set."""
        options: dict[str, Any] = {"directConnection": True} if node else {"replicaSet": "docs"}
        if login:
            source = "local" if login.user == INTERNAL else "admin"
            options |= {"username": login.user, "password": login.password, "authSource": source, "authMechanism": "SCRAM-SHA-256"}
        addresses = [self.cluster.addresses[server] for server in ([node] if node else self.servers)]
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
        try:
            self.client.lab.history.insert_one({"_id": value})
        except Exception:
            self.disconnect()
            raise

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
        address = (self.cluster.addresses[node], 27017) if node or self.client is None else self.client.primary
        session = socket.create_connection(address, 10)

        def ask() -> str:
            body = bytes(5) + bson.encode({"hello": 1, "$db": "admin"})
            session.sendall(struct.pack("<4i", 16 + len(body), 1, 0, OP_MSG) + body)
            with session.makefile("rb") as reply:
                return str(bson.decode(reply.read(struct.unpack("<i17x", reply.read(21))[0] - 21))["me"].split(":")[0])

        ask()
        cleanup.enter_context(session)
        return ask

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
        return {server: [host.split(":")[0] for host in self.hello(server)["hosts"]] for server in self.servers}

    def verify(self) -> None:
        secrets = [self.login.password, self.cluster.secret("docs-key")]
        readable = "find /tmp /run -type f -perm -o=r -exec cat {} +; cat /proc/[0-9]*/cmdline; true"
        for server in self.servers:
            public = self.cluster.exec(server, "sh", "-c", readable) + self.cluster.logs(server)
            require(not any(secret in public for secret in secrets), f"{server} has a secret in a readable file, an argument or its log")
            owner = self.cluster.exec(server, "sh", "-c", 'stat -c %U "/proc/$(cat /data/db/mongod.lock)"').strip()
            require(owner == "mongodb", f"mongod of {server} runs as {owner}")

    def scenario_new_kernel(self, history: History) -> None:
        """The image has the official one's GLIBC_TUNABLES. Its `uname` reports Linux 6.19, so that an older host tests this too."""
        image = "lab/mongodb:new-kernel"
        uname = r"printf '#!/bin/sh\necho 6.19.0-1-generic\n' >/usr/local/bin/uname && chmod +x /usr/local/bin/uname"
        recipe = f"FROM {IMAGE}\nENV GLIBC_TUNABLES=glibc.pthread.rseq=0\nRUN {uname}"
        run("env", "DOCKER_BUILDKIT=0", "docker", "build", "-t", image, "-", stdin=recipe)
        self.cluster.edit(r"lab/mongodb:[\w.]+", image)
        history.change()
        for server in self.servers:
            with self.connect(self.login, server) as client:
                require(not client.admin.command("serverStatus")["tcmalloc"]["usingPerCPUCaches"], f"{server} uses per-CPU caches")

    def scenario_empty_voter(self, history: History) -> None:
        """The emptied first server and one that lacks writes are a majority, while the only server with those writes is down."""
        history.kill("docs3")
        history.write(100)
        history.kill("docs1", "docs2")
        history.wipe("docs1")
        history.heal("docs1", "docs3")
        # Time for several elections.
        history.writer.advances(75)
        history.heal("docs2")

    def scenario_two_disks(self, history: History) -> None:
        """Two emptied servers create no second replica set, and join after the command in their logs."""
        history.kill("docs2")
        history.write()
        history.wipe("docs1", "docs2")
        history.heal("docs1", "docs2")
        require(not history.writer.advances(45), "the emptied servers did not wait")
        require(len(self.cluster.unhealthy()) == 3, "a server is healthy without a primary")
        began = time.monotonic()
        history.stop("docs2")
        require(time.monotonic() - began < 30, "a waiting server does not stop promptly")
        history.heal("docs2")
        commands = wait_for("docs1 asks for an operator", lambda: re.findall(r"docker compose exec .*", self.cluster.logs("docs1")), 60)
        self.cluster.shell(self.cluster.hosts["docs1"], commands[-1])

    def scenario_interrupted_first_start(self, history: History) -> None:
        """The first server dies after it has created the replica set, and another one becomes the first primary."""
        history.wipe(*self.servers)
        history.writer.confirmed.clear()
        history.heal(*self.servers)
        wait_for("the others have joined", lambda: all(self.hello(server)["secondary"] for server in self.servers[1:]))
        history.kill("docs1")
        history.write()
        history.heal("docs1")

    def scenario_secrets(self, history: History) -> None:
        """A key that mongod refuses stops no server. The old password and key stay revoked after a full stop."""
        old, key = Login(INTERNAL, self.cluster.secret("docs-key")), "+/=".rjust(64, "k")
        require(self.accepts(self.leader(), old), "the key is refused before its change")
        self.cluster.set_secret("docs-key", key)
        history.revoked.append(old)
        history.password()
        history.kill_all()
        history.heal(*self.servers)
        history.recover()
        self.verify()
        self.cluster.set_secret("docs-key", "!" * 64)
        try:
            self.cluster.change()
            refusal = ""
        except Failure as error:
            refusal = str(error)
        require("6 to 1024 characters" in refusal, f"the first step did not refuse the key: {refusal}")
        self.cluster.set_secret("docs-key", key)
        (self.cluster.build if self.cluster.by_hand else self.cluster.apply)()
