"""The effect of one task on a host's variables and files. No module runs."""

from __future__ import annotations

import glob
import os
import re
from dataclasses import dataclass, field, replace
from types import SimpleNamespace
from typing import Any

from ansible import constants
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action.include_vars import ActionModule as IncludeVars

from . import edits, files
from .compat import SINCE_2_19, TRUST, define, fail, place_of
from .facts import MORE_KEYS, PLACEHOLDER, conceal, derived, is_text, nested_placeholders, note, note_unknown, placeholders
from .scope import Scope, named, settled

KEY = re.compile(r'^[ \t"]*([\w.-]+)(?:[ \t"]*(=)|"?(:)|[ \t{]|\r?$)', re.MULTILINE)


@dataclass
class State:
    """What the tasks so far have done."""

    loader: Any
    inventory: Any
    manager: Any
    words: list[str] | None
    # The first words of lines that show a program: `a+b` needs both.
    settings: list[str]
    # By host and path.
    files: dict[str, dict[str, files.File]] = field(default_factory=dict)
    links: dict[str, dict[str, str]] = field(default_factory=dict)
    folders: set[tuple[str, str]] = field(default_factory=set)
    # Whether the source of a task has settings, by the task and the name.
    sources: dict[tuple[str, str], bool] = field(default_factory=dict)

    def wants(self, *paths: str) -> bool:
        return self.words is None or any(word in path.lower() for path in paths for word in self.words)

    def has_settings(self, text: str) -> bool:
        found = {word + (sign or colon) for word, sign, colon in KEY.findall(text)}
        return any(found.issuperset(keys.split("+")) for keys in self.settings)


@dataclass
class Step:
    """A task for one host and one item of its loop."""

    state: State
    task: Any
    host: str
    scope: Scope
    item: dict
    # The placeholders that decide whether it runs.
    depends_on: str

    @property
    def args(self) -> dict:
        args = dict(self.task.args)
        for key in ("_variable_params", "_raw_params"):
            if str(args.get(key)).startswith("{{") and isinstance(more := self.scope.attempt(args[key], "args"), dict):
                del args[key]
                args = {**more, **args}
        return args

    def value(self, *names: str) -> Any:
        """The first of these arguments that is given and not `omit`."""
        args = self.args
        for name in filter(args.__contains__, names):
            value = self.scope.attempt({name: args[name]}, name)
            value = value.get(name) if isinstance(value, dict) else value
            if value is not None and not str(value).startswith("__omit_place_holder__"):
                return str(value) if is_text(value) else value
        return None

    def text(self, *names: str) -> str:
        value = self.value(*names)
        return "" if value is None else str(value)

    @property
    def target(self) -> str:
        return str(self.scope.attempt(self.task.delegate_to, "delegate_to") or self.host)

    @property
    def files(self) -> dict[str, files.File]:
        return self.state.files.setdefault(self.target, {})

    def find(self, folder: str, name: str) -> str:
        return self.state.loader.path_dwim_relative_stack(self.task.get_search_path(), folder, name)

    def candidates(self, folder: str, name: str) -> list[str]:
        """The files that a partly unknown name, such as `{{ ansible_os_family }}.yml`, may mean."""
        pattern = PLACEHOLDER.sub("*", glob.escape(name))
        for base in self.scope.variables["ansible_search_path"]:
            for start in (os.path.join(base, folder), base):
                paths = glob.glob(os.path.join(glob.escape(start), pattern)) if start != base or pattern[0] != "*" else []
                if paths := [path for path in paths if os.path.isfile(path) and not os.path.basename(path).startswith("main.")]:
                    return sorted(paths)
        return []

    def store(self, dest: str, file: files.File | None) -> None:
        dest = os.path.normpath(dest)
        if dest in self.files and not boolean(self.text("force") or True, strict=False):
            return
        old = self.files.pop(dest, None)
        if file:
            file = replace(file, task=place_of(self.task), depends_on=self.depends_on + file.depends_on)
            if old and file.depends_on:
                file = old if old.outline() == file.outline() else replace(file, edited=True)
            self.files[dest] = file
        elif old and self.depends_on:
            self.files[dest] = replace(old, edited=True)

    def conditional(self, values: dict) -> dict:
        """New variables. If the task may not run, those that it changes are unknown."""
        old = self.scope.variables
        return {name: derived(self.depends_on) if self.depends_on and old.get(name, self) != value else value for name, value in values.items()}


def action_of(task: Any) -> str:
    return re.sub(r"^(ansible\.(builtin|legacy|posix)|community\.general)\.", "", task.action)


def is_configuration(step: Step, folder: str, name: str) -> bool:
    """Whether the source of a task has the settings of a program, whatever its name."""
    key = step.task._uuid, name
    if key not in step.state.sources:
        try:
            text = files.read(step.scope, step.find(folder, name))[0] if name else str(step.args.get("content", ""))
        except Exception:
            text = ""
        step.state.sources[key] = step.state.has_settings(text)
    return step.state.sources[key]


def write(step: Step) -> None:
    dest, name, template = step.text("dest"), step.text("src"), action_of(step.task) == "template"
    folder, place = "templates" if template else "files", place_of(step.task)
    role = step.task._role.get_name() if step.task._role else ""
    if not step.state.wants(dest, name, role) and not name.endswith("/") and not is_configuration(step, folder, name):
        return
    if not name and "content" in step.args:
        step.store(dest, files.inline(step.scope, step.args["content"], place, "" if step.depends_on else dest))
        return
    is_folder = dest.endswith("/") or (step.target, os.path.normpath(dest)) in step.state.folders
    is_folder = is_folder or bool(re.fullmatch(r"/etc/[^/.]+|/tmp|.*\.d", dest) and "." in os.path.basename(name).removesuffix(".j2"))
    full = os.path.join(dest, os.path.basename(name)) if is_folder else dest
    if placeholders(name):
        note_unknown(name, step.host, place)
        step.store(full, None)
    elif boolean(step.text("remote_src"), strict=False):
        is_backup = full.startswith(name) or (name.startswith("/etc/") and not full.startswith("/etc/"))
        if not is_backup:
            step.store(full, step.files.get(name))
    else:
        try:
            source = step.find(folder, name)
        except Exception as error:
            # What `copy` lacks is usually made by an earlier task, or kept out of git.
            if template and not os.path.isabs(name):
                fail(error, place, step.host, None if step.depends_on else dest)
            elif step.state.wants(dest) and not name.endswith((".pem", ".crt", ".key")):
                note("unknown", step.host, kind="file", name=os.path.basename(name.rstrip("/")), place=place)
            step.store(full, None)
            return
        if template:
            step.store(full, files.rendered(step.scope, source, full, step.args, not step.depends_on))
        elif os.path.isfile(source):
            step.store(full, files.copied(step.scope, source))
        for path in sorted(os.path.join(base, file) for base, _, names in os.walk(source) for file in names):
            full = os.path.join(dest, os.path.basename(name), os.path.relpath(path, source))
            if step.state.wants(full) and os.path.isfile(path):
                step.store(full, files.copied(step.scope, path))


def assemble(step: Step) -> None:
    folder, pattern = os.path.normpath(step.text("src")), step.text("regexp")
    paths = [path for path in sorted(step.files) if os.path.dirname(path) == folder and re.search(pattern, os.path.basename(path))]
    parts = [step.files.pop(path) for path in paths]
    if not parts:
        return edit(step)
    lines = [replace(line, text=line.text.removesuffix("\n") + "\n") for part in parts for line in part.lines]
    variables = {name: about for part in parts for name, about in part.variables.items()}
    depends_on = "".join(part.depends_on for part in parts) + nested_placeholders(paths)
    return step.store(step.text("dest"), files.File(parts[0].source, lines, variables, depends_on=depends_on, edited=any(part.edited for part in parts)))


def edited(step: Step, path: str) -> None:
    if path in step.files:
        step.files[path].edited = True
    if path in step.files or step.state.wants(path):
        note("unknown", step.host, kind="edit" if path in step.files else "unwritten", name=PLACEHOLDER.sub("*", path), place=place_of(step.task))


def edit(step: Step) -> None:
    path = os.path.normpath(step.text(*edits.PATHS))
    path, action = step.state.links.get(step.target, {}).get(path, path), action_of(step.task)
    if path in step.files and action in edits.MODULES:
        step.files[path], is_certain = edits.applied(step, action, step.files[path])
        if is_certain:
            return
    pattern = PLACEHOLDER.sub(".*", re.escape(path))
    # A wholly unknown path is taken to mean a file of the same role or playbook folder.
    near = os.path.dirname(place_of(step.task)["path"]) if pattern == ".*" else ""
    for match in [dest for dest, file in step.files.items() if re.fullmatch(pattern, dest) and file.task["path"].startswith(near)] or [path]:
        edited(step, match)


def command(step: Step) -> None:
    text = step.text("_raw_params", "cmd", "argv")
    for path in step.files:
        # The whole path, or a relative one with the same file name.
        target = rf"(?<![\w./-])({re.escape(path)}|([\w.][\w./-]*/)?{re.escape(os.path.basename(path))})(?![\w.])"
        if re.search(rf"""(\b(sed|perl)\b.*-\w*i.*|\btee\b.*|>[\s'"$]*){target}""", text):
            edited(step, path)


def file_state(step: Step) -> None:
    state, path = step.text("state"), os.path.normpath(step.text("path", "dest", "name"))
    links = step.state.links.setdefault(step.target, {})
    if state == "directory":
        step.state.folders.add((step.target, path))
    elif state == "link":
        links[path] = os.path.normpath(os.path.join(os.path.dirname(path), step.text("src")))
    elif state == "absent":
        links.pop(path, None)
        for dest in [dest for dest in step.files if (dest + "/").startswith(path + "/")]:
            step.files[dest].depends_on += step.depends_on
            if not step.depends_on:
                del step.files[dest]


def set_fact(step: Step) -> dict:
    values = {}
    for key, raw in step.args.items():
        name = str(step.scope.value(key))
        value = named(name, step.scope.attempt(raw, name))
        if step.task.no_log is True:
            conceal(value)
        if not SINCE_2_19 and not constants.DEFAULT_JINJA2_NATIVE and isinstance(value, str) and value.lower() in ("true", "false", "yes", "no"):
            value = boolean(value)
        if placeholders(name) or (name.endswith("_params") and name[0] == "_"):
            values[MORE_KEYS] = derived(name + placeholders(value))
        elif name != "cacheable":
            values[name] = settled(value)
            define(name, value, step.host, place_of(key) or place_of(step.task))
    return step.conditional(values)


def include_vars(step: Step) -> dict:
    args = {name: step.scope.attempt(raw, name) for name, raw in step.args.items()}
    if words := nested_placeholders(args):
        paths = step.candidates("vars", step.text("file", "_raw_params") or words)
        choices = [data for path in paths if isinstance(data := step.state.loader.load_from_file(path, **TRUST), dict)]
        values = {} if choices else {MORE_KEYS: derived(words)}
        for choice in choices:
            for name, value in choice.items():
                values[name] = value if all(other.get(name, step) == value for other in choices) else derived(words)
        return step.conditional({args["name"]: values} if args.get("name") else values)
    # This action only reads files on the controller. The stand-in cannot connect.
    task = step.task.copy(exclude_parent=True)
    task._parent, task.args = step.task._parent, args
    connection = SimpleNamespace(_shell=SimpleNamespace(tmpdir=os.devnull))
    action = IncludeVars(task, connection, SimpleNamespace(check_mode=False), step.state.loader, step.scope.templar, None)
    action.register_host_variables = lambda *_: None
    result = action.run(task_vars=step.scope.variables)
    if result.get("failed"):
        raise ValueError(result.get("message"))
    return step.conditional(result["ansible_facts"])


def add_to_groups(step: Step) -> None:
    inventory, adds = step.state.inventory, action_of(step.task) == "add_host"
    name = step.text("name", "host", "hostname") if adds else step.host
    groups = step.text("groups", "group", "groupname") if adds else step.text("key").replace(" ", "-")
    if words := placeholders(name + groups) + step.depends_on:
        note_unknown(words, step.host, place_of(step.task))
        return
    inventory.add_host(name, "all")
    for group in re.findall(r"[\w.-]+", groups):
        inventory.add_host(name, inventory.add_group(group))
    for key, raw in step.args.items() if adds else ():
        if key not in ("name", "host", "hostname", "groups", "group", "groupname"):
            inventory.get_host(name).set_variable(key, step.scope.attempt(raw, key))
    inventory.reconcile_inventory()


# Those that return something return new variables.
ACTIONS = {
    "template": write, "copy": write, "assemble": assemble, "file": file_state, "shell": command, "command": command,
    "set_fact": set_fact, "include_vars": include_vars, "add_host": add_to_groups, "group_by": add_to_groups,
    **dict.fromkeys((*edits.MODULES, "ini_file", "patch"), edit),
}
