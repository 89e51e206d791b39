"""Runs programs, and tells a broken cluster from a test that cannot go on."""
import os
import subprocess
from pathlib import Path
from typing import Any

CACHE = Path(os.environ.get("HACC_LAB_CACHE", "/var/cache/hacc-lab"))
# The caller's variables must not reach a Compose file or a configuration.
CLEAN_ENV = {"PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/nonexistent", "LC_ALL": "C"}

Json = dict[str, Any]


class Fatal(Exception):
    """The test itself failed. This is never a verdict."""


class Broken(Exception):
    """The cluster does not work; the text is the evidence."""


def run(*command: str | Path, timeout: float = 900, **options: Any) -> subprocess.CompletedProcess[str]:
    if "stdin" not in options:
        options.setdefault("input", "")
    try:
        return subprocess.run(command, capture_output=True, text=True, errors="replace", timeout=timeout, **options)
    except FileNotFoundError as error:
        raise Fatal(f"{error.filename} is missing: run tests/programs/install") from error
    except subprocess.TimeoutExpired as error:
        raise Fatal(str(error)) from error


def output(*command: str | Path, **options: Any) -> str:
    """The output of a command that has to succeed."""
    result = run(*command, **options)
    if result.returncode:
        raise Fatal(f"{' '.join(map(str, command))}: {result.stderr.strip()}")
    return result.stdout.strip()


def pipe(source: list[str], *sink: str | Path) -> None:
    with subprocess.Popen(source, stdout=subprocess.PIPE) as process:
        output(*sink, stdin=process.stdout)
    if process.returncode:
        raise Fatal(f"{' '.join(source)}: exit code {process.returncode}")
