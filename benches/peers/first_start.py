#!/usr/bin/env python3
"""first_start.py HACC [VERSION [ROUNDS [SUBNET]]]

Times the first start of one plain broker, of three plain brokers at once, and of a cluster of three that HACC builds, in turns.
It needs Docker and the image rabbitmq:VERSION-management. Times count from the start of the first container.
"""
import json
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from datetime import datetime
from pathlib import Path

NAME = f"first-start-{os.getpid()}"
TOPOLOGY = """topology "{name}"
host "vm" address="192.168.0.1"
network "net" on="vm" subnet="{subnet}"
secret "cookie" generate=32
secret "app" generate=24
rabbitmq "mq" version="{version}" cookie="cookie" {{
    attach "net"
    node "mq1"; node "mq2"; node "mq3"
    vhost "/" {{ user "app" password="app" configure=".*" write=".*" read=".*"; queue "orders" type="quorum"; }}
}}
"""


def run(*command, cwd=None):
    done = subprocess.run(command, cwd=cwd, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=600, check=False)
    if done.returncode:
        sys.exit(f"{' '.join(command)}: {done.stdout}")
    return done.stdout


def seconds(stamp):
    return datetime.fromisoformat(stamp).timestamp()


def ready(container, line):
    """When it started, and when it logged the line."""
    for _ in range(600):
        found = re.search(rf"^(\S+) .*{line}", run("docker", "logs", "-t", container), re.M)
        if found:
            state = json.loads(run("docker", "inspect", container))[0]["State"]
            return seconds(state["StartedAt"]), seconds(found[1])
        time.sleep(1)
    sys.exit(f"{container} is not ready")


def cpu(container):
    words = run("docker", "exec", "-w", "/sys/fs/cgroup", container, "sh", "-c", "cat cpuacct/cpuacct.usage 2>&- || cat cpu.stat").split()
    return int(words[1]) / 1e6 if words[0] == "usage_usec" else int(words[0]) / 1e9


def measure(folder, line):
    compose = ["docker", "compose", "-p", NAME]
    try:
        run(*compose, "up", "-d", cwd=folder)
        containers = run(*compose, "ps", "-aq", cwd=folder).split()
        started, serves = zip(*(ready(container, line) for container in containers))
        return max(serves) - min(started), sum(map(cpu, containers))
    finally:
        run(*compose, "down", "-v", "-t", "0", cwd=folder)


def main(hacc, version="4.3.6", rounds="5", subnet="172.31.24.0/24"):
    with tempfile.TemporaryDirectory() as folder:
        top, cases = Path(folder), {}
        for count in 1, 3:
            services = {f"mq{n}": {"image": f"rabbitmq:{version}-management"} for n in range(count)}
            networks = {"default": {"ipam": {"config": [{"subnet": subnet}]}}}
            (top / str(count)).mkdir()
            (top / f"{count}/compose.yaml").write_text(json.dumps({"services": services, "networks": networks}))
            cases[f"{count} plain"] = top / str(count), "Server startup complete"
        (top / "topo.kdl").write_text(TOPOLOGY.format(name=NAME, subnet=subnet, version=version))
        run(os.path.abspath(hacc), "build", "topo.kdl", "-o", "out", cwd=top)
        cases["cluster"] = top / "out/vm", "membership check: ok"
        results = [[measure(*case) for case in cases.values()] for _ in range(int(rounds))]
    for name, rows in zip(cases, zip(*results)):
        print("{}: all serve {:.1f} s, CPU {:.1f} s".format(name, *map(statistics.median, zip(*rows))))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if 1 < len(sys.argv) < 6 else __doc__)
