"""One trial in a lab of its own: set a pair up, break its standby, ask Haven, and cut the holder's power."""

import re
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from endure.lab import Lab, SetupError, execute, must, pause, wait_for

from .defects import CLIENT, ROUTER, Defect
from .outcome import Outcome
from .sites import ADDRESS, PEM, SHARED_DISK, Site

HOLDER: str = "ctl1"
STANDBY: str = "ctl2"
DISK_SIZE: str = "400M"
# Seconds: for a step of the set-up; for Haven to notice the defect; for the starts after the loss; and from their end
# to the first answer.
STEP_TIME: int = 120
NOTICE_TIME: int = 20
FAILOVER_TIME: int = 60
ANSWER_TIME: int = 10
# What Haven keeps for itself, and what systemd records of any process.
OWN_FILES: re.Pattern[str] = re.compile(r"/haven\b|/\.work/|^/run/(systemd|log)/")
NETWORK_STATE: str = "ip -br address; ip route; nft --stateless list ruleset ip; findmnt -rno TARGET"


def becomes_true(condition: Callable[[], bool], seconds: float) -> bool:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        pause(0.5)
    return True


@contextmanager
def loop_device(image: Path) -> Iterator[str]:
    must(execute("mkfs.ext4", "-q", str(image), DISK_SIZE))
    must(attached := execute("losetup", "--find", "--show", str(image)))
    try:
        yield attached.stdout.strip()
    finally:
        execute("losetup", "--detach", attached.stdout.strip())
        image.unlink()


class Trial:
    def __init__(self, lab: Lab, site: Site) -> None:
        self._lab: Lab = lab
        self._site: Site = site

    def run(self, defect: Defect) -> Outcome:
        lab = self._lab
        with ExitStack() as cleanup:
            has_disk = self._site.fill_disk is not None
            disk = cleanup.enter_context(loop_device(lab.directory / "disk")) if has_disk else ""
            cleanup.callback(lab.control, "down")
            try:
                self._prepare_hosts(disk)
                self._start_site(disk)
                return self._examine(defect)
            finally:
                for host in lab.powered():
                    lab.fetch_log(host)

    def _must(self, host: str, script: str) -> None:
        must(self._lab.on(host, script, STEP_TIME))

    def _prepare_hosts(self, disk: str) -> None:
        lab, site = self._lab, self._site
        systemd = ["--systemd"] if site.has_systemd else []
        must(lab.control("up", *systemd, "--hosts", ",".join(lab.hosts), timeout=STEP_TIME))
        key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout -"
        must(pem := execute("openssl", "req", "-x509", *key.split(), "-subj", "/CN=site", "-days", "400"))
        for host in lab.hosts:
            self._must(host, f"ip route add default via {ROUTER} && echo '{pem.stdout}' >{PEM} && {site.prepare}")
        self._must("client", f"ip address add {CLIENT}/32 dev lo && ip route add {ADDRESS} dev eth0 src {CLIENT}")
        if disk:
            self._must(HOLDER, f"mount {disk} /mnt && {site.fill_disk} && umount /mnt")

    def _start_site(self, disk: str) -> None:
        """The standby stays out of service, so that it runs its probes but no checks."""
        lab, site = self._lab, self._site
        commands = ["cluster setup --start pair " + " ".join(f"{h}={lab.heartbeat_address(h)}" for h in lab.hosts)]
        commands += [
            f"stonith create ipmi-{host} fence_haven_ipmi ip={lab.bmc_address(host)} username=haven"
            f" password=@/etc/haven-lab/{host}.password pcmk_host_list={host}"
            for host in lab.hosts
        ]
        commands += ["property set stonith-action=off", "resource defaults resource-stickiness=100"]
        commands += [f"node standby {STANDBY}"]
        commands += [f"resource create {each.replace(SHARED_DISK, disk)} --group site" for each in site.resources]
        for command in [*commands, *site.commands]:
            must(lab.haven(HOLDER, command, STEP_TIME))
        wait_for("the site to serve", lambda: self._runs_on(HOLDER) and self._is_served(), STEP_TIME)

    def _examine(self, defect: Defect) -> Outcome:
        lab = self._lab
        self._must(STANDBY, defect.script)
        before = self._standby_state()
        must(lab.haven(HOLDER, f"node unstandby {STANDBY}"))
        if becomes_true(lambda: not self._is_served(), NOTICE_TIME):
            raise SetupError("the holder stopped serving")
        forecast = lab.query(HOLDER, "failover check")
        verdict = lab.haven(HOLDER, "status --check")
        rows = [row for row in forecast.get("scenarios", []) if (row["kind"], row["subject"]) == ("node", HOLDER)]
        if not rows or not verdict.stdout.startswith("HAVEN"):
            raise SetupError("there is no forecast or no verdict")
        changes = sorted({line.split("\t")[0] for line in before ^ self._standby_state()})
        lab.power("off", [HOLDER])
        becomes_true(lambda: self._runs_on(STANDBY) or self._has_failed(), FAILOVER_TIME)
        has_served = becomes_true(lambda: self._is_served() and self._runs_on(STANDBY), ANSWER_TIME)
        doubts = [check for check in forecast.get("notVerified", []) if check["node"] == STANDBY]
        return Outcome(
            objection="" if rows[0]["continues"] else "; ".join(gap["reason"] for gap in rows[0]["gaps"]) or "ENDS",
            warning=verdict.stdout.split("|")[0].strip() if verdict.returncode else "",
            doubt="; ".join(f"{check['subject']}: {check['reason']}" for check in doubts),
            changes=", ".join(changes),
            has_served=has_served,
        )

    def _is_served(self) -> bool:
        return self._lab.on("client", self._site.request).returncode == 0

    def _runs_on(self, host: str) -> bool:
        resources = self._lab.query(host, "status").get("resources", [])
        started = [each for each in resources if (each["state"], each.get("node")) == ("started", host)]
        return len(started) == len(self._site.resources)

    def _has_failed(self) -> bool:
        return any(each.get("failures") for each in self._lab.query(STANDBY, "status").get("resources", []))

    def _standby_state(self) -> set[str]:
        """One line for each file that the host has written, and for each address, route, rule and mount."""
        describe = ("-type", "d", "-printf", r"%p\t%m\n", "-o", "-printf", r"%p\t%m %s %T@\n")
        disk = self._lab.root / "disks" / STANDBY
        must(stored := execute("find", str(disk), *describe))
        files = stored.stdout.replace(str(disk), "").replace("/.upper", "").splitlines()
        files += self._lab.control("exec", STANDBY, "--", "find", "/run", "-xdev", *describe).stdout.splitlines()
        must(network := self._lab.on(STANDBY, NETWORK_STATE))
        return {line for line in files if not OWN_FILES.search(line)} | set(network.stdout.splitlines())
