# shellcheck shell=bash disable=SC2154
# Two QEMU guests with Debian's kernel, which has DRBD and the NFS server. Each runs on a lab host and takes over its
# addresses, so the lab's BMCs and cables apply to it. The caller has sourced ../Sites/lab.sh.
cache=${GUESTS:-/var/cache/haven-storage-lab}
packages=$cache/packages

unpack_packages() (
  set -e
  local kernel file
  kernel=$(apt-cache depends linux-image-amd64 | sed -n 's/^ *Depends: //p')
  mkdir -p "$cache/downloads" "$packages"/usr/{bin,sbin,lib}
  ln -sf usr/{bin,sbin,lib} "$packages"
  cd "$cache/downloads"
  apt-get download -qq "$kernel" busybox-static drbd-utils nfs-kernel-server nfs-common rpcbind libnfs-utils libnfs13 \
    libnfsidmap1 libevent-core-2.1-7 libtirpc3 libwrap0 libdevmapper1.02.1 2>&1
  for file in *.deb; do dpkg-deb --fsys-tarfile "$file" | tar --extract --keep-directory-symlink -C "$packages"; done
)

build_initrd() (
  set -e
  local release tree=$cache/initrd.d
  release=$(basename "$packages"/lib/modules/*)
  depmod --basedir "$packages" "$release"
  mkdir -p "$tree"/{bin,drivers}
  cp "$packages/bin/busybox" "$tree/bin"
  install "$here/init" "$tree"
  modprobe --dirname "$packages" --set-version "$release" --show-depends --all \
    virtio_{pci,blk,net,rng} 9p 9pnet_virtio overlay | awk '/^insmod/ && !listed[$2]++ { print $2 }' |
    while read -r module; do cp "$module" "$tree/drivers" && basename "$module"; done >"$tree/drivers/order"
  cd "$tree"
  find . | cpio --create --format=newc --quiet >"$cache/initrd"
)

# Usage: boot NUMBER
boot() {
  local host=ctl$1 network tag prefix
  prefix=$(realpath "$(command -v haven)")
  local -A shares=([usr]=/usr [etc]=/etc [packages]=$packages [haven]=${prefix%/*/*})
  local options=(
    -accel tcg -m 1024 -nodefaults -no-reboot -display none -serial file:/var/log/guest-console
    -kernel "$packages"/boot/vmlinuz-* -initrd "$cache/initrd" -device virtio-rng-pci
    -append "node=$1 console=ttyS0 quiet mitigations=off init_on_alloc=0 norandmaps cryptomgr.notests"
    -drive "if=virtio,format=raw,file=/srv/replica.img,file.locking=off"
  )
  for tag in "${!shares[@]}"; do
    options+=(-virtfs "local,path=${shares[$tag]},mount_tag=$tag,readonly=on,security_model=none,multidevs=remap")
  done
  for network in 0 1 2; do
    must on "$host" sh -ec "ip link add guest$network up type bridge; ip tuntap add mode tap name nic$network
      ip address flush dev eth$network
      for port in eth$network nic$network; do ip link set \$port up master guest$network; done"
    options+=(-netdev "tap,id=nic$network,ifname=nic$network,script=no,downscript=no")
    options+=(-device "virtio-net-pci,netdev=nic$network,romfile=,mac=52:54:00:00:0$1:0$network")
  done
  must on "$host" truncate --size=64M /srv/replica.img
  behind "$host" qemu-system-x86_64 "${options[@]}"
}

# Usage: inside NUMBER SCRIPT   Prints the script's output; the last line on the connection is its exit code.
inside() {
  local reply
  reply=$(printf '(%s\n) </dev/null\nprintf "\\n%%d" $?\nexit\n' "$2" |
    on client socat -t 500 STDIO "TCP:10.99.0.1$1:2323,connect-timeout=3") || return
  printf %s "${reply%$'\n'*}"
  [ "${reply##*$'\n'}" = 0 ]
}

# Usage: both SCRIPT
both() {
  inside 2 "$1" &
  local second=$! status=0
  inside 1 "$1" || status=1
  wait "$second" && return "$status"
}

boot_guests() {
  [ -e "$cache/initrd" ] || must unpack_packages
  must build_initrd
  must haven lab up --lab "$LAB" --hosts ctl1,ctl2
  boot 1
  boot 2
  must within 180 both true
}

# The resource r0, in sync and primary on the first guest.
create_replicas() {
  must both "cat >/etc/drbd.conf <<END
global { usage-count no; }
resource r0 {
  disk /dev/vda;
  device /dev/drbd0;
  meta-disk internal;
  on ctl1 { address 10.99.2.11:7788; }
  on ctl2 { address 10.99.2.12:7788; }
  net { timeout 25; ping-int 3; ping-timeout 30; }
  disk { fencing resource-and-stonith; }
  handlers {
    fence-peer /host/haven/lib/haven/drbd-fence-peer;
    after-resync-target /host/haven/lib/haven/drbd-unfence-peer;
  }
}
END
    modprobe drbd && drbdadm create-md --force r0 && drbdadm up r0"
  must inside 1 'set -e; drbdadm wait-connect r0; drbdadm new-current-uuid --clear-bitmap r0; drbdadm primary r0'
}

join_with_new_token() { inside 2 "echo '$(inside 1 'haven cluster token ctl2 2>/dev/null')' | haven cluster join"; }

# Emulated guests need the slowest profile, and may still miss a time limit.
form_cluster() {
  must inside 1 'set -e; haven cluster setup --start pair ctl1=10.99.1.11; haven property set profile=wan fence-grace=5s
    haven node add ctl2=10.99.1.12 --token'
  must within 120 join_with_new_token
  must within 120 inside 2 'haven cluster start'
}
