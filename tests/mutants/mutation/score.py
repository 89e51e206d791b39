"""Compares the findings of hacc with the verdicts."""
import textwrap
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from .configtest import UNTESTED
from .lint import Finding, has_error, lint, new_findings
from .store import ORIGINAL, Mutant

MIN_REPORTED_PERCENT = 95
MAX_FALSE_ERROR_PERCENT = 1


@dataclass(frozen=True)
class Column:
    title: str
    includes: Callable[[Mutant], bool]
    counts: Callable[[list[Finding]], bool]


REFUSED = Column("reported: judge 1", lambda mutant: not mutant.accepted, bool)
FAILED = Column("judge 2", lambda mutant: mutant.sampled and mutant.works is False, bool)
BROKEN = Column("together", lambda mutant: REFUSED.includes(mutant) or FAILED.includes(mutant), bool)
WORKING = Column("errors: working", lambda mutant: mutant.sampled and mutant.works is True, has_error)
UNKNOWN = Column("not started", lambda mutant: bool(mutant.accepted) and mutant.works is None, has_error)
COLUMNS = (REFUSED, FAILED, BROKEN, WORKING, UNKNOWN)


def share(part: int, whole: int) -> str:
    return f"{part}/{whole} {100 * part / whole:5.1f} %" if whole else "-"


class Score:
    def __init__(self, hacc: Path, work: Path, mutants: list[Mutant], jobs: int) -> None:
        self.mutants = mutants
        self.originals = {name: lint(hacc, work / name / ORIGINAL / "files") for name in sorted({each.cluster for each in mutants})}
        with ThreadPoolExecutor(jobs) as pool:
            found = pool.map(lambda mutant: new_findings(lint(hacc, mutant.files), self.originals[mutant.cluster]), mutants)
            self.findings = {mutant.name: findings for mutant, findings in zip(mutants, found)}

    def count(self, column: Column, program: str | None = None) -> tuple[int, int]:
        included = [mutant for mutant in self.mutants if column.includes(mutant) and program in (None, mutant.program)]
        return sum(column.counts(self.findings[mutant.name]) for mutant in included), len(included)

    def flagged(self) -> list[Mutant]:
        """Those outside the sample that passed judge 1 and have an error."""
        return [each for each in self.mutants if each.accepted and not each.sampled and has_error(self.findings[each.name])]

    def print_cases(self, unconfirmed: bool) -> None:
        for name, findings in self.originals.items():
            for finding in findings:
                if finding.level == "error":
                    print(f"FALSE ERROR in the unmutated {name}: {finding}\n")
        for mutant in self.mutants:
            findings = self.findings[mutant.name]
            if not findings and (not mutant.accepted or mutant.works is False):
                title = f"MISS (judge {2 if mutant.accepted else 1})"
            elif has_error(findings) and mutant.works:
                title = "FALSE ERROR"
            elif has_error(findings) and unconfirmed and UNKNOWN.includes(mutant):
                title = "UNCONFIRMED ERROR"
            else:
                continue
            print(f"{title} {mutant.program}, {mutant.kind}: {mutant.files}")
            print(textwrap.indent("\n".join(filter(None, [mutant.diff.rstrip(), mutant.message, *map(str, findings)])), "    ") + "\n")

    def print_table(self) -> None:
        print(f"{'mutated file':12}" + "".join(f"{column.title:>20}" for column in COLUMNS))
        for program in [*sorted({mutant.program for mutant in self.mutants}), None]:
            print(f"{program or 'all':12}" + "".join(f"{share(*self.count(column, program)):>20}" for column in COLUMNS))
        tested = sum(mutant.program not in UNTESTED for mutant in self.mutants)
        started = self.count(FAILED)[1] + self.count(WORKING)[1]
        print(f"{len(self.mutants)} mutants, {tested} in files with a configuration test, {started} started at random")
        if verdicts := [mutant.works for mutant in self.flagged() if mutant.works is not None]:
            print(f"started because of an error: {len(verdicts)}, of which {sum(verdicts)} work")

    def checks(self) -> dict[str, bool]:
        checks = {f"no error for the unmutated {name}": not has_error(findings) for name, findings in self.originals.items()}
        reported, broken = self.count(BROKEN)
        checks[f"{MIN_REPORTED_PERCENT} % of the broken mutants are reported"] = 100 * reported >= MIN_REPORTED_PERCENT * broken
        errors, working = self.count(WORKING)
        if working:
            name = f"at most {MAX_FALSE_ERROR_PERCENT} % of the working mutants have an error"
            checks[name] = 100 * errors <= MAX_FALSE_ERROR_PERCENT * working
        return checks
