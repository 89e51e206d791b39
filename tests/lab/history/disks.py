"""Volumes on disks that lose what was not synced: tests/lab/disk."""
from pathlib import Path

from . import containers
from .process import run

DISK = Path(__file__).resolve().parents[1] / "disk"


def operate(verb: str, *names: str) -> None:
    """Adds, cuts or boots the disks of the volumes of these containers, all in one call."""
    mounts = [mount for name in names for mount in containers.inspect(name)["Mounts"]]
    # The names of hacc's volumes have a hyphen, and those of anonymous ones none.
    if folders := {mount["Source"] for mount in mounts if "-" in mount.get("Name", "")}:
        run(DISK, verb, *sorted(folders))


def remove(prefix: str) -> None:
    """Docker cannot remove a volume with a disk."""
    run(DISK, "remove", f"{containers.request('GET', '/info')['DockerRootDir']}/volumes/{prefix}")
