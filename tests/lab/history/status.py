"""Compares `hacc status` with the faults of a history, and with what the writer sees."""
import json
import time
from collections.abc import Callable
from typing import Any

from .process import require
from .system import Fault
from .writer import Writer

STATES = {"kill": "stopped", "stop": "stopped", "wipe": "stopped", "pause": "paused"}
# Seconds in which the programs have to notice a partition, or its end.
NOTICE = 120


class Status:
    def __init__(self, writer: Writer) -> None:
        self.writer, self.cluster = writer, writer.system.cluster
        self.reports = self.named = 0

    def ask(self) -> Any:
        """One report. If it says healthy, the writer has to agree."""
        text = self.cluster.operate("status", "--format", "json", codes=(0, 1))
        require(self.writer.system.login.password not in text, "hacc status shows a password")
        report = json.loads(text)
        self.reports += 1
        if report["healthy"]:
            # One attempt is under way, and the next can be on a connection from before the fault.
            require(self.writer.succeeds(attempts=3), f"hacc status says HEALTHY, but writes fail: {self.writer.last_error}")
        return report

    def expect(self, what: str, holds: Callable[[Any], object], seconds: int = 0) -> Any:
        """The first report for which something holds. Without `seconds`, that has to be the next one."""
        deadline = time.monotonic() + seconds
        while not holds(report := self.ask()):
            require(time.monotonic() < deadline, f"hacc status does not show {what}: {summary(report)}")
            time.sleep(2)
        self.cluster.log(f"status: {summary(report)}")
        return report

    def names(self, fault: Fault) -> None:
        def holds(report: Any) -> bool:
            # The members of the kind `replicas` are the healthy ones.
            named = {node for problem in report["problems"] if problem["kind"] != "replicas" for node in problem["members"]}
            states = {member["state"] for member in report["members"] if member["name"] in fault.nodes}
            return not report["healthy"] and named >= set(fault.nodes) and (not state or states == {state})

        state = STATES.get(fault.action)
        self.expect(f"the {fault.action} of {', '.join(fault.nodes)}", holds, 0 if state else NOTICE)
        self.named += 1

    def recovered(self) -> None:
        self.expect("the recovery", lambda report: report["healthy"] and report["equal"], NOTICE)


def summary(report: Any) -> str:
    return "; ".join(f"[{item['kind']}] {item['message']}" for item in report["problems"] + report["drift"]) or "healthy"
