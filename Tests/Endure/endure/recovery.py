"""Waits for the service, and acts as an operator who knows which hosts are off and reads only the status."""

import time
from collections.abc import Sequence
from typing import Any

from .fences import Effect, Window
from .inspection import check_service
from .lab import Lab, pause

# Seconds. A failed fence is repeated after up to a minute.
SERVICE_TIMEOUT: float = 90
POLL_INTERVAL: float = 1
# The protocol level from which the status names the nodes to confirm.
CONFIRMABLE_LEVEL: int = 7
VERBS: tuple[str, ...] = ("stonith confirm", "quorum unblock")


class DeadEnd(Exception):
    """The service has stayed down although the guarantee says that it returns."""


def await_service(
    lab: Lab, names: Sequence[str], operator: "Operator | None", seconds: float = SERVICE_TIMEOUT
) -> None:
    """Waits for the listeners and the named resources. Pass an operator only where the guarantee allows for one."""
    deadline = time.monotonic() + seconds
    while missing := next(check_service(lab, names), None):
        if not (hosts := lab.powered()):
            raise DeadEnd("the cluster has left all nodes powered off")
        if time.monotonic() > deadline:
            helped = f"the operator, who {operator.outcome}" if operator else "no need for an operator"
            raise DeadEnd(f"{missing} after {seconds:g} s, with {', '.join(hosts)} on and {helped}")
        if operator:
            operator.follow_status()
        pause(POLL_INTERVAL)


class Operator:
    def __init__(self, lab: Lab, verb: str, declarations: list[Window]) -> None:
        self._lab: Lab = lab
        self._verb: str = verb
        self._declarations: list[Window] = declarations
        self.outcome: str = "was not asked to confirm any node"

    def follow_status(self) -> None:
        lab = self._lab
        for host in lab.powered():
            status = lab.query(host, "status")
            if names := lab.query(host, "quorum status").get("confirmable"):
                line = f"haven stonith confirm {' '.join(names)} --yes"
                if silent := [each for each in ("quorum status", "status") if line not in lab.haven(host, each).stdout]:
                    self.outcome = f"did not find `{line}` in `haven {silent[0]}` on {host}"
                elif running := set(names) & set(lab.powered()):
                    self.outcome = f"was asked by {host} to confirm {', '.join(sorted(running))}, which is on"
                else:
                    return self._declare(host, self._verb, names)
            elif status.get("level", CONFIRMABLE_LEVEL) < CONFIRMABLE_LEVEL:
                return self._follow_old_procedure(host, status["quorum"])

    def _follow_old_procedure(self, host: str, quorum: dict[str, Any]) -> None:
        if quorum["isQuorate"]:
            for name in self._lab.others(*self._lab.powered()):
                self._declare(host, "stonith confirm", [name])
        else:
            self._declare(host, "quorum unblock", [voter["node"] for voter in quorum["voters"] if not voter["isHeard"]])

    def _declare(self, host: str, verb: str, names: list[str]) -> None:
        command, began = f"{verb} {' '.join(names)} --yes", time.time()
        result = self._lab.haven(host, command, 60)
        outcome = f"ran `haven {command}` on {host}" + (
            f" in vain: {result.stderr.strip()}" if result.returncode else ""
        )
        if outcome != self.outcome:
            self._lab.report(f"  the operator {outcome}")
        self.outcome = outcome
        self._declarations.append(Window(Effect.OFF, names, began, time.time()))
