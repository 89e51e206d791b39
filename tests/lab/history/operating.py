"""An operator who has only `hacc apply` and `hacc rollback`, and follows their messages."""
import re
import shutil
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

from . import containers
from .history import History
from .machines import Machine
from .plan import ROLES, Operation
from .process import require, run, wait_for
from .status import Status
from .system import Login

CHECKOUT = ("topo.kdl", "topo.secrets", "topo.lock")
# `--timeout`: for a run that has to succeed, and for one that has to fail.
PATIENCE, IMPATIENCE = 300, 75
# Seconds until a partition or a pause ends, and for which a returned machine runs.
FAULT_SECONDS = 20


class Operator:
    def __init__(self, history: History) -> None:
        self.history, self.system, self.cluster, self.log = history, history.system, history.cluster, history.log
        self.memory = 1024  # MiB of each server
        self.logins: list[Login] = []  # all that the topology has had during this operation
        self.runs = self.repetitions = self.consents = 0
        self.primary = ""  # at the beginning of the operation
        self.member: tuple[str, ...] = ()  # that of the operation's role
        self.faulty: tuple[str, ...] = ()  # what hacc has to bring back

    def play(self, operations: list[Operation]) -> None:
        for operation in operations:
            self.perform(operation)
        self.system.verify()

    def perform(self, operation: Operation) -> None:
        self.log(f"OPERATION {operation}")
        history, began = self.history, time.monotonic()
        members, self.logins = history.ranked(), self.system.logins()
        self.primary, self.member = members[0][0], members[ROLES.index(operation.role)]
        getattr(self, operation.action)(operation)
        self.check()
        self.log(f"done in {time.monotonic() - began:.0f} s, downtime {history.writer.downtime(began):.1f} s")

    def check(self) -> None:
        history, cluster = self.history, self.cluster
        cluster.read_nodes()
        Status(history.writer).expect("a healthy cluster", lambda report: report["healthy"] and report["equal"], 45)
        if self.faulty:
            with history.recorded("heal", self.faulty):
                self.faulty = ()
        history.revoked += [login for login in dict.fromkeys(self.logins) if login not in self.system.logins() + history.revoked]
        history.write()
        history.check_writes()
        history.check_logins()
        wanted = re.findall(r'memory="(\d+)([MG])iB"', (cluster.folder / "topo.kdl").read_text())[0]
        for server, *_ in self.system.members:
            found = containers.inspect(cluster.container(server))["HostConfig"]["Memory"]
            require(found == int(wanted[0]) << {"M": 20, "G": 30}[wanted[1]], f"{server} has {found} bytes of memory, not {wanted}")
        again = cluster.operate("apply", "--dry-run")
        require("nothing to do" in again, f"hacc apply has left something to do: {again}")

    def start(self, *words: str, patience: int = PATIENCE, checkout: Path | None = None) -> tuple["subprocess.Popen[str]", Path]:
        self.runs += 1
        path, words = self.cluster.folder / f"run-{self.runs}.log", (*words, "--yes", f"--timeout={patience}")
        self.log(f"  hacc {' '.join(words)} >{path.name}")
        with path.open("w") as output:
            process = self.cluster.spawn(*words, output=output, checkout=checkout)
        self.cluster.cleanup.callback(process.kill)
        return process, path

    def outcome(self, process: "subprocess.Popen[str]", path: Path) -> str:
        """The error of a run, in one line; empty if it succeeds."""
        code, output = process.wait(3000), path.read_text()
        require(not any(login.password in output for login in self.logins), f"{path.name} shows a password")
        require(code in (0, 1, 2, -9), f"hacc ends with {code}: {output[-2000:]}")
        if not code:
            return ""
        error = "killed" if code < 0 else " ".join(output[max(output.rfind("\nerror"), 0):].split())
        self.log(f"    {error[:400]}")
        return error or f"exit code {code}"

    def converge(self, *words: str, repetitions: int = 0) -> None:
        """Runs a command until it succeeds. Only a question of hacc, or an earlier disturbance, justifies another run."""
        while error := self.outcome(*self.start(*words)):
            flags = [flag.replace(" ", "=") for flag in re.findall(r"--irreversible|--old-logins|--revert \d+", error)]
            if flags and flags[0] not in words:
                words += (flags[0],)
                self.consents += 1
            elif decision := self.system.decide(error):
                self.log(f"operator: {decision}")
                self.history.interventions += 1
            else:
                require(repetitions, f"hacc {words[0]} fails: {error[-3000:]}")
                repetitions -= 1
                self.repetitions += 1

    def disturbed(self, operation: Operation) -> bool:
        """Applies the edited topology, and disturbs the run; returns whether it has succeeded anyway."""
        commands = self.cluster.folder / "commands.log"
        planned = sum(len(step["commands"]) for step in self.cluster.diff()["steps"])
        goal = 1 + int(operation.moment * planned)
        commands.write_text("")
        process, path = self.start("apply")
        while len(commands.read_text().splitlines()) < goal:
            require(process.poll() is None, f"hacc has ended before its command {goal} of {planned}: {path.read_text()[-3000:]}")
            time.sleep(0.05)
        self.log(f"  {operation.disturbance} at command {goal} of {planned}")
        if operation.disturbance == "kill-hacc":
            process.kill()
        elif operation.disturbance == "second-operator":
            self.require_refusal("locked|behind|later change")
        elif operation.disturbance == "moving-primary":
            self.strike("stop", (self.primary,))
            self.history.writer.advances(60)
            run("docker", "start", self.cluster.container(self.primary), codes=None)
        elif operation.disturbance == "partition":
            with self.history.recorded("partition", self.member):
                self.history.cut([{self.cluster.addresses[self.member[0]]}])
            time.sleep(FAULT_SECONDS)
            with self.history.recorded("heal", self.member):
                self.history.cut([])
        elif operation.disturbance == "pause":
            self.suspend(self.member)
        else:
            self.strike(operation.disturbance, self.member)
        return not self.outcome(process, path)

    def strike(self, command: str, nodes: tuple[str, ...]) -> None:
        """Docker refuses the command while hacc replaces the container."""
        with self.history.recorded(command, nodes):
            for node in nodes:
                wait_for(f"{command} of {node}", lambda: self.cluster.docker(command, node), 120)
        self.faulty = nodes

    def suspend(self, nodes: tuple[str, ...]) -> None:
        """With signals: after a `docker pause` that meets a `docker exec`, even `docker unpause` can hang."""
        stopped: list[str] = []
        try:
            with self.history.recorded("pause", nodes):
                for name in map(self.cluster.container, nodes):
                    stopped += wait_for(f"{name} runs", lambda: run("docker", "top", name, "-o", "pid").split()[1:], 120)
                    run("sh", "-c", 'kill -STOP "$@"', "sh", *stopped, codes=None)
            time.sleep(FAULT_SECONDS)
        finally:
            run("sh", "-c", 'kill -CONT "$@"', "sh", *stopped, codes=None)
        self.faulty = nodes

    def apply_disturbed(self, operation: Operation) -> None:
        has_succeeded = self.disturbed(operation)
        # A fault can hit a member that the run has finished with.
        if not has_succeeded or self.faulty:
            self.converge("apply", repetitions=1)

    def require_refusal(self, because: str) -> None:
        """Of a checkout that has the files from before the operation."""
        error = self.outcome(*self.start("apply", checkout=self.cluster.folder / "second"))
        require(re.search(because, error), f"the second operator is not refused with `{because}`: {error or 'it succeeds'}")

    def save(self) -> Callable[[], None]:
        """Copies the checkout for a second operator. The result brings the topology and its secrets back."""
        folder = self.cluster.folder
        (copy := folder / "second").mkdir(exist_ok=True)
        for name in CHECKOUT:
            shutil.copy(folder / name, copy)
        if (folder / "pieces").exists():
            shutil.copytree(folder / "pieces", copy / "pieces", dirs_exist_ok=True)

        def revert() -> None:
            for name in CHECKOUT[:2]:
                # The writer reads the secrets meanwhile.
                Path(shutil.copy(copy / name, folder / "reverted")).replace(folder / name)

        return revert

    def edit_setting(self) -> None:
        self.memory += 16
        self.cluster.edit(r'memory="\w+"', f'memory="{self.memory}MiB"', count=1)

    def rotate(self) -> None:
        self.system.rotate(self.history.new_password())
        self.logins += self.system.logins()

    def roll_back(self, revert: Callable[[], None]) -> None:
        self.converge("rollback")
        revert()

    def setting(self, operation: Operation) -> None:
        revert = self.save()
        self.edit_setting()
        self.apply_disturbed(operation)
        if operation.disturbance == "second-operator":
            self.require_refusal("--revert")
        if operation.variant == "rollback":
            self.roll_back(revert)
            # It writes `out/`, from which `hacc diff` starts.
            require("nothing to do" in self.cluster.operate("apply", "--yes"), "the rollback has not reached the earlier topology")

    def mistake(self, operation: Operation) -> None:
        """A member does not start with a bad image or setting. The others serve, and the way back leaves them running."""
        cluster, revert = self.cluster, self.save()
        before = cluster.states(*self.history.nodes)
        mistakes = self.system.mistakes()
        cluster.edit(*mistakes[(operation.variant == "corrected") % len(mistakes)])
        error = self.outcome(*self.start("apply", "--irreversible", patience=IMPATIENCE))
        # Not by their health: the donor for a server of Galera that keeps crashing is unhealthy too.
        changed = [node for node, state in cluster.states(*before).items() if state["StartedAt"] != before[node]["StartedAt"]]
        require(error and len(changed) == 1, f"the mistake has reached {changed}: {error}")
        self.history.write()
        if operation.variant == "rollback":
            self.roll_back(revert)
            for node, state in cluster.states(*self.history.nodes).items():
                require(node in changed or state["StartedAt"] == before[node]["StartedAt"], f"the rollback has restarted {node}")
        else:
            revert()
            self.edit_setting()
            self.converge("apply")

    def rotation(self, operation: Operation) -> None:
        """With a variant, the operator gives the new passwords up half way."""
        revert = self.save()
        self.rotate()
        if not operation.variant:
            return self.apply_disturbed(operation)
        require(not self.disturbed(operation), "the rotation was complete")
        if operation.variant == "rollback":
            return self.roll_back(revert)
        self.rotate()
        self.converge("apply")

    def removal(self, operation: Operation) -> None:
        """The containers of a member are gone before a change of a setting, or all before a rotation. The volumes stay."""
        self.faulty = self.member if operation.variant == "member" else tuple(self.history.nodes)
        self.cluster.save_logs(*self.faulty)
        with self.history.recorded("kill", self.faulty):
            run("docker", "rm", "-f", *map(self.cluster.container, self.faulty))
        (self.edit_setting if operation.variant == "member" else self.rotate)()
        self.converge("apply")

    def reinstallation(self, operation: Operation) -> None:
        self.faulty = self.member
        if operation.variant == "full-stop":
            self.faulty = tuple(self.history.nodes)
            self.history.kill_all()
        with self.history.recorded("wipe", self.member):
            Machine(self.cluster, self.cluster.hosts[self.member[0]]).reinstall()
        self.converge("apply")
        self.history.check_members()

    def replacement(self, _: Operation) -> None:
        """A machine dies, an empty one with another name and address takes its nodes, and the first returns."""
        cluster, self.faulty = self.cluster, self.member
        old, number = Machine(cluster, cluster.hosts[self.member[0]]), 11 + len(cluster.machines)
        with self.history.recorded("wipe", self.member):
            old.die()
        host, address = f"spare{number}", f"{cluster.prefix}{number}"
        cluster.add_machine(host, address)
        cluster.edit(f'"{old.host}"', f'"{host}"')
        cluster.edit(f'"{cluster.machines[old.host]}"', f'"{address}"')
        for node in old.nodes:
            cluster.hosts[node], cluster.addresses[node] = host, address
        self.converge("apply", f"--lost={old.host}")
        self.check()
        self.history.check_members()

        self.log(f"  {old.host} returns")
        names = old.boot()
        time.sleep(FAULT_SECONDS)
        Status(self.history.writer).expect("the old machine", lambda report: f"lost host {old.host} answers" in str(report))
        self.converge("apply")
        require(not run("docker", "ps", "-aq", *(f"--filter=name=^{name}$" for name in names)), f"{old.host} keeps its members")
        old.ip("address", "flush", "to", f"{cluster.vip}/32")
        self.history.check_members()
