"""The HTTP client of Patroni's scripts, with a server on loopback."""
import runpy
import socket
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

COMMON = runpy.run_path(str(Path(__file__).resolve().parents[3] / "stdlib/pieces/patroni/common.py"))
HEAD = b"HTTP/1.0 200 OK\r\n\r\n"


def request(*chunks: bytes, closes: bool) -> Any:
    """The client's result if the server sends these chunks."""
    with socket.create_server(("127.0.0.1", 0)) as server, ThreadPoolExecutor() as pool:
        server.settimeout(30)
        answer = pool.submit(COMMON["request"], f"127.0.0.1:{server.getsockname()[1]}", "/members")
        with server.accept()[0] as connection:
            for chunk in chunks:
                connection.sendall(chunk)
                time.sleep(0.05)
            if closes:
                connection.shutdown(socket.SHUT_WR)
            return answer.result()


class Client(unittest.TestCase):
    def test_a_complete_answer_needs_no_close(self) -> None:
        """The peer port of etcd 3.5.16 often closes 5 s after its answer, which is later than the client waits."""
        self.assertEqual(request(HEAD + b'[{"id": 1}]\n', closes=False), (200, [{"id": 1}]))

    def test_an_answer_can_be_split_anywhere(self) -> None:
        chunks = (b"HTTP/1.0 5", b"03 No\r\n\r", b"\n", b'[{"name": "\xc3', b'\xa4"}', b"]")
        self.assertEqual(request(*chunks, closes=True), (503, [{"name": "ä"}]))

    def test_an_incomplete_answer_is_an_error(self) -> None:
        for answer in (b"", HEAD, HEAD + b'[{"id": 1}', HEAD + b"text"):
            with self.subTest(answer), self.assertRaises(COMMON["NotReady"]):
                request(answer, closes=True)
