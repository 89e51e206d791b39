"""Judge 2: starts mutants, each with a client and one failover."""
import shutil
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from random import Random

from . import compose, daemon, images, store
from .clients import CLIENTS
from .cluster import Cluster
from .deployment import Deployment
from .process import Broken, Fatal
from .store import Mutant


def sample(mutants: list[Mutant], clusters: dict[str, Cluster], seed: int, count: int) -> list[Mutant]:
    """A random choice of those that passed judge 1 and can be started. A larger count extends a smaller one."""
    chosen = []
    taken: Counter[str] = Counter()
    for mutant in sorted(mutants, key=lambda mutant: Random(f"{seed} {mutant.name}").random()):
        cluster = clusters[mutant.cluster]
        if mutant.accepted and cluster.client and taken[cluster.name] != cluster.max_starts:
            taken[cluster.name] += 1
            chosen.append(mutant)
    return chosen[:count]


def start(mutant: Mutant, cluster: Cluster) -> None:
    begin = time.monotonic()
    settings = dict(cluster.client)
    deployment = Deployment(cluster.name)
    # On a copy: Docker creates missing mount sources, which hacc must not see.
    with tempfile.TemporaryDirectory(dir=daemon.HOME) as scratch:
        try:
            deployment.up(shutil.copytree(mutant.files, Path(scratch, "files").resolve()))
            CLIENTS[settings.pop("kind")](deployment, **settings)
            mutant.survives, mutant.message = True, deployment.flaw
        except Broken as reason:
            mutant.survives, mutant.message = False, f"{deployment.flaw}\n{reason}".strip()
        finally:
            deployment.down()
    mutant.works = not mutant.message
    if deployment.victim:
        mutant.ports, mutant.victim = deployment.ports, deployment.victim.name
    print(f"started {mutant.name}: {'works' if mutant.works else 'broken'} ({time.monotonic() - begin:.0f} s)", flush=True)


def start_cluster(cluster: Cluster, mutants: list[Mutant]) -> list[Mutant]:
    """Starts the original, then the mutants. Returns those that have to be started again, alone."""
    original = store.load(mutants[0].folder.with_name(store.ORIGINAL))
    if not original.works:
        start(original, cluster)
        original.save()
        if not original.works:
            raise Fatal(f"{cluster.name} does not work unmutated: {original.message}")
    again = []
    for mutant in mutants:
        start(mutant, cluster)
        # A mutated subnet or port can be that of another cluster which runs now.
        if any(words in mutant.message for words in ("overlap", "already allocated", "already in use")):
            again.append(mutant)
        else:
            mutant.save()
    return again


def judge(mutants: list[Mutant], clusters: dict[str, Cluster], jobs: int) -> None:
    """Mutants of one cluster share addresses and ports, so only different clusters run at the same time."""
    waiting: dict[str, list[Mutant]] = {}
    for mutant in mutants:
        if mutant.works is None:
            waiting.setdefault(mutant.cluster, []).append(mutant)
    if not waiting:
        return
    services = [service for name in waiting for service in compose.resolve(clusters[name].files, name)["services"].values()]
    with daemon.isolated(set(filter(None, map(images.image_of, services)))):
        with ThreadPoolExecutor(jobs) as pool:
            lanes = [pool.submit(start_cluster, clusters[name], group) for name, group in waiting.items()]
        for lane in lanes:
            for mutant in lane.result():
                start(mutant, clusters[mutant.cluster])
                mutant.save()
