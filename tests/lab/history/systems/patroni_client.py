"""Connections to PostgreSQL, Patroni and etcd."""
import base64
import http.client
import json
import select
import socket
import ssl
import struct
from contextlib import closing
from typing import Any

import psycopg2
from psycopg2.extensions import POLL_OK, POLL_READ, connection

from .. import shape
from ..process import require
from ..system import Login, System

SSL_REQUEST = struct.pack("!II", 8, 80877103)


def finish(session: connection, seconds: int = 10) -> None:
    """The time limit is the client's: PostgreSQL reports a commit as done if a cancel request ends its wait for a replica."""
    while (state := session.poll()) != POLL_OK:
        readers, writers = ([session], []) if state == POLL_READ else ([], [session])
        require(any(select.select(readers, writers, [], seconds)), f"no answer in {seconds} s")


def execute(session: connection, statement: str, seconds: int = 10) -> list[Any]:
    """The first column of the result."""
    cursor = session.cursor()
    cursor.execute(statement)
    finish(session, seconds)
    return [row[0] for row in cursor] if cursor.description else []


class Client(System):
    """A place is a server, or `VIP`. Ports have their default numbers."""

    @property
    def servers(self) -> list[str]:
        return [server for server, _ in self.members]

    @property
    def coordinators(self) -> list[str]:
        return [*(etcd for _, etcd in self.members), *self.witness]

    def certificate(self, name: str) -> dict[str, str]:
        return {"sslcert": f"{self.certificates}/{name}.pem", "sslkey": f"{self.certificates}/{name}.key"}

    def connect(self, place: str, login: Login, **options: str) -> connection:
        address, port = (self.cluster.vip, 15432) if place == "VIP" else (self.cluster.addresses[place], self.port(5432))
        if self.shape.tls:
            own = self.certificate("db") if login.user == "replicator" else {}
            options = {"sslmode": "verify-full", "sslrootcert": f"{self.certificates}/ca.pem"} | own | options
        session = psycopg2.connect(host=address, port=port, dbname=login.database or "app", user=login.user, password=login.password, async_=True, **options)
        finish(session)
        return session

    def query(self, place: str, statement: str, seconds: int = 10, login: Login | None = None) -> list[Any]:
        with closing(self.connect(place, login or self.login)) as session:
            return execute(session, statement, seconds)

    def administer(self, statement: str, database: str = "postgres", place: str = "VIP") -> list[Any]:
        return self.query(place, statement, 60, Login("postgres", self.cluster.secret("pg-superuser"), database))

    def context_with(self, certificate: str) -> ssl.SSLContext:
        context = self.tls_context()
        if certificate and self.shape.tls:
            context.load_cert_chain(self.certificates / f"{certificate}.both")
        return context

    def http(self, node: str, port: int, request: str, body: Any = None, login: Login | None = None, certificate: str = "db") -> tuple[int, str]:
        headers = {"Authorization": "Basic " + base64.b64encode(f"{login.user}:{login.password}".encode()).decode()} if login else {}
        has_tls = self.shape.tls or self.cluster.authority() and "inter-node-tls=#false" not in shape.text(self.cluster)
        kind, options = (http.client.HTTPSConnection, {"context": self.context_with(certificate)}) if has_tls else (http.client.HTTPConnection, {})
        with closing(kind(self.cluster.addresses[node], self.port(port), timeout=15, **options)) as server:
            method, path = request.split()
            server.request(method, path, None if body is None else json.dumps(body), headers)
            answer = server.getresponse()
            return answer.status, answer.read().decode()

    def handshake(self, node: str, port: int, newest: ssl.TLSVersion = ssl.TLSVersion.TLSv1_3) -> bytes:
        """The certificate of the server."""
        context = self.context_with("db")
        context.maximum_version = newest
        with socket.create_connection((self.cluster.addresses[node], self.port(port)), 10) as plain:
            if port == 5432:
                plain.sendall(SSL_REQUEST)
                require(plain.recv(1) == b"S", f"{node} offers no TLS")
            with context.wrap_socket(plain) as encrypted:
                return encrypted.getpeercert(True) or b""
