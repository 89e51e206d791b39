"""Load and delays that must cause no failover."""
import os
import random
import subprocess
import time
from collections.abc import Callable
from contextlib import ExitStack, suppress
from functools import partial
from typing import Any

from ..process import require, wait_for
from .client import Client, wait
from .delay import delay
from .program import Program

ALLOWED_CLIENTS = 100
# Seconds: the usual delay of a packet, that of a stall, and the time between two stalls.
LATENCY, STALL, CALM = (0.01, 0.05), 1, 7


def withstand(program: Program[Any], seconds: int, load: Callable[[ExitStack], None], felt: float = 0) -> str:
    """The leader stays, no container restarts, and a session through the entry has no error. It has to pause for `felt` seconds."""
    cluster, leader = program.cluster, program.system.leader()

    def starts() -> list[str]:
        return [state["StartedAt"] for state in cluster.states(*cluster.hosts).values()]

    before, leaders = starts(), {leader}
    with Client(program, patience=60, pause=0.2) as client:
        wait([client], 5)
        with ExitStack() as cleanup:
            load(cleanup)
            end = time.monotonic() + seconds
            while time.monotonic() < end and not client.errors:
                time.sleep(5)
                # A full server can refuse the question.
                with suppress(Exception):
                    leaders.add(program.system.leader())
            average = os.getloadavg()[0]
        wait([client], 50)
        require(not client.errors, f"the session has failed at a load of {average:.0f}: {client.errors[:1]}")
    require(leaders | {wait_for("a leader", program.system.leader, 60)} == {leader}, f"{leader} has lost its role")
    require(starts() == before, "a container has restarted")
    require(client.downtime() >= felt, "the writes have not paused: nothing was tested")
    return f"{len(client.confirmed)} writes, at most {client.downtime():.1f} s apart, load {average:.0f}"


def saturated(program: Program[Any], seconds: int = 600) -> str:
    """Two busy loops for each processor."""

    def burn(cleanup: ExitStack) -> None:
        for _ in range(2 * len(os.sched_getaffinity(0))):
            cleanup.callback(subprocess.Popen(["bash", "-c", f"while ((SECONDS < {seconds + 60})); do :; done"]).terminate)

    return withstand(program, seconds, burn)


def slow_down(program: Program[Any], cleanup: ExitStack, stall: float = 0) -> None:
    """All packets of the servers' hosts are late, and one host after the other stalls for so many seconds."""
    cluster = program.cluster

    def lateness(turn: int) -> float:
        since = (time.monotonic() - CALM * turn) % (CALM * len(program.servers))
        return random.uniform(*LATENCY) + max(0, stall - since)

    for turn, node in enumerate(program.servers):
        cleanup.enter_context(delay(cluster.namespace(f"host-{cluster.hosts[node]}"), partial(lateness, turn)))


def delayed(program: Program[Any], seconds: int = 300) -> str:
    return withstand(program, seconds, partial(slow_down, program, stall=STALL), STALL / 2)


def crowded(program: Program[Any], seconds: int = 60) -> str:
    """Twice the allowed clients. Each writes or connects once a second."""
    # A driver of MongoDB needs a second connection to watch the server.
    nodes, count = (("",), 2 * ALLOWED_CLIENTS) if program.entry_port else ((program.system.leader(),), ALLOWED_CLIENTS)
    clients = [Client(program, nodes, patience=10, pause=1) for _ in range(count)]

    def connect(cleanup: ExitStack) -> None:
        for client in clients:
            cleanup.enter_context(client)

    result = withstand(program, seconds, connect)
    served, refused = sum(bool(of.confirmed) for of in clients), sum(bool(of.errors) for of in clients)
    require(served and refused, f"{served} clients were served and {refused} refused: the limit was not tested")
    return f"{result}; {served} clients served, {refused} refused"
