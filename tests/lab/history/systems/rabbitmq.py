"""The cluster of docs/start/concepts.md: messages go through nginx and the VIP into a quorum queue."""
import base64
import http.client
import json
import re
import socket
import sys
import time
from typing import Any

import pika

from ..cluster import ROOT, Cluster
from ..history import History
from ..process import require, run, wait_for
from ..system import Login, System, broken

BROKERS = ("mq1", "mq2", "mq3")
QUEUE = "orders"
LOST_DISK = "REPLACE A BROKER THAT LOST ITS DISK"
ALL_STOPPED = "ALL BROKERS STOPPED AT ONCE"


class Connection(pika.BlockingConnection):
    def limit(self, seconds: float) -> object:
        """Starts a timer that breaks the connection: pika waits for a confirmation without a time limit."""
        return self._impl.ioloop.call_later(seconds, lambda: self._impl._transport._sock.shutdown(socket.SHUT_RDWR))

    def lift(self, timer: object) -> None:
        self._impl.ioloop.remove_timeout(timer)


class RabbitMQ(System):
    members = tuple((broker,) for broker in BROKERS)
    user = secret = "app"
    entry = "edge/amqp"
    lockouts = {
        "memory": ("rabbitmqctl set_vm_memory_high_watermark 0", "rabbitmqctl set_vm_memory_high_watermark 0.6"),
        "permission": ("rabbitmqctl clear_permissions app; rabbitmqctl close_all_user_connections app lab", "rabbitmqctl set_permissions app '.*' '.*' '.*'"),
    }
    version: str
    # Whether the metadata is in Khepri.
    khepri: bool

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster)
        self.channel: Any = None
        # The number in the name of the user that the next change removes.
        self.visitor = 1
        self.consumed: set[int] = set()

    def topology(self) -> str:
        text: str = re.findall(r"```kdl\n(.*?)```", (ROOT / "docs/start/concepts.md").read_text(), re.S)[0]
        versions = {"rabbitmq": self.version, "haproxy": "3.2.26", "nginx": "1.30.6"}
        text = re.sub(r'^((\w+) "\w+" version=)"[^"]*"', lambda found: f'{found[1]}"{versions[found[2]]}"', text, flags=re.M)
        text = text.replace('password="app"', 'password="app" tags="administrator"')
        if self.cluster.lan:
            # Otherwise the API listens only on 127.0.0.1.
            text = text.replace('    vip "entry"', '    listen "api" port=15673 to="mq/management"\n    vip "entry"')
        # Each check reads all messages and returns them, which counts as a delivery.
        queue = f'queue "{QUEUE}" type="quorum" {{ x-delivery-limit 100000; }}'
        visitor = 'user "visitor1" password="visitor" configure="" write="" read=".*"'
        return text.replace(f'queue "{QUEUE}"', f"{queue}\n        {visitor}") + 'secret "visitor" generate=24\n'

    def connect(self, node: str, login: Login) -> Connection:
        credentials = pika.PlainCredentials(login.user, login.password)
        return Connection(pika.ConnectionParameters(self.cluster.addresses[node], credentials=credentials, stack_timeout=10))

    def get(self, node: str, port: int, path: str) -> str:
        connection = http.client.HTTPConnection(self.cluster.addresses[node], port, timeout=20)
        try:
            token = base64.b64encode(f"{self.user}:{self.login.password}".encode()).decode()
            connection.request("GET", path, headers={"Authorization": f"Basic {token}"})
            return connection.getresponse().read().decode()
        finally:
            connection.close()

    def api(self, path: str, node: str = BROKERS[0]) -> Any:
        return json.loads(self.get(node, 15672, f"/api/{path}"))

    def prepare(self) -> None:
        # A queue that two brokers created gets its third replica later.
        require(self.is_replicated(), "the queue lacks a replica")

    def is_replicated(self) -> bool:
        return len(self.api(f"queues/%2F/{QUEUE}")["online"]) == len(BROKERS)

    def write(self, value: int) -> None:
        channel, self.channel = self.channel, None
        connection = channel.connection if channel else self.connect("edge", self.login)
        timer = connection.limit(10)
        try:
            if not channel:
                channel = connection.channel()
                channel.confirm_delivery()
            channel.basic_publish("", QUEUE, str(value), pika.BasicProperties(delivery_mode=2), mandatory=True)
        except Exception:
            if connection.is_open:
                connection.close()
            raise
        connection.lift(timer)
        self.channel = channel

    def read(self) -> dict[str, set[int]]:
        return {QUEUE: self.receive() | self.consumed}

    def receive(self, consume_up_to: int = 0) -> set[int]:
        """The values in the queue. Those above the limit stay there."""
        values: set[int] = set()
        with self.connect("edge", self.login) as connection:
            connection.limit(60)
            channel = connection.channel()
            count = channel.queue_declare(QUEUE, passive=True).method.message_count
            channel.basic_qos(prefetch_count=65535)
            for _, (delivery, _, body) in zip(range(count), channel.consume(QUEUE)):
                values.add(int(body))
                if int(body) <= consume_up_to:
                    channel.basic_ack(delivery.delivery_tag)
                    self.consumed.add(int(body))
        return values

    def leader(self) -> str:
        return str(self.api(f"queues/%2F/{QUEUE}")["leader"].removeprefix("rabbit@"))

    def accepts(self, node: str, login: Login) -> bool:
        try:
            with self.connect(node, login) as connection:
                connection.limit(10)
        except pika.exceptions.AMQPConnectionError as error:
            if "ACCESS_REFUSED - Login was refused" in repr(error):
                return False
            raise
        return True

    def revoke(self, password: str) -> list[Login]:
        removed = Login(f"visitor{self.visitor}", self.cluster.secret("visitor"))
        require(self.accepts(BROKERS[0], removed), f"{removed.user} cannot log in before it is removed")
        self.visitor += 1
        self.cluster.edit(f'"{removed.user}"', f'"visitor{self.visitor}"')
        return [*super().revoke(password), removed]

    def rotate(self, password: str) -> None:
        super().revoke(password)

    def mistakes(self) -> list[tuple[str, str]]:
        image = broken(f"rabbitmq:{self.version}-management", "rabbitmq-server")
        return [('^rabbitmq "mq"', rf'\g<0> image="{image}"'), ('^rabbitmq "mq".*', r'\g<0>\n    env "ERL_FLAGS" "+nonsense"')]

    def stored_members(self) -> dict[str, list[str]]:
        def addresses(nodes: list[str]) -> list[str]:
            return [self.cluster.addresses[node.removeprefix("rabbit@")] for node in nodes]

        lists = {broker: addresses(self.get(broker, 15693, "/members").split()[1:]) for broker in BROKERS}
        return lists | {QUEUE: addresses(self.api(f"queues/%2F/{QUEUE}")["online"])}

    def decide(self, error: str) -> str | None:
        """Which broker's users and declarations count, after all were killed."""
        if "force_boot" not in error and ALL_STOPPED not in error:
            return None
        for broker in filter(self.waits_for_tables, BROKERS):
            self.cluster.exec(broker, "rabbitmqctl", "force_boot")
            self.cluster.docker("restart", broker)
            return f"force_boot on {broker}"
        return None

    def verify(self) -> None:
        wait_for("each broker has a replica of the queue", self.is_replicated, 120)
        for broker in BROKERS:
            require(self.api("overview", broker)["rabbitmq_version"] == self.version, f"{broker} does not run {self.version}")
            self.compare_definitions(broker)
        flags = self.api("feature-flags")
        enabled = {flag["name"] for flag in flags if flag["state"] == "enabled"}
        require(("khepri_db" in enabled) == self.khepri, "the metadata is in the wrong store")
        missing = {flag["name"] for flag in flags if flag["stability"] == "stable"} - enabled
        require(not missing, f"feature flags are not enabled: {missing}")

    def compare_definitions(self, broker: str) -> None:
        built = self.cluster.folder / "out" / self.cluster.hosts[broker] / broker / "definitions.json"
        run(sys.executable, ROOT / "tests/lab/lib/definitions.py", built, stdin=self.get(broker, 15672, "/api/definitions"))

    def log_since_start(self, broker: str) -> str:
        return self.cluster.logs(broker, self.cluster.states(broker)[broker]["StartedAt"])

    def waits_for(self, broker: str) -> str:
        """What the start script of a broker has logged last."""
        return "".join(re.findall(r"hacc start: (.*)", self.log_since_start(broker))[-1:])

    def commands(self, heading: str, broker: str = "") -> list[str]:
        """Those of a section of README.txt, or of its part for a broker."""
        section = (self.cluster.folder / "out/vm/README.txt").read_text().split(f"\n{heading}")[1].split("\n\n")[0]
        if broker:
            section = re.findall(rf"^  {broker}:\n((?:    .*\n?)*)", section, re.M)[0]
        return re.findall(r"^    (.*)", section, re.M)

    def intervene(self) -> str | None:
        unhealthy = self.cluster.unhealthy(*BROKERS)
        for broker in unhealthy:
            reason, others = self.waits_for(broker), [other for other in BROKERS if other != broker]
            if LOST_DISK in reason and unhealthy == [broker]:
                self.cluster.save_logs(broker)
                for command in self.commands(LOST_DISK, broker):
                    if " grow " in command:
                        self.cluster.wait_healthy(broker)
                        wait_for("the replicas are added", lambda: self.cluster.shell("vm", command))
                    else:
                        self.cluster.keep_disks(broker, command)
                        self.cluster.shell("vm", command)
                wait_for(f"{broker} has a replica of the queue", self.is_replicated, 120)
                return f"{LOST_DISK}: {broker}"
            if ALL_STOPPED in reason and all(map(self.waits_for_tables, others)):
                for command in self.commands(ALL_STOPPED):
                    self.cluster.shell("vm", command.replace(BROKERS[0], others[0]))
                return f"{ALL_STOPPED}: {others[0]}"
        return None

    def waits_for_tables(self, broker: str) -> bool:
        return "Error while waiting for Mnesia tables" in self.log_since_start(broker).split("Successfully synced tables")[-1]

    def scenario_revoked_logins(self, history: History) -> None:
        """A broker imports its own copy of the definitions whenever RabbitMQ starts in it, also without a new container."""
        old = self.login
        history.revoked += super().revoke("AnotherPasswordOfTheLab1")
        history.change()
        # This stores the hash of the new file, so that an old copy is no longer skipped.
        history.stop("mq2")
        history.heal("mq2")
        history.recover()
        if not self.khepri:
            history.partition("mq3")
            wait_for("mq3 pauses", lambda: "not running" in self.get("mq3", 15693, "/"), 180)
            history.heal("mq3")
            wait_for("mq3 resumes", lambda: "connected to 3" in self.get("mq3", 15693, "/"))
            require(not self.accepts("mq3", old), "the REVOKED password is back after a pause")
            history.recover()
        self.restart_application("mq1")
        require(not self.accepts("mq1", old), "the REVOKED password is back after start_app")
        history.password()
        history.wipe("mq2")
        history.heal("mq2")
        history.recover()
        self.restart_application("mq3")
        self.verify()

    def scenario_removed_definitions(self, history: History) -> None:
        """One definition of each kind enters the topology, and leaves it again."""
        cluster = self.cluster
        lines = (ROOT / "tests/data/lab/definitions.txt").read_text().replace("srm-mq", "visitor").replace("\\", "\\\\")
        cluster.edit(r'node "mq3"\n', r"\g<0>" + lines.replace("172.30.7.2", cluster.addresses["mq1"]))
        history.change()
        self.verify()
        cluster.edit(r"^.*// revoked\n", "")
        history.change(destroy=True)
        self.verify()

    def scenario_only_copy(self, _: History) -> None:
        """The step that removes a broker fails while that has messages in a queue without other replicas."""
        cluster = self.cluster
        cluster.edit('node "mq3"', '// node "mq3"')
        check = next(step for step in cluster.diff()["steps"] if step["what"].startswith("remove mq3"))["commands"][0]
        cluster.edit('// node "mq3"', 'node "mq3"')
        with self.connect("mq3", self.login) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            channel.queue_declare("alone", durable=True, arguments={"x-queue-type": "classic", "x-queue-leader-locator": "client-local"})
            channel.basic_publish("", "alone", "one")
            wait_for("the step names the queue", lambda: "'alone'" in cluster.shell("vm", f"! {check} 2>&1"), 30)
            channel.queue_delete("alone")
        # A queue with replicas does not count, also on its leader.
        cluster.shell("vm", check.replace("mq3", self.leader()))

    def restart_application(self, broker: str) -> None:
        self.cluster.exec(broker, "sh", "-c", "rabbitmqctl stop_app && rabbitmqctl start_app")

    def scenario_password_changed_back(self, history: History) -> None:
        """The brokers restart with definitions whose hash they have stored, and so skip their import."""
        first = self.login
        self.restart_application("mq1")
        super().revoke("AnotherPasswordOfTheLab2")
        history.change()
        history.revoked += super().revoke(first.password)
        self.cluster.edit('memory="1GiB"', 'memory="2GiB"')
        if self.cluster.by_hand:
            history.change()
        else:
            generation = self.cluster.operate("rollback", "--list").split()[0]
            history.change(consents=(f"--revert={generation}",))

    def scenario_empty_first_broker(self, history: History) -> None:
        """The first broker starts with an empty disk while the others are down, and one of those lacks messages."""
        history.stop("mq3")
        history.write()
        history.wipe("mq1")
        history.kill("mq2")
        history.heal("mq1")
        self.check_waiting("mq1")
        history.heal("mq3")
        self.check_waiting("mq1")
        history.heal("mq2")

    def check_waiting(self, *brokers: str) -> None:
        time.sleep(30)
        for broker in brokers:
            require("may have data" in self.waits_for(broker), f"{broker} does not wait for the brokers with data")

    def scenario_missing_broker(self, history: History) -> None:
        """Two empty brokers are a majority, but form a cluster only after the command in their log."""
        history.wipe(*BROKERS)
        history.heal("mq2", "mq3")
        self.check_waiting("mq2", "mq3")
        history.writer.confirmed.clear()
        self.cluster.exec("mq3", *self.waits_for("mq3").split(": ")[-1].split())
        self.cluster.wait_healthy("mq2", "mq3")
        history.heal("mq1")
        history.recover()
        self.verify()


class Khepri(RabbitMQ):
    name, version, khepri = "khepri", "4.3.6", True
    images = ("--release sid rabbitmq haproxy nginx",)


class Mnesia(RabbitMQ):
    name, version, khepri = "mnesia", "4.0.5", False
    images = ("--release trixie rabbitmq", "--release sid haproxy nginx")


class Oldest(RabbitMQ):
    """The oldest release from which the lab has every series."""

    name, version, khepri = "rabbitmq-3.12", "3.12.13", False
    images = ("rabbitmq=3.12.13 rabbitmq=3.13.7 rabbitmq=4.1.3 rabbitmq=4.2.5", "--release trixie rabbitmq", *Khepri.images)

    def scenario_upgrades(self, history: History) -> None:
        """Rolling upgrades through every series, with the messages of the earlier ones in the queue."""
        self.upgrade(history, "3.13.7")
        last_of_old_format = history.writer.tried
        self.upgrade(history, Mnesia.version)
        self.upgrade(history, "4.1.3")
        self.khepri = True
        self.upgrade(history, "4.2.5")
        # 4.3 cannot redeliver them: docs/operating/upgrades.md.
        wait_for("the messages of 3.12 are consumed", lambda: min(self.receive(last_of_old_format)) > last_of_old_format)
        self.upgrade(history, Khepri.version)

    def upgrade(self, history: History, version: str) -> None:
        self.cluster.edit(f'version="{self.version}"', f'version="{version}"')
        self.version, began = version, time.monotonic()
        history.change(consents=("--irreversible",))
        history.check_downtime(began)
        self.verify()
