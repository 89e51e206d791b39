"""Patroni's metrics, and the number of problems of the archive, for which Patroni has none."""
import os
import socket
from contextlib import suppress

from common import API_PORT, encrypted

from . import status


def page() -> bytes:
    with socket.create_connection(("127.0.0.1", API_PORT), 5) as plain, encrypted(plain, "127.0.0.1") as patroni:
        patroni.sendall(b"GET /metrics HTTP/1.0\r\n\r\n")
        body = patroni.makefile("rb").read().partition(b"\r\n\r\n")[2]
    problems = sum(line.startswith("warning") for line in status.lines())
    return body.rstrip(b"\n") + f"\nhacc_archive_problems {problems}\n".encode()


def serve() -> None:
    """Without an answer of Patroni it gives none, so that the member counts as down."""
    host, port = os.environ["ARCHIVE_METRICS"].split(":")
    with socket.create_server((host, int(port))) as server:
        while True:
            with suppress(OSError), server.accept()[0] as client:
                client.settimeout(2)
                client.recv(65536)
                client.sendall(b"HTTP/1.0 200 OK\r\nContent-Type: text/plain; version=0.0.4\r\n\r\n" + page())
