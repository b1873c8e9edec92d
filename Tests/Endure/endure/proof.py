"""Shows that every checker can fail, by breaking each invariant on purpose."""

import shlex
import time

from .cluster import probe
from .database import ROWS_FILE
from .faults import Round, drop_rules
from .inspection import check_service
from .lab import Lab, must, wait_for
from .ledger import SERVER
from .plan import Fault
from .probes import ROLE_FILE, VERDICT_INTERVAL, VIPS
from .recovery import await_service
from .rows import primary
from .traces import MILD_OUTAGE
from .trial import Trial
from .verdicts import CLIENT_LAG, DETECTION

# Seconds for which the planted dead end is waited out.
PLANTED_OUTAGE: float = 2


def second_owner(address: str) -> str:
    """A script that answers for the address for half a second, out of the cluster's sight."""
    return f"""set -e
        ip netns add twin
        ip link add twin link eth0 netns twin type macvlan
        ip -n twin link set twin up
        ip -n twin addr add {address}/24 dev twin
        sleep 0.5
        ip netns del twin"""


def break_invariants(lab: Lab) -> None:
    # verdict: the cluster cannot see a fault on the client's host.
    rules = drop_rules("table inet proof", output="tcp dport 80")
    seconds = DETECTION + CLIENT_LAG + 4 * VERDICT_INTERVAL
    must(lab.on("client", f"nft '{rules}' && sleep {seconds} && nft delete table inet proof"))
    # twice, order, restart
    lab.on("client", probe(lab, "writer Member"), 2)
    # failure
    fails_once = f'/bin/sh -c "mkdir {lab.directory}/once || exec tail -f /dev/null"'
    must(lab.haven("ctl1", f"resource create Once process command='{fails_once}' --disabled"))
    must(lab.haven("ctl1", "constraint location Once avoids ctl3"))
    must(lab.haven("ctl1", "resource enable Once"))
    # promoted
    for host in lab.hosts[:2]:
        lab.on(host, f"role=$(cat {ROLE_FILE}); echo Promoted >{ROLE_FILE}; sleep 0.3; echo $role >{ROLE_FILE}")
    # address
    must(lab.on("ctl2", second_owner(VIPS[0])))
    # changes
    for command in SERVER:
        must(lab.haven("ctl1", command.format(key="key0", port=1)))
    # answer, outage
    must(lab.haven("ctl1", "lb rule add web 'http-request set-path /other'"))
    time.sleep(MILD_OUTAGE + 2)
    must(lab.haven("ctl1", "lb rule remove web 'http-request set-path /other'"))
    # crash, growth, fence
    must(lab.on("ctl1", f"kill -KILL {lab.processes('ctl1', 'haven-guard')[0]}"))
    must(lab.on("ctl1", "fallocate -l 80M /var/lib/haven/ballast"))
    must(lab.haven("ctl1", "stonith fence ctl3"))


def lose_row(lab: Lab) -> None:
    """A write in progress may bring the row back, so it is deleted until it stays away."""
    host = wait_for("the database's primary", lambda: primary(lab))
    row = (lab.directory / "rows.trace").read_text().split()[1]
    script = f"sed -i '/^{row}$/d' {ROWS_FILE}; sleep 1; ! grep -qx {row} {ROWS_FILE}"
    wait_for("the loss of a row", lambda: lab.on(host, script).returncode == 0)


def keep_service_down(lab: Lab, faults: Round) -> None:
    must(lab.haven("ctl1", "resource disable Single --wait"))
    wait_for("the stop of Single", lambda: any(check_service(lab, ["Single"])))
    with faults.noting_dead_end():
        await_service(lab, ["Single"], None, PLANTED_OUTAGE)
    must(lab.haven("ctl1", "resource enable Single --wait"))


def judge_restless_host(trial: Trial) -> set[str]:
    """One host keeps up the activity of a fault, in each of the idle rates."""
    lab = trial.lab
    flag = lab.directory / "restless"
    script = f"""if True:
        import os, socket, time
        udp, wire = socket.socket(type=socket.SOCK_DGRAM), socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
        wire.bind(("eth0", 0))
        own = wire.getsockname()[4]
        arp = bytes([255] * 6) + own + bytes.fromhex("0806 0001 0800 0604 0001") + own + bytes(10)
        while os.path.exists("{flag}"):
            wire.send(arp + socket.inet_aton("{VIPS[0]}"))
            udp.sendto(b"", ("{lab.bmc_address("ctl2")}", 9))
            for _ in range(10):
                udp.sendto(b"", ("{lab.heartbeat_address("ctl2")}", 9))
                with socket.socket(socket.AF_UNIX) as agent:
                    agent.connect("/run/haven/agent.sock")
                    time.sleep({0.012 / len(lab.hosts)})"""
    flag.touch()
    must(lab.on("ctl1", f"setsid -f /usr/bin/python3 -I -c {shlex.quote(script)} >{flag}.log 2>&1"))
    noticed = trial.judge("restless", trial.new_round())
    flag.unlink()
    return noticed


def prove(trial: Trial) -> bool:
    lab = trial.lab
    noticed = judge_restless_host(trial)
    trial.ledger.expected[0] = True
    faults = trial.new_round([Fault("blip:one", "ctl1", "ctl2", delay=0, length=0)])
    keep_service_down(lab, faults)
    lose_row(lab)
    break_invariants(lab)
    noticed |= trial.judge("proof", faults)
    must(lab.haven("ctl1", "property set maintenance-mode=true"))
    must(lab.control("partition", "ctl1/" + ",".join(lab.others("ctl1"))))
    time.sleep(4)
    for name, check in (("timeline", trial.inspection.check_timeline), ("health", trial.inspection.check_health)):
        if violation := next(check(), None):
            lab.report(f"  VIOLATION {name}: {violation[:200]}")
            noticed.add(name)
    blind = sorted(trial.checkers - noticed)
    lab.report(f"{len(noticed)} checkers noticed their planted violation; blind: {', '.join(blind) or 'none'}")
    return not blind
