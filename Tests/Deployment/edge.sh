# shellcheck shell=bash disable=SC2034,SC2154
# The site of Tests/Corpus/haproxy/edge.cfg: one file with a map, and the same certificate on all nodes. Sourced by `run`.
stock=$root/Tests/Corpus/haproxy/edge.cfg
addresses=(10.99.0.30 10.99.0.31)
ports=(3306 8100 8200)
paths=(/etc/haproxy/haproxy.cfg)
unit=haproxy socket=/run/haproxy/edge.sock
servers=(ctl1 ctl2 ctl3)
at_once=3
urls=(https://10.99.0.30/{,cart,slow} http://10.99.0.31:3306/)
tls_url=https://10.99.0.30/ changed_url=https://10.99.0.30/
removed_url=http://10.99.0.31:8301/ added_url=http://10.99.0.31:8302/

# Usage: render NODE ADDRESS EDITION
render() {
  local changes=
  [ "$3" = first ] ||
    changes='s/^backend storefront/&\n    http-response set-header X-Edition second/; s/coupons/vouchers/; s/:8301/:8302/'
  on "$1" mkdir -p "${socket%/*}"
  sed "$changes" "$stock" | put "$1" "${paths[0]}"
  echo '/cart checkout' | put "$1" /etc/haproxy/paths.map
}

install_certificates() {
  local node pem
  pem=$(certificate "$1")
  for node in "${nodes[@]}"; do put "$node" /etc/haproxy/tls/edge.pem <<<"$pem"; done
}

check_site() {
  expect "the redirect to TLS" 302 "$(status_of http://10.99.0.30/cart)"
  expect "the metrics" 200 "$(status_of http://10.99.0.31:8405/metrics)"
}
