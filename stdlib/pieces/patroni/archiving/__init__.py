"""What the other scripts need of the block `archive`. Without that block, none of it does anything."""
import os
import shutil
import subprocess
from pathlib import Path

SCRIPTS = Path(__file__).parents[1]
DATA = Path("/var/lib/patroni/data")
# The keeper and `pgbackrest-wal` leave their results here, for `hacc status`.
STATE = Path("/run/archive")
IS_ON = "PGBACKREST_CONFIG" in os.environ


def parameters() -> dict[str, str]:
    """For the local file of Patroni: in etcd they would also reach servers whose image lacks pgBackRest."""
    if not IS_ON:
        return {}
    return {"archive_mode": "on", "archive_command": f"{SCRIPTS}/pgbackrest-wal push %p", "archive_timeout": f"{os.environ['ARCHIVE_DELAY_SECONDS']}s"}


def start_keeper() -> None:
    if IS_ON:
        shutil.rmtree(STATE, ignore_errors=True)
        STATE.mkdir(0o700)
        shutil.chown(STATE, "postgres")
        subprocess.Popen([SCRIPTS / "archive", "keep"])
        if "ARCHIVE_METRICS" in os.environ:
            subprocess.Popen([SCRIPTS / "archive", "metrics"])


def recover(secrets: dict[str, str]) -> None:
    """Call it only while the cluster has never had a primary. Raises NotReady until Patroni may start."""
    if os.environ.get("RECOVER_FROM") and not (DATA / "global/pg_control").exists():
        from . import recovery

        recovery.attempt(secrets)
