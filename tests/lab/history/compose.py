"""Prints the lab's form of the Compose file on the standard input, for `bin/docker`."""
import json
import os
import sys

import yaml

host, compose = os.environ["HISTORY_HOST"], yaml.safe_load(sys.stdin)
for service in compose["services"].values():
    # The harness and hacc run the check when they need the answer.
    if "healthcheck" in service:
        service["healthcheck"]["interval"] = "24h"
    if parent := os.environ.get("HACC_LAB_CGROUP"):
        service["cgroup_parent"] = parent
    if service.get("network_mode") == "host":
        service["network_mode"] = f"container:{os.environ['HISTORY_NAME']}-host-{host}"
        # Docker refuses both keys with this mode. A broker's start script writes the names of the others too.
        name = service.pop("hostname")
        if service.pop("extra_hosts", None):
            service.setdefault("environment", {})["RABBITMQ_NODENAME"] = f"rabbit@{name}"
json.dump(compose, sys.stdout)
