"""A site's events, each a round of its own: shutdowns in turn, power cuts, partial boots and a switch restart."""

import math
import shlex
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from random import Random

from .cluster import ROLES, WRITERS
from .faults import Round, dropped
from .fences import Effect, Window
from .lab import Lab, must, pause, wait_for
from .plan import Fault
from .recovery import VERBS, Operator, await_service
from .rows import primary

# A majority then starts without the rest in seconds instead of minutes.
QUICK_BYPASS: dict[str, str] = {"stonith-action": "off", "startup-fence-grace": "8s"}
DEFAULTS: dict[str, str] = {"stonith-action": "reboot", "startup-fence-grace": "20s"}
# Seconds.
SHUTDOWN_TIMEOUT: int = 60
# From "off" until a real BMC has cut the power. Two fences can cross only within this time.
BMC_LAG: float = 2
# Between the returns of two networks.
PORT_GAPS: tuple[float, ...] = (1, 6, 15)
NETWORKS: tuple[str, ...] = ("heartbeat", "service", "bmc")


def properties(faults: Sequence[Fault]) -> dict[str, str]:
    """The cluster properties that a round needs."""
    return QUICK_BYPASS if any(fault.is_cold_start for fault in faults) else DEFAULTS


@contextmanager
def slow_bmcs(lab: Lab) -> Iterator[None]:
    """Wraps the scripts with which the lab's BMCs switch the power. A repeated "off" joins the pending one."""
    scripts = [lab.root / "bmc" / host / "chassis" for host in lab.hosts]
    for script in scripts:
        real, wrapper = script.with_suffix(".real"), script.with_suffix(".slow")
        call = f'{shlex.quote(str(real))} "$@"'
        wrapper.write_text(
            f"""#!/bin/sh
            [ "$*" = "set power 0" ] || exec {call}
            (mkdir "$0.due" && {{ sleep {BMC_LAG}; {call}; rmdir "$0.due"; }}) </dev/null >/dev/null 2>&1 &
            """
        )
        wrapper.chmod(0o700)
        real.unlink(missing_ok=True)
        real.hardlink_to(script)
        wrapper.replace(script)
    try:
        yield
    finally:
        for script in scripts:
            # The wrapper of a pending "off" still calls the other name.
            script.with_suffix(".slow").hardlink_to(script.with_suffix(".real"))
            script.with_suffix(".slow").replace(script)


class SiteRound(Round):
    """Changes are made between the steps and not in streams, so that it is known which nodes have each."""

    def run(self, random: Random) -> None:
        (fault,) = self.faults
        lab, event = self._lab, fault.kind.removeprefix("site:")
        operator = Operator(lab, random.choice(VERBS), self.declarations)
        with self.noting_dead_end():
            self._ledger.add(lab.hosts)
            match event:
                case "bypass":
                    self._bypass(None)
                case "accept-loss":
                    self._bypass(operator)
                    self._serve(ROLES[:1], operator)
                case "second-cut":
                    self._cut_again(self._bypass(operator), random)
                case "last-voter":
                    self._boot(self._shut_down_in_turn()[-1:])
                    self._serve(ROLES)
                case "branch":
                    self._power_off(lab.hosts)
                    self._boot([fault.target])
                    self._serve(ROLES[:1], operator)
                case _:
                    return self._restart_switch(event.removeprefix("switch-"), fault.length, random)
            pause(fault.length)
        self._boot(lab.others(*lab.powered()))

    def _serve(self, roles: Sequence[str] = (), operator: Operator | None = None) -> None:
        """Waits for the service, and makes a change that only the running nodes have."""
        lab = self._lab
        try:
            await_service(lab, (*WRITERS, *roles), operator)
        finally:
            for declaration in self.declarations:
                self._ledger.excuse(declaration.hosts, declaration.begin)
        self._ledger.add(lab.powered())

    def _shut_down_in_turn(self) -> list[str]:
        """The database's primary goes first each time, so that every node has rows that the earlier ones lack."""
        lab = self._lab
        order: list[str] = []
        while lab.powered():
            if order:
                self._serve((*ROLES, "rows"))
            order.append(host := wait_for("the database's primary", lambda: primary(lab), SHUTDOWN_TIMEOUT))
            with self._window(Effect.LEFT, [host]):
                # As an init system does. The oldest process is the supervisor.
                script = "kill $(pgrep -ox havend) && while pgrep -x havend; do sleep 0.2; done"
                must(lab.on(host, script, SHUTDOWN_TIMEOUT))
            self._power_off([host])
        return order

    def _bypass(self, operator: Operator | None) -> list[str]:
        """Boots the nodes that stopped first. In a pair that is no majority, and serves only with an operator."""
        lab = self._lab
        early = self._shut_down_in_turn()[: min(len(lab.hosts) // 2 + 1, len(lab.hosts) - 1)]
        self._boot(early)
        if 2 * len(early) > len(lab.hosts):
            self._serve_as_majority()
        elif operator:
            self._serve((), operator)
        return early

    def _cut_again(self, early: list[str], random: Random) -> None:
        """The next majority has the bypassed nodes."""
        lab = self._lab
        late = lab.others(*early)
        self._power_off(early)
        self._boot(late + random.sample(early, len(lab.hosts) // 2 + 1 - len(late)))
        self._serve_as_majority()

    def _serve_as_majority(self) -> None:
        self._ledger.excuse(self._lab.others(*self._lab.powered()), time.time())
        self._serve()

    def _power_off(self, hosts: list[str]) -> None:
        began = time.time()
        self._lab.power("off", hosts)
        self.power_cuts.append(Window(Effect.OFF, hosts, began, time.time()))
        self.windows += [Window(Effect.OFF, [host], began) for host in hosts]

    def _boot(self, hosts: list[str]) -> None:
        if hosts:
            self._lab.report(f"  booting {', '.join(hosts)}")
            self._lab.power("on", hosts)
        for window in self.windows:
            if window.end == math.inf and window.hosts[0] in hosts:
                window.end = time.time()

    def _restart_switch(self, first: str, seconds: float, random: Random) -> None:
        lab = self._lab
        later = random.sample([network for network in NETWORKS if network != first], len(NETWORKS) - 1)
        returns = {first: seconds}
        for network in later:
            returns[network] = max(returns.values()) + random.choice(PORT_GAPS)
        lab.report("  ports return: " + ", ".join(f"{network} after {at:g} s" for network, at in returns.items()))
        with slow_bmcs(lab):
            with ThreadPoolExecutor(len(returns)) as pool:
                list(pool.map(self._block, returns, returns.values()))
            self._serve(ROLES)
        # As the manual asks after a repair: failed device checks back off for minutes.
        for host in lab.hosts:
            self._succeeds(host, "stonith check")

    def _block(self, network: str, seconds: float) -> None:
        """The ports keep their carrier, but forward nothing."""
        lab, began = self._lab, time.time()
        prefix = {"heartbeat": "h", "service": "s", "bmc": "m"}[network]
        with dropped(lab, "switch", "bridge", prerouting=f'iifname "{prefix}-*"'):
            pause(seconds)
        if network == "heartbeat":
            # An "off" that was sent just in time takes effect later.
            self.windows.append(Window(Effect.CUT, lab.hosts, began, time.time() + BMC_LAG, tuple(lab.hosts)))
        elif network == "service":
            self.partitions.append(Window(Effect.CUT, lab.hosts, began, time.time()))
        else:
            self.windows.append(Window(Effect.BMC_DEAD, lab.hosts, began, time.time()))
