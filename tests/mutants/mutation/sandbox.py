"""Runs a command with the files, names and interfaces of a member, without a network. It is much cheaper than a container."""
import functools
import os
import shlex
import stat
import tempfile
from dataclasses import dataclass
from pathlib import Path

from .process import CLEAN_ENV, Broken, Fatal, run

READY = "sandbox is ready\n"


@dataclass(frozen=True)
class Entry:
    """A file; without a text, an empty folder that hides the root's."""
    path: str
    text: str | None = None
    mode: int = 0o644


@dataclass(frozen=True)
class Member:
    root: Path
    hostname: str
    entries: tuple[Entry, ...]
    # Pairs of name and address.
    interfaces: tuple[tuple[str, str], ...]
    # Each is NAME=VALUE.
    environment: tuple[str, ...] = ()


def write_layer(layer: Path, member: Member) -> None:
    for entry in member.entries:
        relative = os.path.normpath("/" + entry.path).lstrip("/")
        path, hidden = layer / relative, member.root / relative
        try:
            if hidden.is_file() if entry.text is None else hidden.is_dir():
                raise FileExistsError
            path.parent.mkdir(parents=True, exist_ok=True)
            if entry.text is None:
                path.mkdir(exist_ok=True)
                os.setxattr(path, "trusted.overlay.opaque", b"y")
            else:
                path.write_text(entry.text)
                path.chmod(entry.mode)
        except (FileExistsError, IsADirectoryError, NotADirectoryError) as error:
            raise Broken(f"mount at {entry.path}: one of source and target is a file, the other a folder") from error
    for folder in ("dev", "proc"):
        (layer / folder).mkdir(exist_ok=True)
    for name, minor in (("null", 3), ("zero", 5), ("urandom", 9)):
        os.mknod(layer / "dev" / name, stat.S_IFCHR | 0o666, os.makedev(1, minor))
    for name, descriptor in (("stdout", 1), ("stderr", 2)):
        (layer / "dev" / name).symlink_to(f"/proc/self/fd/{descriptor}")


@functools.cache
def execute(member: Member, command: str) -> tuple[int, str]:
    """Exit code and output. A slip leaves most members as they were, so results are cached."""
    links = ["link set lo up"]
    for name, address in member.interfaces:
        links += [f"link add {name} up type veth peer name peer-{name}", f"address add {address} dev {name}"]
    script = f"""
        mount -t overlay overlay -o lowerdir={shlex.quote(str(member.root))},upperdir=layer,workdir=work root
        mount -t proc proc root/proc
        printf %s {shlex.quote(member.hostname)} >root/proc/sys/kernel/hostname
        ip -batch -
        printf '{READY}'
        chroot root env {shlex.join(member.environment)} {command} 2>&1 || exit
    """
    # In memory: unmounting an overlay syncs the file system of its upper layer.
    with tempfile.TemporaryDirectory(prefix="hacc-mutants.", dir="/dev/shm") as scratch:
        for folder in ("layer", "work", "root"):
            Path(scratch, folder).mkdir()
        write_layer(Path(scratch, "layer"), member)
        result = run("unshare", "--mount", "--net", "--pid", "--uts", "--ipc", "--kill-child", "setsid", "sh", "-ec", script,
                     input="\n".join(links) + "\n", cwd=scratch, env=CLEAN_ENV, timeout=120)
    if not result.stdout.startswith(READY) or result.returncode in (125, 126, 127):
        raise Fatal(f"cannot run {command} in {member.root}: {result.stderr}{result.stdout}")
    return result.returncode, result.stdout.removeprefix(READY).strip()
