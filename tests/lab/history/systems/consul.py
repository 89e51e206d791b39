"""Consul's key-value store. The client tries one server after the other."""
import base64
import http.client
import json
from contextlib import closing
from typing import Any

from ..process import require
from ..system import Login, System, broken

SERVERS = ("kv1", "kv2", "kv3")
VERSION = "1.8.7"


class Consul(System):
    name, images = "consul", ("consul",)
    members = tuple((server,) for server in SERVERS)
    user, secret = "", "gossip"
    # How often the writer has changed to the next server.
    turns = 0

    def topology(self) -> str:
        return (
            'topology "shop"\nhost "vm" address="192.168.10.10"\nnetwork "front" on="vm" subnet="172.30.8.0/24"\n'
            'secret "gossip" generate=32 as="base64"\n'
            f'consul "kv" version="{VERSION}" encrypt="gossip" memory="1GiB" {{ attach "front"; node "kv1"; node "kv2"; node "kv3"; }}\n'
        )

    def token(self) -> dict[str, str]:
        """On several hosts, Consul has ACLs."""
        files = [*self.cluster.folder.glob("home/*/hacc/*/*/kv?/acl.json"), *self.cluster.folder.glob("out/*/kv?/acl.json")]
        return {"X-Consul-Token": json.loads(files[0].read_text())["management"]} if files else {}

    def api(self, path: str, body: bytes | None = None, node: str = "kv1") -> Any:
        with closing(http.client.HTTPConnection(self.cluster.addresses[node], 8500, timeout=10)) as server:
            server.request("GET" if body is None else "PUT", f"/v1/{path}", body, self.token())
            answer = server.getresponse()
            require(answer.status == 200, f"{path}: {answer.status}")
            return json.load(answer)

    def prepare(self) -> None:
        self.leader()

    def write(self, value: int) -> None:
        try:
            require(self.api(f"kv/history/{value}", b"", SERVERS[self.turns % len(SERVERS)]), "not stored")
        except Exception:
            self.turns += 1
            raise

    def read(self) -> dict[str, set[int]]:
        return {node: {int(key.split("/")[1]) for key in self.api("kv/history/?keys&stale", node=node)} for node in SERVERS}

    def leader(self) -> str:
        return next(server["Node"] for server in self.api("operator/raft/configuration")["Servers"] if server["Leader"])

    def accepts(self, node: str, login: Login) -> bool:
        """There are no logins. Instead, the catalog has to know the server by its present ID."""
        return bool(self.api(f"catalog/node/{node}")["Node"]["ID"] == self.api("agent/self", node=node)["Config"]["NodeID"])

    def logins(self) -> list[Login]:
        return []

    def revoke(self, password: str) -> list[Login]:
        self.cluster.set_secret(self.secret, base64.b64encode((password * 2)[:32].encode()).decode())
        return []

    def mistakes(self) -> list[tuple[str, str]]:
        return [('^consul "kv"', rf'\g<0> image="{broken(f"hashicorp/consul:{VERSION}", "consul")}"')]

    def stored_members(self) -> dict[str, list[str]]:
        servers = self.api("operator/raft/configuration")["Servers"]
        return {"Raft": [server["Address"].split(":")[0] if server["Voter"] else "no vote" for server in servers]}
