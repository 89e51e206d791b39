"""Written by hacc. Runs `hacc apply`, and carries its scripts to the hosts over the connections of Ansible."""

import base64
import contextlib
import contextvars
import json
import os
import re
import shlex
import socket
import subprocess
import tempfile
import threading
from pathlib import Path

from ansible import constants
from ansible.errors import AnsibleActionFail, AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.playbook.play_context import PlayContext
from ansible.plugins.action import ActionBase
from ansible.plugins.loader import become_loader, connection_loader
from ansible.utils.display import Display

# Logins print banners, terminals mix the two streams, and ssh takes exit code 255 for its own. So the reply is encoded.
FRAME = """cd; exec 3>&1
errors=$({ output=$({ (eval %s) </dev/null 3>&-; echo ":$?"; } | base64); echo "hacc-reply:$output:" >&3; } 2>&1 | base64)
echo "$errors:"
"""

# The help of hacc names options, for which the playbook has variables.
VARIABLES = {
    "--(abandon|destroy|fenced|forget|keep|lost|revert|skip|timeout) (?!and |names )": r"-e hacc_\1=",
    "(?:(?<=pass )--|hacc )(force|irreversible|unlock)": r"-e hacc_\1=true",
    "(?<=instead of )--lost": "hacc_lost",
    "--close-ports": "-e hacc_close_ports=true",
    "(?:hacc apply )?--take-over": "-e hacc_take_over=true",
    "hacc apply --deployed [^`]*`": "-e hacc_installed=true` for the last build",
}


def in_background(function, *arguments):
    threading.Thread(target=contextvars.copy_context().run, args=(function, *arguments), daemon=True).start()


class Shell(ActionBase):
    """The connection to one host."""

    piped = None

    def run(self, script):
        if self.piped is None:
            # Standard input does not pass paramiko, su, or a sudo that needs a terminal.
            possible = self._connection.has_pipelining and getattr(self._connection.become, "pipelining", True)
            self.piped = possible and self._low_level_execute_command("sh", in_data=b"[ -t 0 ] || exit 42; exit\n")["rc"] == 42
            # Only now, because it also hides why a login fails.
            self._play_context.no_log = True
        text = (FRAME % shlex.quote(script)).encode()
        result = self._low_level_execute_command("sh", in_data=text) if self.piped else self.run_as_file(text)
        reply = re.search("hacc-reply:([^:]*):([^:]*):", result["stdout"])
        if not reply:
            raise AnsibleError(f"the connection ended with code {result['rc']}. {result['stderr'][-200:]}")
        output, errors = (base64.b64decode(part).decode(errors="replace") for part in reply.groups())
        output, _, code = output.rpartition(":")
        return {"code": int(code), "stdout": output, "stderr": errors}

    def run_as_file(self, text):
        folder = self._make_tmp_path()
        try:
            path = self._transfer_data(os.path.join(folder, "script"), text)
            self._fixup_perms2([folder, path])
            return self._low_level_execute_command(f"sh {shlex.quote(path)}")
        finally:
            self._remove_tmp_path(folder, force=True)


class ActionModule(ActionBase):
    """One task serves all hosts: with a task for each, `forks` would limit the size of a cluster."""

    def run(self, tmp=None, task_vars=None):
        self.variables, self.idle, self.connecting = task_vars, {}, threading.Lock()
        given, check = self._task.args, self._task.check_mode
        self.folder = Path(task_vars["playbook_dir"])
        with_values = ("abandon", "destroy", "fenced", "forget", "keep", "lost", "revert", "timeout")
        options = [f"--{name}={given[name]}" for name in with_values if given.get(name)]
        options += [f"--{name.replace('_', '-')}" for name in ("irreversible", "close_ports", "force", "take_over") if given.get(name)]
        options += [f"--skip={given['skip']}"] if given["skip"] else []
        options += ["--dry-run" if check else "--yes"]

        # Earlier playbooks kept their state in deployed/. hacc reads it while the hosts have no journal.
        deployed = self.folder / "deployed"
        states = {"undecided/*/ids": "undecided"}
        if given["installed"]:
            options.append(f"--deployed={given['out']}")
        else:
            states.update({"installed/manifest.json": "earlier", "interrupted/*/manifest.json": "interrupted", "begun/manifest.json": "interrupted"})
        options += [f"--{name}={file.parent}" for pattern, name in states.items() for file in sorted(deployed.glob(pattern))]

        # Only this user can enter the folder. TMPDIR can be too long for the path of a socket.
        with tempfile.TemporaryDirectory(prefix="hacc-", dir="/tmp") as private, socket.socket(socket.AF_UNIX) as server:
            server.bind(f"{private}/relay")
            server.listen()
            in_background(self.serve, server)
            cluster = [given["out"], f"--relay={private}/relay"]
            try:
                if given["unlock"] and not check:
                    self.hacc("unlock", *cluster, "--yes")
                lines = self.hacc("apply", *cluster, *options)
            finally:
                for shell in list(self.idle.values()):
                    shell._connection.close()

        # From now on it is out of date, and would mislead an earlier playbook or an installation on new machines.
        stale = [state for name in ("installed", "interrupted", "begun", "undecided") for state in deployed.glob(name)]
        if stale and not check:
            archive = Path(tempfile.mkdtemp(prefix="migrated-", dir=deployed))
            for state in stale:
                state.rename(archive / state.name)
        waiting = any(line.startswith("NOT DONE") for line in lines)
        return {"changed": waiting or not any(line.startswith("nothing to do") for line in lines), "stdout_lines": lines}

    def hacc(self, *arguments):
        """Shows the lines of hacc as they come, and returns them."""
        program, lines = os.path.expanduser(os.path.expandvars(self._task.args["program"])), []
        pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        try:
            process = subprocess.Popen([program, *arguments], cwd=self.folder, encoding="utf-8", errors="replace", **pipes)
        except OSError as error:
            raise AnsibleActionFail(f"Cannot run {program}: {error.strerror}. Set -e hacc_program=/path/to/hacc.") from None
        try:
            for line in process.stdout:
                for option, variable in VARIABLES.items():
                    line = re.sub(option, variable, line)
                lines.append(line.rstrip())
                Display().display(lines[-1], stderr="json" in constants.DEFAULT_STDOUT_CALLBACK)
            if process.wait():
                raise AnsibleActionFail(f"hacc {arguments[0]} ended with code {process.returncode}. The lines above say why.")
        finally:
            process.kill()
        return lines

    def serve(self, server):
        with contextlib.suppress(OSError):
            while True:
                in_background(self.answer, server.accept()[0])

    def answer(self, client):
        """One line of JSON in each direction. hacc hangs up at its time limit."""
        with contextlib.suppress(OSError), client, client.makefile("rb") as stream:
            try:
                request = json.loads(stream.readline())
                with self.connecting:
                    shell = self.idle.pop(request["host"], None) or self.connect(request)
                reply = shell.run(request["script"])
                self.idle[request["host"]] = shell
            except Exception as error:  # Each connection plugin has its own.
                reply = {"unreachable": str(error)}
            client.sendall(json.dumps(reply).encode() + b"\n")

    def connect(self, request):
        """Prepares the connection that a task would get on this host."""
        name, task, hostvars = request["host"], self._task, self.variables["hostvars"]
        if name not in self.variables["groups"]["hacc"]:
            # It has left the topology. group_vars and host_vars still apply.
            hostvars._inventory.add_host(name, "hacc")
            hostvars._inventory.get_host(name).vars.update(ansible_host=request["address"] or name, ansible_become=request["root"] or None)
        host, asked = hostvars[name], self._play_context
        context = PlayContext(task.get_play(), {"conn_pass": asked.password, "become_pass": asked.become_pass}, asked.connection_lockfd)
        context = context.set_task_and_variable_override(task, host, self._templar)
        context.remote_addr = context.remote_addr or name
        connection = connection_loader.get(host.get("ansible_connection") or task.connection, context, new_stdin=None)
        plugins = {"connection": connection, "shell": connection._shell}
        if task.become if host.get("ansible_become") is None else boolean(host["ansible_become"]):
            plugins["become"] = become_loader.get(host.get("ansible_become_method") or task.become_method)
            connection.set_become_plugin(plugins["become"])
        keywords = dict(task.dump_attrs(), timeout=context.timeout, password=context.password, become_pass=context.become_pass, retries=None)
        keywords = {key: value for key, value in keywords.items() if value not in (None, "")}
        for kind, plugin in plugins.items():
            known = constants.config.get_plugin_vars(kind, plugin._load_name)
            plugin.set_options(task_keys=keywords, var_options={key: host[key] for key in known if key in host})
        return Shell(task, connection, context, self._loader, self._templar, self._shared_loader_obj)
