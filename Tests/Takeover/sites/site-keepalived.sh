# shellcheck shell=bash disable=SC2154
# keepalived with unicast and preemption, where ctl2 has the highest priority, and HAProxy with TLS. Sourced by `run`.
# shellcheck source=hosts.sh
. "$(dirname "${BASH_SOURCE[0]}")/hosts.sh"

haproxy_file() {
  cat <<EOF
global
    maxconn 600
    stats socket /run/haproxy/site.sock mode 600 level admin

defaults
    mode http
    timeout connect 4s
    timeout client 5m
    timeout server 5m
    default-server check inter 3s fall 3

listen writer
    mode tcp
    bind $VIP:5001
$(servers 5000 backup)

frontend api
    bind $VIP:5000
    bind $VIP:443 ssl crt /etc/haproxy/api.pem
    monitor-uri /alive
    http-response set-header X-Site lab
    default_backend api_back

backend api_back
    option httpchk GET /ready
    http-check expect status 200
$(servers 5000 "weight 20")
EOF
}

# Usage: keepalived_file HOST
keepalived_file() {
  local peer
  cat <<EOF
vrrp_script balancer {
    script "/usr/bin/systemctl -q is-active haproxy"
}
vrrp_instance site {
    interface eth0
    virtual_router_id 73
    priority $([ "$1" = "$HOLDER" ] && echo 180 || echo "12${1#ctl}")
    unicast_src_ip $(address_of "$1")
    unicast_peer {
$(for peer in "${HOSTS[@]}"; do [ "$peer" = "$1" ] || echo "        $(address_of "$peer")"; done)
    }
    virtual_ipaddress {
        $VIP/24
    }
    track_script {
        balancer
    }
}
EOF
}

holds_address() { on "$1" ip -o address show to "$VIP" | grep -q .; }

site_keepalived() {
  local host pem
  boot_hosts haproxy.service keepalived.service
  start_api_servers
  pem=$(openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=site.test -days 200 -keyout - 2>/dev/null)
  for host in ctl2 ctl1 ctl3; do
    write "$host" /etc/haproxy/api.pem <<<"$pem"
    write "$host" /etc/haproxy/haproxy.cfg < <(haproxy_file)
    write "$host" /etc/keepalived/keepalived.conf < <(keepalived_file "$host")
    must on "$host" systemctl --quiet enable --now haproxy keepalived
    must within 60 holds_address "$HOLDER"
  done
  await_url "http://$VIP:5000/"
  await_url "http://$VIP:5001/"
}
