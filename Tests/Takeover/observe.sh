# shellcheck shell=bash
# What the takeover lab observes, without asking Haven. The site script defines `on`.
VIP=10.99.0.30
HOSTS=(ctl1 ctl2 ctl3)
# The holder of the virtual IP on both sites.
HOLDER=ctl2

haproxy_command() { on "$HOLDER" socat - /run/haproxy-master.sock <<<"@1 $1" >/dev/null; }

session_is_open() { on client ss -Htn state established dport = :5001 | grep -q .; }

# The servers that answer new connections to a port of the virtual IP.
servers_behind() { on client curl -sm20 -H 'Connection: close' "http://$VIP:$1/?[1-24]" | sort -u | xargs; }

# The process IDs of the services, where the address is, and which servers get clients.
service_state() {
  local host
  for host in "${HOSTS[@]}"; do
    echo "$host: $(on "$host" pgrep -f '^[^ ]*(python3 /etc/site/api.py|redis-server .*:6379)' | xargs)" \
      "$(on "$host" ip -o address show to "$VIP" | awk '{print $2}')"
  done
  echo "api: $(servers_behind 5000); writer: $(servers_behind 5001)"
}

# For each host: the enabled units, the running cluster managers, and the programs that listen on the virtual IP.
programs() {
  local host
  for host in "${HOSTS[@]}"; do
    on "$host" bash -s "$host" "$VIP" <<'END' | xargs
echo "$1"
for unit in havend corosync pacemaker keepalived haproxy; do
  systemctl -q is-enabled $unit 2>/dev/null && echo $unit:enabled
  [ $unit != haproxy ] && [ "$(systemctl show --value -p MainPID $unit)" != 0 ] && echo $unit:active
done
ss -Hltnp src "$2" | grep -oE 'haproxy|haven-proxy' | sort -u
END
  done
}

# Prints the lines of a load report that miss the target. On the way back, the open TCP session may end once.
missed_targets() {
  awk -v owner="$1" '{
    delete value
    for (i = 2; i <= NF; i++) if (split($i, pair, "=") == 2) value[pair[1]] = pair[2]
    allowed = $1 == "session" && owner != "haven"
    moved = ($1 == "volume" || $1 == "promoted") && NF != 6
    if (value["failed"] > allowed || value["gap"] > 1 || moved || ($1 == "redis" && value["lost"] != "0")) print
  }'
}
