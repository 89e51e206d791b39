"""The clients. Each uses its cluster, fails the active member, and uses the cluster again."""
import contextlib
import http.client
import itertools
import json
import os
import re
import signal
import urllib.parse
from collections.abc import Callable, Iterator

import amqp

from . import daemon
from .deployment import Container, Deployment, NotYet
from .process import Broken

# Requests in a row that have to succeed, and the most that may be needed to reach a server with a low weight.
MIN_REQUESTS, MAX_REQUESTS = 8, 60
BROKER_START_SECONDS = 600


def request(host: str, port: int, path: str, body: str | None = None) -> str:
    with contextlib.closing(http.client.HTTPConnection(host, port, timeout=15)) as connection:
        try:
            connection.request("PUT" if body else "GET", path, body)
            response = connection.getresponse()
            text = response.read().decode(errors="replace").strip()
        except (OSError, http.client.HTTPException) as error:
            raise NotYet(f"{host}:{port}{path}: {error}") from error
    if response.status != 200:
        raise NotYet(f"{host}:{port}{path}: status {response.status} {text[:60]!r}")
    return text


def answering(deployment: Deployment, host: str, port: int, path: str, count: int) -> list[Container]:
    """The servers behind a path, at least `count`. Each answers with its host name."""
    containers = deployment.containers()
    answers = set()
    for sent in range(1, MAX_REQUESTS + 1):
        answers.add(request(host, port, path))
        servers = [container for container in containers if container.config["Hostname"] in answers]
        if sent >= MIN_REQUESTS and len(servers) >= deployment.required(count):
            deployment.ports = [port]
            return servers
    raise NotYet(f"{len(servers)} of {count} servers answer {path}")


def web(deployment: Deployment, paths: dict[str, int]) -> None:
    """Enters by any published port. The victim is the first server, by name, of the first path."""
    def served(wanted: dict[str, int]) -> dict[str, list[Container]]:
        reasons = []
        for host, port, _ in (entry for container in deployment.containers() for entry in container.published()):
            servers = {}
            for path, count in wanted.items():
                try:
                    servers[path] = answering(deployment, host, port, path, count)
                except NotYet as reason:
                    reasons.append(str(reason))
            # Every path that was served before the failover has to be served after it.
            if len(servers) >= (len(wanted) if deployment.victim else deployment.required(len(wanted))):
                return servers
        raise NotYet("; ".join(reasons) or "no port is published")

    deployment.wait(deployment.check_containers)
    before = deployment.wait(lambda: served(paths))
    deployment.kill(next(iter(before.values()))[0])
    deployment.wait(lambda: served({path: paths[path] - 1 for path in before}), times=2)


def vip(deployment: Deployment, address: str, port: int, paths: dict[str, int], process: str = "") -> None:
    """The victim is the holder of the VIP: its `process`, or else its container."""
    def served() -> Container:
        members = deployment.containers()
        if deployment.victim and (victim := Container(deployment.victim.id)).state["Pid"]:
            members.append(victim)
        holders = [member for member in members if member.holds(address)]
        if len(holders) != 1:
            raise NotYet(f"holders of {address}: {[holder.name for holder in holders]}")
        for path, count in paths.items():
            answering(deployment, address, port, path, count)
        return holders[0]

    deployment.wait(deployment.check_containers)
    # A backup that hears no advert takes the VIP only after some seconds.
    holder = deployment.wait(served, times=5)
    if process:
        deployment.victim = holder
        for pid, name in json.loads(daemon.api(f"/containers/{holder.id}/top?ps_args=-eo%20pid,comm"))["Processes"]:
            if name == process:
                os.kill(int(pid), signal.SIGKILL)
    else:
        deployment.kill(holder)
    deployment.wait(served, times=2)


def consul(deployment: Deployment, members: int) -> None:
    """Writes and reads keys through every published port. The victim is the leader."""
    def ask(path: str, body: str | None = None) -> list[str]:
        entries = [entry for server in deployment.containers("consul") for entry in server.published()]
        answers, reasons = {}, []
        for host, port, _ in entries:
            try:
                answers[port] = request(host, port, path, body)
            except NotYet as reason:
                reasons.append(str(reason))
        if not answers or len(answers) < deployment.required(len(entries)):
            raise NotYet("; ".join(reasons) or "no port is published")
        deployment.ports = list(answers)
        return list(answers.values())

    def formed() -> Container:
        ask("/v1/kv/before", "kept")
        voters = [server for server in json.loads(ask("/v1/operator/raft/configuration")[0])["Servers"] if server["Voter"]]
        leaders = {voter["Address"].split(":")[0] for voter in voters if voter["Leader"]}
        for server in deployment.containers("consul"):
            if len(voters) >= deployment.required(members) and leaders.intersection(server.addresses):
                return server
        raise NotYet(f"{len(voters)} of {members} servers vote")

    def recovered() -> None:
        ask("/v1/kv/after", "written")
        if set(ask("/v1/kv/before?raw")) != {"kept"}:
            raise NotYet("the key is lost")

    deployment.wait(deployment.check_containers)
    deployment.kill(deployment.wait(formed))
    deployment.wait(recovered)


@contextlib.contextmanager
def application_channel(deployment: Deployment) -> Iterator[tuple[amqp.Connection, str]]:
    """Connects as the container with an AMQP URL in its environment would. Also gives the vhost."""
    for container in deployment.containers():
        if match := re.search(r"=amqp://(\S*):(\S*)@([^:/\s]+):(\d+)/?(\S*)", "\n".join(container.config["Env"])):
            break
    else:
        raise Broken("no container has an AMQP URL")
    user, password, host, port, vhost = map(urllib.parse.unquote, match.groups())
    deployment.ports = [int(port)]
    address = container.execute("getent", "ahostsv4", host).split()[0]
    connection = amqp.Connection(address, int(port), user, password, vhost or "/", timeout=30)
    with connection.sock:
        connection.open_channel()
        yield connection, vhost or "/"


def rabbitmq(deployment: Deployment, members: int, queue: str) -> None:
    """A confirmed message has to survive. The victim is the broker that leads the queue."""
    def started() -> None:
        for broker in deployment.containers("rabbitmq"):
            if "Server startup complete" not in broker.log():
                raise NotYet(f"{broker.name} has not started: {broker.log(4)}")

    def publish() -> str:
        with application_channel(deployment) as (connection, vhost):
            connection.declare(queue)
            connection.publish(queue, b"kept")
            return vhost

    def leader(vhost: str) -> Container:
        brokers = deployment.containers("rabbitmq")
        question = (f'{{ok, Q}} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"{vhost}">>, queue, <<"{queue}">>)), '
                    "{length(rabbit_nodes:all_running()), node(amqqueue:get_pid(Q))}.")
        answer = brokers[0].execute("rabbitmqctl", "eval", question).replace("'", "").strip()
        for broker, size in itertools.product(brokers, range(deployment.required(members), members + 1)):
            if answer.endswith(f"{{{size},rabbit@{broker.config['Hostname']}}}"):
                return broker
        raise NotYet(f"no cluster of {members}; size and queue leader are {answer}")

    def receive() -> None:
        with application_channel(deployment) as (connection, _):
            connection.publish(queue, b"written")
            if connection.get(queue) != b"kept":
                raise NotYet("the confirmed message is lost")

    deployment.wait(started, BROKER_START_SECONDS, max_restarts=3)
    deployment.wait(deployment.check_containers)
    vhost = deployment.wait(publish)
    deployment.kill(deployment.wait(lambda: leader(vhost), patience=20))
    # Brokers need up to 75 s to declare a peer down.
    deployment.wait(receive, patience=150)


CLIENTS: dict[str, Callable[..., None]] = {"http": web, "vip": vip, "consul": consul, "amqp": rabbitmq}
