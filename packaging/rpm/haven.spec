# Wraps programs that are built already; packaging/package-rpm supplies the macros haven_* and the list of files.

# The programs are stripped and the manual pages compressed already.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
# The defaults depend on the build host. Enterprise Linux 9 reads zstd, and needs SHA-256 (8) in FIPS mode.
%global _binary_payload w7.zstdio
%global _binary_filedigest_algorithm 8

Name: haven
Version: %{haven_version}
Release: 1
Summary: High-availability cluster manager and load balancer
# rpmbuild requires this field. No licence has been chosen, and this is SPDX's term for making no statement.
License: NOASSERTION
# rpmbuild adds the libraries and their symbol versions, but these two libraries have no symbol versions.
Requires: sqlite-libs >= 3.34
Requires: libnghttp2 >= 1.43
Requires(post): /usr/bin/systemd-sysusers
Recommends: ca-certificates curl openssh-clients
Suggests: bash-completion fence-agents-all logrotate openssh-server python3 resource-agents

%description
Haven keeps a control plane, such as that of OpenStack, reachable when nodes
fail. It manages quorum, virtual IP addresses, services and fencing, and it
balances TCP and HTTP traffic. It runs OCF resource agents, systemd units and
standard fence agents.

Installing or upgrading this package neither starts nor restarts the agent.

%install
cp -a '%{haven_root}/.' '%{buildroot}'

# The scripts do without the usual systemd macros, which would restart the agent at an upgrade. Their argument is the
# number of versions that will remain installed.
%post
set -- configure
%include %{haven_postinst}

%preun
set -e
[ "$1" = 0 ] || exit 0
# In a chroot, /run may belong to the host and its agent.
[ / -ef /proc/1/root ] || exit 0
if [ -d /run/systemd/system ]; then
  systemctl stop havend.service
elif [ -S /run/haven/agent.sock ]; then
  haven cluster stop --force || echo "haven: warning: the agent could not be stopped; check for a running havend." >&2
fi

%postun
[ "$1" = 0 ] || exit 0
# rpm has no purge that could disable the units later.
rm -f /etc/systemd/system/multi-user.target.wants/havend.service \
  /etc/systemd/system/multi-user.target.wants/haven-sync.service
if [ -d /run/systemd/system ]; then systemctl daemon-reload || true; fi
if [ -d /var/lib/haven ] && ! rmdir /var/lib/haven 2>/dev/null; then
  echo "haven: kept /var/lib/haven, which holds this node's identity and the cluster's key and configuration."
  echo "haven: delete it once the node has been removed from its cluster."
fi

%files -f %{haven_files}
