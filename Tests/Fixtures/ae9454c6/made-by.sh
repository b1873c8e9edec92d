#!/bin/bash
# How node.tar.gz, status.json, backup.txt and output/lab-status.json were made, as root with the programs of ae9454c6
# in PATH: made-by.sh DIRECTORY
set -eu
target=$1
lab=fixture
on() { local host=$1; shift; haven lab exec --lab $lab "$host" -- "$@"; }
trap 'haven lab down --lab $lab' EXIT
haven lab up --lab $lab

secret=$(openssl rand -hex 32)
for host in ctl1 ctl2 ctl3; do
  on $host sh -c 'umask 077; cat >/etc/haven/bootstrap.secret' <<<"$secret"
  on $host haven cluster bootstrap --timeout 2m pinned ctl1=10.99.1.11 ctl2=10.99.1.12 ctl3=10.99.1.13 &
done
wait
on ctl1 bash -ex <<'SETUP'
for try in $(seq 60); do haven property set profile=wan drain-timeout=12s && break; sleep 1; done
until haven status --json | jq -e '.level == 6'; do sleep 1; done
for n in 1 2 3; do
  haven stonith create bmc$n fence_haven_ipmi ip=10.99.2.20$n username=haven \
    password=@/etc/haven-lab/ctl$n.password pcmk_host_list=ctl$n
done
haven resource create Address IPaddr2 ip=10.99.0.40 cidr_netmask=24
haven resource create Worker process command="/bin/sleep 9999"
haven resource create Cache ocf:heartbeat:Dummy clone
haven resource create Store ocf:pacemaker:Stateful promotable
haven resource create Export ocf:heartbeat:Dummy meta pinned=true --disabled
haven constraint location Address prefers ctl1=INFINITY
haven constraint colocation add Worker with Address score=INFINITY
haven lb pool create api mode=http httpchk='GET /' default-server='check inter 5s'
for n in 1 2 3; do haven lb server add api ctl$n 10.99.0.1$n:8080 resource Cache; done
umask 077
echo /private >/run/closed.lst
echo lab-only >/run/password
haven lb user add operators viewer --password-file /run/password
haven lb listener create public bind=10.99.0.40:5000 mode=http default_backend=api log='127.0.0.1:514 local0' \
  http-request='deny if { path_beg -f /run/closed.lst }; del-header Forwarded'
haven lb listener create page bind=10.99.0.40:8404 service=dashboard stats-auth=operators
echo http://10.99.0.100:9093/hook >/run/url
haven alert create id=chat url=@/run/url meta severity=critical
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 36500 -subj /CN=pinned.test \
  -keyout /run/pinned.key -out /run/pinned.crt
haven lb cert load /etc/haven/pinned.pem --from /run/pinned.crt --key /run/pinned.key
haven lb listener create tls bind=10.99.0.40:443 mode=http crt=/etc/haven/pinned.pem default_backend=api \
  stick-table='type ip size 100 expire 30s store http_req_rate(10s)' http-request='track-sc0 src'
# This check fails, because fail-on=either takes a shell script.
haven node check create ready resources=Address command=/bin/true interval=5s fail-on=either
haven resource notify create announce resources=Address master=/bin/true user=root
haven property set last-node-serves=true standby-cuts-sessions=false
haven stonith update bmc3 pcmk_monitor_timeout=25s
haven alert create id=relay path=builtin:smtp options server=10.99.0.100:2525 from=ha@example.org meta severity=critical
haven alert recipient add relay value=team@example.org
haven lb listener set tls curves=secp384r1:prime256v1 http-after-response='set-header X-After kept'
haven property set refuse-unsafe-stop=true
haven alert update chat meta group-outages=true
haven lb listener set page critical=false
haven resource create Queue ocf:heartbeat:Dummy --group Batch
haven resource create Runner ocf:heartbeat:Dummy --group Batch
haven constraint location Batch prefers ctl2=5000
haven constraint order start Batch then Export kind=Optional
haven resource create Inner IPaddr2 ip=10.99.0.41 cidr_netmask=24 label=inner --group Edge
haven resource create Outer IPaddr2 ip=10.99.0.42 cidr_netmask=24 --group Edge
haven resource meta Edge ordered=false
haven constraint colocation add Edge with Batch score=INFINITY
haven resource create Anycast IPaddr2 ip=10.99.9.40 cidr_netmask=32 nic=lo clone --disabled
SETUP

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

# These stay in the log, after the snapshot: amendments, a sync, a certificate, probes, a restart, a group's ban and
# move, a drain, an adoption and a fence.
on ctl1 bash -ex <<'CHANGES'
for try in $(seq 60); do haven property set drain-timeout=13s && break; sleep 1; done
haven lb rule add public 'http-response set-header X-Site lab'
haven lb rule add public 'http-request set-timeout server 20s'
haven lb rule add public 'http-request set-src req.hdr(x-real-ip) if { src 10.99.0.100 }'
haven lb server set api ctl2 weight=2
haven property set fence-grace=8s
printf '%s\n' 'listen synced' 'bind 10.99.0.40:5001' 'timeout connect 4s' 'timeout client 1m' 'timeout server 1m' \
  'server ctl1 10.99.0.11:8080' 'global' 'hard-stop-after 7m' >/run/haproxy.cfg
haven lb sync /run/haproxy.cfg
haven lb cert load /etc/haven/spare.pem --from /run/pinned.crt --key /run/pinned.key
haven resource refresh Export
until haven status | grep -q "Worker.*Started ctl1"; do sleep 1; done
haven resource restart Worker
haven resource ban Batch ctl3
haven resource move Batch ctl1
haven resource move Batch ctl2
haven node standby ctl2 --wait=120
haven node unstandby ctl2 --wait=120
kill -KILL "$(ps -o pid=,args= -C havend | awk '!/--supervise/ { print $1 }')"
sleep 20
haven stonith check
haven stonith fence ctl3
sleep 20
haven status wait 120
haven status
CHANGES
on ctl1 haven status --json >"$target/status.json"
on ctl1 haven config backup | cat >"$target/backup.txt"
haven lab partition --lab $lab ctl1,ctl2/ctl3
haven lab status --lab $lab --json >"$target/output/lab-status.json"

# Taken while the agent runs, as after a power loss: the newest entries are in the write-ahead log.
on ctl1 bash -c 'cd / && find var/lib/haven run/haven -type f ! -name "*.lock" | sort | tar -czf - -T -' \
  >"$target/node.tar.gz"
