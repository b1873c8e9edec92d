# shellcheck shell=bash disable=SC2154
# Stands in for kolla's own images, which need a registry on the internet: Debian's HAProxy and keepalived behind the
# same entry point, IDs and tools. The caller has sourced lab.sh.

# Usage: build_stand_in ARCHIVE   Writes the root file system, unless it exists.
build_stand_in() (
  set -e
  [ ! -e "$1" ] || exit 0
  local tree
  tree=$(mktemp -d)
  trap 'rm -rf --one-file-system "$tree"' EXIT
  chmod 755 "$tree"
  unshare --mount --pid --kill-child --mount-proc mmdebstrap --quiet --mode=root --variant=essential \
    --include=ca-certificates,curl,haproxy,jq,keepalived,openssl,socat --dpkgopt='path-exclude=/usr/share/locale/*' \
    "$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)" "$tree" ${MIRROR:+"$MIRROR"}
  sed -i 's/^haproxy:x:[0-9]*:[0-9]*:/haproxy:x:42454:42454:/' "$tree/etc/passwd"
  sed -i 's/^haproxy:x:[0-9]*:/haproxy:x:42454:/; $a kolla:x:42400:haproxy' "$tree/etc/group"
  install "$root/packaging/container/kolla-set-configs" "$tree/usr/local/bin/kolla_set_configs"
  install "$root/packaging/container/kolla-health" "$tree/usr/local/bin/healthcheck_curl"
  install /dev/stdin "$tree/usr/local/bin/kolla_start" <<'END'
#!/bin/bash
kolla_set_configs && rm -f /run/*.pid
command=$(jq -r .command /var/lib/kolla/config_files/config.json)
# The lab enters the container of the Let's Encrypt hook without ssh.
[[ $command != *sshd* ]] || { trap exit TERM; sleep infinity & wait; }
exec $command
END
  install /dev/stdin "$tree/check_alive.sh" <<'END'
#!/bin/sh
for check in /checks/*; do "$check" || exit; done
END
  rm -rf "${tree:?}"/dev/*
  tar -C "$tree" --numeric-owner -cf "$1.new" .
  mv "$1.new" "$1"
)

# Usage: install_stand_in ARCHIVE
install_stand_in() {
  local node
  for node in "${nodes[@]}"; do
    must on "$node" podman import --quiet --change 'CMD ["/usr/local/bin/kolla_start"]' \
      --change LABEL=name=stand-in --change ENV=PATH=/usr/local/bin:/usr/sbin:/usr/bin "$1" localhost/kolla:latest
  done
}

# Usage: renew HOST NAME <PEM   Does what kolla's Let's Encrypt hook does, as its user and in its container.
renew() {
  # shellcheck disable=SC2016
  on "$1" podman exec --interactive --user haproxy haproxy_ssh bash -c '
    set -eo pipefail
    ask() { socat UNIX-CONNECT:/var/lib/kolla/haproxy/haproxy.sock -; }
    path=/etc/haproxy/certificates/$1 pem=$(cat)
    fingerprint=$(openssl x509 -noout -fingerprint -sha1 <<<"$pem" | cut -d= -f2 | tr -d :)
    printf "set ssl cert %s <<\n%s\n\n" "$path" "$pem" | ask | grep -E "Transaction (created|updated)"
    echo "show ssl cert *$path" | ask | grep "SHA1 FingerPrint: $fingerprint"
    echo "commit ssl cert $path" | ask | grep Success!
    cp "$path" /tmp/backup.pem
    echo "$pem" >"$path"' - "$2"
}
