"""A large cluster: a standby must not delay clients, and a killed agent must not be fenced."""

import time
from collections import Counter

from .fences import FENCE_GRACE
from .lab import Lab, SetupError, must
from .probes import VIPS
from .trial import Trial

# Seconds.
LONGEST_DELAY = 3.0
COMMAND_TIMEOUT = 300
SERVERS = """pid /run/scale.pid; error_log /dev/null; events { worker_connections 4096; }
http { access_log off; server { listen 8081 backlog=4096; listen 8082 backlog=4096; listen 8083 backlog=4096; return 200; } }
"""


def cluster_file(listeners: int, resources: int) -> str:
    ocf = "agent: 'ocf:heartbeat:Dummy', operations: {monitor: {interval: 60s}}"
    process = "agent: process, parameters: {command: /bin/sleep 1d}"
    servers = ", ".join(f"'ctl{n} 10.99.0.100:808{n} check inter 5s'" for n in (1, 2, 3))
    lines = ["merge: true", "format: 2", "resources:"]
    lines += [f"  - {{name: r{n}, {process if n % 3 else ocf}}}" for n in range(resources)]
    lines += ["listeners:"]
    lines += [
        f"  - {{name: l{n}, bind: '{VIPS[0]}:{20000 + n}', mode: http, servers: [{servers}]}}" for n in range(listeners)
    ]
    return "\n".join(lines) + "\n"


def timed(lab: Lab, command: str) -> None:
    began = time.monotonic()
    must(lab.haven("ctl2", f"{command} --wait={COMMAND_TIMEOUT}", COMMAND_TIMEOUT + 30))
    lab.report(f"haven {command}: {time.monotonic() - began:.1f} s")


def busiest(lab: Lab) -> str:
    nodes: Counter[str] = Counter(r["node"] for r in lab.query("ctl1", "status").get("resources", []) if "node" in r)
    if not nodes:
        raise SetupError("ctl1 reports no running resource")
    node, count = nodes.most_common(1)[0]
    lab.report(f"{node} runs {count} resources")
    return node


def check_standby(trial: Trial) -> bool:
    lab = trial.lab
    node = busiest(lab)
    nodes = {resource["name"]: resource.get("node") for resource in lab.query(node, "status").get("resources", [])}
    for resource, address in (("VIP0", "VIP0"), ("Group", "VIP1")):
        if nodes.get(address) != node:
            timed(lab, f"resource move {resource} {node}")
    failed = trial.judge("apply", trial.new_round())
    timed(lab, f"node standby {node}")
    timed(lab, f"node unstandby {node}")
    failed |= trial.judge("standby", trial.new_round())
    delay = max(map(trial.traces.longest_gap, ("http", "tcp")))
    if delay > LONGEST_DELAY:
        lab.report(f"  VIOLATION delay: the standby delayed a client by {delay:.1f} s, at most {LONGEST_DELAY} s")
        lab.save_state("delay")
    return not failed and delay <= LONGEST_DELAY


def check_killed_agent(trial: Trial) -> bool:
    """The round records no fault, so any fence counts as needless."""
    lab, faults = trial.lab, trial.new_round()
    node = busiest(lab)
    lab.report(f"killing the agent of {node}")
    faults.signalled[node, "havend"] += 1
    must(lab.on(node, "kill -KILL " + " ".join(lab.processes(node, "havend"))))
    time.sleep(3 * FENCE_GRACE)
    return not trial.judge("kill", faults)


def enlarge(trial: Trial, listeners: int, resources: int) -> None:
    lab = trial.lab
    # A node's memory, descriptors and wake-ups follow the hundreds of resources that move here.
    trial.checks_growth, trial.idle_judge = False, None
    (lab.directory / "nginx.conf").write_text(SERVERS)
    (lab.directory / "large.yaml").write_text(cluster_file(listeners, resources))
    must(lab.on("client", f"nginx -c {lab.directory}/nginx.conf"))
    timed(lab, f"apply -f {lab.directory}/large.yaml")


def check_scale(trial: Trial, listeners: int, resources: int) -> bool:
    enlarge(trial, listeners, resources)
    return all([check_standby(trial), check_killed_agent(trial)])
