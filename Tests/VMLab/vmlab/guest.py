"""A guest's operating system, reached over ssh on the management network."""

import subprocess
import time
from pathlib import Path

from . import shell
from .layout import LOGS, NODES, VIP, Node
from .seed import SSH_CONFIG
from .shell import BOOT_TIMEOUT, COMMAND_TIMEOUT, eventually, require

SSH_FAILED: int = 255


class Guest:
    def __init__(self, node: Node) -> None:
        self.node: Node = node
        self.name: str = node.name

    def __repr__(self) -> str:
        return self.name

    def attempt(
        self, command: str, timeout: float = COMMAND_TIMEOUT, logged: bool = True
    ) -> subprocess.CompletedProcess[str]:
        """Runs a command in root's shell. It may fail, but a guest that cannot be reached is never an answer."""
        started: str = time.strftime("%T", time.gmtime())
        result: subprocess.CompletedProcess[str] = shell.attempt(
            "ssh", "-F", SSH_CONFIG, self.name, command, timeout=timeout
        )
        with (LOGS / "commands").open("a") as log:
            output: str = result.stdout if logged and "--json" not in command else ""
            log.write(f"{started} {self.name}# {command}\n{output}{result.stderr}[exit code {result.returncode}]\n")
        require(result.returncode != SSH_FAILED, f"{self.name} cannot be reached: {result.stderr.strip()}")
        return result

    def run(self, command: str, timeout: float = COMMAND_TIMEOUT) -> str:
        result: subprocess.CompletedProcess[str] = self.attempt(command, timeout)
        require(
            result.returncode == 0,
            f"exit code {result.returncode} on {self.name}: {command}\n{result.stdout}{result.stderr}".rstrip(),
        )
        return result.stdout.strip()

    def upload(self, file: Path, directory: str) -> None:
        shell.run("scp", "-F", SSH_CONFIG, file, f"{self.name}:{directory}/")

    def wait_for_boot(self, previous_boot: str | None = None) -> None:
        def booted() -> None:
            require(self.boot_id() != previous_boot, "it has not restarted")
            state: str = self.attempt("systemctl is-system-running").stdout.strip()
            require(state in ("running", "degraded"), f"systemd is {state}")

        eventually(f"{self.name} has booted", booted, BOOT_TIMEOUT)

    def boot_id(self) -> str:
        return self.run("cat /proc/sys/kernel/random/boot_id")

    def unit_property(self, unit: str, name: str) -> str:
        return self.run(f"systemctl show --value --property {name} {unit}")

    def runs(self, unit: str) -> bool:
        return self.attempt(f"systemctl is-active {unit}").stdout.strip() == "active"

    def vip_interfaces(self) -> list[str]:
        return [line.split()[1] for line in self.run(f"ip -oneline address show to {VIP}").splitlines()]

    def freeze_haven(self) -> None:
        """Stops the agent and the guard where they are, so that neither can release anything."""
        self.run("guard=$(pidof haven-guard) && agent=$(pidof havend) && kill -STOP $guard $agent")


GUESTS: list[Guest] = [Guest(node) for node in NODES.values()]


def others(guest: Guest) -> list[Guest]:
    return [other for other in GUESTS if other is not guest]
