"""The state and the health of containers. With several clusters, `docker inspect` and `docker exec` would take half of the processor."""
import http.client
import json
import os
import socket
import subprocess
from contextlib import closing
from typing import Any

from .process import require

SOCKET = os.environ.get("DOCKER_HOST", "unix:///var/run/docker.sock").removeprefix("unix://")


def request(method: str, path: str, body: Any = None) -> Any:
    with closing(http.client.HTTPConnection("docker")) as daemon:
        daemon.sock = socket.socket(socket.AF_UNIX)
        daemon.sock.settimeout(300)
        daemon.sock.connect(SOCKET)
        daemon.request(method, path, body and json.dumps(body), {"Content-Type": "application/json"})
        answer = daemon.getresponse()
        content = json.load(answer)
        require(answer.status < 300, f"Docker refuses {path}: {content}")
        return content


def inspect(name: str) -> Any:
    """As `docker inspect`."""
    return request("GET", f"/containers/{name}/json")


def is_healthy(name: str) -> bool:
    """Whether a container runs, and passes its health check at this moment."""
    found = inspect(name)
    if found["State"]["Status"] != "running":
        return False
    kind, *words = found["Config"].get("Healthcheck", {}).get("Test", ["NONE"])
    if kind == "NONE":
        return True
    enter = ["nsenter", f"--target={found['State']['Pid']}", "--all", "--root", "--wd"]
    command = ["timeout", "-sKILL", "30", *enter, *(words if kind == "CMD" else ["sh", "-c", *words])]
    variables = dict(entry.split("=", 1) for entry in found["Config"]["Env"])
    return subprocess.run(command, env=variables, stdin=subprocess.DEVNULL, capture_output=True).returncode == 0
