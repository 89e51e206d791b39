"""The steps for one program, on one cluster."""
import os
import re
import shlex
import shutil
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from ..history import History
from ..process import Failure, require, run, wait_for
from ..writer import Writer
from .programs import READER, Database, Patroni, Program
from .runbook import Runbook

# KiB by which the peak memory of hacc may differ between little data and much.
NOISE = 16 * 1024


class Trial:
    def __init__(self, program: Program, megabytes: int) -> None:
        self.program, self.cluster, self.megabytes = program, program.cluster, megabytes
        self.history = History(program, 1)
        self.memory: dict[str, int] = {}  # of the first run of each command, in KiB

    def steps(self, short: bool = False) -> list[Callable[[], None]]:
        steps = [self.start, self.back_up, self.destroy, self.restore]
        if short:
            return steps
        if isinstance(self.program, Database):
            runbook = Runbook(self.program, self.history).steps()
            # tests/lab/archive does that for PostgreSQL.
            renamed = [] if isinstance(self.program, Patroni) else [self.other_name]
            return [*steps, self.much_data, self.killed_restore, self.overwrite, *renamed, *runbook]
        return [*steps, self.killed_restore, self.overwrite]

    def hacc(self, *words: str, code: int = 0) -> str:
        """Runs hacc, and watches its memory and the arguments of the processes in the members."""
        secrets = re.findall(rb'^secret "[^"]*" "(.*)"', (self.cluster.folder / "topo.secrets").read_bytes(), re.M)
        states = self.cluster.states(*self.cluster.having("running", *self.history.nodes))
        folders = [Path(f"/proc/{state['Pid']}/root/proc") for state in states.values()]
        peak, began = 0, time.monotonic()
        with self.cluster.spawn(*words) as process:
            while process.poll() is None:
                with suppress(OSError, IndexError):
                    peak = int(re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{process.pid}/status").read_text())[0])
                arguments = b""
                for path in (folder / name / "cmdline" for folder in folders for name in os.listdir(folder) if name.isdigit()):
                    with suppress(OSError):
                        arguments += path.read_bytes()
                require(not any(secret in arguments for secret in secrets), "a process has a secret in its arguments")
                time.sleep(0.1)
            output = process.communicate()[0]
        require(process.returncode == code, f"hacc {' '.join(words)}: exit code {process.returncode}\n{output}")
        require(not any(secret.decode() in output for secret in secrets), "hacc prints a secret")
        if code == 0:
            size = sum(file.stat().st_size for file in (self.cluster.folder / words[1]).iterdir())
            self.cluster.log(f"  {words[0]} of {size / 2**20:.1f} MiB: {time.monotonic() - began:.0f} s, {peak / 1024:.0f} MiB of memory")
            require(peak < self.memory.setdefault(words[0], peak) + NOISE, "the memory of hacc grows with the data")
        return output

    def start(self) -> None:
        self.history.begin(None)
        self.cluster.allow_ssh()
        self.cluster.apply()
        self.program.furnish()

    def back_up(self) -> None:
        writer, began = self.history.writer, time.monotonic()
        self.sample, self.saved, writer.last_error = self.program.sample(), list(writer.confirmed), ""
        self.hacc("backup", "first")
        require(not writer.last_error, f"a write has failed during the backup: {writer.last_error}")
        require(len(writer.confirmed) > len(self.saved), "no write was confirmed during the backup")
        self.cluster.log(f"  {len(self.saved)} writes before it; longest time between two: {writer.downtime(began):.1f} s")
        run("sha256sum", "--check", "SHA256SUMS", cwd=self.cluster.folder / "first")
        self.hacc("backup", "verified", "--verify")

    def destroy(self) -> None:
        """A program with passwords also loses the state of its hosts, and gets other passwords."""
        cluster = self.cluster
        self.history.writer.end()
        run("docker", "rm", "-fv", *map(cluster.container, cluster.hosts))
        run("docker", "volume", "rm", *run("docker", "volume", "ls", "-q", "--filter", f"name=^{cluster.name}-").split())
        self.history.revoked += self.program.replace_secrets()
        if self.history.revoked:
            for folder in (cluster.folder / "out", *cluster.folder.glob("home/*/hacc")):
                shutil.rmtree(folder)
            # A killed keepalived leaves its VIP, which a reinstalled machine does not have.
            for host in cluster.machines:
                run("nsenter", f"--net={cluster.namespace(f'host-{host}')}", "ip", "address", "flush", "to", f"{cluster.vip}/32")
        cluster.apply()

    def restore(self) -> None:
        said = self.hacc("restore", "first", "--yes")
        if self.program.has_reader:
            require("--old-logins" in said and not self.program.accepts(self.program.leader(), READER), f"an undeclared user has returned: {said}")
            again = ("restore", "first", "--yes", "--no-trial", "--no-copy", "--overwrite", self.program.component)
            require("keeps its present rights" not in said or not isinstance(self.program, Database), f"a new cluster lacks rights: {said}")
            if rights := self.program.narrow():
                narrowed, said = rights(), self.hacc(*again)
                require("keeps its present rights" in said and rights() == narrowed, f"revoked rights have returned: {rights()}\n{said}")
            self.hacc(*again, "--old-logins")
        self.check()

    def check(self) -> None:
        """No bound of loss applies. Afterwards, a new writer continues with the next value."""
        history, values = self.history, {write.value for write in self.saved}
        wait_for("each copy has all confirmed writes", lambda: all(values <= copy for copy in self.program.read().values()), 90)
        require((sample := self.program.sample()) == self.sample, f"the restore has {sample}, and not {self.sample}")
        writer = Writer(self.program)
        writer.confirmed, writer.tried, history.writer = list(self.saved), history.writer.tried, writer
        writer.start()
        self.cluster.cleanup.callback(writer.end)
        history.recover()
        wait_for("hacc status finds no fault", lambda: self.cluster.operate("status", codes=self.program.status_codes), 120)

    def much_data(self) -> None:
        assert isinstance(self.program, Database)
        self.program.fill(self.megabytes)
        self.hacc("backup", "large")
        self.history.writer.end()
        self.hacc("restore", "large", "--yes", "--overwrite", self.program.component)
        wait_for("all further data are there", lambda: self.program.filled() == self.megabytes * 10**6, 60)

    def killed_restore(self) -> None:
        """hacc and the member die during the load. The advice brings the newer data back."""
        cluster, history = self.cluster, self.history
        history.writer.end()
        newer = set.intersection(*self.program.read().values())
        roots = {node: Path(f"/proc/{state['Pid']}/root") for node, state in cluster.states(*history.nodes).items()}
        with cluster.spawn("restore", "first", "--yes", "--no-trial", "--overwrite", self.program.component) as process:
            while not (loading := [node for node, root in roots.items() if any(root.glob("var/tmp/hacc-*/log"))]):
                if process.poll() is not None:
                    raise Failure(f"the restore has ended: {process.communicate()[0]}")
                time.sleep(0.02)
            process.kill()
        time.sleep(0.5)
        history.kill(*loading)
        history.heal(*loading)
        cluster.wait_healthy()
        require("may lack data" in cluster.operate("status", codes=(1,)), "status does not report the restore")
        report = " ".join(self.hacc("backup", "partial", code=1).split())
        self.hacc(*shlex.split(re.findall("For the earlier data, run `hacc (.*?)`", report)[0]), "--yes")
        wait_for("the newer data are back", lambda: all(newer <= copy for copy in self.program.read().values()), 90)
        require("may lack data" not in cluster.operate("status", codes=(0, 1)), "status still reports the restore")

    def overwrite(self) -> None:
        """While a member is down, and over newer data."""
        history = self.history
        history.writer.end()
        require("has-data" in self.hacc("restore", "first", "--yes", code=1), "the restore does not ask for consent")
        down = history.ranked()[-1][0]
        history.stop(down)
        self.cluster.wait_healthy(*(node for node in history.nodes if node != down))
        self.hacc("backup", "degraded")
        if self.program.needs_all:
            require("is down" in self.hacc("restore", "first", code=2), "the restore does not name the missing member")
            history.heal(down)
            self.cluster.wait_healthy()
        self.hacc("restore", "first", "--yes", "--overwrite", self.program.component)
        history.heal(down)
        self.cluster.wait_healthy()
        if self.program.deletes:
            newer = history.writer.confirmed[-1].value
            wait_for("newer data are gone", lambda: all(newer not in copy for copy in self.program.read().values()), 90)
        self.check()

    def other_name(self) -> None:
        """The first backup goes into a second component, and a backup of that one replaces the data of the first."""
        cluster, component = self.cluster, self.program.component
        self.history.writer.end()
        original = (cluster.folder / "topo.kdl").read_text()
        ports = "".join(f" {name}={port + 100}" for name, port in self.program.port_parameters.items())
        cluster.edit(r'^(use \S+.*) name="\w+"(.*\{\n(?:.*\n)*?}|.*)\n', rf'\g<0>\1 name="copy"{ports}\2\n')
        cluster.apply()
        self.hacc("restore", "first", "--yes", "--old-logins", "--into", "copy")
        self.hacc("backup", "copied", "--only", "copy")
        self.hacc("restore", "copied", "--yes", "--into", component, "--overwrite", component)
        (cluster.folder / "topo.kdl").write_text(original)
        cluster.apply("--irreversible", *{f"--abandon={node[:-1]}" for node in cluster.hosts if node.startswith("copy")})
        self.check()
