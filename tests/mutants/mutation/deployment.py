"""A Compose project that runs on the isolated daemon."""
import contextlib
import http.client
import json
import re
import socket
import time
import urllib.parse
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar

from amqp import Refused

from . import compose, daemon, images
from .process import CLEAN_ENV, Broken, Fatal, Json, run

T = TypeVar("T")
# Seconds to wait for a state; a working cluster needs a small part of it.
PATIENCE = 75
# The same for a client that has already waited in vain for a flawless cluster.
LAST_PATIENCE = 15
# A container that Docker restarted so often will not recover.
MAX_RESTARTS = 6
REMOVE_ATTEMPTS = 10
LOG_FRAME = re.compile(rb"[\x01\x02]\0\0\0.{4}", re.DOTALL)


class NotYet(Exception):
    """The awaited state is not there."""


class Container:
    def __init__(self, id: str) -> None:
        self.id = id
        self.details: Json = json.loads(daemon.api(f"/containers/{id}/json"))
        self.config: Json = self.details["Config"]
        self.state: Json = self.details["State"]
        self.name: str = self.config["Labels"]["com.docker.compose.service"]
        self.addresses = [network["IPAddress"] for network in self.details["NetworkSettings"]["Networks"].values()]

    def log(self, tail: int | str = "all") -> str:
        frames = daemon.api(f"/containers/{self.id}/logs?stdout=1&stderr=1&tail={tail}")
        return LOG_FRAME.sub(b"", frames).decode(errors="replace").strip()

    def published(self) -> list[tuple[str, int, int]]:
        """Address and port on the host, and the container's port."""
        return [
            (binding["HostIp"].replace("0.0.0.0", "127.0.0.1"), int(binding["HostPort"]), int(port.removesuffix("/tcp")))
            for port, bindings in self.details["NetworkSettings"]["Ports"].items() if port.endswith("/tcp")
            for binding in bindings or [] if ":" not in binding["HostIp"]
        ]

    def holds(self, address: str) -> bool:
        routes = Path(f"/proc/{self.state['Pid']}/net/fib_trie").read_text()
        return bool(self.addresses and re.search(rf"-- {re.escape(address)}\n\s+/32 host LOCAL", routes))

    def execute(self, *command: str) -> str:
        result = run("docker", "-H", daemon.HOST, "exec", self.id, *command)
        if result.returncode:
            raise NotYet(f"{' '.join(command)} fails in {self.name}: {result.stderr[-300:]}")
        return result.stdout


def confine(project: Json, folder: Path) -> None:
    """Keeps the mounts inside the folder, and takes the images that are already built."""
    for name, service in project["services"].items():
        service["image"] = images.image_of(service)
        if service["image"] is None:
            raise Broken(f"the build context of {name} has no Dockerfile")
        service.pop("build", None)
        for volume in service.get("volumes", []):
            if volume["type"] == "bind" and "source" in volume:
                source = Path(folder, volume["source"]).resolve()
                if not source.is_relative_to(folder):
                    volume["source"] = f"{folder}/outside{source}"


class Deployment:
    def __init__(self, name: str) -> None:
        self.name = name
        self.query = urllib.parse.urlencode({"filters": json.dumps({"label": [f"com.docker.compose.project={name}"]})})
        # The container of the failover. Nothing is expected of it any more, nor of its sidecars.
        self.victim: Container | None = None
        # The first reason why the cluster is broken. The test goes on, to see whether the client is served despite it.
        self.flaw = ""
        # The ports that served the client last.
        self.ports: list[int] = []

    def required(self, count: int) -> int:
        """How many of these members, ports or paths have to work."""
        return 1 if self.flaw else count

    def up(self, folder: Path) -> None:
        project = compose.resolve(folder, self.name)
        confine(project, folder)
        result = run(compose.COMPOSE, "--progress", "quiet", "-f", "-", "up", "--detach", "--pull", "never", "--no-build",
                     input=json.dumps(project), cwd=folder, env=CLEAN_ENV | {"DOCKER_HOST": daemon.HOST})
        if result.returncode:
            raise Broken("compose up: " + result.stderr.strip()[-600:])

    def down(self) -> None:
        self.flaw = ""
        # When `compose up` fails, the daemon still completes the requests that it has got.
        for _ in range(REMOVE_ATTEMPTS):
            with contextlib.suppress(Fatal):
                daemon.remove(self.query)
                time.sleep(2)
                if not self.containers():
                    return
            time.sleep(2)
        daemon.remove(self.query)

    def containers(self, image: str = "") -> list[Container]:
        """Those that should run, of images with this in their name."""
        found = [Container(item["Id"]) for item in json.loads(daemon.api(f"/containers/json?all=1&{self.query}"))]
        if self.flaw:
            found = [each for each in found if each.state["Status"] == "running"]
        if self.victim:
            found = [each for each in found if self.victim.id not in each.id + each.details["HostConfig"]["NetworkMode"]]
        return sorted((each for each in found if image in each.config["Image"]), key=lambda each: each.name)

    def kill(self, victim: Container) -> None:
        """Sends SIGKILL. The stop after it makes sure that no restart policy acts."""
        self.victim = victim
        daemon.api(f"/containers/{victim.id}/kill", "POST")
        daemon.api(f"/containers/{victim.id}/stop?t=0", "POST")

    def check_containers(self) -> None:
        """Every container runs, is healthy, and listens on its published ports."""
        for container in [] if self.flaw else self.containers():
            health = container.state.get("Health", {}).get("Status", "healthy")
            if container.state["Status"] != "running" or health != "healthy":
                raise NotYet(f"{container.name} is {container.state['Status'] if health == 'healthy' else health}")
            for _, _, port in container.published():
                try:
                    socket.create_connection((container.addresses[0], port), 5).close()
                except OSError as error:
                    raise NotYet(f"{container.name} publishes port {port}: {error}") from error

    def wait(self, check: Callable[[], T], patience: float = PATIENCE, times: int = 1, max_restarts: int = MAX_RESTARTS) -> T:
        """Waits until the check passes so many times in a row. A time-out, or a container that has ended for good, is a flaw."""
        phase = f"after the failure of {self.victim.name}" if self.victim else "before the failover"
        deadline = time.monotonic() + (patience / 2 if self.flaw else patience)
        passes = 0
        while True:
            for container in self.containers():
                if container.state["Status"] == "exited" or container.details["RestartCount"] >= max_restarts:
                    self.flaw = self.flaw or f"{phase}: {container.name} exits: {container.log(8)[-900:]}"
            try:
                result = check()
                passes += 1
                if passes == times:
                    return result
            except (NotYet, OSError, Refused, http.client.HTTPException) as reason:
                passes = 0
                if time.monotonic() > deadline:
                    if self.flaw:
                        raise Broken(f"{phase}: {reason}") from reason
                    self.flaw, deadline = f"{phase}: {reason}", time.monotonic() + LAST_PATIENCE
            time.sleep(2)
