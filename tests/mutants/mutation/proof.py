"""Compares the answers of `hacc prove` with the verdicts."""
import json
import shutil
import tempfile
import textwrap
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from .cluster import Cluster, load_clusters
from .process import CLEAN_ENV, Fatal, Json, run
from .score import share
from .store import ORIGINAL, Mutant, load

MAX_UNKNOWN_PERCENT = 15
# From the worst to the best. Without an entry, hacc says nothing, which counts as unknown.
ANSWERS = DEAD, NO, UNKNOWN, YES = "does not work", "no", "unknown", "yes"
RESULTS = SURVIVES, FAILS, UNSERVED, REFUSED = "survives", "fails", "never serves", "refused"
FALSE_YES, FALSE_DEAD, FALSE_NO = "false yes", 'false "does not work"', "false no"


def prove(hacc: Path, mutant: Mutant) -> list[Json]:
    with tempfile.TemporaryDirectory(prefix="hacc-mutants.") as scratch:
        files = shutil.copytree(mutant.files, Path(scratch, "files"))
        # The client runs on the host. For hacc, a port is an entry only if other machines reach it.
        for path in files.glob("*compose*.y*ml"):
            path.write_text(path.read_text().replace("- 127.0.0.1:", "- 0.0.0.0:"))
        result = run(hacc, "prove", "--format", "json", ".", cwd=files, env=CLEAN_ENV, timeout=120)
    if result.returncode not in (0, 1, 2):
        raise Fatal(f"hacc fails in {mutant.files} with exit code {result.returncode}: {result.stderr}")
    return json.loads(result.stdout)["entries"] if result.stdout else []


def used(entries: list[Json], cluster: Cluster, mutant: Mutant) -> list[Json]:
    """The entries of the client. Without Compose, all that depend on the mutated file."""
    if vip := cluster.client.get("address"):
        addresses = {vip, f"{vip}:{cluster.client['port']}"}
    elif cluster.machines:
        # On the machines, Consul and the balancers do not use each other.
        return [entry for entry in entries if ("consul" in entry["name"]) == (mutant.program == "consul")]
    else:
        addresses = {f"the Docker host:{port}" for port in mutant.ports or cluster.ports}
    return [entry for entry in entries if addresses.intersection(entry["addresses"])]


def answer(entry: Json, fault: str, victim: str) -> str:
    """The answer for one failure. Without a victim, the best one for any failure."""
    if entry["survives"] is None:
        return DEAD
    verdicts = [
        # Releases without `verdict` have only two answers.
        case.get("verdict", YES if case["away"] else NO) for case in entry["cases"]
        if not victim or (case["fault"] == fault and any(thing["name"] == victim for thing in case["things"]))
    ]
    if victim and not verdicts:
        # hacc holds that the entry does not depend on the victim.
        return answer(entry, fault, "")
    return max(verdicts, key=ANSWERS.index, default=UNKNOWN)


def result_of(mutant: Mutant) -> str:
    if not mutant.accepted:
        return REFUSED
    if mutant.survives is None:
        raise Fatal(f"{mutant.folder} does not record its failover: remove it, and run `judge`")
    return SURVIVES if mutant.survives else FAILS if mutant.victim else UNSERVED


def mistake(result: str, said: str) -> str | None:
    if said == YES and result != SURVIVES:
        return FALSE_YES
    if said == DEAD and result in (SURVIVES, FAILS):
        return FALSE_DEAD
    return FALSE_NO if (result, said) == (SURVIVES, NO) else None


class Comparison:
    def __init__(self, hacc: Path, mutants: list[Mutant], jobs: int) -> None:
        self.hacc, self.clusters = hacc, load_clusters()
        self.originals = {mutant.cluster: load(mutant.folder.with_name(ORIGINAL)) for mutant in mutants}
        judged = [mutant for mutant in mutants if not mutant.accepted or (mutant.sampled and mutant.works is not None)]
        with ThreadPoolExecutor(jobs) as pool:
            self.rows = list(zip(judged, map(result_of, judged), pool.map(self.ask, judged)))
        self.mistakes = Counter(mistake(result, said) for _, result, said in self.rows)
        self.started = [said for _, result, said in self.rows if result != REFUSED]

    def ask(self, mutant: Mutant) -> str:
        cluster = self.clusters[mutant.cluster]
        entries = used(prove(self.hacc, mutant), cluster, mutant)
        fault = "exits" if "process" in cluster.client else "stops"
        failures = [("host-lost", name) for name in cluster.machines] or [(fault, mutant.victim)]
        answers = [min((answer(entry, *failure) for failure in failures), key=ANSWERS.index) for entry in entries]
        return max(answers, key=ANSWERS.index, default=UNKNOWN)

    def print_cases(self) -> None:
        for mutant, result, said in self.rows:
            if title := mistake(result, said) or (said == UNKNOWN and result != REFUSED and UNKNOWN):
                print(f"{title.upper()} ({result}, victim: {mutant.victim or 'none'}): {mutant.files}")
                print(textwrap.indent(mutant.diff + mutant.message, "    ") + "\n")

    def print_table(self) -> None:
        counts = Counter((result, said) for _, result, said in self.rows)
        print(f"{'prove says':12}" + "".join(f"{said:>15}" for said in reversed(ANSWERS)))
        for result in RESULTS:
            print(f"{result:12}" + "".join(f"{counts[result, said]:15}" for said in reversed(ANSWERS)))
        print(", ".join(f"{name}: {self.mistakes[name]}" for name in (FALSE_YES, FALSE_DEAD, FALSE_NO)))
        print(f"unknown among the started mutants: {share(self.started.count(UNKNOWN), len(self.started))}")

    def checks(self) -> dict[str, bool]:
        # Without these, a hacc that never says yes would pass.
        checks = {f"a yes for the unmutated {name}": self.ask(original) == YES for name, original in self.originals.items()}
        checks[f"no {FALSE_YES}"] = not self.mistakes[FALSE_YES]
        if self.started:
            checks[f"no {FALSE_DEAD}"] = not self.mistakes[FALSE_DEAD]
            name = f"at most {MAX_UNKNOWN_PERCENT} % of the started mutants are unknown"
            checks[name] = 100 * self.started.count(UNKNOWN) <= MAX_UNKNOWN_PERCENT * len(self.started)
        return checks
