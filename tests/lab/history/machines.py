"""Machines that are reinstalled, die and return. All share one Docker, where a name can exist only once."""
import shutil
from typing import Any

from . import containers
from .cluster import Cluster
from .process import require, run

# By these files outside their volumes, the servers of the pieces know that they once were members.
MEMORIES = ("/tmp/was-member", "/run/was-member", "/run/galera/was-member")


class Machine:
    def __init__(self, cluster: Cluster, host: str) -> None:
        self.cluster, self.host = cluster, host
        self.home = cluster.folder / "home" / host
        self.nodes = tuple(node for node, place in cluster.hosts.items() if place == host)
        self.remains: dict[str, Any] = {}  # `docker inspect` of each node when the machine died

    def ip(self, *words: str) -> None:
        run("nsenter", f"--net={self.home}/net", "ip", *words)

    def power_off(self) -> None:
        run("docker", "kill", *map(self.cluster.container, self.nodes), codes=None)
        require(not self.cluster.having("running", *self.nodes), f"{self.host} still runs something")
        self.ip("address", "flush", "to", f"{self.cluster.vip}/32")
        self.cluster.save_logs(*self.nodes)

    def unplug(self) -> None:
        """It answers neither packets nor ssh, and keeps its containers."""
        self.power_off()
        self.ip("link", "set", "eth0", "down")
        (self.home / "dead").touch()

    def plug_in(self) -> None:
        """After `unplug`."""
        self.ip("link", "set", "eth0", "up")
        (self.home / "dead").unlink()
        self.cluster.docker("start", *self.nodes)

    def remove_members(self) -> None:
        mounts = [mount for node in self.nodes for mount in containers.inspect(self.cluster.container(node))["Mounts"]]
        self.cluster.docker("rm", *self.nodes)
        run("docker", "volume", "rm", *(mount["Name"] for mount in mounts if mount["Type"] == "volume"))

    def reinstall(self) -> None:
        """It keeps only its address."""
        self.power_off()
        self.remove_members()
        shutil.rmtree(self.home / "hacc")

    def die(self) -> None:
        """Its containers and volumes move to its home folder, which frees their names for another machine."""
        self.unplug()
        for node in self.nodes:
            found = self.remains[node] = containers.inspect(self.cluster.container(node))
            (disk := self.home / "disk" / node).mkdir(parents=True)
            for mount in found["Mounts"]:
                if mount["Type"] == "volume":
                    run("cp", "-a", mount["Source"], disk / mount["Name"])
                    mount["Source"] = str(disk / mount["Name"])
            for number, path in enumerate(MEMORIES):
                run("docker", "cp", f"{found['Id']}:{path}", disk / str(number), codes=None)
        self.remove_members()

    def boot(self) -> list[str]:
        """Starts what it had when it died, under other names, and returns those."""
        self.ip("link", "set", "eth0", "up")
        (self.home / "dead").unlink()
        names = [f"old-{self.cluster.container(node)}" for node in self.remains]
        for name, (node, found) in zip(names, self.remains.items()):
            mounts = [mount for mount in found["Mounts"] if mount["Type"] != "tmpfs"]
            binds = [f"{mount['Source']}:{mount['Destination']}:{'rw' if mount['RW'] else 'ro'}" for mount in mounts]
            host = found["HostConfig"] | {"Binds": binds, "Mounts": None}
            # Docker has filled in both, and refuses them for a container in the network of another.
            config = found["Config"] | {"Hostname": "", "ExposedPorts": None, "HostConfig": host}
            containers.request("POST", f"/containers/create?name={name}", config)
            for number, path in enumerate(MEMORIES):
                if (memory := self.home / "disk" / node / str(number)).exists():
                    (copy := memory.parent / "root" / path[1:]).parent.mkdir(parents=True, exist_ok=True)
                    memory.rename(copy)
                    top = path.split("/")[1]
                    run("docker", "cp", f"{memory.parent}/root/{top}/.", f"{name}:/{top}")
        run("docker", "start", *names)
        return names
