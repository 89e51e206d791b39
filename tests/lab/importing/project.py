"""Starts a Compose project on the isolated daemon, without a way to the machine's files, devices or network."""
import contextlib
import json
import os
import re
from collections.abc import Callable, Iterator
from pathlib import Path

from mutation import daemon, images
from mutation.compose import COMPOSE
from mutation.deployment import Deployment
from mutation.process import CLEAN_ENV, Broken, Json, pipe, run

NAME = "imported"
# A service with any other key is not started: `privileged`, `devices`, `pid` and `provider` would reach the machine.
KEYS = frozenset("""
    build cap_add cap_drop command configs container_name cpus depends_on deploy dns dns_opt dns_search domainname entrypoint
    environment expose extra_hosts group_add healthcheck hostname image init labels links logging mem_limit mem_reservation
    memswap_limit network_mode networks pids_limit ports profiles pull_policy read_only restart scale secrets security_opt
    shm_size stdin_open stop_grace_period stop_signal sysctls tmpfs tty ulimits user volumes volumes_from working_dir
""".split())
# Docker's default capabilities, and those of keepalived.
CAPABILITIES = frozenset("""
    AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL NET_ADMIN NET_BIND_SERVICE NET_BROADCAST NET_RAW SETFCAP SETGID SETPCAP
    SETUID SYS_CHROOT
""".split())
# hacc's start scripts read their secrets with it. A project that asks for it is not started, so only hacc can have added it.
OF_HACC = frozenset({"DAC_READ_SEARCH"})


def compose(folder: Path, *arguments: str, **options: str) -> str:
    environment = CLEAN_ENV | {"DOCKER_HOST": daemon.HOST, "PWD": str(folder)}
    result = run(COMPOSE, "--progress", "quiet", "-p", NAME, *arguments, cwd=folder, env=environment, **options)
    if result.returncode:
        raise Broken("Compose: " + " ".join(result.stderr.split())[-400:])
    return result.stdout


def confine(project: Json, folder: Path, capabilities: frozenset[str]) -> None:
    """Moves every path into the folder, and refuses what would give a container more than that."""
    def inside(path: str) -> str:
        real = Path(folder, path).resolve()
        return str(real) if real.is_relative_to(folder) else f"{folder}/outside{real}"

    refused = [f"driver_opts of {name}" for name, volume in project.get("volumes", {}).items() if "driver_opts" in volume]
    for file in (*project.get("configs", {}).values(), *project.get("secrets", {}).values()):
        if "file" in file:
            file["file"] = inside(file["file"])
    for name, service in project["services"].items():
        words = [key for key in service if key not in KEYS and not key.startswith("x-")]
        words += [word for word in service.get("cap_add", []) if word.removeprefix("CAP_") not in capabilities]
        words += [word for word in service.get("security_opt", []) if not word.startswith("no-new-privileges")]
        refused += [f"{word} of {name}" for word in words]
        for volume in service.get("volumes", []):
            if volume["type"] == "bind":
                volume["source"] = inside(volume["source"])
        if build := service.get("build"):
            build["context"] = inside(build["context"])
            build["dockerfile"] = inside(os.path.join(build["context"], build.get("dockerfile", "Dockerfile")))
        if above := os.environ.get("HACC_LAB_CGROUP"):
            service["cgroup_parent"] = above
    if refused:
        raise Broken("the lab does not start " + ", ".join(refused))


def load(image: str) -> None:
    """Copies an image of the machine's daemon to the isolated one."""
    there = run("docker", "-H", daemon.HOST, "image", "inspect", "--format", "{{.Id}}", image).stdout.strip()
    if there != "sha256:" + images.image_id(image):
        pipe(["docker", "save", image], "docker", "-H", daemon.HOST, "load")


def build(name: str, settings: Json, is_ours: Callable[[str], bool]) -> str:
    """Only our own Dockerfiles reach Debian's mirror: the machine's daemon builds those that install packages, once and without files."""
    if not Path(settings["dockerfile"]).is_file():
        raise Broken(f"{name} has no Dockerfile")
    text = Path(settings["dockerfile"]).read_text()
    command = ["build", "--quiet", "--force-rm", "--file", settings["dockerfile"], settings["context"]]
    command += [f"--build-arg={key}={value}" for key, value in settings.get("args", {}).items()]
    command += [f"--target={settings['target']}"] if "target" in settings else []
    if is_ours(text) and "apt-get" in text:
        tag = images.build(re.sub(r"(?m)^#.*\n", "", text))
        load(tag)
        return tag
    for base in set(re.findall(r"(?im)^FROM\s+([^\s$]+)(?!\S)", text)) - set(re.findall(r"(?im)^FROM.*\sAS\s+(\S+)", text)):
        load(base)
    result = run("docker", "-H", daemon.HOST, *command, "--network=none")
    if result.returncode:
        raise Broken(f"the image of {name} does not build: " + " ".join(result.stderr.split())[-300:])
    return result.stdout.strip()


@contextlib.contextmanager
def started(folder: Path, is_built: bool, is_ours: Callable[[str], bool]) -> Iterator[Deployment]:
    """The project in a folder that its containers may change. `is_ours` gets the text of a Dockerfile."""
    project = json.loads(compose(folder, "config", "--format", "json"))
    confine(project, folder, CAPABILITIES | OF_HACC if is_built else CAPABILITIES)
    for name, service in project["services"].items():
        if "build" in service:
            service["image"] = build(name, service.pop("build"), is_ours)
        else:
            load(service["image"])
        service.pop("pull_policy", None)
    # The README of such a project has the command that creates them.
    for part in (*project.get("networks", {}).values(), *project.get("volumes", {}).values()):
        part.pop("external", None)
    deployment = Deployment(NAME)
    try:
        compose(folder, "-f", "-", "up", "--detach", "--pull", "never", "--no-build", input=json.dumps(project))
        yield deployment
    finally:
        deployment.down()
