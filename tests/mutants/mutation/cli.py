"""The commands. Each returns its checks, which the last line counts."""
import argparse
import itertools
import os
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

from . import failover, store
from .cluster import Cluster, load_clusters
from .configtest import ConfigTest
from .process import Broken, Fatal
from .proof import Comparison
from .score import Score
from .slips import Slip, slips
from .store import Mutant

Checks = dict[str, bool]


def chosen_clusters(options: argparse.Namespace) -> dict[str, Cluster]:
    return {name: cluster for name, cluster in load_clusters().items() if not options.cluster or name in options.cluster}


def test_configurations(cluster: Cluster, options: argparse.Namespace) -> list[Mutant]:
    test = ConfigTest(cluster)
    folder = options.work / cluster.name
    original = store.create(folder / store.ORIGINAL, cluster, None)
    test.judge(original)
    if not original.accepted:
        raise Fatal(f"{cluster.name} is refused unmutated: {original.message}")
    original.save()

    def judged(number: int, slip: Slip) -> Mutant:
        mutant = store.create(folder / f"{number:04}", cluster, slip)
        if mutant.accepted is None:
            test.judge(mutant)
            mutant.save()
        return mutant

    with ThreadPoolExecutor(options.jobs) as pool:
        mutants = list(pool.map(judged, itertools.count(1), itertools.islice(slips(cluster, options.seed), options.per_cluster)))
    print(f"{cluster.name}: {len(mutants)} mutants, {sum(not mutant.accepted for mutant in mutants)} refused", flush=True)
    return mutants


def judge(options: argparse.Namespace) -> Checks:
    if os.geteuid():
        raise Fatal("the judges need root")
    clusters = chosen_clusters(options)
    if options.max_starts is not None:
        clusters |= {name: replace(each, max_starts=options.max_starts) for name, each in clusters.items() if each.max_starts}
    mutants = [mutant for cluster in clusters.values() for mutant in test_configurations(cluster, options)]
    sample = failover.sample(mutants, clusters, options.seed, options.started)
    for mutant in sample:
        mutant.sampled = True
        if mutant.works is not None:
            mutant.save()
    failover.judge(sample, clusters, options.jobs)
    return {f"{name} passes unmutated": True for name in clusters}


def stored_mutants(options: argparse.Namespace) -> list[Mutant]:
    if not options.hacc.is_file():
        raise Fatal(f"{options.hacc} is missing")
    mutants = [
        mutant for mutant in store.load_mutants(options.work)
        if (not options.program or mutant.program in options.program) and (not options.cluster or mutant.cluster in options.cluster)
    ]
    if not mutants:
        raise Fatal(f"no such verdicts in {options.work}: run `judge` first")
    return mutants


def score(options: argparse.Namespace) -> Checks:
    result = Score(options.hacc, options.work, stored_mutants(options), options.jobs)
    if options.started_flagged:
        clusters = load_clusters()
        failover.judge(failover.sample(result.flagged(), clusters, options.seed, options.started_flagged), clusters, options.jobs)
    if not options.quiet:
        result.print_cases(options.unconfirmed)
    result.print_table()
    return result.checks()


def prove(options: argparse.Namespace) -> Checks:
    result = Comparison(options.hacc, stored_mutants(options), options.jobs)
    if not options.quiet:
        result.print_cases()
    result.print_table()
    return result.checks()


def short(options: argparse.Namespace) -> Checks:
    with tempfile.TemporaryDirectory(prefix="hacc-mutants.") as scratch:
        options.work = options.work or Path(scratch)
        return judge(options) | score(options) | prove(options)


def absolute(text: str) -> Path:
    return Path(text).resolve()


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description="Measures `hacc lint` and `hacc prove` on mutants that the real programs judge.")
    commands = parser.add_subparsers(required=True)
    judging = commands.add_parser("judge", help="make mutants and store their verdicts; continues an interrupted run")
    scoring = commands.add_parser("score", help="compare `hacc lint` with stored verdicts")
    proving = commands.add_parser("prove", help="compare `hacc prove` with stored verdicts")
    brief = commands.add_parser("short", help="all three for a few mutants, with configuration tests only")
    judging.set_defaults(command=judge)
    scoring.set_defaults(command=score)
    proving.set_defaults(command=prove)
    brief.set_defaults(command=short, started=0, started_flagged=0, max_starts=None)
    for command in (judging, scoring, proving, brief):
        command.add_argument("--seed", type=int, default=1)
        command.add_argument("--work", type=absolute, help="the folder of mutants and verdicts (/var/tmp/hacc-mutants/SEED)")
        command.add_argument("--cluster", action="append", choices=load_clusters(), help="only this cluster; repeatable")
        command.add_argument("--jobs", type=int, default=2, help="tests or clusters at the same time (%(default)s)")
    for command, count in ((judging, 160), (brief, 25)):
        command.add_argument("--per-cluster", type=int, default=count, metavar="N", help="mutants of each cluster (%(default)s)")
    for command in (scoring, proving, brief):
        command.add_argument("--hacc", type=absolute, required=True)
        command.add_argument("--program", action="append", help="only mutants of this program's files; repeatable")
        command.add_argument("--quiet", action="store_true", help="print only the figures")
    for command in (scoring, brief):
        command.add_argument("--unconfirmed", action="store_true", help="also list errors for mutants that were not started")
    judging.add_argument("--started", type=int, default=70, metavar="N", help="mutants to start (%(default)s)")
    judging.add_argument("--max-starts", type=int, metavar="N", help="replaces `max_starts` of the clusters that are slow to start")
    scoring.add_argument("--started-flagged", type=int, default=0, metavar="N", help="start N mutants with unconfirmed errors")
    options = parser.parse_args()
    if options.command is not short:
        options.work = options.work or Path(f"/var/tmp/hacc-mutants/{options.seed}")
    return options


def main() -> int:
    options = parse()
    os.umask(0o022)
    try:
        checks = options.command(options)
    except (Fatal, Broken) as reason:
        checks = {str(reason): False}
    failed = [name for name, passed in checks.items() if not passed]
    for name in failed:
        print(f"FAILED: {name}")
    print(f"{len(checks) - len(failed)} passed, {len(failed)} failed")
    return 1 if failed else 0
