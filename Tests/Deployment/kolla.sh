# shellcheck shell=bash disable=SC2034,SC2154
# The site of kolla-ansible: a file for each service, and binds and a log target on each node's own address. Sourced by
# `run`. The stock file has no TLS, so the frontend of Nova gets a certificate.
stock=$configs/kolla-recent.cfg
addresses=(10.99.0.30)
ports=(80 3306 4569 5000 6080 8000 8004 8041 8774 8775 8776 8780 9292 9696 15672)
paths=(/etc/kolla/haproxy/haproxy.cfg /etc/kolla/haproxy/services.d)
unit=haven-sync socket=/var/lib/kolla/haproxy/haproxy.sock
servers=(os-control-01 os-control-02)
at_once=3
# Glance has a single server, which cannot be drained without failures.
urls=(http://10.99.0.30:{80,3306,5000,8004,8776,8780,9696}/ https://10.99.0.30:8774/ http://10.99.0.30:5000/slow
  http://10.99.0.{11,12,13,30}:61313/)
tls_url=https://10.99.0.30:8774/ changed_url=http://10.99.0.30:5000/
removed_url=http://10.99.0.30:8041/ added_url=http://10.99.0.30:8042/

# Usage: render NODE ADDRESS EDITION
render() {
  local changes=()
  [ "$3" = first ] || changes=(
    -e 's/^backend keystone_internal_back/&\n    http-response set-header X-Edition second/'
    -e 's/gnocchi/aodh/; s/30:8041/30:8042/'
  )
  on "$1" rm -rf /etc/kolla/haproxy
  on "$1" mkdir -p /etc/kolla/haproxy/services.d /var/lib/kolla/haproxy
  # shellcheck disable=SC2016
  sed -E -e "s/(bind|log) 10\.210\.0\.20:/\1 $2:/; s/10\.210\.0\.254/10.99.0.30/" \
    -e 's/10\.210\.0\.20/10.99.0.11/; s/10\.210\.0\.21/10.99.0.12/' \
    -e 's|bind .*:8774$|& ssl crt /etc/haproxy/certificates/haproxy-internal.pem|' "${changes[@]}" "$stock" |
    on "$1" awk -v file=haproxy.cfg '/^frontend .*_front$/ { file = "services.d/" $2 ".cfg" } { print >"/etc/kolla/haproxy/" file }'
}

# The path is one of the container, so the cluster stores the certificate under it.
install_certificates() {
  certificate "$1" | put ctl1 /etc/kolla/certificates/haproxy-internal.pem
  must on ctl1 haven lb cert load /etc/haproxy/certificates/haproxy-internal.pem \
    --from /etc/kolla/certificates/haproxy-internal.pem
}

# Each node sends its access log to its own address, and only there.
check_site() {
  local number
  for number in 1 2 3; do
    expect "the stats page of ctl$number" 200 "$(status_of -u openstack:redacted "http://10.99.0.1$number:1984/")"
    expect "the senders of ctl$number's log" "10.99.0.1$number" "$(on "ctl$number" python3 -c "
import socket, urllib.request
server = socket.socket(type=socket.SOCK_DGRAM)
server.bind(('10.99.0.1$number', 5140))
server.settimeout(10)
senders = set()
for _ in range(20):
    urllib.request.urlopen(urllib.request.Request('http://10.99.0.1$number:1984/',
        headers={'Authorization': 'Basic $(printf openstack:redacted | base64)'}))
    senders.add(server.recvfrom(2048)[1][0])
print(*senders)")"
  done
}
