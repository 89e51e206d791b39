#!/usr/bin/env python3
"""rebuild.py HACC TOPOLOGY [ROUNDS]

Times a build after one edit, a build with nothing to change, and `lint`, in turns. The topology is one of to_kdl.py; it is copied to
/dev/shm.
"""
import os
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path


def main():
    hacc, text = os.path.abspath(sys.argv[1]), Path(sys.argv[2]).read_text(encoding="utf-8")
    rounds = int(sys.argv[3]) if len(sys.argv) > 3 else 31
    times = {"edited": [], "unchanged": [], "lint": []}
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:

        def run(*arguments, expected):
            start = time.perf_counter()
            done = subprocess.run([hacc, *arguments], cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, check=False)
            took = time.perf_counter() - start
            if expected not in done.stdout:
                sys.exit(f"hacc {arguments[0]} did not print {expected.decode()}")
            return took * 1000

        build = ["build", "topo.kdl", "--force"]
        Path(folder, "topo.kdl").write_text(text, encoding="utf-8")
        run(*build, expected=b"new")
        for n in range(rounds):
            Path(folder, "topo.kdl").write_text(text.replace("rise=2", f"rise={3 + n % 2}", 1), encoding="utf-8")
            times["edited"].append(run(*build, expected=b"IN THIS ORDER"))
            times["unchanged"].append(run(*build, expected=b"nothing to change"))
            times["lint"].append(run("lint", "topo.kdl", expected=b"warning"))
    for name, all_times in times.items():
        print(f"{name:10} median {statistics.median(all_times):7.1f} ms, best {min(all_times):7.1f}")
    print(f"edited / unchanged {statistics.median(times['edited']) / statistics.median(times['unchanged']):.2f}")


main()
