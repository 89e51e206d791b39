"""Consul's key-value store. The client tries one server after the other."""
import base64
import http.client
import json
import re
import socket
import time
from contextlib import closing
from typing import Any

from ..declared import ROLLING
from ..history import History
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

    def answers_plain_gossip(self, node: str) -> bool:
        """Sends memberlist's ping, without a key."""
        ping = b"\x00\x82\xa5SeqNo\x01\xa4Node" + bytes([0xA0 + len(node)]) + node.encode()
        with socket.socket(type=socket.SOCK_DGRAM) as link:
            link.settimeout(2)
            link.connect((self.cluster.addresses[node], 8301))
            link.send(ping)
            try:
                return bool(link.recv(1500))
            except TimeoutError:
                return False

    def get_key(self, history: History, kept: str, has_tls: bool, stages: list[str]) -> None:
        """The servers lose their key and TLS with a stop. Then they get the key, and perhaps TLS, while they serve."""
        cluster, log = self.cluster, self.cluster.folder / "hacc-apply.log"

        def declare(words: str) -> None:
            cluster.edit(r'^(consul "kv" version="[^"]*") .*(memory=)', rf"\1 generate-secrets=#false {kept} {words} \2")

        declare("inter-node-tls=#false")
        history.change()
        require(all(map(self.answers_plain_gossip, SERVERS)), "a server without a key ignores plain gossip")
        declare(f'encrypt="gossip" inter-node-tls=#{str(has_tls).lower()}')
        began, earlier = time.monotonic(), len(log.read_text())
        history.change()
        output = log.read_text()[earlier:]
        found = list(dict.fromkeys(re.findall(r"(?:accept|send)-(?:gossip|both)", output)))
        require(found == stages, f"the stages are {found}")
        require(not re.search(r"down\s+together", output), "the servers have stopped together")
        history.check_downtime(began, ROLLING)
        history.check_members()
        for node in SERVERS:
            require(not self.answers_plain_gossip(node), f"{node} ACCEPTS gossip without the key")
            require([member["Status"] for member in self.api("agent/members", node=node)] == [1] * len(SERVERS), f"{node} misses a member")
            config = self.api("agent/self", node=node)["DebugConfig"]
            require(config["VerifyIncomingRPC"] == config["VerifyOutgoing"] == has_tls, f"{node} has the wrong TLS")

    def scenario_gossip_key(self, history: History) -> None:
        """Servers without ACLs get a gossip key in stages."""
        self.get_key(history, "", False, ["accept-gossip", "send-gossip"])

    def scenario_gossip_key_and_tls(self, history: History) -> None:
        """Servers with ACLs get a gossip key and TLS in the same stages."""
        self.cluster.edit("^consul ", r'secret "tokens" generate=32\n\g<0>')
        self.get_key(history, 'acl="tokens"', True, ["accept-both", "send-both"])
