#!/bin/bash
# How node.tar.gz and output/lab-status.json were made, as root with the programs of aee1648 in PATH:
# made-by.sh DIRECTORY
set -eu
target=$1
lab=fixture
on() { local host=$1; shift; haven lab exec --lab $lab "$host" -- "$@"; }
trap 'haven lab down --lab $lab' EXIT
haven lab up --lab $lab

on ctl1 haven cluster setup --start pinned ctl1=10.99.1.11 ctl2=10.99.1.12 ctl3=10.99.1.13
on ctl1 bash -exc '
haven property set profile=wan stonith-timeout=50s placement-strategy=balanced
for n in 1 2 3; do
  haven stonith create bmc$n fence_haven_ipmi ip=10.99.2.20$n username=haven \
    password=@/etc/haven-lab/ctl$n.password pcmk_host_list=ctl$n
done
haven stonith level add 1 ctl2 bmc2
haven node attribute ctl1 room=east
haven node utilization ctl2 cpu=8
haven resource create Address IPaddr2 ip=10.99.0.40 cidr_netmask=24
haven resource create Worker process command="/bin/sleep 9999" meta priority=7
haven resource create Cache ocf:heartbeat:Dummy clone
haven resource create Store ocf:pacemaker:Stateful promotable
haven resource create Volume ocf:heartbeat:Dummy op monitor interval=20s timeout=40s
haven resource create Export ocf:heartbeat:Dummy --disabled
haven resource group add Files Volume Export
haven constraint location Address prefers ctl1=INFINITY
haven constraint location Volume rule score=300 room eq east
haven constraint colocation add Worker with Address score=INFINITY
haven constraint order start Cache-clone then Worker
haven lb listener create dashboard bind=10.99.0.40:80 mode=http cookie="NODE insert indirect nocache" httpchk="GET /"
haven lb listener create galera bind=10.99.0.40:3306 mode=tcp stick="on dst" timeout-tunnel=8h
for n in 1 2 3; do haven lb server add dashboard ctl$n 10.99.0.1$n:8080 cookie ctl$n check weight $n; done
haven key rotate
'

# A snapshot is taken after 4096 log entries.
on ctl1 python3 - <<'FILL'
import concurrent.futures, socket
def ban(_):
    body = b'{"ban":{"resource":"Export","node":"ctl2"}}'
    with socket.socket(socket.AF_UNIX) as agent:
        agent.connect("/run/haven/agent.sock")
        agent.sendall(b"POST /v1/request HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))
        answer = agent.makefile("rb").read()
        assert b'"done"' in answer, answer
list(concurrent.futures.ThreadPoolExecutor(8).map(ban, range(4200)))
FILL

# Only to keep the archive small: drop the pages of the compacted entries.
on ctl1 haven cluster stop
on ctl1 sqlite3 /var/lib/haven/state.db VACUUM
on ctl1 haven cluster start

# These stay in the log, after the snapshot.
on ctl1 bash -exc '
for try in $(seq 60); do haven property set stonith-timeout=55s && break; sleep 1; done
haven lb server add galera ctl1 10.99.0.11:3306 check port 9200 backup
haven lb server add dashboard local localhost:8081 cookie local
haven lb server drain dashboard ctl3
haven resource ban Volume ctl3
haven stonith check
until haven status | grep -q "Worker.*Started ctl1"; do sleep 1; done
haven status
'
haven lab partition --lab $lab ctl1,ctl2/ctl3
haven lab status --lab $lab --json >"$target/output/lab-status.json"

# Taken while the agent runs, as after a power loss: the newest entries are in the write-ahead log.
on ctl1 bash -c 'cd / && find var/lib/haven run/haven -type f ! -name "*.lock" | sort | tar -czf - -T -' \
  >"$target/node.tar.gz"
