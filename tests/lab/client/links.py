#!/usr/bin/env python3
"""Publishes in one cluster with confirms, and consumes in another what a link brings there. Every message is accounted for.

usage: AMQP_PASSWORD=… links.py --user NAME --from HOST:PORT --to HOST:PORT --queue QUEUE [--publish QUEUE | --exchange NAME] --state FILE --out FILE
Runs until SIGTERM.
--state  gets the word `ready` once a message has arrived.
--out    gets one line at the end: CONFIRMED LOST DUPLICATED FOREIGN, with tabs.
--count N   publishes N messages, waits until nothing more arrives, and ends by itself.
Exit code 0: the account is written, whatever it says; 1: nothing arrived, or the account is not to be trusted."""
import argparse
import os
import signal
import socket
import sys
import threading
import time
from datetime import datetime, timezone

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), os.pardir))

from account import Account  # noqa: E402
from amqp import Connection  # noqa: E402
from load import FAILED, HEARTBEAT, PAUSE, TIMEOUT  # noqa: E402


class Links:
    """One publisher and one consumer, each of which connects again whenever its connection fails."""

    def __init__(self, args, password):
        self.args, self.password = args, password
        self.account = Account()
        self.confirmed_at = {}
        self.run_id = os.urandom(4).hex()
        self.ending, self.over, self.arrived = threading.Event(), threading.Event(), threading.Event()
        self.last = time.monotonic()

    def open(self, entry):
        host, port = entry.rsplit(":", 1)
        connection = Connection(host, int(port), self.args.user, self.password, "/", TIMEOUT, HEARTBEAT)
        try:
            connection.open_channel()
        except BaseException:
            connection.sock.close()
            raise
        return connection

    def publisher(self):
        connection, number, body = None, 0, None
        while body is not None or not self.ending.is_set():
            try:
                connection = connection or self.open(getattr(self.args, "from"))
                if body is None:
                    if self.args.count and number >= self.args.count:
                        break
                    number += 1
                    body = f"{self.run_id}-{number}".encode()
                    self.account.sent(body)
                connection.publish(self.args.publish or "a.b", body, self.args.exchange or "")
                self.account.confirmed(body)
                self.confirmed_at[body] = datetime.now(timezone.utc)
                body = None
                time.sleep(0 if self.args.count else 1 / self.args.rate)
            except FAILED:
                connection = self.drop(connection)
                time.sleep(PAUSE)
        self.drop(connection)

    def consumer(self):
        connection = None
        while not self.over.is_set():
            try:
                if connection is None:
                    connection = self.open(self.args.to)
                    connection.consume(self.args.queue, 50)
                    connection.sock.settimeout(0.5)
                    heard = beaten = time.monotonic()
                now = time.monotonic()
                if now - beaten >= HEARTBEAT / 2:
                    connection.beat()
                    beaten = now
                try:
                    delivery = connection.delivery()
                except socket.timeout:
                    if now - heard > 2 * HEARTBEAT:
                        connection = self.drop(connection)
                    continue
                heard = time.monotonic()
                if delivery is not None:
                    # What an earlier part of the scenario left there is not ours.
                    if delivery[1].startswith(self.run_id.encode()):
                        self.account.delivered(delivery[1])
                        self.last = heard
                        self.arrived.set()
                    connection.ack(delivery[0])
            except FAILED:
                connection = self.drop(connection)
                time.sleep(PAUSE)
        self.drop(connection)

    @staticmethod
    def drop(connection):
        if connection is not None:
            connection.sock.close()

    def run(self):
        publisher, consumer = (threading.Thread(target=work, daemon=True) for work in (self.publisher, self.consumer))
        consumer.start()
        publisher.start()
        if not self.arrived.wait(self.args.within):
            sys.exit(f"nothing arrived in {self.args.within:.0f} s")
        with open(self.args.state, "w", encoding="utf-8") as state:
            state.write("ready\n")
        publisher.join()
        by = time.monotonic() + self.args.drain
        # A part may stay at home by intention: then the end is when nothing more comes.
        while self.account.missing() and time.monotonic() < by and not (self.args.count and time.monotonic() - self.last > 10):
            time.sleep(0.2)
        # A second copy may still be on its way.
        time.sleep(2)
        self.over.set()
        consumer.join(2 * TIMEOUT)
        for confirmed in sorted(self.confirmed_at[body] for body in self.account.missing())[:5]:
            print(f"not arrived: a message that was confirmed at {confirmed:%T.%f} UTC", file=sys.stderr)
        with open(self.args.out, "w", encoding="utf-8") as out:
            out.write("\t".join(map(str, self.account.totals().values())) + "\n")


def main():
    parser = argparse.ArgumentParser()
    for name in ("--user", "--from", "--to", "--queue", "--state", "--out"):
        parser.add_argument(name, required=True)
    parser.add_argument("--publish", help="the queue to publish to; without it, the exchange")
    parser.add_argument("--exchange")
    parser.add_argument("--rate", type=float, default=50, help="messages a second")
    parser.add_argument("--count", type=int, default=0)
    parser.add_argument("--within", type=float, default=60, help="seconds until the first message has arrived")
    parser.add_argument("--drain", type=float, default=120, help="seconds for what is under way at the end")
    links = Links(parser.parse_args(), os.environ["AMQP_PASSWORD"])
    signal.signal(signal.SIGTERM, lambda *_: links.ending.set())
    links.run()
    # Python drops its handlers while it exits, and a scenario can send the signal twice.
    signal.signal(signal.SIGTERM, signal.SIG_IGN)


if __name__ == "__main__":
    main()
