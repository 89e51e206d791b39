"""Writes numbered rows to databases as applications do, and later looks for each confirmed one.

usage: rows.py write|check URLS LOG
URLS has what `hacc url --password` prints. After a failure, a client takes the next address of its database.
`write` runs until it is ended, and adds a line `SCHEME NUMBER` to LOG for each confirmed row. `check` fails if one is missing.
"""
import itertools
import sys
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import AbstractContextManager, closing, contextmanager
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import unquote, urlsplit

import psycopg2
import pymongo
import pymysql
import redis

SECONDS = 5


class Table(NamedTuple):
    insert: Callable[[int], object]
    read: Callable[[], Iterable[Any]]


@contextmanager
def sql(connection: Any) -> Iterator[Table]:
    with closing(connection), connection.cursor() as cursor:

        def read() -> list[int]:
            cursor.execute("SELECT id FROM lab")
            return [number for (number,) in cursor.fetchall()]

        cursor.execute("CREATE TABLE IF NOT EXISTS lab (id INT PRIMARY KEY)")
        yield Table(lambda number: cursor.execute("INSERT INTO lab VALUES (%s)", (number,)), read)


def postgresql(url: str) -> AbstractContextManager[Table]:
    connection = psycopg2.connect(url, tcp_user_timeout=SECONDS * 1000, keepalives_idle=1, keepalives_interval=1)
    connection.autocommit = True
    return sql(connection)


def mysql(url: str) -> AbstractContextManager[Table]:
    parts = urlsplit(url)
    login = {"user": parts.username, "password": unquote(parts.password or ""), "database": parts.path[1:]}
    return sql(pymysql.connect(host=parts.hostname, port=parts.port, autocommit=True, connect_timeout=SECONDS, read_timeout=SECONDS, **login))


@contextmanager
def redis_set(url: str) -> Iterator[Table]:
    with redis.from_url(url, socket_timeout=SECONDS, socket_connect_timeout=SECONDS) as client:
        yield Table(lambda number: client.sadd("lab", number), lambda: client.smembers("lab"))


@contextmanager
def mongodb(url: str) -> Iterator[Table]:
    with pymongo.MongoClient(url, timeoutMS=SECONDS * 1000) as client:
        rows = client.get_default_database().lab
        yield Table(lambda number: rows.insert_one({"_id": number}), lambda: rows.distinct("_id"))


CONNECT: dict[str, Callable[[str], AbstractContextManager[Table]]] = {"postgresql": postgresql, "mysql": mysql, "redis": redis_set, "mongodb": mongodb}


def write(scheme: str, urls: list[str], log: Path) -> None:
    # A number is tried once: without a confirmation, it may be stored or not.
    numbers = itertools.count(1)
    with log.open("a", buffering=1) as confirmed:
        for url in itertools.cycle(urls):
            try:
                with CONNECT[scheme](url) as table:
                    for number in numbers:
                        table.insert(number)
                        confirmed.write(f"{scheme} {number}\n")
                        time.sleep(0.1)
            except (psycopg2.Error, pymysql.Error, redis.RedisError, pymongo.errors.PyMongoError) as error:
                print(f"{time.strftime('%T')} {scheme}: {error!r}", file=sys.stderr)
                time.sleep(0.5)


def is_complete(scheme: str, url: str, log: Path) -> bool:
    confirmed = {int(line.split()[1]) for line in log.read_text().splitlines() if line.startswith(f"{scheme} ")}
    with CONNECT[scheme](url) as table:
        lost = confirmed - set(map(int, table.read()))
    print(f"{scheme}: {len(lost)} of {len(confirmed)} lost", end="; ")
    return bool(confirmed) and not lost


def main(verb: str, listed: Path, log: Path) -> bool:
    databases: dict[str, list[str]] = {}
    for url in listed.read_text().split():
        databases.setdefault(url.partition(":")[0], []).append(url)
    if verb == "check":
        return {is_complete(scheme, urls[0], log) for scheme, urls in databases.items()} == {True}
    for scheme, urls in databases.items():
        threading.Thread(target=write, args=(scheme, urls, log)).start()
    return True


if __name__ == "__main__":
    sys.exit(not main(sys.argv[1], Path(sys.argv[2]), Path(sys.argv[3])))
