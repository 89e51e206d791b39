"""What hacc reports for a mutant, and not for its original."""
import json
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

from .process import CLEAN_ENV, Fatal, run


@dataclass(frozen=True)
class Finding:
    level: str
    rule: str
    message: str

    def __str__(self) -> str:
        return f"{self.level}[{self.rule}]: {self.message}"


def lint(hacc: Path, folder: Path) -> list[Finding]:
    """The errors and warnings that hacc shows by default."""
    result = run(hacc, "lint", "--format", "json", ".", cwd=folder, env=CLEAN_ENV, timeout=120)
    if result.returncode not in (0, 1, 2) or not result.stdout.startswith("{"):
        raise Fatal(f"hacc fails in {folder} with exit code {result.returncode}: {result.stderr}")
    return [
        Finding(item["level"], item["code"], item["message"])
        for item in json.loads(result.stdout)["diagnostics"] if item["level"] in ("error", "warning")
    ]


def new_findings(found: list[Finding], original: list[Finding]) -> list[Finding]:
    """Counts by rule and level: an old finding that quotes a changed name or number is not new."""
    more = Counter((each.level, each.rule) for each in found) - Counter((each.level, each.rule) for each in original)
    candidates = [each for each in found if (each.level, each.rule) in more]
    return [each for each in candidates if each not in original] or candidates


def has_error(findings: list[Finding]) -> bool:
    return any(finding.level == "error" for finding in findings)
