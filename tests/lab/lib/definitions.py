"""Compares what a broker exports with the definitions that hacc built from the topology.

usage: definitions.py BUILT <EXPORTED
Prints one line with the differences, by name only, and fails if there are any. Queues of the lab's clients are ignored,
and so are RabbitMQ's own exchanges."""
import json
import sys
from typing import Any

# Of each kind: the fields that identify an entry, and those that have to be equal.
FIELDS = {
    "vhosts": ("name", ""),
    "users": ("name", "password_hash tags"),
    "permissions": ("vhost user", "configure write read"),
    "topic_permissions": ("vhost user exchange", "write read"),
    "policies": ("vhost name", "pattern apply-to priority definition"),
    "parameters": ("vhost component name", "value"),
    "queues": ("vhost name", "durable auto_delete arguments"),
    "exchanges": ("vhost name", "type durable auto_delete arguments"),
    "bindings": ("vhost source destination_type destination routing_key", "arguments"),
}


def entries(definitions: dict[str, Any]) -> dict[str, list[Any]]:
    found = {}
    for kind, (keys, values) in FIELDS.items():
        for entry in definitions.get(kind, []):
            if (kind, entry.get("name", "")[:4]) in (("queues", "lab-"), ("exchanges", "amq.")):
                continue
            found[":".join([kind, *(entry[key] for key in keys.split())])] = [entry[key] for key in values.split()]
    return found


def main() -> None:
    with open(sys.argv[1], encoding="utf-8") as file:
        built = entries(json.load(file))
    exported = entries(json.load(sys.stdin))
    differing = sorted(name for name in built.keys() | exported.keys() if built.get(name) != exported.get(name))
    print(" ".join(differing) or f"{len(built)} definitions")
    sys.exit(bool(differing))


main()
