"""Scenarios for a piece on several hosts, one of which is absent, is replaced, or gets another address."""
import http.client
import shutil
import threading
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager

from . import shape
from .cluster import ROOT
from .history import History
from .machines import Machine
from .process import Failure, require, run, wait_for
from .status import Status, summary
from .system import System
from .systems.patroni import Patroni

SITE_PORT = 8080
APPLICATION = """
application "web" image="lab/application:1.0" start="perl /etc/hacc/files/serve" {
    attach "front"
    instance "web1" on="a" port=9000
    instance "web2" on="b" port=9000
    instance "web3" on="c" port=9000
    files "bin"
    env "RELEASE" "one"
}
"""


def request(address: str, port: int = SITE_PORT) -> str:
    """The release that answers. HAProxy repeats no POST that it has sent."""
    with closing(http.client.HTTPConnection(address, port, timeout=10)) as server:
        server.request("POST", "/", b"order")
        answer = server.getresponse()
        require(answer.status == 200, f"status {answer.status}")
        return answer.read().decode()


@contextmanager
def no_request_fails(history: History, what: str) -> Iterator[None]:
    """Three clients send one request after the other to the VIP."""
    ending = threading.Event()
    answers: list[str] = []
    errors: list[str] = []

    def send() -> None:
        while not ending.wait(0.02):
            try:
                answers.append(request(history.cluster.vip))
            except (OSError, http.client.HTTPException, Failure) as error:
                errors.append(f"{time.strftime('%H:%M:%S')} {error!r}")

    clients = [threading.Thread(target=send, daemon=True) for _ in range(3)]
    for client in clients:
        client.start()
    try:
        yield
    finally:
        ending.set()
        for client in clients:
            client.join()
    history.log(f"{what}: {len(errors)} of {len(answers) + len(errors)} requests have failed")
    require(answers and not errors, f"{what}: requests have FAILED: {errors[:5]}")


def absent_host(_: System, history: History) -> None:
    """With --lan: releases and a rollback while the primary's host is off, and a release while it is drained. It catches up both times."""
    cluster, status = history.cluster, Status(history.writer)
    require(cluster.machines, "this scenario needs --lan")
    (cluster.folder / "bin").mkdir()
    shutil.copy(ROOT / "tests/data/lab/releases/serve", cluster.folder / "bin")
    cluster.edit(r"\Z", APPLICATION)
    cluster.edit("^    vip .*", rf'\g<0>\n    listen "site" port={SITE_PORT} mode="http" to="web"')
    history.change()
    machine = Machine(cluster, cluster.hosts[history.ranked()[0][0]])
    everywhere, lost = {"a", "b", "c"}, f"--fenced={machine.host}"
    others = everywhere - {machine.host}

    def runs(release: str, hosts: set[str]) -> None:
        found = {host: request(cluster.machines[host], 9000) for host in hosts}
        require(set(found.values()) == {release}, f"the hosts run {found}, and not {release}")

    def publish(release: str, *options: str) -> None:
        cluster.edit('"RELEASE" .*', f'"RELEASE" "{release}"')
        cluster.operate("apply", "--yes", *options)
        runs(release, others)

    with history.recorded("kill", machine.nodes):
        machine.unplug()
    history.write()
    wait_for("HAProxy avoids the host", lambda: all(request(cluster.vip) for _ in range(6)), 60)
    with no_request_fails(history, "two releases and a rollback without a host"):
        publish("two", lost)
        cluster.operate("rollback", "--yes", lost)
        runs("one", others)
        publish("three", lost)
    with no_request_fails(history, "its return"):
        with history.recorded("heal", machine.nodes):
            machine.plug_in()
        history.recover()
        runs("one", {machine.host})
        status.expect("the earlier release", lambda report: not report["equal"] and f"on `{machine.host}` differs: variable RELEASE" in summary(report))
        cluster.apply()
        runs("three", everywhere)
    status.recovered()

    with no_request_fails(history, "a release between drain and undrain"):
        with history.recorded("stop", machine.nodes):
            cluster.operate("drain", machine.host, "--yes")
        publish("four")
        require(not (running := cluster.having("running", *machine.nodes)), f"the release has started {running}")
        with history.recorded("heal", machine.nodes):
            cluster.operate("undrain", machine.host, "--yes")
        runs("four", everywhere)
    status.recovered()


def check_writes(system: System, history: History, since: float) -> None:
    """The servers of Galera and MongoDB restart for a new list of members, so their primary hands over."""
    (history.check_downtime if system.name in ("galera", "mongodb") else history.check_no_failure)(since)


def shifted_hosts(system: System, history: History) -> None:
    """With --lan: the first host of `on` is struck out, and a new one is appended. Only the first member moves."""
    cluster = history.cluster
    require(cluster.machines and not system.shape.size, "this scenario needs --lan, and no --members")
    # `--lost` needs a journal.
    cluster.apply()
    old, address = Machine(cluster, "a"), f"{cluster.prefix}31"
    wanted = cluster.hosts | dict.fromkeys(old.nodes, "spare")

    def volumes() -> list[str]:
        names = run("docker", "volume", "ls", "-q", *(f"--filter=name=^{cluster.container(server)}-" for server, *_ in system.members[1:]))
        return sorted(run("docker", "volume", "inspect", "-f", "{{.Name}} {{.CreatedAt}}", *names.split()).splitlines())

    before = volumes()
    # One Docker cannot have a container of the same name on two hosts.
    with history.recorded("wipe", old.nodes):
        old.die()
    cluster.add_machine("spare", address)
    cluster.edit('^host "a" .*', f'host "spare" address="{address}" ssh="spare" firewall="external"')
    cluster.edit('^    on "a" "b" "c"', '    on "b" "c" "spare"')
    if 'on="a"' in shape.text(cluster):
        cluster.edit('on="a"', 'on="spare"')
    history.write()
    began = time.monotonic()
    cluster.apply("--lost=a", "--irreversible")
    require(cluster.hosts == wanted, f"other members have moved: {cluster.hosts}")
    require(volumes() == before, "another member has a new volume")
    check_writes(system, history, began)
    history.check_members()


def new_address(system: System, history: History) -> None:
    """With --lan: the machine of a replica gets another address, and then the topology says so."""
    cluster = history.cluster
    require(cluster.machines, "this scenario needs --lan")
    cluster.apply()
    # If possible the host of the second balancer, which must not take the VIP while it hears no other.
    replicas = [cluster.hosts[server] for server, *_ in history.ranked()[1:]]
    machine = Machine(cluster, "b" if "b" in replicas else replicas[-1])
    old, new, began = cluster.machines[machine.host], f"{cluster.prefix}32", time.monotonic()
    # Commits wait until Patroni has another synchronous replica.
    is_awaited = isinstance(system, Patroni) and wait_for("all roles", system.roles)[1] in machine.nodes
    with history.recorded("disconnect", machine.nodes):
        machine.ip("address", "del", f"{old}/24", "dev", "eth0")
        machine.ip("address", "add", f"{new}/24", "dev", "eth0")
    cluster.machines[machine.host] = new
    cluster.edit(f'"{old}"', f'"{new}"')
    with history.recorded("heal", machine.nodes):
        cluster.apply("--timeout=90")
    if is_awaited:
        history.check_downtime(began, 20)
    else:
        check_writes(system, history, began)
    history.check_members()
    Status(history.writer).recovered()
