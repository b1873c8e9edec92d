"""Builds the cluster under test, with its probes."""

import shutil
from pathlib import Path

from .lab import Lab, execute, must
from .probes import RATE_WINDOW, ROLE_FILE, VIPS

SOURCES = Path(__file__).parent
WRITERS = ("Single", "Member")
# The traces of the promoted roles: of State, which any node can take, and of the database.
ROLES: tuple[str, ...] = ("promoted", "primary")
AGENTS: str = "/usr/lib/ocf/resource.d"


def probe(lab: Lab, arguments: str) -> str:
    return f"/usr/bin/python3 -I -S {lab.directory}/probes.py {arguments}"


def database(lab: Lab, side: str) -> str:
    addresses = " ".join(map(lab.service_address, lab.hosts))
    return f"/usr/bin/python3 -B -E -S {lab.directory}/database.py {side} {addresses}"


def member(lab: Lab, host: str) -> str:
    return f"{host}={lab.heartbeat_address(host)}"


def create_device(lab: Lab, host: str) -> str:
    return (
        f"stonith create ipmi-{host} fence_haven_ipmi ip={lab.bmc_address(host)} username=haven "
        f"password=@/etc/haven-lab/{host}.password pcmk_host_list={host}"
    )


def delay_file(lab: Lab, host: str) -> Path:
    """Its size is the time of a sync on the host; see slow_disk.c."""
    return lab.directory / f"{host}.sync-delay"


def configuration(lab: Lab) -> list[str]:
    log = "log=file@/var/log/haven/access.log"
    # Its tools wake the agent, so each window of the idle rates must have the same number of monitors.
    monitor = f"op monitor interval={RATE_WINDOW:g}s timeout=60s"
    return [
        "cluster setup --start endure " + " ".join(member(lab, host) for host in lab.hosts),
        *(create_device(lab, host) for host in lab.hosts),
        # The faults that cut or thin out heartbeats act on the heartbeat network only.
        "property set stonith-loop-limit=100 heartbeat-fallback=false",
        f"alert create id=file path={lab.directory}/alert meta user=root",
        *(f"resource create VIP{number} IPaddr2 ip={ip} cidr_netmask=24" for number, ip in enumerate(VIPS)),
        *(f"resource create {name} process command='{probe(lab, 'writer ' + name)}'" for name in WRITERS),
        "resource create Base ocf:heartbeat:Dummy",
        "resource group add Group Base Member VIP1",
        f"resource create State ocf:pacemaker:Stateful state={ROLE_FILE} notify_delay=0 promotable notify=true",
        f"resource create Rows ocf:endure:Rows trace={lab.directory}/roles.trace {monitor} promotable notify=true",
        f"lb listener create web bind={VIPS[0]}:80 mode=http {log}",
        f"lb listener create raw bind={VIPS[1]}:7000 mode=tcp {log}",
        f"lb listener create dashboard bind={VIPS[0]}:8404 service=dashboard",
        "lb pool create ledger mode=http",
        *(
            f"lb server add {listener} {host} {lab.service_address(host)}:8080 check inter 2s"
            for listener in ("web", "raw")
            for host in lab.hosts
        ),
        "status wait 60",
    ]


def build(lab: Lab) -> None:
    for name in ("probes.py", "database.py"):
        shutil.copy(SOURCES / name, lab.directory)
    # The database imports the copy of the probes as endure.probes.
    (lab.directory / "endure").symlink_to(".")
    provider = lab.directory / "agents" / "endure"
    provider.mkdir(parents=True)
    shutil.copy(SOURCES / "rows-agent", provider / "Rows")
    sources = (f"{SOURCES}/slow_disk.c", f"{SOURCES}/heap_trace.c")
    must(execute("gcc", "-shared", "-fPIC", "-o", f"{lab.directory}/preload.so", *sources))
    for name, script in (
        ("alert", 'echo "$(date +%s.%N) $HAVEN_ALERT_ID $HAVEN_ALERT_TEXT" >>"$0.trace"'),
        ("boot", "exec " + probe(lab, "host")),
        # A host cannot write to /usr/lib.
        ("agents.boot", f"mount -t overlay overlay -o ro,lowerdir={provider.parent}:{AGENTS} {AGENTS}"),
        ("database.boot", "exec " + database(lab, "server")),
    ):
        (lab.directory / name).write_text(f"#!/bin/sh\n{script}\n")
        (lab.directory / name).chmod(0o755)
    must(lab.control("up", "--hosts", ",".join(lab.hosts), "--share", str(lab.directory), timeout=180))
    for host in lab.hosts:
        delay_file(lab, host).touch()
        must(
            lab.on(
                host,
                f"""set -e
            install -m 755 {lab.directory}/preload.so /etc
            ln -s {delay_file(lab, host)} /etc/sync-delay
            echo /etc/preload.so >/etc/ld.so.preload
            install {lab.directory}/boot /etc/haven/boot.d/probe
            install {lab.directory}/*.boot /etc/haven/boot.d
            /etc/haven/boot.d/agents.boot
            setsid -f /etc/haven/boot.d/database.boot >/dev/null 2>&1
            setsid -f /etc/haven/boot.d/probe >/dev/null 2>&1""",
            )
        )
    for command in configuration(lab):
        must(lab.haven("ctl1", command, 120))
    for client in (probe(lab, "client"), database(lab, "client")):
        must(lab.on("client", f"setsid -f {client} >/dev/null 2>&1"))
    lab.trace("baseless")  # Member ran before it joined its group.
