"""Upgrades a three-node lab cluster node by node under client load, in the steps of docs/guide/upgrades.md.

upgrade.py OLD NEW WORK

OLD and NEW are directories with the programs; WORK is a directory on their file system, in which each node gets its
own installation. The last line is the verdict, and the exit code is 0 if it is PASSED.
"""

import json
import os
import shutil
import signal
import subprocess
import sys
import time

NODES = ["ctl1", "ctl2", "ctl3"]
DAEMONS = ["havend", "haven-proxy", "haven-guard"]
VIP = "10.99.0.30"
PORTS = {"80": "listener", "9000": "resource"}
TRAFFIC = os.path.join(os.path.dirname(os.path.abspath(__file__)), "traffic.py")
CONFIGURATION = ["property show", "resource config", "constraint location config", "constraint colocation config",
                 "stonith config", "lb listener config"]
# Seconds for one command or one condition.
TIMEOUT = 180
POLL_INTERVAL = 0.5
# Seconds without a right answer that count as an outage. Generous, because the programs may be debug builds.
LONGEST_GAP = 15


class Failure(Exception):
    pass


def report(text):
    print(time.strftime("%T"), text, flush=True)


def wait_for(what, condition):
    deadline = time.monotonic() + TIMEOUT
    reason = ""
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except Failure as failure:
            reason = f" ({failure})"
        time.sleep(POLL_INTERVAL)
    raise Failure(f"waited {TIMEOUT} s in vain until {what}{reason}")


def contains(new, old):
    """Whether the JSON value `new` has everything that `old` has. It may have more keys."""
    if isinstance(old, dict):
        return isinstance(new, dict) and all(key in new and contains(new[key], old[key]) for key in old)
    if isinstance(old, list):
        return isinstance(new, list) and len(new) == len(old) and all(map(contains, new, old))
    return new == old


class Cluster:
    def __init__(self, old, work):
        self.name = f"upgrade{os.getpid()}"
        self.lab_program = f"{old}/haven"
        self.installations = f"{work}/{self.name}"
        self.changes = 0

    def lab_command(self, verb, *words):
        return [self.lab_program, "lab", verb, "--lab", self.name, *words]

    def lab(self, verb, *words):
        try:
            result = subprocess.run(self.lab_command(verb, *words), stdin=subprocess.DEVNULL, capture_output=True,
                                    text=True, timeout=TIMEOUT)
        except subprocess.TimeoutExpired:
            raise Failure(f"no end after {TIMEOUT} s: {verb} {' '.join(words)}") from None
        if result.returncode != 0:
            raise Failure(f"{verb} {' '.join(words)}: {result.stderr.strip() or result.returncode}")
        return result.stdout

    def on(self, host, *words):
        return self.lab("exec", host, "--", *words)

    def haven(self, node, line, *words):
        return self.on(node, f"{self.installations}/{node}/haven", *line.split(), *words)

    def query(self, node, line):
        return json.loads(self.haven(node, line, "--json"))

    def install(self, node, programs):
        """Renames the new files over the old ones while those run, as dpkg does."""
        directory = f"{self.installations}/{node}"
        os.makedirs(directory, exist_ok=True)
        for name in ["haven"] + DAEMONS:
            os.link(f"{programs}/{name}", f"{directory}/{name}.new")
            os.rename(f"{directory}/{name}.new", f"{directory}/{name}")

    def processes(self, node, name):
        """The IDs, within the node, of its running processes of that name."""
        return self.on(node, "sh", "-c", f"pgrep -x -r D,R,S {name} || true").split()

    def runs(self, node, name, programs):
        files = [f"/proc/{process}/exe" for process in self.processes(node, name)]
        if not files:
            return False
        inodes = self.on(node, "stat", "-L", "-c", "%i", *files).split()
        return set(inodes) == {str(os.stat(f"{programs}/{name}").st_ino)}

    def restart_agent(self, node):
        """What `systemctl restart havend` does: SIGTERM to the main process only, and a start once it has ended."""
        self.on(node, "sh", "-c", 'kill -TERM "$(pgrep -o -x havend)"')
        wait_for(f"the agent of {node} has left", lambda: not self.processes(node, "havend"))
        self.haven(node, "cluster start")

    def resource_nodes(self, node):
        resources = self.query(node, "status")["resources"]
        return {resource.get("node") if resource["state"] == "started" else None for resource in resources}

    def is_healthy(self, node):
        status = self.query(node, "status")
        servers = [server for listener in status["listeners"] for server in listener["servers"]]
        return (status["quorum"]["isQuorate"]
                and [(peer["state"], peer["standby"]) for peer in status["nodes"]] == [("online", False)] * len(NODES)
                and {peer.get("digest") for peer in status["nodes"]} == {status["digest"]}
                and [resource["state"] for resource in status["resources"]] == ["started"] * 2
                and [server["health"] for server in servers] == ["up"] * len(NODES))

    def wait_until_healthy(self):
        for node in NODES:
            wait_for(f"{node} shows all nodes, resources and servers up", lambda: self.is_healthy(node))

    def configuration(self, node):
        return {line: self.query(node, line) for line in CONFIGURATION}

    def boots(self):
        return [host.get("pid") for host in json.loads(self.lab("status", "--json"))["machines"]]

    def save_logs(self, directory):
        for node in NODES:
            try:
                log = self.on(node, "cat", "/var/log/haven/havend.log")
            except Failure:
                continue
            with open(f"{directory}/{node}.log", "w") as file:
                file.write(log)

    def remove(self):
        subprocess.run(self.lab_command("down"), stdout=subprocess.DEVNULL, timeout=TIMEOUT)
        shutil.rmtree(self.installations, ignore_errors=True)


def set_up(cluster, old):
    report("Setting up a cluster with the old programs")
    # Through an overlay, as on /tmp, a host would not see a replaced program. Labs without --share have no overlays.
    os.makedirs(cluster.installations)
    cluster.lab("up", *(["--share", cluster.installations] if "--share" in cluster.lab("up", "--help") else []))
    for node in NODES:
        cluster.install(node, old)
        cluster.on(node, "sh", "-c", 'setsid python3 -B "$0" serve 8080 >/dev/null 2>&1 &', TRAFFIC)
    cluster.haven("ctl1", "cluster setup upgrade ctl1=10.99.1.11 ctl2=10.99.1.12 ctl3=10.99.1.13")
    for node in NODES:
        cluster.haven(node, "cluster start")
    # With the default timers, a busy test host could get a node fenced for reasons other than the upgrade.
    wait_for("the cluster takes changes", lambda: cluster.haven("ctl1", "property set profile=wan") is not None)
    for number, node in enumerate(NODES, 1):
        cluster.haven("ctl1", f"stonith create ipmi-{node} fence_haven_ipmi ip=10.99.2.20{number} username=haven "
                      f"password=@/etc/haven-lab/{node}.password pcmk_host_list={node}")
    cluster.haven("ctl1", f"resource create VirtualIP IPaddr2 ip={VIP} cidr_netmask=24")
    cluster.haven("ctl1", "resource create App process", f"command=/usr/bin/python3 -B '{TRAFFIC}' serve 9000")
    cluster.haven("ctl1", "constraint colocation add App with VirtualIP score=INFINITY")
    cluster.haven("ctl1", "constraint location VirtualIP prefers ctl1=10")
    cluster.haven("ctl1", f"lb listener create web bind={VIP}:80 mode=http", "httpchk=GET /",
                  "cookie=SERVERID insert indirect nocache")
    for number, node in enumerate(NODES, 1):
        cluster.haven("ctl1", f"lb server add web {node} 10.99.0.1{number}:8080 cookie {node} check")
    cluster.wait_until_healthy()
    cluster.haven("ctl1", "stonith check")


def replace_programs(cluster, node, programs):
    # The VIP is on this node first, so that its proxy carries the load while it is replaced.
    move_vip(cluster, node)
    cluster.install(node, programs)
    wait_for(f"the proxy of {node} is replaced", lambda: cluster.runs(node, "haven-proxy", programs))
    report(f"  {node}: programs installed, proxy replaced under load")
    cluster.haven(node, f"node standby {node}")
    wait_for(f"the resources have left {node}", lambda: cluster.resource_nodes(node).isdisjoint({node, None}))
    cluster.restart_agent(node)
    wait_for(f"{node} is back", lambda: cluster.haven(node, f"node unstandby {node}") is not None)
    cluster.wait_until_healthy()
    for name in DAEMONS:
        wait_for(f"{node} runs only {programs}/{name}", lambda: cluster.runs(node, name, programs))
    report(f"  {node}: agent restarted; {', '.join(DAEMONS)} are the installed ones")


def move_vip(cluster, node):
    if cluster.resource_nodes(node) != {node}:
        cluster.haven(node, f"resource move VirtualIP {node}")
        wait_for(f"the resources run on {node}", lambda: cluster.resource_nodes(node) == {node})


def check_changes(cluster):
    """Every node accepts a change, and every node sees all of them."""
    cluster.changes += 1
    value = str(cluster.changes)
    for node in NODES:
        cluster.haven(node, f"node attribute {node} change={value}")
    for node in NODES:
        wait_for(f"{node} shows the changes", lambda: [value] * len(NODES) == [
            peer["configured"].get("change") for peer in cluster.query(node, "node attribute")])
    report("  a change through each node is seen by all")


def check_no_fence(cluster, node, boots):
    if fences := cluster.query(node, "stonith history"):
        raise Failure(f"{node} reports fencing: {fences}")
    if cluster.boots() != boots:
        raise Failure("a host was powered off or reset")
    report("  no node was fenced")


def check_configuration(cluster, node, before):
    """The other nodes have the same one: a healthy cluster has one digest."""
    current = cluster.configuration(node)
    for line in CONFIGURATION:
        if not contains(current[line], before[line]):
            raise Failure(f"haven {line} on {node} was {before[line]}, and is {current[line]}")
    report("The configuration is whole")


def check_protocol_level(cluster: Cluster, before: int) -> None:
    """The cluster rises to the newest protocol level that the upgraded nodes offer."""
    newest = max(peer.get("level", 0) for peer in cluster.query(NODES[0], "status")["nodes"])
    for node in NODES:
        wait_for(f"{node} is at protocol level {newest}", lambda: cluster.query(node, "status")["level"] == newest)
    report(f"The cluster went from protocol level {before} to {newest}")


def check_traffic(tallies):
    for port, tally in tallies.items():
        report(f"{PORTS[port]}: {tally['right']} right answers, {tally['wrong']} wrong, {tally['broken']} failed "
               f"connections; longest time without an answer {tally['longest_gap']:.1f} s")
    for port, tally in tallies.items():
        if tally["wrong"]:
            raise Failure(f"wrong answers from the {PORTS[port]}: {tally['examples']}")
        if tally["longest_gap"] > LONGEST_GAP:
            raise Failure(f"the {PORTS[port]} did not answer for more than {LONGEST_GAP} s")
        if sorted(tally["hosts"]) != NODES:
            raise Failure(f"not every node answered for the {PORTS[port]}: {tally['hosts']}")


def upgrade(cluster, old, new):
    set_up(cluster, old)
    configuration, boots = cluster.configuration("ctl1"), cluster.boots()
    level = cluster.query("ctl1", "status")["level"]
    command = cluster.lab_command("exec", "client", "--", "python3", "-B", TRAFFIC, "load", VIP, *PORTS)
    steps = [("Upgrading", "ctl1", new), ("Downgrading", "ctl1", old)] + [("Upgrading", node, new) for node in NODES]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as clients:
        for verb, node, programs in steps:
            report(f"{verb} {node}")
            replace_programs(cluster, node, programs)
            check_changes(cluster)
            check_no_fence(cluster, node, boots)
        check_protocol_level(cluster, level)
        check_changes(cluster)
        check_configuration(cluster, NODES[-1], configuration)
        # The node that was upgraded last has not served with its new agent yet.
        move_vip(cluster, NODES[-1])
        cluster.haven("ctl1", "stonith check")
        check_no_fence(cluster, NODES[-1], boots)
        check_traffic(json.loads(clients.communicate(timeout=TIMEOUT)[0]))


def main():
    old, new, work = map(os.path.abspath, sys.argv[1:])
    signals = [signal.SIGINT, signal.SIGTERM, signal.SIGHUP]

    def interrupt(number, frame):
        # Not a Failure, which a wait would retry.
        raise KeyboardInterrupt(f"interrupted by signal {number}")

    for number in signals:
        signal.signal(number, interrupt)
    cluster = Cluster(old, work)
    verdict = "PASSED: three nodes upgraded under load, with no wrong answer and no fence"
    try:
        upgrade(cluster, old, new)
    except (Failure, KeyboardInterrupt) as failure:
        verdict = f"FAILED: {failure}; the agents' logs are {work}/ctl*.log"
    finally:
        for number in signals:
            signal.signal(number, signal.SIG_IGN)
        cluster.save_logs(work)
        cluster.remove()
    print(verdict)
    return 0 if verdict.startswith("PASSED") else 1


if __name__ == "__main__":
    sys.exit(main())
