#!/usr/bin/env python3
"""Runs a command that registers or deregisters an instance, and prints the seconds from Consul's change until nginx follows.

usage: follow.py KEY-URL NGINX-URL ANSWER appears|disappears SECONDS COMMAND…
ANSWER is what only that instance says. Exit code 1: a request to nginx failed, or it did not follow within SECONDS."""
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


def main():
    key, url, answer, event, bound, *command = sys.argv[1:]
    appears, changed = event == "appears", []
    if is_registered(key) == appears:
        sys.exit(f"the key is as if the instance had already {event[:-1]}ed")

    def instance_answers():
        with fetch(url, timeout=10) as response:
            return response.read().decode().strip() == answer

    # Otherwise an instance that nginx never had would disappear at once.
    if any(instance_answers() for _ in range(OTHERS)) == appears:
        sys.exit(f"nginx answers as if the instance had already {event[:-1]}ed")

    def watch():
        while is_registered(key) != appears:
            time.sleep(0.01)
        changed.append(time.monotonic())

    threading.Thread(target=watch, daemon=True).start()
    with subprocess.Popen(command, stdout=subprocess.DEVNULL):
        begin, seen, others = time.monotonic(), 0.0, 0
        while not (changed and (seen if appears else others >= OTHERS)):
            is_it, now = instance_answers(), time.monotonic()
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
