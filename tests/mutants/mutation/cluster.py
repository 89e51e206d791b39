"""A working cluster: its files, and its cluster.toml, which hacc never sees."""
import tomllib
from dataclasses import dataclass, field
from pathlib import Path

from .process import Json

CLUSTERS = Path(__file__).resolve().parent.parent / "clusters"


@dataclass(frozen=True)
class Cluster:
    name: str
    files: Path
    # Patterns of the files to mutate, by the program that reads them.
    programs: dict[str, list[str]]
    # Each pattern matches the same file of several members.
    peers: list[str] = field(default_factory=list)
    # Without Compose: the Debian release, and the interfaces and addresses of each machine.
    release: str = ""
    machines: dict[str, dict[str, str]] = field(default_factory=dict)
    # With Compose: `kind` and the settings of a class in clients.py.
    client: Json = field(default_factory=dict)
    # Without a VIP: the published ports that the client uses in the unmutated cluster.
    ports: list[int] = field(default_factory=list)
    # The most mutants in the started sample, for a cluster that is slow to start.
    max_starts: int | None = None

    def glob(self, pattern: str) -> list[str]:
        return sorted(str(path.relative_to(self.files)) for path in self.files.glob(pattern) if path.is_file())

    def program_by_file(self) -> dict[str, str]:
        return {path: program for program, patterns in self.programs.items() for pattern in patterns for path in self.glob(pattern)}


def load_clusters() -> dict[str, Cluster]:
    return {
        path.parent.name: Cluster(path.parent.name, path.parent / "files", **tomllib.loads(path.read_text()))
        for path in sorted(CLUSTERS.glob("*/cluster.toml"))
    }
