"""Follows a page in one shell on a terminal, as its reader would. It runs on a machine of tests/lab/tutorial.

* In a `console` fence, a line with `$` is typed, and the lines below it are its output. A question gets the answer `y`.
  The exit code is 0, unless the line ends with `# exit code N`. After a first line `…`, only the end of the output is shown.
* A `diff` fence is an edit of topo.kdl: its `+` lines replace its `-` lines.
* The lines of a `kdl` fence are in topo.kdl, in this order.
"""

import difflib
import os
import pty
import re
import select
import sys
import termios
from pathlib import Path

FENCE = re.compile(r"^```(\w*)\n(.*?)^```$", re.M | re.S)
COMMAND = re.compile(r"^\$ (.*)\n((?:(?!\$ ).*\n)*)", re.M)
SILENCE_SECONDS = 1000  # above hacc's own limit for a start, so that its message is seen

# The page leaves out a line that most commands begin with, and those that depend on the speed of the machine.
LEFT_OUT = re.compile(r"hacc: using topo\.kdl of this folder$|\w+: add replicas on | {6}(waiting \(|`.*` still runs after |it runs on )")
TIME = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC")


class Stuck(Exception):
    """The rest of the page depends on a step that has failed."""


def masked(output: str) -> list[str]:
    return TIME.sub("TIME", output).splitlines()


def shortened(output: str, shown: str) -> str:
    lines = [line for line in output.splitlines(keepends=True) if not LEFT_OUT.match(line)]
    if shown.startswith("…\n"):
        lines = ["…\n", *lines[1 - shown.count("\n") :]]
    return "".join(lines)


class Shell:
    def __init__(self) -> None:
        self.pid, self.terminal = pty.fork()
        if self.pid == 0:
            # On a dumb terminal, hacc shows no colours and no line of progress.
            os.environ.update(TERM="dumb", LANG="C.UTF-8", PS1="<exit $?>")
            os.execvp("bash", ["bash", "--norc", "--noediting", "-o", "pipefail"])
        termios.tcsetwinsize(self.terminal, (50, 100))
        self.until_prompt()

    def until_prompt(self) -> tuple[str, int]:
        screen = b""
        while not (prompt := re.search(rb"<exit (\d+)>", screen)):
            if not select.select([self.terminal], [], [], SILENCE_SECONDS)[0]:
                raise Stuck(f"no end of {screen.decode()}")
            screen += os.read(self.terminal, 65536)
            if screen.endswith(b"[y/N] "):
                os.write(self.terminal, b"y\n")
        return screen[: prompt.start()].decode().replace("\r", ""), int(prompt[1])

    def run(self, command: str) -> tuple[str, int]:
        os.write(self.terminal, f"{command}\n".encode())
        screen, code = self.until_prompt()
        _echo, *lines = screen.splitlines()
        return "".join(f"{line.rstrip()}\n" for line in lines), code

    def topology(self) -> Path:
        return Path(f"/proc/{self.pid}/cwd/topo.kdl")


class Reader:
    """Its methods for matches return the text that the page should have there."""

    def __init__(self, shell: Shell, update: bool) -> None:
        self.shell, self.update = shell, update
        self.verdicts: list[bool] = []

    def verdict(self, what: str, passed: bool) -> None:
        self.verdicts.append(passed)
        print("ok  " if passed else "FAIL", what)

    def command(self, match: re.Match[str]) -> str:
        command, shown = match.groups()
        output, code = self.shell.run(command)
        if code != int(command.partition("# exit code ")[2] or 0):
            raise Stuck(f"{command}: exit code {code}\n{output}")
        # The balancer that starts first gets the VIP of the local cluster. On the page, that is lb1.
        if re.search(r"--local|\$holder", command) and self.shell.run("echo $holder")[0] == "lb2\n":
            output = re.sub(r"\blb[12]\b", lambda name: "lb2" if name[0] == "lb1" else "lb1", output)
        output = shortened(output, shown)
        difference = list(difflib.unified_diff(masked(shown), masked(output), "page", "run", lineterm=""))
        self.verdict(command, self.update or not difference)
        for line in difference:
            print("     |", line)
        return f"$ {command}\n{output if difference else shown}"

    def edit(self, lines: list[str]) -> None:
        old, new = ("\n".join(line[1:] for line in lines if not line.startswith(other)) for other in "+-")
        text = self.shell.topology().read_text()
        if text.count(old) != 1:
            raise Stuck(f"topo.kdl has this {text.count(old)} times: {old}")
        self.shell.topology().write_text(text.replace(old, new))
        self.verdict("edit topo.kdl", True)

    def excerpt(self, lines: list[str]) -> None:
        rest = iter(self.shell.topology().read_text().splitlines())
        missing = next((line for line in lines if line and line not in rest), None)
        self.verdict(f"topo.kdl has {missing or 'the lines shown'}", missing is None)

    def fence(self, match: re.Match[str]) -> str:
        language, text = match.groups()
        if language == "console" and text.startswith("$ "):
            text = COMMAND.sub(self.command, text)
        elif language == "diff":
            self.edit(text.splitlines())
        elif language == "kdl":
            self.excerpt(text.splitlines())
        else:
            raise Stuck(f"this fence cannot be checked:\n{match[0]}")
        return f"```{language}\n{text}```"

    def follow(self, page: Path) -> bool:
        try:
            text = FENCE.sub(self.fence, page.read_text())
            if self.update:
                page.write_text(text)
        except Stuck as reason:
            self.verdict(str(reason), False)
        print(f"{self.verdicts.count(True)} passed, {self.verdicts.count(False)} failed")
        return bool(self.verdicts) and all(self.verdicts)


if __name__ == "__main__":
    sys.exit(not Reader(Shell(), os.environ.get("INSTA_UPDATE") == "always").follow(Path(sys.argv[1])))
