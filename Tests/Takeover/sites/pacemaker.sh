# shellcheck shell=bash disable=SC2154
# Corosync and Pacemaker on the lab hosts, and a staged configuration for them.
# shellcheck source=hosts.sh
. "$(dirname "${BASH_SOURCE[0]}")/hosts.sh"

# The token timeout is the one loss that `run` expects. Not every lab host may use real-time priority.
corosync_file() {
  local host
  printf '%s\n' 'totem {' 'version: 2' 'cluster_name: site' "${TOKEN_LINE-token: 12000}" '}' \
    'quorum {' 'provider: corosync_votequorum' "$([ ${#HOSTS[@]} != 2 ] || echo 'two_node: 1')" '}' \
    'system {' 'move_to_root_cgroup: no' "sched_rr: ${REAL_TIME:-no}" '}' 'nodelist {'
  for host in "${HOSTS[@]}"; do
    printf '%s\n' 'node {' "name: $host" "nodeid: ${host#ctl}" "ring0_addr: 10.99.1.1${host#ctl}" \
      "${SECOND_RING:+ring1_addr: $(address_of "$host")}" '}'
  done
  echo '}'
}

staged() { must on ctl1 pcs -f /run/staged.xml "$@"; }

all_are_online() { [ "$(on ctl1 crm_mon --output-as=xml | grep -c '<node name=.* online="true"')" = ${#HOSTS[@]} ]; }

start_pacemaker() {
  local host
  for host in "${HOSTS[@]}"; do
    write "$host" /etc/corosync/corosync.conf < <(corosync_file)
    must on "$host" find /var/lib/pacemaker/cib -type f -delete
    must on "$host" systemctl daemon-reload
    must on "$host" systemctl start dbus
    must on "$host" systemctl --quiet enable --now corosync pacemaker
  done
  must within 120 all_are_online
  must on ctl1 pcs cluster cib /run/staged.xml
}

# Usage: stage_fence_devices [OPTION...]
stage_fence_devices() {
  local host
  for host in "${HOSTS[@]}"; do
    staged stonith create "bmc-$host" fence_ipmilan "pcmk_host_list=$host" "ip=10.99.2.20${host#ctl}" lanplus=true \
      cipher=3 username=haven "password=$(on ctl1 cat "/etc/haven-lab/$host.password")" "$@"
  done
}

push_staged() { must on ctl1 cibadmin --replace --scope configuration --xml-file /run/staged.xml; }
