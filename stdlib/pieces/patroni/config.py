"""Patroni's configuration. The passwords are in its file, because a reload cannot change variables."""
import json
import os
import shutil
import tempfile
from pathlib import Path
from typing import Any

import yaml

FILE = "/tmp/patroni.yml"
PID_FILE = Path("/run/patroni.pid")
# Exists once the cluster has listed this container, or has had no list.
WAS_MEMBER = Path("/run/was-member")


def etcd_hosts() -> list[str]:
    return os.environ["PATRONI_ETCD3_HOSTS"].split(",")


def template() -> Any:
    return yaml.safe_load(Path(__file__).with_name("patroni.yml").read_text())


def dynamic() -> Any:
    """The settings that Patroni keeps in etcd. It ignores the key `hacc`, which records them and the servers."""
    settings = template()["bootstrap"]["dcs"] | yaml.safe_load(os.environ.get("DYNAMIC_CONFIGURATION", "{}"))
    if connections := os.environ.get("CONNECTIONS"):
        # The further ones are for Patroni, checks and backups. Patroni ignores less than 25.
        settings.setdefault("postgresql", {}).setdefault("parameters", {})["max_connections"] = max(int(connections) + 10, 25)
    return settings | {"hacc": {"sent": json.dumps(settings), "servers": os.environ.get("SERVERS", "")}}


def with_removals(new: dict[str, Any], old: dict[str, Any]) -> dict[str, Any]:
    """A patch that sets `new`, and removes the values that only `old` has."""
    patch = dict(new)
    for key, value in old.items():
        if isinstance(value, dict) and isinstance(new.get(key, {}), dict):
            patch[key] = with_removals(new.get(key, {}), value)
        else:
            patch.setdefault(key, None)
    return patch


def in_use() -> dict[str, str]:
    """The secrets of the file, which the first steps of a change replace. Empty while the start script waits for the first time."""
    if not os.path.exists(FILE):
        return {}
    config = yaml.safe_load(Path(FILE).read_text())
    roles = config["postgresql"]["authentication"]
    return {
        "DCS_PASSWORD": config["etcd3"]["password"],
        "API_PASSWORD": config["restapi"]["authentication"]["password"],
        "PATRONI_SUPERUSER_PASSWORD": roles["superuser"]["password"],
        "PATRONI_REPLICATION_PASSWORD": roles["replication"]["password"],
    }


def write(secrets: dict[str, str], etcd_user: str) -> None:
    def login(user: str, variable: str) -> dict[str, str]:
        return {"username": user, "password": secrets[variable]}

    config = template()
    config["bootstrap"]["dcs"] = dynamic()
    config["etcd3"] = login(etcd_user, "DCS_PASSWORD")
    config["restapi"] = {"authentication": login("patroni", "API_PASSWORD")}
    config["postgresql"]["bin_dir"] = str(max(Path("/usr/lib/postgresql").glob("*/bin/postgres")).parent)
    config["postgresql"]["authentication"] = {
        "superuser": login("postgres", "PATRONI_SUPERUSER_PASSWORD"),
        "replication": login("replicator", "PATRONI_REPLICATION_PASSWORD"),
    }
    with tempfile.NamedTemporaryFile("w", dir="/tmp", delete=False) as file:
        yaml.safe_dump(config, file)
    shutil.chown(file.name, "postgres")
    os.replace(file.name, FILE)
