# shellcheck shell=bash disable=SC2154
# Pacemaker with a clone of HAProxy, a promotable Redis, a single service and fencing. Location preferences keep the
# virtual IP and the primary on ctl2, and the service on ctl3. Sourced by `run`.
# shellcheck source=pacemaker.sh
. "$(dirname "${BASH_SOURCE[0]}")/pacemaker.sh"

haproxy_file() {
  cat <<EOF
global
    maxconn 600
    stats socket /run/haproxy/site.sock mode 600 level admin

defaults
    timeout connect 4s
    timeout client 5m
    timeout server 5m
    default-server check inter 1500 fall 4

listen cache
    bind $VIP:6379
    option tcp-check
    tcp-check send ROLE\r\n
    tcp-check expect string master
$(servers 6379 "rise 1")

listen database
    bind $VIP:5001
    stick-table type ip size 4
    stick on dst
$(servers 5000 backup)

listen api
    mode http
    bind $VIP:5000
    option httpchk GET /ready
$(servers 5000 "weight 20")
EOF
}

# Usage: redis_file HOST   The replicas connect to the primary by its node's name.
redis_file() {
  cat <<EOF
bind $(address_of "$1") 10.99.1.1${1#ctl}
protected-mode no
save ""
dir /var/lib/redis
EOF
}

configure() {
  # shellcheck disable=SC2119
  stage_fence_devices
  staged resource create balancer systemd:haproxy clone interleave=true
  staged resource create address ocf:heartbeat:IPaddr2 "ip=$VIP" cidr_netmask=24
  staged resource create volume systemd:volume op monitor interval=20s
  staged resource create cache ocf:heartbeat:redis promotable notify=true
  staged constraint colocation add address with balancer-clone
  staged constraint location address prefers "$HOLDER=500"
  staged constraint location volume prefers ctl3=500
  staged constraint location cache-clone rule role=Promoted score=5000 '#uname' eq "$HOLDER"
  push_staged
}

is_primary() { on client timeout 3 redis-cli -h "$1" info replication | grep -q '^connected_slaves:2'; }

site_pacemaker() {
  local host
  boot_hosts dbus.{socket,service} {corosync,pacemaker,haproxy}.service
  start_api_servers
  for host in "${HOSTS[@]}"; do
    api_unit "$host" volume 9000
    write "$host" /etc/haproxy/haproxy.cfg < <(haproxy_file)
    write "$host" /etc/redis/redis.conf < <(redis_file "$host")
    # A host starts with a copy of the computer's state.
    must on "$host" find /var/lib/redis -type f -delete
  done
  start_pacemaker
  configure
  must within 180 is_primary "$(address_of "$HOLDER")"
  must within 60 is_primary "$VIP"
  must on ctl1 crm_resource --wait --timeout 2min
  await_url "http://$VIP:5000/"
  await_url "http://$(address_of ctl3):9000/"
}
