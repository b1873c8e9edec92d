"""The planned work that the lab does under load, and the checks of the services."""

from collections.abc import Callable
from typing import Any

from . import load
from .deploy import CLIENT_COMMAND
from .lab import CLIENT, CONTROLLERS, FIRST, announce, eventually, on, require_none, status, wait_until_healthy

# The agent checks a joining node as soon as it accepts connections. If it is still catching up, it is not yet in the
# primary component, and the promotion fails. Haven repeats it.
GALERA_JOIN_RACE: str = "Failed initial monitor action"
# The command lines of the servers; rabbitmqctl runs in an Erlang VM too.
SERVICE_PROCESSES: dict[str, str] = {"Galera": "^[^ ]*/mariadbd ", "RabbitMQ": "^[^ ]*/beam.smp .*-s rabbit boot"}


def check_services() -> None:
    """Requires one RabbitMQ cluster, one Galera cluster, a Horizon login, and no failure or fence so far."""
    complaints: list[str] = []
    for host in CONTROLLERS:
        brokers: str = on(host, "rabbitmqctl -q eval 'mnesia:system_info(running_db_nodes).'").strip()
        if any(f"rabbit@{other}" not in brokers for other in CONTROLLERS):
            complaints.append(f"the RabbitMQ cluster of {host} is {brokers}")
        size: str = on(host, "mariadb -Ne \"show status like 'wsrep_cluster_size'\"").split()[-1]
        if size != str(len(CONTROLLERS)):
            complaints.append(f"the Galera cluster of {host} has {size} nodes")
    view: dict[str, Any] = status(FIRST)
    complaints += [f"{fence['node']} was fenced" for fence in view["fences"]]
    for unit in view["resources"]:
        for failure in unit["failures"]:
            line: str = f"{unit['name']} failed on {failure['node']}: {failure['reason']}"
            if unit["name"].startswith("galera:promoted") and GALERA_JOIN_RACE in failure["reason"]:
                announce(f"recovered: {line}")
            else:
                complaints.append(line)
    require_none(complaints)
    on(CLIENT, f"{CLIENT_COMMAND} horizon")
    on(CLIENT, f"{CLIENT_COMMAND} amqp")
    announce("one RabbitMQ cluster, one Galera cluster; a Horizon login and an AMQP message work")


def _other(host: str) -> str:
    return next(other for other in CONTROLLERS if other != host)


def _wait_until_empty(host: str) -> None:
    def check() -> None:
        units: list[dict[str, Any]] = status(_other(host))["resources"]
        require_none([unit["name"] for unit in units if unit.get("node") == host and unit["state"] != "stopped"])

    eventually(f"everything has left {host}", check)


def _standby(host: str) -> None:
    on(_other(host), f"haven node standby {host}")
    _wait_until_empty(host)
    on(_other(host), f"haven node unstandby {host}")


def _stop(host: str) -> None:
    on(host, "haven cluster stop")
    _wait_until_empty(host)
    on(host, "haven cluster start")


def _service_pids() -> dict[str, list[str]]:
    return {
        f"{name} on {host}": on(host, f"pgrep -f '{pattern}' || :").split()
        for host in CONTROLLERS
        for name, pattern in SERVICE_PROCESSES.items()
    }


def _incarnation(host: str) -> int:
    return next(node["incarnation"] for node in status(_other(host))["nodes"] if node["name"] == host)


def _restart(host: str) -> None:
    """Kills the agent; the one that its supervisor starts must adopt Galera and RabbitMQ."""
    before: dict[str, list[str]] = _service_pids()
    require_none([f"{name} does not run" for name, pids in before.items() if not pids])
    former: int = _incarnation(host)
    pid: int = int(on(host, "pgrep -of '^[^ ]*havend --state'"))
    on(host, f"kill -KILL {pid}")
    eventually(f"{host} has rejoined", lambda: require_none([] if _incarnation(host) > former else ["not yet"]))
    wait_until_healthy()
    after: dict[str, list[str]] = _service_pids()
    require_none([f"{name} was {pids} and is {after[name]}" for name, pids in before.items() if after[name] != pids])
    announce("    Galera and RabbitMQ kept their processes")


def _failover_test(host: str) -> None:
    # The test refuses to start after a recorded failure, and every return of a node can record GALERA_JOIN_RACE.
    if any(unit["failures"] for unit in status(host)["resources"]):
        check_services()
        on(host, "haven resource cleanup galera")
    for line in on(_other(host), f"haven failover test {host}").splitlines():
        announce(f"    {line}")


STEPS: dict[str, Callable[[str], None]] = {
    "standby": _standby,
    "stop": _stop,
    "restart": _restart,
    "failover-test": _failover_test,
}


def take(step: str, host: str) -> int:
    """Takes a controller out and back while it holds the virtual IP; returns the number of failed token requests."""
    announce(f"{step} of {host}")
    with load.running() as requests:
        on(host, f"haven resource move VirtualIP {host}")
        STEPS[step](host)
        wait_until_healthy()
    for line in load.summary(requests, "token") + load.summary(requests, "sql"):
        announce(f"    {line}")
    return load.failed(requests, "token")
