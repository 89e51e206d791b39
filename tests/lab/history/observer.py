"""What the client sees while faults last, for the comparison with `hacc prove`."""
import os
import time
from typing import Any

from .compare import MOST_FAILURES, failures
from .system import Fault, System
from .writer import Writer

# Seconds after a fault. Earlier writes prove nothing: a primary can continue until its lease ends.
LEASE = 25
# Seconds after which a cluster counts as down.
BOUND = 90


class Observer:
    def __init__(self, system: System, writer: Writer) -> None:
        self.system, self.cluster, self.writer = system, system.cluster, writer
        self.observations: list[dict[str, Any]] = []
        self.round: list[Fault] = []  # since the cluster was last healthy
        self.last: dict[str, Any] = {}  # observation of this round
        self.lost = 0  # before this round

    @property
    def faults(self) -> list[tuple[str, str]]:
        return [(fault.action, node) for fault in self.round if fault.action != "heal" for node in fault.nodes]

    @property
    def hosts(self) -> dict[str, str]:
        """Of each node, if there are several."""
        return self.cluster.hosts if self.cluster.machines else {}

    def hold(self) -> None:
        """Waits after a fault until it is clear whether the cluster serves."""
        # A member that is returning is neither up nor down, and no fault ends an outage.
        if any(fault.action == "heal" for fault in self.round) or self.last.get("downtime", 0) is None:
            return
        if len(failures(self.faults, self.hosts)) > MOST_FAILURES:
            return
        time.sleep(LEASE)
        served = self.writer.advances(BOUND - LEASE, 20)
        downtime = round(self.writer.downtime(self.round[-1].began), 1) if served else None
        self.cluster.log(f"downtime: {downtime} s" if served else f"down after {BOUND} s: {self.writer.last_error}")
        self.last = {"faults": self.faults, "downtime": downtime, "lost": None, "load": round(os.getloadavg()[0])}
        self.observations.append(self.last)

    def recovered(self, lost: int) -> None:
        """Ends a round. Its lost writes belong to an observation only if no other fault followed."""
        if self.last.get("faults") == self.faults:
            self.last["lost"] = lost - self.lost
        self.round, self.last, self.lost = [], {}, lost

    def record(self, title: str) -> dict[str, Any]:
        cluster = {"topology": self.system.topology(), "entry": self.system.entry, "hosts": self.hosts}
        return {"title": title, "date": time.strftime("%F"), "observations": self.observations, **cluster}
