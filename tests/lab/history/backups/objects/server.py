"""One server in a container without a network."""
import hashlib
import os
import subprocess
from abc import ABC, abstractmethod
from pathlib import Path

from ...cluster import ROOT
from ...process import require, run, wait_for

HERE, SCRIPTS = Path(__file__).parent, "stdlib/operate/backup"
PIECES = {"mariadb": "galera", "mongodb": "mongodb", "postgresql": "patroni", "redis": "redis"}


class Server(ABC):
    program: str
    image: str
    # The arguments of tests/lab/images.
    recipe: str
    shell, settings = "bash", ""
    # What the scripts find in a member.
    environment: tuple[str, ...] = ()
    # Shell functions with which a load reports success, and loses something.
    sabotage: str

    def __enter__(self) -> "Server":
        self.name = f"hacc-restores-{os.getpid()}-{id(self)}"
        start = self.script() + 'mkdir -m 755 "$work" "$work/server"; temporary "$1"; wait'
        options = [f"--cgroup-parent={os.environ.get('HACC_LAB_CGROUP', '')}", *(f"--env={variable}" for variable in self.environment)]
        run("docker", "run", "-d", "--init", "--name", self.name, "--network=none", "--hostname=localhost", *options,
            "--entrypoint", self.shell, self.image, "-c", start, "lab", self.settings)
        try:
            wait_for("the server answers", lambda: self.call("answers") is not None)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        run("docker", "rm", "-fv", self.name)

    def script(self, commit: str = "") -> str:
        paths = [f"{SCRIPTS}/{name}.sh" for name in ("common", self.program)]
        # The released commit has all scripts in one folder.
        if self.program in PIECES and not commit:
            paths[1] = f"stdlib/pieces/{PIECES[self.program]}/operate/backup.sh"
        return "".join(run("git", "show", f"{commit}:{path}", cwd=ROOT) if commit else (ROOT / path).read_text() for path in paths)

    def call(self, *words: str, stdin: bytes = b"", commit: str = "", functions: str = "", fails: bool = False) -> bytes:
        """The output of a function; if it `fails`, its errors."""
        enter = ["docker", "exec", "-i", self.name]
        if words[0] == "trial":
            enter = ["sh", "-c", (ROOT / SCRIPTS / "apart.sh").read_text() + 'in_container "$0" "$0-trial" "$@"', self.name]
        script = f'{self.script(commit)}replicate() {{ :; }}\n{functions}\nmain "$@"'
        done = subprocess.run([*enter, self.shell, "-c", script, "hacc", "", *words], input=stdin, capture_output=True, timeout=1800)
        require(bool(done.returncode) == fails, f"{words[0]}: exit code {done.returncode}\n{(done.stdout[-500:] + done.stderr[-3000:]).decode(errors='replace')}")
        return done.stderr if fails else done.stdout

    def text(self, *words: str, stdin: str = "") -> str:
        return self.call(*words, stdin=stdin.encode()).decode(errors="backslashreplace")

    def restore(self, backup: bytes, functions: str = "", fails: bool = False, old_logins: bool = True) -> str:
        return self.call("restore", hashlib.sha256(backup).hexdigest(), "true", "old-logins" * old_logins, stdin=backup, functions=functions, fails=fails).decode()

    def trial(self, backup: bytes, fails: bool = False) -> str:
        return self.call("trial", hashlib.sha256(backup).hexdigest(), self.text("settings").strip(), stdin=backup, fails=fails).decode()

    @abstractmethod
    def furnish(self, samples: list[Path]) -> None:
        """Creates the objects."""

    @abstractmethod
    def state(self) -> list[str]:
        """All that a restore has to bring back."""

    def is_new(self, line: str) -> bool:
        """Whether the released backups lack this line of the state."""
        return False

    def hard_cases(self, backup: bytes) -> None:
        """Further checks, on a server that has loaded this backup."""


def says(text: str, part: str) -> None:
    require(part in text, f"`{part}` is missing in: {text}")
