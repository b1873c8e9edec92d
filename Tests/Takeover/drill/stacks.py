"""What an operator runs and checks under each cluster manager."""

import re
from abc import ABC, abstractmethod

from endure.lab import Lab, SetupError, must, wait_for

from .sites import HOLDER, VIP, Site

# Seconds.
COMMAND_TIMEOUT: int = 60
MOST_HANDOVERS: int = 6


class Stack(ABC):
    daemon: str
    proxy: str = "haproxy"
    # An nftables match for the heartbeats.
    protocol: str
    # Shell commands for the node that they run on.
    standby: str
    unstandby: str
    # A change without any effect, which the cluster has to store.
    change: str = "true"

    def __init__(self, lab: Lab, site: Site) -> None:
        self.lab: Lab = lab
        self.site: Site = site

    @property
    def restart(self) -> str:
        """What the packages do for a new version."""
        reload = "; systemctl try-reload-or-restart haproxy" if self.site.has_proxy else ""
        return f"systemctl try-restart {self.daemon}{reload}"

    @property
    def upgrade(self) -> str:
        """What the manual does for a new version, on one node."""
        return f"{self.standby}; {self.restart}; {self._again(self.unstandby)}"

    def habit(self, name: str) -> str:
        """The operator's command for `standby`, `unstandby` or `upgrade`."""
        return str(getattr(self, name))

    @staticmethod
    def _again(command: str) -> str:
        return f"until {command}; do sleep 0.5; done"

    def run(self, host: str, script: str) -> None:
        must(self.lab.on(host, script, COMMAND_TIMEOUT))

    @abstractmethod
    def is_complete(self) -> bool:
        """Whether every node is a member."""

    def attributes(self, host: str) -> str:
        return ""

    def leader(self) -> str | None:
        return None

    def possible_leader(self, wanted: str) -> str:
        """The node that leads in a cell that asks for `wanted`."""
        return wanted

    def park(self) -> None:
        """Stops the resources for a snapshot, so that `boot` decides where they start."""
        for host in reversed(self.lab.hosts):
            self.run(host, self.standby)

    def boot(self, leader: str) -> None:
        self.lab.power("on", self.lab.hosts)

    def _unpark(self) -> None:
        for host in self.lab.hosts:
            self.run(host, self.unstandby)


class Keepalived(Stack):
    daemon: str = "keepalived"
    protocol: str = "ip protocol 112"
    standby: str = "systemctl stop keepalived"
    unstandby: str = "systemctl start keepalived"

    def is_complete(self) -> bool:
        return not any(self.lab.on(host, "systemctl is-active keepalived").returncode for host in self.lab.hosts)

    def boot(self, leader: str) -> None:
        # The node that boots first keeps the address.
        if self.site.has_nopreempt:
            self.lab.power("on", [HOLDER])
            wait_for("the virtual IP", lambda: self.lab.on(HOLDER, f"ip -o address show to {VIP}").stdout)
        super().boot(leader)


class Pacemaker(Stack):
    daemon: str = "corosync"
    protocol: str = "udp dport 5405"
    standby: str = "crm_attribute --node $(hostname) --name standby --update on && crm_resource --wait"
    unstandby: str = "crm_attribute --node $(hostname) --name standby --delete && crm_resource --wait"
    change: str = "crm_attribute --node $(hostname) --name note --update $$"

    def is_complete(self) -> bool:
        status = self.lab.on(HOLDER, "crm_mon --output-as=xml", 5).stdout
        return len(re.findall(r'<node name=.* online="true".* pending="false"', status)) == self.site.nodes

    def attributes(self, host: str) -> str:
        return self.lab.on(HOLDER, f"cibadmin --query --xpath '//*[@uname=\"{host}\"]//nvpair'").stdout

    def leader(self, asked: str = HOLDER) -> str | None:
        return self.lab.on(asked, "crmadmin --dc_lookup --quiet", 5).stdout.strip()

    def park(self) -> None:
        super().park()
        self.run(HOLDER, "crm_attribute -n dc-deadtime -v 5s && crm_attribute -n startup-fencing -v false")

    def boot(self, leader: str) -> None:
        self.lab.power("on", [leader])
        wait_for(f"{leader} to lead", lambda: self.leader(leader) == leader)
        super().boot(leader)
        wait_for("all nodes to join", self.is_complete)
        self.run(HOLDER, "crm_attribute -n dc-deadtime -D && crm_attribute -n startup-fencing -D")
        self._unpark()


class Haven(Stack):
    daemon: str = "havend"
    proxy: str = "haven-proxy"
    protocol: str = "udp dport 5480"
    standby: str = "haven node standby $(hostname) --wait"
    unstandby: str = "haven node unstandby $(hostname) --wait"
    change: str = "haven node attribute $(hostname) note=$$"

    def habit(self, name: str) -> str:
        """The old command, untranslated. Only its failure makes the operator look up Haven's."""
        old = old_stack(self.lab, self.site)
        if name != "upgrade":
            return f"{{ {old.habit(name)}; }} || {super().habit(name)}"
        # The old packages still get upgrades, and so does Haven.
        restart = f"{old.restart}; systemctl restart havend; haven cluster start $(hostname) --wait"
        return f"{self.habit('standby')}; {restart}; {self._again(self.habit('unstandby'))}"

    def take_over(self) -> None:
        nodes = "" if self.site.has_pacemaker else " ".join(self.lab.hosts)
        result = self.lab.haven(HOLDER, f"takeover --accept-losses {nodes}", 300)
        self.lab.append("takeover.log", result.stdout + result.stderr)
        must(result)
        if self.site.profile:
            self.run(HOLDER, f"haven property set profile={self.site.profile}")

    def is_complete(self) -> bool:
        return bool(self.lab.query(HOLDER, "status --check").get("counts", {}).get("nodesOnline") == self.site.nodes)

    def is_ok(self) -> bool:
        """Whether the verdict on a site that has just booted becomes OK."""
        try:
            return wait_for("the verdict OK", lambda: self.lab.haven(HOLDER, "status --check").returncode == 0, 15)
        except SetupError:
            self.lab.append("report.log", self.lab.haven(HOLDER, "status --brief").stdout)
            return False

    def predict(self, kind: str, subject: str) -> bool | None:
        """Whether service would continue; None if the check lacks the scenario."""
        for scenario in self.lab.query(HOLDER, "failover check").get("scenarios", []):
            if (scenario["kind"], scenario["subject"]) == (kind, subject):
                self.lab.append("report.log", f"prediction: {scenario}")
                return bool(scenario["continues"])
        return None

    def attributes(self, host: str) -> str:
        return self.lab.haven(HOLDER, f"node attribute {host}").stdout

    def leader(self) -> str | None:
        return str(self.lab.query(HOLDER, "status").get("quorum", {}).get("leader") or "")

    def possible_leader(self, wanted: str) -> str:
        """In a pair, leadership follows the resources."""
        return HOLDER if self.site.nodes == 2 else wanted

    def park(self) -> None:
        for host in reversed(self.lab.hosts):
            # The wait fails on the last node, whose resources have nowhere to go.
            self.lab.on(host, self.standby, COMMAND_TIMEOUT)
        self.run(HOLDER, "haven cluster stop --all")

    def boot(self, leader: str) -> None:
        super().boot(leader)
        for _ in range(MOST_HANDOVERS):
            self.run(HOLDER, self._again("haven cluster start --all --wait"))
            if (current := wait_for("a leader", self.leader)) == leader:
                break
            self.run(current, "systemctl restart havend")
        if leader != HOLDER:
            # A leader that stayed in standby for a second longer than the holder would hand over.
            self.run(HOLDER, f"haven node unstandby {HOLDER} && haven node unstandby {leader}")
        self._unpark()


def old_stack(lab: Lab, site: Site) -> Stack:
    return Pacemaker(lab, site) if site.has_pacemaker else Keepalived(lab, site)
