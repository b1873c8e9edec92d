# shellcheck shell=bash disable=SC2034,SC2154
# The site of OpenStack-Ansible: one file, a certificate for each node, and a unit named haproxy. Sourced by `run`.
stock=$configs/openstack-ansible-stock.cfg
addresses=(10.99.0.30 10.99.0.31)
ports=(80 3306 5000 6080 8181 8774 8775 8776 8780 9200 9292 9696)
paths=(/etc/haproxy/haproxy.cfg)
unit=haproxy socket=/var/run/haproxy.stat
servers=(ctl1 ctl2 ctl3)
# Its roles visit the load balancers in turn.
at_once=1
urls=(https://10.99.0.30:{443,5000,8774,9292,9696}/ http://10.99.0.31:{3306,5000,8775,8776,8780}/ https://10.99.0.30:5000/slow)
tls_url=https://10.99.0.30:5000/ changed_url=http://10.99.0.31:5000/
removed_url=http://10.99.0.31:8181/ added_url=http://10.99.0.31:8182/

# Usage: render NODE ADDRESS EDITION
render() {
  local changes=()
  [ "$3" = first ] || changes=(
    -e 's/^backend keystone_service-back/&\n    http-response set-header X-Edition second/'
    -e 's/repo_all/mirror/; s/31:8181/31:8182/'
  )
  sed -e "s/haproxy_ctl1-/haproxy_$1-/; s/192\.0\.2\.30/10.99.0.30/g; s/172\.29\.236\.101/10.99.0.31/g" \
    -e 's/172\.29\.236\./10.99.0./' "${changes[@]}" "$stock" | put "$1" /etc/haproxy/haproxy.cfg
  echo '.* horizon-back' | put "$1" /etc/haproxy/base_regex.map
}

# Like the handler, this rewrites the files in place.
install_certificates() {
  local node address
  for node in "${nodes[@]}"; do
    for address in "${addresses[@]}"; do certificate "$1" | put "$node" "/etc/haproxy/ssl/haproxy_$node-$address.pem"; done
  done
}

check_site() {
  expect "the certificate's path" 1 "$(on ctl1 haven config export | grep -o 'haproxy_.*-10.99.0.30' | sort -u | grep -cx 'haproxy_{node}-.*')"
}
