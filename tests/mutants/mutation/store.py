"""The work folder: CLUSTER/ID/files is a mutant, CLUSTER/ID/verdict.json what the judges found."""
import difflib
import json
import shutil
from dataclasses import asdict, dataclass, field
from pathlib import Path

from .cluster import Cluster
from .process import Fatal
from .slips import Slip

ORIGINAL = "original"


@dataclass
class Mutant:
    folder: Path
    program: str = ""
    kind: str = ""
    diff: str = ""
    # The verdicts of judge 1 and judge 2; None if the judge has not run.
    accepted: bool | None = None
    works: bool | None = None
    # If the client was served, also by a broken cluster: at which ports, which service then failed, and whether it was served again.
    ports: list[int] = field(default_factory=list)
    victim: str = ""
    survives: bool | None = None
    # Started as a part of the random sample, and not because of what hacc reported.
    sampled: bool = False
    message: str = ""

    @property
    def cluster(self) -> str:
        return self.folder.parent.name

    @property
    def name(self) -> str:
        return f"{self.cluster}/{self.folder.name}"

    @property
    def files(self) -> Path:
        return self.folder / "files"

    def save(self) -> None:
        fields = asdict(self)
        del fields["folder"]
        part = self.folder / "verdict.part"
        part.write_text(json.dumps(fields, indent=1) + "\n")
        part.replace(self.folder / "verdict.json")


def load(folder: Path) -> Mutant:
    return Mutant(folder, **json.loads((folder / "verdict.json").read_text()))


def load_mutants(work: Path) -> list[Mutant]:
    return [load(path.parent) for path in sorted(work.glob("*/[0-9]*/verdict.json"))]


def contents(folder: Path) -> dict[str, str]:
    return {str(path.relative_to(folder)): path.read_text() for path in sorted(folder.rglob("*")) if path.is_file()}


def create(folder: Path, cluster: Cluster, slip: Slip | None) -> Mutant:
    """Writes a mutant, or the original for no slip. One that an earlier run judged keeps its verdicts."""
    texts = contents(cluster.files)
    mutant = Mutant(folder)
    if slip:
        diff = difflib.unified_diff(texts[slip.path].splitlines(True), slip.text.splitlines(True), slip.path, slip.path, n=1)
        mutant = Mutant(folder, cluster.program_by_file()[slip.path], slip.kind, "".join(list(diff)[1:]))
        texts[slip.path] = slip.text
    if (folder / "verdict.json").exists():
        if contents(mutant.files) != texts:
            raise Fatal(f"{folder.parent} is from another seed or other files: remove it")
        return load(folder)
    shutil.rmtree(folder, ignore_errors=True)
    for name, text in texts.items():
        path = mutant.files / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        # keepalived refuses scripts that a group can write, as after a checkout with umask 002.
        path.chmod(0o755 if (cluster.files / name).stat().st_mode & 0o100 else 0o644)
    return mutant
