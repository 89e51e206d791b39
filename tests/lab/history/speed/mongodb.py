"""The reference is a replica set with a key file and default settings. Neither side has HAProxy: the driver finds the primary."""
import json
from contextlib import ExitStack

import pymongo

from ..process import wait_for
from ..systems.mongodb_client import IMAGE, ReplicaSet
from .program import CLIENTS, SECONDS, Program, Send
from .reference import PASSWORD, Reference

SHELL = "/opt/mongo/bin/mongo", "--quiet"


class MongoDB(Program[ReplicaSet]):
    # A driver without a primary asks the servers twice a second.
    adapter, port, entry_port, check_interval = ReplicaSet, 27017, 0, 0.5
    entry = "docs/mongo"

    def start_reference(self, reference: Reference) -> None:
        # As in the piece: without it, mongod 8 does not start from Linux 6.19.
        mongod = "env GLIBC_TUNABLES=glibc.pthread.rseq=1 mongod --replSet=docs --bind_ip_all --keyFile=/tmp/config"
        for node in self.servers:
            reference.start(node, "mongodb", f"chmod 400 /tmp/config; exec {mongod}", PASSWORD, "/data/db")
        config = {"_id": "docs", "members": [{"_id": number, "host": reference.addresses[node]} for number, node in enumerate(self.servers)]}
        wait_for("the set is initiated", lambda: reference.exec("docs1", *SHELL, f"--eval=assert.commandWorked(rs.initiate({json.dumps(config)}))"))
        user = json.dumps({"user": "admin", "pwd": PASSWORD, "roles": ["root"]})
        reference.exec(wait_for("a primary", self.system.leader), *SHELL, "admin", f"--eval=db.createUser({user})")

    def is_complete(self) -> bool:
        with self.system.connect(self.system.login) as client:
            members = client.admin.command("replSetGetStatus")["members"]
        return sorted(of["stateStr"] for of in members) == ["PRIMARY", "SECONDARY", "SECONDARY"]

    def session(self, node: str, seconds: int, cleanup: ExitStack) -> Send:
        client = self.system.connect(self.system.login, node, retryWrites=False, serverMonitoringMode="poll" if node else "auto")

        def close() -> None:
            """Without a limit, it waits for a server that is silent."""
            with pymongo.timeout(0.01):
                client.close()

        def send(value: int) -> None:
            with pymongo.timeout(seconds):
                client.lab.history.insert_one({"_id": value})

        cleanup.callback(close)
        return send

    def switch_over(self, leader: str) -> None:
        with self.system.connect(self.system.login, leader) as client:
            client.admin.command("replSetStepDown", 10)

    def throughput(self, node: str) -> float:
        insert = {"op": "insert", "ns": "lab.bench", "doc": {"body": "x" * 100}, "writeCmd": True, "writeConcern": {"w": "majority"}}
        login = {"host": self.cluster.addresses[self.system.leader()], "username": "admin", "password": self.system.login.password}
        load = json.dumps({"ops": [insert], "parallel": CLIENTS, "seconds": SECONDS, **login})
        return float(self.tool(IMAGE, *SHELL, "--nodb", f"--eval=benchRun({load}).insert").split()[-1])
