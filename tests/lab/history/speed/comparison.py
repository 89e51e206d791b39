"""The measurements of hacc's cluster and the reference."""
import json
import random
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from statistics import median
from typing import Any, TypeVar

from .. import network
from ..compare import names
from ..history import History
from ..process import require, run, wait_for
from .client import Client, wait
from .program import Program

T = TypeVar("T")
Side = Program[Any]
# Seconds until HAProxy has marked a returned member as up, and RabbitMQ's statistics name the new leader.
SETTLING = 5


def on(side: Side, work: Callable[[Side], T]) -> T:
    with network.inside(side.cluster.namespace("client")):
        return work(side)


def recover(side: Side) -> None:
    wait_for(f"{side.cluster.name} is complete", lambda: side.is_complete() and side.cluster.is_healthy())


def ticks() -> tuple[int, int]:
    """Of all processors since the boot: the idle ones, and all."""
    counts = [int(word) for word in Path("/proc/stat").read_text().split()[1:9]]
    return counts[3] + counts[4], sum(counts)


def spread(values: list[float], digits: int = 2) -> str:
    return f"{median(values):.{digits}f} ({min(values):.{digits}f} to {max(values):.{digits}f})"


class Comparison:
    """Each public method measures, and returns a line of results."""

    def __init__(self, ours: Side, theirs: Side, runs: int, is_slow: bool) -> None:
        """`is_slow`: the network adds to the typical times of `hacc prove`."""
        self.ours, self.theirs, self.runs, self.is_slow = ours, theirs, range(runs), is_slow
        self.rng = random.Random(1)

    def _both(self, work: Callable[[Side], T]) -> list[T]:
        """At the same time, so both have the same machine."""
        with ThreadPoolExecutor(2) as pool:
            return list(pool.map(partial(on, work=work), (self.ours, self.theirs)))

    def _downtimes(self, disturb: Callable[[Side, str], None], undo: Callable[[Side, str], None], direct: bool = False) -> tuple[Any, Any, str]:
        """Those of both sides, and a text with them. With `direct`, the reference's client goes round its HAProxy."""
        rounds, busy, leaders, clients = [], [], {}, {}

        def observe(side: Side) -> None:
            leader = leaders[side] = wait_for("a leader", side.system.leader, 60)
            nodes = sorted(side.servers, key=lambda node: node != leader) if direct and side is self.theirs and side.entry_port else [""]
            with ExitStack() as cleanup:
                clients[side] = [cleanup.enter_context(Client(side, tuple(nodes))) for _ in range(side.writers)]
                wait(clients[side], 5)
                disturb(side, leader)
                # A second pause can follow the first, as when HAProxy closes the sessions of a server.
                wait(clients[side], 80 if direct else 30)

        for _ in self.runs:
            # Otherwise each fault would come at the same point of the timers.
            time.sleep(SETTLING + self.rng.uniform(0, self.ours.cycle))
            before = ticks()
            try:
                self._both(observe)
                idle, total = (later - earlier for earlier, later in zip(before, ticks()))
            finally:
                self._both(lambda side: undo(side, leaders[side]))
                self._both(recover)
            busy.append(1 - idle / total)
            rounds.append(self._both(lambda side: max(client.downtime() for client in clients[side])))
            errors = clients[self.ours][0].errors
            self.ours.cluster.log(f"{rounds[-1][0]:.2f} s beside {rounds[-1][1]:.2f} s; {errors[:1] + errors[1:][-1:]}")
        ours, theirs = map(list, zip(*rounds))
        return ours, theirs, f"{spread(ours)} s beside {spread(theirs)} s, processors {median(busy):.0%} busy"

    def _failover(self, inject: Callable[[History, str], None], fault: str, thing: str) -> str:
        ours, theirs, text = self._downtimes(
            lambda side, leader: inject(History(side.system, 1), leader), lambda side, leader: History(side.system, 1).heal(leader)
        )
        cluster = self.ours.cluster
        entries = json.loads(run(cluster.hacc, "prove", "--format=json", "--failures=1", cwd=cluster.folder, codes=None))["entries"]
        [entry] = [of for of in entries if of["name"] == self.ours.entry]
        [away] = [case["away"] for case in entry["cases"] if case["fault"] == fault and thing in names(case)]
        typical, worst = away["usual"] / 1000, away["most"] / 1000
        text += f"; ratio {median(ours) / median(theirs):.2f}; hacc prove: {typical:.1f} s, at most {worst:.1f} s"
        require(max(ours) <= worst and (self.is_slow or abs(median(ours) - typical) <= max(1, typical / 3)), f"not as predicted: {text}")
        return text

    def kill(self) -> str:
        return self._failover(History.kill, "stops", self.ours.servers[-1])

    def silent(self) -> str:
        return self._failover(History.disconnect, "host-disconnected", "c")

    def restart(self) -> str:
        """Of all servers, beside one switchover."""

        def disturb(side: Side, leader: str) -> None:
            if side is self.ours:
                side.cluster.operate("restart", leader[:-1], "--yes")
            else:
                side.switch_over(leader)

        _, theirs, text = self._downtimes(disturb, lambda side, leader: side.rejoin(leader) if side is self.theirs else None, direct=True)
        return f"{text}; with one health check {median(theirs) + self.ours.check_interval:.2f} s"

    def throughput(self) -> str:
        """In turns, after a round that warms the caches."""
        ways = [(self.ours, ""), (self.theirs, "")]
        if self.ours.entry_port:
            ways.append((self.ours, on(self.ours, lambda side: str(side.system.leader()))))
        rates: dict[tuple[Side, str], list[float]] = {way: [] for way in ways}
        for _ in range(len(self.runs) + 1):
            for side, node in self.rng.sample(ways, len(ways)):
                rates[side, node].append(on(side, lambda of: of.throughput(node)))
        ours, *others = (values[1:] for values in rates.values())
        ratios = (f"; {name} {spread(values, 0)}, ratio {median(ours) / median(values):.2f}" for name, values in zip(("reference", "direct"), others))
        return f"{spread(ours, 0)} per second{''.join(ratios)}"
