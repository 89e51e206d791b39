"""A Docker daemon in a network namespace without a way out: mutated addresses, names and ports stay in it."""
import contextlib
import ctypes
import fcntl
import http.client
import json
import os
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from .images import image_id
from .process import CACHE, Fatal, output, pipe, run

HOME = CACHE / "mutants" / "docker"
SOCKET = HOME / "docker.sock"
HOST = f"unix://{SOCKET}"
CLONE_NEWNET = 0x40000000
SETTINGS = {
    "data-root": str(HOME / "data"),
    "hosts": [HOST],
    "features": {"containerd-snapshotter": True},
    "cgroup-parent": "hacc-mutants",
    "exec-opts": ["native.cgroupdriver=cgroupfs"],
    "dns": ["127.0.0.1"],
    # Docker's own pools contain the fixed subnets of the clusters.
    "default-address-pools": [{"base": "10.213.0.0/16", "size": 24}],
    "shutdown-timeout": 1,
}


def api(path: str, method: str = "GET") -> bytes:
    """Calls the Engine API; polling with the `docker` command would cost more than the clusters."""
    with contextlib.closing(http.client.HTTPConnection("docker")) as connection:
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.settimeout(300)
        try:
            connection.sock.connect(str(SOCKET))
            connection.request(method, path)
            response = connection.getresponse()
            body = response.read()
        except OSError as error:
            raise Fatal(f"Docker: {method} {path}: {error}") from error
    if response.status >= 400:
        raise Fatal(f"Docker: {method} {path}: {body.decode()}")
    return body


def remove(query: str = "") -> None:
    """Removes the containers, networks and volumes that match the query."""
    for container in json.loads(api(f"/containers/json?all=1&{query}")):
        api(f"/containers/{container['Id']}?force=1&v=1", "DELETE")
    for network in json.loads(api(f"/networks?{query}")):
        if network["Labels"]:
            api(f"/networks/{network['Id']}", "DELETE")
    for volume in json.loads(api(f"/volumes?{query}"))["Volumes"] or []:
        api(f"/volumes/{volume['Name']}", "DELETE")


def need_docker() -> None:
    """Starts the program again beside the lab's Docker, which has the images."""
    if not os.environ.get("HACC_LAB_ENGINE"):
        engine = Path(__file__).resolve().parents[2] / "lab" / "engine"
        os.execv(engine, [engine, sys.executable, *sys.argv])


@contextlib.contextmanager
def isolated(images: set[str]) -> Iterator[None]:
    """Starts the daemon. The calling thread and its later threads stay in the namespace, as clients on Docker's host."""
    HOME.mkdir(parents=True, exist_ok=True)
    with open(HOME / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET):
            raise Fatal(f"no network namespace: {os.strerror(ctypes.get_errno())}")
        output("ip", "link", "set", "lo", "up")
        (HOME / "daemon.json").write_text(json.dumps(SETTINGS))
        # With an empty /run it starts its own containerd, and shares no state with the machine's daemon.
        script = "mount -t tmpfs tmpfs /run && exec dockerd --config-file daemon.json >log 2>&1"
        process = subprocess.Popen(["unshare", "--mount", "setpriv", "--pdeathsig", "TERM", "sh", "-c", script], cwd=HOME)
        try:
            deadline = time.monotonic() + 180
            while run("docker", "-H", HOST, "version").returncode:
                if process.poll() is not None or time.monotonic() > deadline:
                    raise Fatal(f"dockerd does not start: see {HOME / 'log'}")
                time.sleep(1)
            remove()
            present = {tag: image["Id"] for image in json.loads(api("/images/json")) for tag in image["RepoTags"] or []}
            if missing := [image for image in sorted(images) if present.get(image) != "sha256:" + image_id(image)]:
                pipe(["docker", "save", *missing], "docker", "-H", HOST, "load")
            yield
        finally:
            process.terminate()
            process.wait()
