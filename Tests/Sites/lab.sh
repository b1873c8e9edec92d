# shellcheck shell=bash disable=SC2034
# Shared by the labs in this directory; see docs/internals/testing.md. KEEP=1 leaves the lab running.
# Exit codes: 0 every expectation held, 1 one did not, 2 the site could not be set up.
set -u
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../.." && pwd)
LAB=site$$ nodes=(ctl1 ctl2 ctl3) failures=0 POLL_SECONDS=0.2
# shellcheck source=../Takeover/sites/hosts.sh
. "$root/Tests/Takeover/sites/hosts.sh"

give_up() { echo "${0##*/}: $*" >&2; exit 2; }
behind() { on "$1" setsid -f "${@:2}" >/dev/null 2>&1 </dev/null; }
fail() { echo "FAILED: $*"; failures=$((failures + 1)); }
expect() { [ "$2" = "$3" ] || fail "$1: expected \"$2\", got \"$3\""; }
step() { echo "== $SECONDS s: $*"; }
has() { on "$1" ip -o address | grep -q " $2/"; }
lacks() { ! has "$@"; }
holders() { for node in "${nodes[@]}"; do has "$node" "$1" && echo "$node"; done | xargs; }

# Usage: refused CODE TEXT COMMAND...
refused() {
  local output
  output=$("${@:3}" 2>&1)
  [[ $? = "$1" && $output = *"$2"* ]] || fail "expected exit code $1 and \"$2\" from ${*:3}, got: $output"
}

# Usage: probed URL TIMEOUT COMMAND...   Runs a command under load; sets $failed, and $outage in milliseconds.
probed() {
  local total
  on client rm -f /run/probe.{ready,stop,result}
  behind client chrt --fifo 1 /usr/bin/python3 "$here/probe.py" "$1" "$2" /run/probe
  must within 20 on client test -e /run/probe.ready
  "${@:3}"
  on client touch /run/probe.stop
  must within 60 on client test -s /run/probe.result
  read -r total failed outage < <(on client cat /run/probe.result)
  echo "$failed of $total requests failed, over $outage ms"
  [ "$failed" = 0 ] || on client head -n 5 /run/probe.failures
}

# Usage: install_image ARCHIVE   A lab host may not create cgroups.
install_image() {
  local node
  for node in "${nodes[@]}"; do
    write "$node" /etc/containers/containers.conf <<END
[containers]
cgroups = "disabled"
default_ulimits = ["nofile=$(ulimit -Hn):$(ulimit -Hn)", "nproc=4096:4096"]
log_driver = "k8s-file"
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
END
    printf '[storage]\ndriver = "vfs"\nrunroot = "/run/containers"\ngraphroot = "/srv/containers"\n' |
      write "$node" /etc/containers/storage.conf
    must on "$node" podman load --quiet --input "$1"
  done
}

finish() {
  step "$failures failed expectations"
  [ "$failures" = 0 ]
}

tear_down() { [ -n "${KEEP:-}" ] || haven lab down --lab "$LAB" >/dev/null; }

if [ "$(id -u)" != 0 ] || ! command -v haven >/dev/null; then give_up "needs root, and haven in PATH"; fi
[ -z "${KEEP:-}" ] || echo "the lab is $LAB"
trap tear_down EXIT
