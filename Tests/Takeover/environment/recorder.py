#!/usr/bin/python3
"""An OCF agent, or under a name with "fence" a fence agent, that records what each kind of call inherits."""

import json
import os
import resource
import stat
import subprocess
import sys
from pathlib import Path

RECORDS: Path = Path("/run/recorded")
METADATA: str = """<resource-agent name="recorder"><version>1.1</version><parameters>
<parameter name="level" reloadable="1"><content type="string"/></parameter>
<parameter name="plug"><content type="string"/></parameter></parameters><actions>{}</actions></resource-agent>"""
ROLE_AFTER: dict[str, str] = {"start": "0", "demote": "0", "promote": "8", "stop": "7"}


def record(call: str) -> None:
    # Python adds LC_CTYPE to os.environ.
    entries = Path("/proc/self/environ").read_text().split("\0")
    seen = dict(entry.split("=", 1) for entry in entries if entry)
    status = dict(line.split(":", 1) for line in Path("/proc/self/status").read_text().splitlines())
    for name in ("Umask", "Uid", "Gid", "SigBlk", "CapEff", "NoNewPrivs"):
        seen[name.lower()] = status[name].strip()
    for name in ("NOFILE", "MEMLOCK", "RTPRIO", "CORE", "STACK", "NPROC"):
        seen[f"RLIMIT_{name}"] = str(resource.getrlimit(getattr(resource, f"RLIMIT_{name}")))
    seen["cwd"] = os.getcwd()
    seen["arguments"] = " ".join(sys.argv[1:])
    seen["descriptors"] = " ".join(sorted(os.listdir("/proc/self/fd")))
    seen["streams"] = " ".join(stat.filemode(os.fstat(number).st_mode)[0] for number in range(3))
    seen["scheduling"] = f"policy {os.sched_getscheduler(0)}, nice {os.nice(0)}"
    seen["group leader"] = str(os.getpgrp() == os.getpid())
    seen["oom_score_adj"] = Path("/proc/self/oom_score_adj").read_text().strip()
    RECORDS.mkdir(exist_ok=True)
    draft = Path(f"/run/record.{os.getpid()}")
    draft.write_text(json.dumps(seen))
    draft.rename(RECORDS / call)


def describe(actions: str) -> int:
    print(METADATA.format("".join(f'<action name="{name}" timeout="60s"/>' for name in actions.split())))
    return 0


def fence_agent() -> int:
    if "metadata" in sys.argv or "action=metadata" in sys.stdin.read():
        return describe("on off reboot status monitor metadata")
    record("fence")
    return 0


def resource_agent(action: str) -> int:
    if action == "meta-data":
        return describe("start stop monitor promote demote notify reload-agent meta-data")
    name = os.environ["OCF_RESOURCE_INSTANCE"]
    state = Path(f"/run/resource-agents/{name}.role")
    code = int(state.read_text()) if state.exists() else 7
    call = action
    if action == "monitor":
        interval = os.environ.get("OCF_RESKEY_CRM_meta_interval", "0")
        call = "probe" if interval == "0" else f"monitor-{interval}"
    record(f"{name}-{call}")
    if action in ROLE_AFTER:
        state.write_text(ROLE_AFTER[action])
    if action == "start" and name == "replica" and os.uname().nodename == "ctl1":
        subprocess.run(["crm_attribute", "--promotion", "-v", "10"], check=True)
    return code if action == "monitor" else 0


if __name__ == "__main__":
    sys.exit(fence_agent() if "fence" in sys.argv[0] else resource_agent(sys.argv[1]))
