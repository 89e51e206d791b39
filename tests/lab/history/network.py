"""Network namespaces, and partitions between the containers of one bridge."""
import ctypes
import json
import os
import socket
import time
from collections.abc import Iterator
from contextlib import contextmanager

from .process import require, run

CLONE_NEWNET = 0x40000000
ETH_P_IP = 0x0800
HOST = f"/proc/self/fd/{os.open('/proc/self/ns/net', os.O_RDONLY)}"


def of_process(pid: int) -> str:
    return f"/proc/{pid}/ns/net"


@contextmanager
def inside(namespace: str) -> Iterator[None]:
    """Moves this thread, and the threads and processes that it starts, into a network namespace."""
    setns = ctypes.CDLL(None).setns
    with open("/proc/thread-self/ns/net", "rb") as old, open(namespace, "rb") as new:
        require(setns(new.fileno(), CLONE_NEWNET) == 0, f"cannot enter {namespace}")
        try:
            yield
        finally:
            setns(old.fileno(), CLONE_NEWNET)


def block(table: str, pairs: set[tuple[str, str]]) -> None:
    """Drops the packets between these addresses, and no others. The rules are on the bridge, so they survive restarts."""
    _filter(table, "".join(f"ip saddr {a} ip daddr {b} drop\nip saddr {b} ip daddr {a} drop\n" for a, b in pairs))


def isolate(table: str, namespace: str) -> None:
    """Drops all frames from and to a namespace, also ARP and those of a VIP, and no others."""
    with inside(namespace):
        mac = json.loads(run("ip", "-json", "link", "show", "eth0"))[0]["address"]
    _filter(table, f"ether saddr {mac} drop\nether daddr {mac} drop\n")


def _filter(table: str, rules: str) -> None:
    script = f"add table bridge {table}\ndelete table bridge {table}\n"
    if rules:
        script += f"table bridge {table} {{\nchain forward {{\ntype filter hook forward priority 0\n{rules}}}\n}}\n"
    with inside(HOST):
        run("nft", "-f", "-", stdin=script)


def payloads(namespace: str, addresses: set[str], port: int, seconds: float) -> list[bytes]:
    """Of the TCP segments that a namespace receives from these addresses, at or from a port."""
    with inside(namespace):
        tap = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ETH_P_IP))
    found, deadline = [], time.monotonic() + seconds
    with tap:
        tap.settimeout(30)
        while time.monotonic() < deadline:
            packet = tap.recv(1 << 16)
            segment = packet[(packet[0] & 15) * 4 :]
            if packet[9] == socket.IPPROTO_TCP and socket.inet_ntoa(packet[12:16]) in addresses and port.to_bytes(2, "big") in (segment[:2], segment[2:4]):
                found.append(segment[(segment[12] >> 4) * 4 :])
    return list(filter(None, found))


def reaches(source: str, target: str, address: str) -> bool:
    """Whether a datagram from the namespace `source` arrives at `address` in the namespace `target`."""
    with inside(source):
        sender = socket.socket(type=socket.SOCK_DGRAM)
    with inside(target):
        receiver = socket.socket(type=socket.SOCK_DGRAM)
    with sender, receiver:
        receiver.bind((address, 0))
        receiver.settimeout(1)
        sender.sendto(b"probe", receiver.getsockname())
        try:
            return receiver.recv(8) == b"probe"
        except TimeoutError:
            return False
