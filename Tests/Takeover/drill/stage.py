"""A site under one stack in a lab of its own, which starts every trial from the same snapshot."""

import re
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from endure import probes
from endure.lab import Lab, SetupError, execute, must, wait_for

from .disks import Disk
from .sites import HOLDER, Site
from .stacks import COMMAND_TIMEOUT, Haven, Stack, old_stack

HERE: Path = Path(__file__).parent
# Seconds.
SETUP_TIMEOUT: int = 600


class Stage:
    def __init__(self, lab: Lab, site: Site) -> None:
        self.lab: Lab = lab
        self.site: Site = site
        self.stack: Stack = old_stack(lab, site)
        self.disks: dict[str, Disk] = {host: Disk(lab, host) for host in lab.hosts}

    def set_up(self, with_haven: bool) -> None:
        lab = self.lab
        # The probes write their traces beside themselves, and the clients import them as endure.probes.
        shutil.copy(probes.__file__, lab.directory)
        shutil.copy(HERE / "clients.py", lab.directory)
        (lab.directory / "endure").symlink_to(".")
        must(lab.control("up", "--systemd", "--hosts", ",".join(lab.hosts), "--share", str(lab.directory), timeout=180))
        must(execute(f"{HERE.parent}/sites/common-sites", lab.name, self.site.name, *lab.hosts, timeout=SETUP_TIMEOUT))
        self._await_site()
        if with_haven:
            self.stack = Haven(lab, self.site)
            self.stack.take_over()
            self._await_site()
        self.stack.park()
        for host in reversed(lab.hosts):
            lab.on(host, "systemctl poweroff")
        wait_for("the hosts to shut down", lambda: not any(map(lab.boot_id, lab.hosts)))
        lab.power("off", lab.hosts)
        for disk in self.disks.values():
            disk.take_snapshot()

    def reset(self, leader: str) -> None:
        lab = self.lab

        def cut_power() -> bool:
            lab.power("off", lab.hosts)
            return not any(map(lab.boot_id, lab.hosts))

        # A fence that was under way may turn a host on again.
        wait_for("the hosts to stay off", cut_power)
        must(lab.control("heal"))
        for disk in self.disks.values():
            disk.roll_back()
        leader = self.stack.possible_leader(leader)
        self.stack.boot(leader)
        self._await_site()
        if (actual := self.stack.leader()) not in (None, leader):
            raise SetupError(f"{actual} leads instead of {leader}")

    def await_monitor(self) -> None:
        """Returns when the holder's next monitor of the service has ended."""
        runs = f"pgrep -f '[/]{self.site.agent} monitor' >/dev/null"
        script = f"until {runs}; do sleep 0.01; done; while {runs}; do sleep 0.01; done"
        must(self.lab.on(HOLDER, script, COMMAND_TIMEOUT))

    def has_addresses_in_place(self) -> bool:
        """Whether each virtual IP is on its holder, and on no other host."""
        return all(
            bool(self.lab.on(host, f"ip -o address show to {ip}").stdout) == (host == holder)
            for ip, holder in self.site.holders.items()
            for host in self.lab.hosts
        )

    def _await_site(self) -> None:
        wait_for("the virtual IPs on their hosts", self.has_addresses_in_place)
        wait_for("all nodes to join", self.stack.is_complete)
        if self.site.has_postgresql:
            score = re.compile(r'master-paf(=|" value=")1000')
            wait_for("a standby that can be promoted", lambda: score.search(self.stack.attributes("ctl2")))
        if self.site.has_pacemaker and not isinstance(self.stack, Haven):
            self.stack.run("ctl1", "crm_resource --wait")

    def save_evidence(self, directory: Path) -> None:
        directory.mkdir(parents=True, exist_ok=True)
        for host, disk in self.disks.items():
            for pattern in ("haven-boot.log", "haven/havend.log", "pacemaker/pacemaker.log"):
                for name, content in disk.read(pattern).items():
                    (directory / f"{host}-{name}").write_bytes(content)


@contextmanager
def staged(name: str, site: Site, with_haven: bool, directory: Path) -> Iterator[Stage]:
    stage = Stage(Lab(name, site.nodes, directory), site)
    try:
        stage.set_up(with_haven)
        yield stage
    finally:
        stage.save_evidence(directory / "last")
        for host, disk in stage.disks.items():
            stage.lab.control("power", "off", host)
            disk.remove()
        stage.lab.control("down")
