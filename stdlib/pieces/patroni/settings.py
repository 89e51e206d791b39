"""The settings that Patroni keeps in etcd. It ignores the key `hacc` there, which records what was sent, the servers and the C library."""
import json
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import yaml
from psycopg2.errors import InvalidName, InvalidParameterValue
from psycopg2.sql import SQL, Identifier

import config
import declared
from common import NotReady, log, retry
from server import api, require_health, rows, session

# initdb writes these into each postgresql.conf.
OF_INITDB = {"max_connections", "shared_buffers", "max_wal_size"}
# The settings of Patroni for which, as for the DEFAULT_ variables, a value from `patronictl edit-config` stays.
YIELDING = ("failsafe_mode", "ignore_slots")


def parameters(settings: Any) -> dict[str, Any]:
    return settings.get("postgresql", {}).get("parameters", {})


def named(prefix: str) -> dict[str, str]:
    return dict(entry.split("=", 1) for entry in declared.starting_with(prefix))


def last_sent(stored: Any) -> Any:
    return json.loads(stored.get("hacc", {}).get("sent", "{}"))


def edited(stored: dict[str, Any], sent: dict[str, Any]) -> set[str]:
    return {name for name, value in stored.items() if str(value) != str(sent.get(name))}


def of_image() -> set[str]:
    """The parameters that postgresql.conf has apart from Patroni, such as the libraries of an image with an extension."""
    files = [config.DATA / "postgresql.base.conf", *Path("/usr/share/postgresql").glob("*/postgresql.conf.sample")]
    return {name for file in files if file.exists() for name in re.findall(r"^\s*([\w.]+)", file.read_text(errors="replace"), re.M)} - OF_INITDB


def wanted(stored: Any) -> Any:
    """The settings of the piece for a cluster that has `stored`."""
    sent = last_sent(stored)
    settings = config.template()["bootstrap"]["dcs"] | yaml.safe_load(declared.variables()["DYNAMIC_CONFIGURATION"])
    for name in edited(stored, sent).intersection(YIELDING):
        settings.pop(name, None)
    # An operator may have asked for more copies. An equal number stays theirs too, or fewer servers would lower it later.
    if (count := "synchronous_node_count") in edited(stored, sent) and int(stored[count]) >= settings.get(count, 1):
        settings.pop(count, None)
    settings |= {name: yaml.safe_load(value) for name, value in named("PATRONI_SET_").items()}
    taken = edited(parameters(stored), parameters(sent)) | of_image()
    defaults = {name: value for name, value in named("DEFAULT_").items() if name not in taken}
    settings.setdefault("postgresql", {})["parameters"] = defaults | parameters(settings) | named("SET_")
    return settings


def with_removals(new: dict[str, Any], sent: dict[str, Any], stored: dict[str, Any]) -> dict[str, Any]:
    """A patch that sets `new`, and removes the other values that were sent, unless the operator has edited them."""
    patch = dict(new)
    for key in sent.keys() & stored.keys():
        if all(isinstance(of.get(key, {}), dict) for of in (new, sent, stored)):
            patch[key] = with_removals(new.get(key, {}), sent[key], stored[key])
        elif str(sent[key]) == str(stored[key]):
            patch.setdefault(key, None)
    return patch


def patch_for(stored: Any) -> Any:
    settings = wanted(stored)
    return with_removals(settings, last_sent(stored), stored) | {"hacc": {"sent": json.dumps(settings)}}


def objections(values: dict[str, Any]) -> str:
    """What PostgreSQL has against these parameters. Patroni would only log that, or fail to start it."""
    with tempfile.TemporaryDirectory() as folder:
        quoted = {name: str(value).replace("\\", "\\\\").replace("'", "''") for name, value in values.items()}
        Path(folder, "postgresql.conf").write_text("".join(f"{name} = '{value}'\n" for name, value in quoted.items()))
        Path(folder, "postgresql.auto.conf").touch()
        asked = "port"
        if (config.DATA / "global/pg_control").exists() and int(config.programs().parent.name) >= 15:
            # For this one, it also loads the libraries, and compares parameters with each other.
            asked = "shared_memory_size"
            Path(folder, "global").mkdir()
            for name in ("PG_VERSION", "global/pg_control"):
                shutil.copy(config.DATA / name, Path(folder, name))
        for path in (folder, *Path(folder).rglob("*")):
            shutil.chown(path, "postgres")
        command = [config.programs() / "postgres", "-D", folder, "-C", asked]
        done = subprocess.run(command, user="postgres", group="postgres", cwd=folder, capture_output=True, text=True)
    return done.stderr.strip() if done.returncode or "WARNING" in done.stderr else ""


def objections_of_extensions(values: dict[str, Any]) -> str:
    """Only a running server reports these, for the libraries that it has loaded."""
    for name in (name for name in values if "." in name):
        with suppress(NotReady), session() as sql:
            try:
                sql.execute("SELECT set_config(%s, %s, true)", [name, str(values[name])])
            except (InvalidName, InvalidParameterValue) as error:
                return str(error.diag.message_primary)
    return ""


def check(stored: Any) -> None:
    """Ends the script unless the settings can take effect."""
    values, present = parameters(wanted(stored)), parameters(stored)
    if (changed := edited(values, present)) and (reason := objections(values) or objections_of_extensions(values)):
        sys.exit(f"hacc: PostgreSQL refuses the new values of {', '.join(sorted(changed))}. Correct the `set` in the topology:\n{reason}")
    derived = named("DEFAULT_").get("max_connections")
    if derived and "max_connections" not in values and str(present["max_connections"]) != derived:
        sys.exit(
            "hacc: max_connections was set with `patronictl edit-config`, so the limit of HAProxy would not fit. "
            f'Write in the topology: set "max_connections" {present["max_connections"]}'
        )


def send() -> None:
    stored = api("/config")
    check(stored)
    if parameters(api("/config", "PATCH", patch_for(stored))) != parameters(stored):
        # Each Patroni reads them in its next loop.
        time.sleep(2 * stored.get("loop_wait", 10) + 2)


def overridden() -> list[str]:
    """The parameters of `set` for which ALTER SYSTEM has given this server a value."""
    with session() as sql:
        query = "SELECT DISTINCT name FROM pg_file_settings WHERE sourcefile ~ 'postgresql.auto.conf$' AND lower(name) = ANY(%s)"
        return [name for (name,) in rows(sql, query, [list(named("SET_"))])]


def reset_overridden() -> None:
    for name in overridden():
        with session() as sql:
            sql.execute(SQL("ALTER SYSTEM RESET {}").format(Identifier(name)))


def pending(stored: Any, host: str = "127.0.0.1") -> dict[str, Any]:
    """The parameters that wait for a restart. For a value from `patronictl edit-config`, that is the operator's decision."""
    foreign = edited(parameters(stored), parameters(last_sent(stored)))
    return {name: of for name, of in api("/patroni", host=host).get("pending_restart_reason", {}).items() if name not in foreign}


def restart_pending() -> None:
    """A replica cannot have lower limits than its primary, so it takes higher ones before that, and lower ones after it."""
    stored, members = api("/config"), [member for member in api("/cluster")["members"] if member.get("pending_restart")]
    replicas = [member for member in members if member["role"] != "leader"]
    for turn, member in enumerate(replicas + [member for member in members if member not in replicas] + replicas):
        changes = pending(stored, member["host"])
        numbers = [(str(of["old_value"]), str(of["new_value"])) for of in changes.values()]
        if changes and (turn >= len(replicas) or any(old.isdigit() and new.isdigit() and int(old) < int(new) for old, new in numbers)):
            require_health()
            log(f"restarting PostgreSQL on {member['name']} for {', '.join(changes)}")
            subprocess.run(["patronictl", "restart", "--force", "--pending", config.SCOPE, member["name"]], stdout=subprocess.DEVNULL)
            retry(lambda: require_streaming([of["name"] for of in replicas]))


def require_streaming(names: list[str]) -> None:
    require_health()
    leader = next((member for member in api("/cluster")["members"] if member["role"] == "leader"), {"host": "127.0.0.1", "name": ""})
    streaming = {of["application_name"] for of in api("/primary", host=leader["host"]).get("replication", []) if of["state"] == "streaming"}
    if missing := set(names) - streaming - {leader["name"]}:
        raise NotReady(f"the primary does not stream to {', '.join(sorted(missing))}")


def differences() -> Iterator[str]:
    """Lines for `hacc status`."""
    stored = api("/config")
    settings = wanted(stored)
    for name in sorted(edited(settings, stored) - {"postgresql"} | edited(parameters(settings), parameters(stored))):
        if name not in settings or settings[name] != stored.get(name):
            yield f"drift the setting {name} in etcd differs from the topology"
    for name in overridden():
        yield f"drift ALTER SYSTEM overrides the setting {name}"
    for name in api("/patroni").get("pending_restart_reason", {}):
        yield f"note the setting {name} takes effect at the next restart"
