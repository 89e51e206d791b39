"""Asks the real Compose what a project means."""
import ipaddress
import json
from pathlib import Path

from .process import CACHE, CLEAN_ENV, Broken, Fatal, Json, run

COMPOSE = CACHE / "sid/root/usr/libexec/docker/cli-plugins/docker-compose"


def resolve(folder: Path, name: str) -> Json:
    """The project as `compose config` prints it."""
    result = run("unshare", "--net", COMPOSE, "-p", name, "config", "--format", "json", cwd=folder, env=CLEAN_ENV)
    if result.stderr.startswith("unshare:") or result.returncode < 0:
        raise Fatal(f"Compose does not run: {result.stderr.strip()}; run tests/programs/install")
    if result.returncode:
        lines = [line for line in result.stderr.replace(f"{folder}/", "").splitlines() if "is obsolete" not in line]
        raise Broken("compose config: " + "\n".join(lines[:6]))
    return json.loads(result.stdout)


def networks(service: Json) -> dict[str, Json]:
    return {name: settings or {} for name, settings in service.get("networks", {}).items()}


def network_owner(project: Json, name: str) -> str:
    """The service in whose network namespace this one runs."""
    other = project["services"][name].get("network_mode", "").removeprefix("service:")
    return other if other in project["services"] else name


def address(project: Json, name: str, network: str) -> str:
    """The fixed address of a service, or a made-up one where Docker would choose."""
    try:
        return str(ipaddress.IPv4Address(networks(project["services"][name])[network].get("ipv4_address")))
    except ValueError:
        return f"172.{18 + list(project['networks']).index(network)}.0.{2 + list(project['services']).index(name)}"


def hosts_file(project: Json, name: str) -> str:
    """The names that Docker's DNS server resolves for a service."""
    lines = ["127.0.0.1 localhost"]
    for network in networks(project["services"][name]):
        for other, service in project["services"].items():
            if (settings := networks(service).get(network)) is not None:
                names = [other, service.get("container_name"), service.get("hostname"), *settings.get("aliases", [])]
                lines.append(" ".join([address(project, other, network), *filter(None, names)]))
    return "\n".join(lines) + "\n"
