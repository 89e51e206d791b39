"""A cluster on three hosts, and a client that knows which rows it has written."""
from contextlib import closing
from pathlib import Path
from typing import Any

import psycopg2

from ..cluster import Cluster
from ..process import require, wait_for

USERS = 'database "wiki" { user "wiki" password="wiki-db" access="owner"; user "report" password="report-db" access="read-only"; }'
TOPOLOGY = f"""topology "shop"
host "a" address="192.168.10.11" ssh="a" firewall="external"
host "b" address="192.168.10.12" ssh="b" firewall="external"
host "c" address="192.168.10.13" ssh="c" firewall="external"
network "lan" subnet="192.168.10.0/24"
secret "wiki-db" generate=24
secret "report-db" generate=24
use "patroni" name="pg" network="lan" base="lab/postgres:1.0" etcd="lab/etcd:1.0" {{
    on "a" "b" "c"
    {USERS}
}}
haproxy "lb" version="3.2.26" {{
    attach "lan"
    node "lb1" on="a"
    listen "write" port=15432 to="pg/sql"
}}
"""


class Shop:
    def __init__(self, cluster: Cluster, pieces: Path | None) -> None:
        self.cluster, self.pieces = cluster, pieces
        self.rows: list[int] = []

    def start(self) -> None:
        self.cluster.installs = True
        self.cluster.create(TOPOLOGY, self.pieces)
        self.cluster.apply()
        self.connected()
        self.query("CREATE TABLE pages (id serial PRIMARY KEY)")
        self.write()

    def query(self, statement: str, user: str = "wiki") -> list[Any]:
        """Through HAProxy. Returns the first column."""
        password = self.cluster.secret("pg-superuser" if user == "postgres" else f"{user}-db")
        with closing(psycopg2.connect(host=self.cluster.addresses["lb1"], port=15432, dbname="wiki", user=user, password=password, connect_timeout=20)) as session:
            session.autocommit = True
            cursor = session.cursor()
            cursor.execute(statement)
            return [row[0] for row in cursor] if cursor.description else []

    def connected(self) -> None:
        wait_for("a client reaches the primary", lambda: self.query("SELECT NOT pg_is_in_recovery()")[0])

    def write(self) -> None:
        self.connected()
        self.rows += self.query("INSERT INTO pages SELECT FROM generate_series(1, 100) RETURNING id")

    def check(self) -> None:
        """Exactly the written rows are there, and the users have their rights."""
        self.connected()
        found = self.query("SELECT id FROM pages ORDER BY id", "report")
        require(found == self.rows, f"{len(found)} rows are there, and {len(self.rows)} were written")
        require(self.query("SELECT has_table_privilege('pages', 'INSERT')", "report") == [False], "the read-only user may write")

    def status(self) -> str:
        return " ".join(self.cluster.operate("status", codes=(0, 1)).split())
