"""Runs on a lab host: changes.py FIRST END makes ten configuration changes for each number in that range.

It uses the admin socket directly, because starting `haven` costs more than the change.
"""

import http.client
import json
import socket
import sys
from collections.abc import Iterator

Edit = tuple[str, dict[str, object]]


def cycle(number: int) -> Iterator[Edit]:
    """Only the resource keeps its name: with new ones, the timeline would take 20,000 changes to reach its limit."""
    name = f"t{number}"
    kind = {"ocf": {"_0": {"provider": "heartbeat", "type": "Dummy", "parameters": {}}}}
    times = dict.fromkeys(("monitorInterval", "monitorTimeout", "startTimeout", "stopTimeout"), 60_000)
    endpoint = {"address": "10.99.0.100", "port": 8084}
    server = {"name": name, "endpoint": endpoint, "isBackup": False, "state": "ready", "weight": 1}
    yield "createResource", {"_0": {"name": "t", "kind": kind, "enabled": True, "managed": True, "operations": times}}
    yield "addServer", {"listener": "l0", "_1": server}
    for state, node in (("drain", "ctl1"), ("maint", "ctl2"), ("ready", "ctl3")):
        yield "setServer", {"listener": "l1", "server": "ctl1", "state": state}
        yield "setAttributes", {"node": node, "_1": {"rack": name}}
    yield "removeServer", {"listener": "l0", "server": name}
    yield "deleteResource", {"_0": "t"}


def send(edit: Edit) -> None:
    connection = http.client.HTTPConnection("localhost")
    with socket.socket(socket.AF_UNIX) as connection.sock:
        connection.sock.connect("/run/haven/agent.sock")
        connection.request("POST", "/v1/request", json.dumps({"edit": {"_0": dict([edit])}}))
        response = json.load(connection.getresponse())
    if "done" not in response or "nothing to change" in response["done"]["notes"]:
        sys.exit(f"{edit[0]}: {response}")


if __name__ == "__main__":
    for index in range(int(sys.argv[1]), int(sys.argv[2])):
        for step in cycle(index):
            send(step)
