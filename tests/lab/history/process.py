"""Other programs, and waiting."""
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar

T = TypeVar("T")


class Failure(Exception):
    """A check or a command failed."""


def require(condition: object, failure: str) -> None:
    if not condition:
        raise Failure(failure)


def run(
    *command: str | Path, cwd: Path | None = None, stdin: str = "", codes: tuple[int, ...] | None = (0,), env: dict[str, str] | None = None
) -> str:
    """The standard output of a command that ends with one of the exit `codes`; None: with any."""
    done = subprocess.run(command, cwd=cwd, env=env, input=stdin, capture_output=True, text=True, errors="replace", timeout=1800)
    output = (done.stdout + done.stderr)[-3000:]
    require(codes is None or done.returncode in codes, f"{' '.join(map(str, command))}: exit code {done.returncode}\n{output}")
    return done.stdout


def wait_for(what: str, probe: Callable[[], T], seconds: float = 300) -> T:
    """The first true result of `probe`. An exception counts as false, and the last one is reported."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            result, reason = probe(), ""
            if result:
                return result
        except Exception as error:
            reason = f": {error}"
        require(time.monotonic() < deadline, f"not within {seconds} s: {what}{reason}")
        time.sleep(2)
