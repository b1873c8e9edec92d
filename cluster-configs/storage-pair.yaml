# Two nodes that export a file system on DRBD over NFS; see docs/guide/drbd.md for DRBD's own configuration.
#
#   haven cluster setup --start storage storage1=192.168.0.10 storage2=192.168.0.11
#   haven apply -f storage-pair.yaml
cluster: storage
format: 2
nodes:
  - name: storage1
    addresses: [192.168.0.10]
  - name: storage2
    addresses: [192.168.0.11]

resources:
  - name: Disk
    agent: ocf:linbit:drbd
    parameters: {drbd_resource: r0}
    operations:
      promote: {timeout: 90s}
      demote: {timeout: 90s}
      monitor:
        - interval: 20s
        - {role: Promoted, interval: 10s}
  - name: Files
    agent: ocf:heartbeat:Filesystem
    parameters: {device: /dev/drbd0, directory: /srv/shared, fstype: ext4}
  - name: Server
    agent: ocf:heartbeat:nfsserver
    # The clients' locks move with the disk.
    parameters: {nfs_shared_infodir: /srv/shared/nfs-state}
  - name: Export
    agent: ocf:heartbeat:exportfs
    # With sync, a write is on both disks before the client is told that it is done.
    parameters: {directory: /srv/shared/export, clientspec: 192.168.0.0/24, fsid: 1, options: "rw,sync"}
  - name: Address
    agent: IPaddr2
    parameters: {ip: 192.168.0.30, cidr_netmask: 24}

groups:
  - name: NFS
    resources: [Files, Server, Export, Address]

clones:
  - resource: Disk
    promoted-max: 1
    notify: true

constraints:
  colocation:
    - {resource: NFS, with: Disk, with-role: Promoted}
  order:
    - {first: Disk, first-action: promote, then: NFS}

stonith:
  - name: ipmi-storage1
    agent: fence_haven_ipmi
    parameters: {ip: 10.0.0.11, username: haven}
    secrets:
      password: "@/etc/haven/ipmi-storage1.password"
    nodes: [storage1]
  - name: ipmi-storage2
    agent: fence_haven_ipmi
    parameters: {ip: 10.0.0.12, username: haven}
    secrets:
      password: "@/etc/haven/ipmi-storage2.password"
    nodes: [storage2]
