"""A topology, built by hacc and running in Docker under a name and in a subnet of its own."""
import fcntl
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import yaml

from . import containers, disks, network
from .process import Failure, require, run, wait_for

ROOT = Path(__file__).resolve().parents[3]
# For containers that only hold a network namespace.
IDLE = ("--init", "--entrypoint", "sleep", "hacc-lab/base:trixie", "infinity")
NETWORK = os.environ.get("HACC_HISTORY_NETWORK", "172.27")
FIRST_SLOT = int(os.environ.get("HACC_HISTORY_SLOT", "1"))


def on_lan(topology: str) -> str:
    """A topology for one host, with a host for each server and balancer."""
    hosts = "\n".join(f'host "{name}" address="172.30.8.{number}"' for number, name in enumerate("abcde", 11))
    places = {"(mq|kv)1": "a", "(mq|kv)2": "b", "(mq|kv)3": "c", "lb1": "d", "lb2": "e"}
    edits = [("^host .*", hosts), (' on="vm"', ""), ('^nginx "edge"', r'\g<0> on="d"')]
    edits += [(r"^use .*[^{\n]$", r"\g<0> {\n}"), ("^use .*", r'\g<0>\n    on "a" "b" "c"')]
    for old, new in edits + [(f'node "{node}"', rf'\g<0> on="{host}"') for node, host in places.items()]:
        topology = re.sub(old, new, topology, flags=re.M)
    return topology.replace("172.30.8.", "192.168.10.")


class Cluster:
    """Nodes have the names of the topology. If it has several hosts, each is a network namespace on one bridge."""

    def __init__(self, hacc: Path, cleanup: ExitStack, log: Callable[[str], None]) -> None:
        self.hacc, self.cleanup, self.log = hacc, cleanup, log
        slot = self._reserve_slot()
        self.name, self.prefix = f"history{slot}", f"{NETWORK}.{slot}."
        self.vip = self.prefix + "100"
        self.folder = Path(tempfile.mkdtemp(prefix="hacc-history.", dir="/var/tmp"))
        self.hosts: dict[str, str] = {}  # of each node
        self.addresses: dict[str, str] = {}  # of each node
        self.machines: dict[str, str] = {}  # the address of each host, if there are several
        self.by_hand = False  # whether a change runs the steps of `hacc diff` instead of `hacc apply`
        self.lan = False  # whether a topology for one host is spread over several
        self.installs = False  # whether `hacc apply` creates the first containers
        self.power_cuts = False  # whether a kill drops what the volumes have not synced
        self._last_unhealthy = ""
        run(ROOT / "tests/lab/images", "base")
        self._remove()
        cleanup.callback(self._remove)

    def _reserve_slot(self) -> int:
        for slot in range(FIRST_SLOT, 255):
            lock = self.cleanup.enter_context(open(f"/var/tmp/hacc-history-{slot}.lock", "wb"))
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                return slot
            except BlockingIOError:
                continue
        raise Failure("too many histories run at once")

    def _remove(self) -> None:
        """Everything with the name of this slot, also what a killed run has left."""
        network.block(self.name, set())
        disks.remove(f"{self.name}-")
        for kind, listing, removal in (("container", "-aq", "-fv"), ("volume", "-q", "-f"), ("network", "-q", "-f")):
            if names := run("docker", kind, "ls", listing, "--filter", f"name=^(old-)?{self.name}-").split():
                run("docker", kind, "rm", removal, *names, codes=None)

    def create(self, topology: str, pieces: Path | None, edit: Callable[[], None] = lambda: None) -> None:
        """Builds a topology, creates its containers, and moves this thread into a client's namespace on their network."""
        if self.lan and 'host "vm"' in topology:
            topology = on_lan(topology)
        several = len(re.findall(r"^host ", topology, re.M)) > 1
        topology = topology.replace("192.168.10." if several else "172.30.8.", self.prefix)
        topology = re.sub(r'^topology "[^"]*"', f'topology "{self.name}"', topology, flags=re.M)
        # The applications of the examples have no images: the harness is the client.
        topology = re.sub(r"^application .*?^}\n", "", topology, flags=re.M | re.S)
        # Several clusters run on this machine.
        topology = re.sub(r" \{ publish [^;]*; \}", "", topology)
        require("publish" not in topology, "the topology publishes a port")
        (self.folder / "topo.kdl").write_text(topology)
        edit()
        topology = (self.folder / "topo.kdl").read_text()
        if pieces:
            self.use_pieces(pieces)
        if several:
            self.machines = dict(re.findall(r'^host "([^"]*)" .*?address="([^"]*)"', topology, re.M))
            run("docker", "network", "create", "--subnet", self.prefix + "0/24", f"{self.name}-front")
        self.build()
        for host, address in list(self.machines.items()):
            self.add_machine(host, address)
        for host in sorted(set(self.hosts.values())):
            (self.folder / "home" / host).mkdir(parents=True, exist_ok=True)
            if not self.installs:
                self.shell(host, "docker compose up --no-start")
        self.disks("add", *self.hosts)
        self.cleanup.enter_context(network.inside(self._add_namespace("client", self.prefix + "250")))

    def _add_namespace(self, name: str, address: str) -> str:
        run("docker", "run", "-d", "--name", self.container(name), "--network", f"{self.name}-front", "--ip", address, *IDLE)
        # Whatever address a program learns, nothing leaves the bridge.
        run("nsenter", f"--net={self.namespace(name)}", "ip", "route", "del", "default", "via", self.prefix + "1")
        return self.namespace(name)

    def add_machine(self, host: str, address: str) -> None:
        self.machines[host] = address
        (home := self.folder / "home" / host).mkdir(parents=True)
        (home / "net").symlink_to(self._add_namespace(f"host-{host}", address))

    def allow_ssh(self) -> None:
        """Not part of `create`: an older hacc does not know these words. A namespace has no systemd to load a firewall."""
        if self.machines and " ssh=" not in (self.folder / "topo.kdl").read_text():
            self.edit(r'^host ("[^"]*")', r"\g<0> ssh=\1")
        if self.machines and " firewall=" not in (self.folder / "topo.kdl").read_text() and "--close-ports" in run(self.hacc, "apply", "--help"):
            self.edit(r'^host "[^"]*"', r'\g<0> firewall="external"')

    def authority(self) -> Path | None:
        """The certificate of hacc's authority, if the topology has one."""
        path, store = self.folder / "authority.pem", self.folder / "topo.secrets"
        if not path.exists() and store.exists() and '"hacc-authority"' in store.read_text():
            path.write_text(run(self.hacc, "url", "--authority", cwd=self.folder))
        return path if path.exists() else None

    def use_pieces(self, folder: Path) -> None:
        """Replaces the pieces of hacc with a copy of those in a folder, `pieces/` beside the topology."""
        shutil.copytree(folder, self.folder / "pieces", dirs_exist_ok=True)
        self.edit(r'^use "(?:pieces/)?(\w+)(?:\.kdl)?"', r'use "pieces/\1.kdl"')

    def build(self) -> None:
        """`hacc build`, and the images."""
        # The first build may be that of a release without the option.
        run(self.hacc, "build", *["--irreversible"] * (self.folder / "out").exists(), cwd=self.folder)
        # Compose would build an image once for each of its services, at the same time.
        for image, context in self.read_nodes().items():
            run(Path(__file__).with_name("bin") / "build-image", image, context)

    def read_nodes(self) -> dict[str, Path]:
        """Reads their hosts and addresses from the output; returns the folder of each image to build."""
        self.hosts, images = {}, {}
        for path in sorted(self.folder.glob("out/*/docker-compose.yml")):
            for node, service in yaml.safe_load(path.read_text())["services"].items():
                host = self.hosts[node] = path.parent.name
                self.addresses[node] = self.machines.get(host) or next(iter(service["networks"].values()))["ipv4_address"]
                if "build" in service:
                    images[service["image"]] = path.parent / service["build"]["context"]
        return images

    def edit(self, pattern: str, replacement: str, file: str = "topo.kdl", count: int = 0) -> None:
        """Replaces a regular expression, which has to occur, in a file of the topology's folder."""
        path = self.folder / file
        text, found = re.subn(pattern, replacement, path.read_text(), count=count, flags=re.M)
        require(found, f"{file} has no {pattern}")
        # The writer reads the secrets meanwhile.
        Path(shutil.copy(path, self.folder / "edited")).write_text(text)
        (self.folder / "edited").replace(path)

    def secret(self, name: str) -> str:
        return str(json.loads(re.findall(rf'^secret "{name}" (".*")', (self.folder / "topo.secrets").read_text(), re.M)[0]))

    def secret_names(self) -> list[str]:
        return re.findall(r'^secret "([^"]*)"', (self.folder / "topo.secrets").read_text(), re.M)

    def set_secret(self, name: str, value: str) -> None:
        self.edit(rf'^secret "{name}" .*', f'secret "{name}" {json.dumps(value, ensure_ascii=False)}'.replace("\\", "\\\\"), "topo.secrets")

    def diff(self) -> Any:
        return json.loads(run(self.hacc, "diff", "--format", "json", cwd=self.folder, codes=(1,)))

    def change(self, destroy: bool = False, consents: tuple[str, ...] = ()) -> dict[str, Any]:
        """Brings the cluster to the edited topology; returns the JSON of `hacc diff`."""
        diff: dict[str, Any] = self.diff()
        require(diff["steps"], f"hacc diff has no steps: {diff['outages']}")
        destructive = diff.get("destructive_steps", []) if destroy else []
        if self.by_hand:
            self.build()
            self.follow(diff["steps"] + destructive)
        else:
            self.apply(*consents, *(f"--destroy={step['id']}" for step in destructive))
        return diff

    def apply(self, *options: str) -> None:
        for line in self.operate("apply", "--yes", *options).splitlines():
            if line.startswith("["):
                self.log(f"  {line}")
        self.read_nodes()
        again = self.operate("apply", "--dry-run")
        require("nothing to do" in again or "NOT DONE" in again, f"hacc apply has left something to do: {again}")

    def operate(self, *words: str, codes: tuple[int, ...] = (0,)) -> str:
        """Runs a command of hacc that reaches the hosts."""
        local = () if self.machines else ("--local",)
        with network.inside(network.HOST):
            output = run(self.hacc, *words, *local, cwd=self.folder, codes=codes, env=self._environment(min(self.hosts.values())))
        with open(self.folder / f"hacc-{words[0]}.log", "a", encoding="utf-8") as file:
            file.write(output)
        return output

    def spawn(self, *words: str, output: Any = subprocess.PIPE, checkout: Path | None = None) -> "subprocess.Popen[str]":
        """Starts such a command, with all its output in one pipe or file."""
        command, env = (self.hacc, *words, *(() if self.machines else ("--local",))), self._environment(min(self.hosts.values()))
        with network.inside(network.HOST):
            return subprocess.Popen(command, cwd=checkout or self.folder, env=env, text=True, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT)

    def _environment(self, host: str) -> dict[str, str]:
        """With the `docker` and the `ssh` of `bin/`."""
        path = os.environ["PATH"]
        own = {"NAME": self.name, "FOLDER": str(self.folder), "HOST": host, "PATH": path, "PYTHON": sys.executable}
        shell = {"PATH": f"{Path(__file__).with_name('bin')}:{path}", "HOME": str(self.folder / "home" / host)}
        return os.environ | shell | {f"HISTORY_{name}": value for name, value in own.items()}

    def follow(self, steps: list[Any]) -> None:
        for step in steps:
            self.log(f"  step: {step['what']}")
            for command in step["commands"]:
                self.shell(step["host"], command)
            if nodes := [name.removeprefix(self.name + "-") for name in step["healthy"]]:
                self.wait_healthy(*nodes)

    def shell(self, host: str, command: str) -> str:
        """Runs a command as an operator does, in the folder of a host."""
        installed = self.folder / "home" / host / "hacc" / self.name / host
        folder = installed if installed.exists() else self.folder / "out" / host
        return run("sh", "-e", cwd=folder, stdin=f"{{\n{command}\n}} </dev/null", env=self._environment(host))

    def container(self, node: str) -> str:
        return f"{self.name}-{node}"

    def docker(self, command: str, *nodes: str) -> str:
        return run("docker", command, *map(self.container, nodes)) if nodes else ""

    def disks(self, verb: str, *nodes: str) -> None:
        if self.power_cuts:
            disks.operate(verb, *map(self.container, nodes))

    def keep_disks(self, node: str, command: str) -> None:
        """Before a command of a runbook that removes or creates the node's volume, which is on a disk of the lab."""
        if command.startswith("docker volume rm "):
            disks.remove(f"{command.split()[-1]}/")
        elif self.power_cuts and command.startswith("docker compose up -d "):
            self.shell(self.hosts[node], command.replace(" -d ", " --no-start "))
            self.disks("add", node)

    def exec(self, node: str, *command: str, stdin: str = "") -> str:
        return run("docker", "exec", "-i", self.container(node), *command, stdin=stdin)

    def hook(self, node: str, *command: str, stdin: str = "") -> str:
        """As hacc runs a script of a piece: with the secrets of the container."""
        return self.exec(node, "sh", "-c", '[ ! -r /run/hacc-secrets ] || . /run/hacc-secrets; exec "$@"', "sh", *command, stdin=stdin)

    def refuses(self, node: str, command: str, because: str) -> None:
        """Checks that a command fails in a container, with this text."""
        output = self.hook(node, "sh", "-c", f"! {command} 2>&1")
        require(because in output, f"{command} fails for another reason: {output}")

    def logs(self, node: str, since: str = "24h") -> str:
        return run("sh", "-c", 'docker logs -t --since "$0" "$1" 2>&1', since, self.container(node), codes=None)

    def save_logs(self, *nodes: str) -> None:
        for node in nodes:
            with open(self.folder / f"{node}.log", "a", encoding="utf-8") as file:
                file.write(self.logs(node))

    def states(self, *nodes: str) -> dict[str, dict[str, Any]]:
        """`State` of `docker inspect`, by node."""
        return {node: containers.inspect(self.container(node))["State"] for node in nodes}

    def having(self, status: str, *nodes: str) -> list[str]:
        """Those whose status in Docker is one of these words."""
        return [node for node, state in self.states(*nodes).items() if state["Status"] in status.split()]

    def namespace(self, node: str) -> str:
        return network.of_process(self.states(node)[node]["Pid"])

    def unhealthy(self, *nodes: str) -> list[str]:
        """Of these nodes, or of all."""
        return [node for node in nodes or self.hosts if not containers.is_healthy(self.container(node))]

    def is_healthy(self, *nodes: str) -> bool:
        """Whether each of these nodes is, or of all. Checks are expensive, so the last one that failed is first, and proxies are last."""
        order = sorted(nodes or reversed(self.hosts), key=lambda node: node != self._last_unhealthy)
        self._last_unhealthy = next(filter(self.unhealthy, order), "")
        return not self._last_unhealthy

    def wait_healthy(self, *nodes: str) -> None:
        wait_for(f"{', '.join(nodes) or 'all'} healthy", lambda: self.is_healthy(*nodes), 420)

    def replace_disk(self, node: str, has_data: bool = True) -> None:
        """Gives a node that has stopped a new container with new volumes."""
        volumes = [mount["Name"] for mount in containers.inspect(self.container(node))["Mounts"] if mount["Type"] == "volume"]
        require(volumes or not has_data, f"{node} has no volume")
        self.save_logs(node)
        self.docker("rm", node)
        for volume in volumes:
            disks.remove(f"{volume}/")
        if volumes:
            run("docker", "volume", "rm", *volumes)
        require(not set(volumes) & set(run("docker", "volume", "ls", "-q").split()), f"{node} has kept a volume")
        self.shell(self.hosts[node], f"docker compose up --no-start --no-deps {node}")
        self.disks("add", node)
