"""Judge 1: the configuration tests of the real programs, on every member."""
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from . import compose, images
from .cluster import Cluster
from .process import Broken, Json
from .sandbox import Entry, Member, execute
from .store import Mutant

ON_MACHINES = {
    "haproxy": "haproxy -c -f /etc/haproxy/haproxy.cfg",
    "keepalived": "keepalived -t -f /etc/keepalived/keepalived.conf",
    "nginx": "nginx -t",
    "consul": "consul validate /etc/consul.d",
}
IN_IMAGES = ON_MACHINES | {
    "haproxy": "haproxy -c -f /usr/local/etc/haproxy/haproxy.cfg",
    "consul": "consul validate /consul/config /entrypoint.hcl",
}
# The entry point of Consul's image passes this as an option, which `validate` does not take.
CONSUL_ENTRYPOINT = Entry("/entrypoint.hcl", 'data_dir = "/consul/data"\n')
# No configuration test reads these files.
UNTESTED = ("rabbitmq", "shell")


def file_entries(source: Path, target: str) -> list[Entry]:
    paths = [source] if source.is_file() else sorted(path for path in source.rglob("*") if path.is_file())
    return [Entry(str(target / path.relative_to(source)), path.read_text(), path.stat().st_mode & 0o777) for path in paths]


def mounts(service: Json, original: Path, files: Path) -> Iterator[Entry]:
    """What is mounted from `files`. The sources of the service are below `original`."""
    for volume in sorted(service.get("volumes", []), key=lambda volume: volume.get("target", "")):
        if volume["type"] != "bind" or "target" not in volume:
            continue
        source = Path(volume.get("source", ""))
        inside = source.is_relative_to(original)
        source = files / source.relative_to(original) if inside else source
        # Docker creates a missing source as a folder.
        if not (inside and source.is_file()):
            yield Entry(volume["target"])
        if inside:
            yield from file_entries(source, volume["target"])


def programs_of(service: Json) -> list[str]:
    recipe = Path(service["build"]["context"], "Dockerfile").read_text() if "build" in service else service["image"]
    return [program for program in IN_IMAGES if program in recipe]


def test(name: str, member: Member, command: str) -> None:
    code, said = execute(member, command)
    if command.startswith("keepalived"):
        # 2.1 exits with 0 after most mistakes, and 2.2 can end itself with SIGTERM after a good file.
        refused = bool(said.removesuffix("Terminated")) or code not in (0, 143)
    else:
        refused = code != 0
    if refused:
        lines = [line[:300] for line in said.splitlines() if "[NOTICE]" not in line]
        lines.sort(key=lambda line: "[WARNING]" in line)
        raise Broken(f"{' '.join(command.split()[:2])} on {name} (exit code {code}): " + "\n".join(lines[:5]))


class ConfigTest:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.project = {} if cluster.machines else compose.resolve(cluster.files, cluster.name)
        self.images = {images.image_of(service) for service in self.project.get("services", {}).values()}

    def judge(self, mutant: Mutant) -> None:
        try:
            if self.cluster.machines:
                self.test_machines(mutant.files)
            elif mutant.program == "compose":
                self.test_services(compose.resolve(mutant.files, self.cluster.name), mutant.files, mutant.files)
            else:
                self.test_services(self.project, self.cluster.files, mutant.files)
            mutant.accepted = True
        except Broken as reason:
            mutant.accepted, mutant.message = False, str(reason)

    def test_machines(self, files: Path) -> None:
        root = images.release_root(self.cluster.release)
        # The packages of a root are unpacked, and not configured.
        system = (
            Entry("/etc/passwd", (root / "etc/passwd").read_text() + "www-data:x:33:33::/var/www:/bin/false\n"),
            Entry("/etc/group", (root / "etc/group").read_text() + "www-data:x:33:\n"),
            Entry("/etc/hosts", "127.0.0.1 localhost\n"),
            Entry("/var/log/nginx"),
        )
        for name, interfaces in self.cluster.machines.items():
            member = Member(root, name, (*system, *file_entries(files / name, "/")), tuple(interfaces.items()))
            for program, command in ON_MACHINES.items():
                if any((files / name / "etc").glob(program + "*")):
                    test(name, member, command)

    def test_services(self, project: Json, folder: Path, files: Path) -> None:
        for name, service in project["services"].items():
            image = images.image_of(service)
            # A slip that damages the name of the image shows when the cluster starts.
            if image is None or image not in self.images or not (programs := programs_of(service)):
                continue
            owner = compose.network_owner(project, name)
            networks = compose.networks(project["services"][owner])
            member = Member(
                images.image_root(image),
                service.get("hostname", "container"),
                (Entry("/etc/hosts", compose.hosts_file(project, owner)), *mounts(service, folder, files)),
                tuple((f"eth{number}", compose.address(project, owner, network)) for number, network in enumerate(networks)),
                tuple(f"{key}={value}" for key, value in service.get("environment", {}).items() if value is not None),
            )
            if "consul" in programs:
                member = replace(member, entries=(*member.entries, CONSUL_ENTRYPOINT))
            for program in programs:
                test(name, member, IN_IMAGES[program])
