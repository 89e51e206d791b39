"""A slow network. It needs only the kernel's NFQUEUE: not every kernel has netem."""
import select
import socket
import struct
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress

from .. import network
from ..process import run

# From linux/netlink.h and linux/netfilter/nfnetlink_queue.h.
NETLINK_NETFILTER, QUEUE = 12, 3 << 8
PACKET, VERDICT, CONFIG = QUEUE, QUEUE + 1, QUEUE + 2
BIND, COPY_META, ACCEPT = 1, 1, 1
RULE = "OUTPUT", "-o", "eth0", "-j", "NFQUEUE", "--queue-bypass"


def send(queue: socket.socket, kind: int, attribute: int, value: bytes) -> None:
    """A request with one attribute, for queue 0."""
    body = bytes(4) + struct.pack("HH", 4 + len(value), attribute) + value + bytes(-len(value) % 4)
    queue.send(struct.pack("IHHII", 16 + len(body), kind, 1, 0, 0) + body)


def forward(queue: socket.socket, seconds: Callable[[], float], ending: threading.Event) -> None:
    """In the order of arrival. After `ending`, until the queue is empty."""
    held = deque[tuple[float, bytes]]()
    while (is_ready := select.select([queue], [], [], max(0, held[0][0] - time.monotonic()) if held else 0.1)[0]) or held or not ending.is_set():
        if is_ready:
            # If the buffer was full, the kernel has dropped packets.
            with suppress(OSError):
                if struct.unpack_from("H", message := queue.recv(4096), 4)[0] == PACKET:
                    held.append((time.monotonic() + seconds(), message[24:28]))
        while held and held[0][0] <= time.monotonic():
            send(queue, VERDICT, 2, struct.pack(">I", ACCEPT) + held.popleft()[1])


@contextmanager
def delay(namespace: str, seconds: Callable[[], float]) -> Iterator[None]:
    """Holds each packet that leaves a namespace for so long, and behind the earlier ones."""
    with network.inside(namespace):
        queue = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER)
    with queue:
        send(queue, CONFIG, 1, struct.pack("Bxxx", BIND))
        send(queue, CONFIG, 2, struct.pack(">IB", 0, COPY_META))
        run("nsenter", f"--net={namespace}", "iptables", "-A", *RULE)
        ending = threading.Event()
        thread = threading.Thread(target=forward, args=(queue, seconds, ending), daemon=True)
        thread.start()
        try:
            yield
        finally:
            run("nsenter", f"--net={namespace}", "iptables", "-D", *RULE)
            ending.set()
            thread.join()
