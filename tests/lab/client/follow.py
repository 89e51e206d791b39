#!/usr/bin/env python3
"""Runs a command that registers or deregisters an instance, and prints the seconds from Consul's change until nginx follows.

usage: follow.py KEY-URL NGINX-URL ANSWER appears|disappears|stays SECONDS COMMAND…
ANSWER is what only that instance says. Exit code 1: a request to nginx failed, or it did not follow within SECONDS.
With `stays`, the command is a fault of Consul, and ANSWER has the answers of all instances, with spaces between them.
It prints the longest absence of any instance. All must be back after SECONDS."""
import subprocess
import sys
import threading
import time
import urllib.error
import urllib.request

# So many answers of other instances in a row mean that no worker of nginx has this one any more.
OTHERS = 100

fetch = urllib.request.build_opener(urllib.request.ProxyHandler({})).open


def is_registered(key):
    """None while Consul has no answer."""
    try:
        with fetch(key, timeout=2):
            return True
    except urllib.error.HTTPError as error:
        return False if error.code == 404 else None
    except OSError:
        return None


def longest_absence(ask, instances, seconds):
    begin = time.monotonic()
    seen, missed, longest = dict.fromkeys(instances, begin), dict.fromkeys(instances, 0), 0.0
    while time.monotonic() < begin + seconds:
        instance, now = ask(), time.monotonic()
        if missed.get(instance, 0) >= OTHERS:
            longest = max(longest, now - seen[instance])
        missed = {name: count + 1 for name, count in missed.items()} | {instance: 0}
        seen[instance] = now
        time.sleep(0.005)
    if absent := [name for name, count in missed.items() if count >= OTHERS]:
        sys.exit(f"nginx still lacks {', '.join(absent)}")
    return longest


def main():
    key, url, answer, event, bound, *command = sys.argv[1:]
    appears, changed = event == "appears", []
    if is_registered(key) == appears:
        sys.exit(f"Consul {'already has' if appears else 'does not have'} the key")

    def ask():
        with fetch(url, timeout=10) as response:
            return response.read().decode().strip()

    # Otherwise an instance that nginx does not have would disappear at once.
    # After a fault of Consul, nginx can lack a running instance until its `register` reaches another server.
    end = time.monotonic() + float(bound)
    while ({ask() for _ in range(OTHERS)} >= set(answer.split())) == appears:
        if appears or time.monotonic() > end:
            sys.exit(f"nginx {'already has' if appears else 'does not have'} the instance")

    if event == "stays":
        subprocess.run(command, stdout=subprocess.DEVNULL, check=True)
        print(f"longest absence: {longest_absence(ask, answer.split(), float(bound)):.2f} s")
        return

    def watch():
        while is_registered(key) != appears:
            time.sleep(0.01)
        changed.append(time.monotonic())

    threading.Thread(target=watch, daemon=True).start()
    with subprocess.Popen(command, stdout=subprocess.DEVNULL):
        begin, seen, others = time.monotonic(), 0.0, 0
        while not (changed and (seen if appears else others >= OTHERS)):
            is_it, now = ask() == answer, time.monotonic()
            others = 0 if is_it or not changed else others + 1
            if is_it and not (appears and seen):
                seen = now
            if not changed and now > begin + 60:
                sys.exit("Consul's key has not changed in 60 s")
            if changed and (now if appears else seen) > changed[0] + float(bound):
                sys.exit(f"nginx has not followed in {bound} s")
    print(f"{max(0.0, seen - changed[0]):.2f} s")


if __name__ == "__main__":
    main()
