"""What the harness needs to know about a program."""
import re
from abc import ABC, abstractmethod
from collections.abc import Callable
from contextlib import ExitStack
from dataclasses import dataclass

from .cluster import ROOT, Cluster
from .process import run


@dataclass(frozen=True)
class Write:
    """A confirmed write. Times are those of `time.monotonic()`."""

    value: int
    sent: float
    confirmed: float


@dataclass(frozen=True)
class Fault:
    """A fault, `heal` or `change`, with the times between which it was carried out."""

    action: str
    nodes: tuple[str, ...]
    began: float
    done: float


@dataclass(frozen=True)
class Login:
    user: str
    password: str


class System(ABC):
    """An adapter. Every call to a server needs a time limit. A method `scenario_some_name(history)` is `--scenario some-name`."""

    # On the command line.
    name: str
    # For each call of tests/lab/images, its arguments.
    images: tuple[str, ...]
    # Three members, each with its server first, and then its coordinator (etcd, Sentinel) if there is one.
    members: tuple[tuple[str, ...], ...]
    # The writer's user, and the secret with its password.
    user: str
    secret: str
    # The name in `hacc prove` of the entry that the writer uses.
    entry = "lb/entry"
    # Shell commands for the server with the writes: one that locks the writer out and one that undoes it, by the words of `hacc status`.
    lockouts: dict[str, tuple[str, str]] = {}
    # The ports of a piece: those that `listen-on=` widens, others that are also on 127.0.0.1, and those only for its members.
    client_ports: tuple[int, ...] = ()
    local_ports: tuple[int, ...] = ()
    member_ports: tuple[int, ...] = ()

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster

    @property
    def login(self) -> Login:
        """The one that the topology has."""
        return Login(self.user, self.cluster.secret(self.secret))

    @abstractmethod
    def topology(self) -> str:
        """Its text, with the addresses of the examples."""

    @abstractmethod
    def prepare(self) -> None:
        """Creates the table, if one is needed. It is called until it raises nothing."""

    @abstractmethod
    def write(self, value: int) -> None:
        """Writes as an application does, and returns only if that is confirmed. One thread calls it, so it can keep a connection."""

    @abstractmethod
    def read(self) -> dict[str, set[int]]:
        """All values, by the place that has them: the entry for clients, and each server if it can be asked for its own copy."""

    @abstractmethod
    def leader(self) -> str:
        """The server that gets the writes, in a healthy cluster."""

    @abstractmethod
    def accepts(self, node: str, login: Login) -> bool:
        """Whether a server accepts a login. False only if it refuses the credentials; without an answer, it raises."""

    def open_session(self, node: str, cleanup: ExitStack) -> Callable[[], str]:
        """Opens one connection to a node of a piece, or as the writer does. The result asks on it for the address of its server."""
        raise NotImplementedError

    def tune(self) -> Callable[[str], None]:
        """Edits settings that only this piece has. The result checks a server after the change."""
        return lambda _server: None

    def revoke(self, password: str) -> list[Login]:
        """Edits the topology or its secrets, and returns the logins that must fail after the steps."""
        old = self.login
        self.cluster.set_secret(self.secret, password)
        return [old]

    def logins(self) -> list[Login]:
        """All that `rotate` changes."""
        return [self.login]

    def rotate(self, password: str) -> None:
        """Changes only secrets, as many as a rolling change can."""
        self.revoke(password)

    @abstractmethod
    def mistakes(self) -> list[tuple[str, str]]:
        """Edits of the topology that hacc accepts, and with which a member does not start."""

    @abstractmethod
    def stored_members(self) -> dict[str, list[str]]:
        """The addresses of the members, by each place that has a list of them."""

    def decide(self, error: str) -> str | None:
        """If an error of hacc asks for a decision about data: makes it, and returns what it was."""
        return None

    def may_lose(self, write: Write, faults: list[Fault]) -> bool:
        """Whether the loss of a write is within the bound that the docs state."""
        return False

    def intervene(self) -> str | None:
        """While a healed cluster does not recover: if a log asks for an operator, does what it says, and returns what that was."""
        return None

    def verify(self) -> None:
        """Raises unless a healthy cluster has the settings that it should have. Called after an upgrade and after a random history."""


def broken(image: str, program: str) -> str:
    """Builds an image in which a program ends at once, and returns its name."""
    recipe = f"""FROM {image}\nRUN f=$(command -v {program}) && rm "$f" && printf '#!/bin/sh\\nexit 1\\n' >"$f" && chmod +x "$f\""""
    run("env", "DOCKER_BUILDKIT=0", "docker", "build", "-q", "-t", f"{image}-broken", "-", stdin=recipe)
    return f"{image}-broken"


def example(name: str, **parameters: str) -> str:
    """The topology of an example, with further parameters in its `use`: the images of the lab."""
    added = "".join(f' {key}="{value}"' for key, value in parameters.items())
    return re.sub(r'^use "\w+"', rf"\g<0>{added}", (ROOT / "examples" / name / "topo.kdl").read_text(), flags=re.M)
