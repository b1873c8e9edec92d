"""Haven beside the node's own firewall."""

import errno
import subprocess

from .. import client, cluster
from ..guest import GUESTS, Guest
from ..report import note
from ..shell import eventually, require

CLOSED_PORT: int = 81
# In seconds: several leases of the slowest profile.
STEADY_STATE_WINDOW: int = 10

# Debian 13's firewalld owns its table: no other program may load it, and `flush ruleset` leaves it alone.
LIST_RULESET: str = "nft list ruleset | sed '/^table .* # progname /,/^}/d'"

# Prints the ruleset changes within the window. Its own two changes show that the monitor was listening throughout.
WATCH_RULESET: str = f"""
stdbuf -oL nft monitor >/run/changes &
until nft 'add table inet first; delete table inet first'; grep -q 'table inet first' /run/changes; do sleep 1; done
sleep {STEADY_STATE_WINDOW}
nft 'add table inet last; delete table inet last'
until grep -q 'table inet last' /run/changes; do sleep 1; done
kill $!
cat /run/changes
"""


def firewalld() -> None:
    """firewalld filters, and reloading it on every node moves nothing"""
    active: Guest = cluster.wait_until_healthy()
    _require_filtering()
    singleton: str = active.unit_property("singleton", "InvocationID")
    with cluster.observed(lossless=False):
        for guest in GUESTS:
            _reload_firewalld(guest)
            cluster.wait_until_healthy()
    require(active.unit_property("singleton", "InvocationID") == singleton, "the singleton was moved or restarted")
    _require_filtering()
    _require_haven_tables()


def ruleset() -> None:
    """Haven does not change the nftables ruleset in steady state, and a saved ruleset loads"""
    active: Guest = cluster.wait_until_healthy()
    for guest in GUESTS:
        window: str = guest.run(WATCH_RULESET).rpartition("table inet first")[2].partition("table inet last")[0]
        # The first generation in the window is the one that deleted the table "first".
        changes: int = window.count("# new generation") - 1
        require(changes == 0, f"{changes} ruleset generations in {STEADY_STATE_WINDOW} s on {guest}")
    note(f"no ruleset generation in {STEADY_STATE_WINDOW} s on any node")
    _require_haven_tables()
    with cluster.observed(lossless=False):
        for guest in GUESTS:
            guest.run(f"{{ echo 'flush ruleset'; {LIST_RULESET}; }} >/root/saved.nft && nft -f /root/saved.nft")
    require(cluster.vip_holder(GUESTS) is active, "the VIP has moved")
    _require_filtering()
    _require_haven_tables()


def _reload_firewalld(guest: Guest) -> None:
    """An emulated reload can outlast the 25 s that firewall-cmd waits for its reply."""
    result: subprocess.CompletedProcess[str] = guest.attempt("firewall-cmd --reload")
    is_slow: bool = "Did not receive a reply" in result.stderr
    require(result.returncode == 0 or is_slow, f"firewalld cannot reload on {guest}: {result.stdout}{result.stderr}")
    # firewalld answers only after the reload, and reports a failed one in its state.
    eventually(f"firewalld has reloaded on {guest}", lambda: guest.run("firewall-cmd --state"))


def _require_filtering() -> None:
    """firewalld rejects with ICMP "administratively prohibited"; without it the kernel would send a TCP reset."""
    error: int = client.connect_error(CLOSED_PORT)
    require(error == errno.EHOSTUNREACH, f"port {CLOSED_PORT} is not filtered: {errno.errorcode.get(error, 'open')}")


def _require_haven_tables() -> None:
    for guest in GUESTS:
        eventually(f"{guest} has Haven's tables", lambda: guest.run("nft list tables | grep -w haven"))
