# shellcheck shell=bash disable=SC2154
# What the sites share: lab hosts, API servers and the clients. The caller sets LAB and HOSTS.
sites=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

on() {
  local host=$1
  shift
  haven-lab exec --lab "$LAB" "$host" -- "$@"
}

must() {
  "$@" >/dev/null && return
  echo "the set-up failed: $*" >&2
  exit 2
}

# Usage: within SECONDS COMMAND...
within() {
  local deadline=$((SECONDS + $1))
  shift
  while ! "$@" &>/dev/null; do
    ((SECONDS < deadline)) || return 1
    sleep "${POLL_SECONDS:-0.3}"
  done
}

# Usage: write HOST PATH <TEXT
write() {
  must on "$1" mkdir -p "${2%/*}"
  must on "$1" dd status=none "of=$2"
}

address_of() { echo "10.99.0.1${1#ctl}"; }

# Usage: servers PORT OPTIONS   Prints HAProxy's line for each host.
servers() {
  local host
  for host in "${HOSTS[@]}"; do echo "    server $host $(address_of "$host"):$1 $2"; done
}

# Usage: api_unit HOST NAME PORT
api_unit() {
  write "$1" "/etc/systemd/system/$2.service" <<EOF
[Service]
ExecStart=/usr/bin/python3 /etc/site/api.py $(address_of "$1") $3
EOF
}

# Usage: boot_hosts UNIT...
boot_hosts() {
  must haven lab up --lab "$LAB" --systemd --hosts "$(IFS=,; echo "${HOSTS[*]}")"
  install_units "$@"
}

# Usage: install_units UNIT...   Lab hosts lack the distribution's units, and cannot apply some of their settings.
install_units() {
  local host unit
  for host in "${HOSTS[@]}"; do
    for unit; do
      write "$host" "/etc/systemd/system.attached/$unit" \
        < <(sed '/^PrivateTmp=/d; /^OOMScoreAdjust=/d; /^BindReadOnlyPaths=/d' "/lib/systemd/system/$unit")
    done
  done
}

start_api_servers() {
  local host
  for host in "${HOSTS[@]}"; do
    write "$host" /etc/site/api.py <"$sites/api.py"
    api_unit "$host" api 5000
    must on "$host" sysctl net.ipv4.ip_nonlocal_bind=1
    must on "$host" systemctl daemon-reload
    must on "$host" systemctl start api
  done
}

await_url() { must within 120 on client curl --fail --max-time 3 "$1"; }

load_start() {
  on client rm -f /run/load.stop /run/load.report
  write client /run/clients.py <"$sites/clients.py"
  # The lock is held for as long as the clients run.
  on client setsid -f flock /run/load.lock sh -c "exec python3 /run/clients.py $* >/run/load.report 2>&1" \
    </dev/null &>/dev/null
}

load_stop() {
  on client touch /run/load.stop
  on client flock --timeout 30 /run/load.lock cat /run/load.report
}
