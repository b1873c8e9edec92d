extension Finding {
    /// The stable name of a problem.
    ///
    /// It is a string, so that a node can pass on the codes of newer versions.
    public struct Code: RawRepresentable, Hashable, Codable, Sendable {
        /// The name, as in `no-quorum`.
        public let rawValue: String

        /// Wraps any name.
        public init(rawValue: String) { self.rawValue = rawValue }
    }
}

extension Finding.Code {
    /// The state could not be read.
    public static let noStatus: Self = Self(rawValue: "no-status")
    /// The answering node has no quorum.
    public static let noQuorum: Self = Self(rawValue: "no-quorum")
    /// A node is offline, is being fenced, or has not joined.
    public static let nodeOffline: Self = Self(rawValue: "node-offline")
    /// A node is missing heartbeats.
    public static let nodeSuspect: Self = Self(rawValue: "node-suspect")
    /// A node is heard but has no lease, so it cannot take over.
    public static let nodeWithoutLease: Self = Self(rawValue: "node-without-lease")
    /// The cluster is in maintenance mode.
    public static let maintenanceMode: Self = Self(rawValue: "maintenance-mode")
    /// A link to an online node is down or flapping.
    public static let linkDown: Self = Self(rawValue: "link-down")
    /// A node cannot be fenced.
    public static let fenceFailing: Self = Self(rawValue: "fence-failing")
    /// A power-off took longer than the gap in a fence race, so an even split could power off both halves.
    public static let fenceSlow: Self = Self(rawValue: "fence-slow")
    /// A fence device failed its last check, or cannot prove a fence.
    public static let fenceDeviceFailing: Self = Self(rawValue: "fence-device-failing")
    /// Resources could not be recovered from a node, because no device can fence it.
    public static let noFenceDevice: Self = Self(rawValue: "no-fence-device")
    /// A resource runs, or is promoted, nowhere.
    public static let resourceDown: Self = Self(rawValue: "resource-down")
    /// A resource has failed.
    public static let resourceFailed: Self = Self(rawValue: "resource-failed")
    /// A resource waits for something.
    public static let resourceBlocked: Self = Self(rawValue: "resource-blocked")
    /// A resource cannot be promoted on a node, because its replica there has missed writes.
    public static let replicaStale: Self = Self(rawValue: "replica-stale")
    /// DRBD's configuration on a node names a handler that needs Pacemaker.
    public static let drbdHandler: Self = Self(rawValue: "drbd-handler")
    /// A resource is starting or stopping.
    public static let resourceChanging: Self = Self(rawValue: "resource-changing")
    /// A listener does not accept its clients.
    public static let notListening: Self = Self(rawValue: "not-listening")
    /// A listener binds an address that is neither a virtual IP nor a node's.
    public static let addressUnassigned: Self = Self(rawValue: "address-unassigned")
    /// A listener or pool has no servers.
    public static let noServers: Self = Self(rawValue: "no-servers")
    /// No server of a listener or pool takes clients.
    public static let noServerUp: Self = Self(rawValue: "no-server-up")
    /// Every recent connection to the servers of a pool has failed, although no check has.
    public static let clientsFailing: Self = Self(rawValue: "clients-failing")
    /// More requests than `error-threshold` allows keep failing.
    public static let requestsFailing: Self = Self(rawValue: "requests-failing")
    /// A server that counts as up fails far more requests than its peers.
    public static let serverFailing: Self = Self(rawValue: "server-failing")
    /// A port of a virtual IP that has had clients is closed, or accepts no connections.
    public static let portUnserved: Self = Self(rawValue: "port-unserved")
    /// The loss of one node would end a service that is meant to fail over.
    public static let noFailover: Self = Self(rawValue: "no-failover")
    /// A node lacks something that the start of a resource needs.
    public static let standbyUnprepared: Self = Self(rawValue: "standby-unprepared")
    /// The clocks of two nodes differ.
    public static let clockSkew: Self = Self(rawValue: "clock-skew")
    /// The network of a virtual IP does not carry the packet size that a node uses.
    public static let mtuMismatch: Self = Self(rawValue: "mtu-mismatch")
    /// The network of a virtual IP keeps losing packets.
    public static let packetLoss: Self = Self(rawValue: "packet-loss")
    /// A node could reach a listener's port, and no longer can.
    public static let portUnreachable: Self = Self(rawValue: "port-unreachable")
    /// Every server that gets clients has failed its latest check, but is not down yet.
    public static let checksFailing: Self = Self(rawValue: "checks-failing")
    /// Some servers on online nodes, or outside the cluster, are down.
    public static let serversDown: Self = Self(rawValue: "servers-down")
    /// A node could not serve listeners that the holder of their virtual IP serves.
    public static let nodeNotReady: Self = Self(rawValue: "node-not-ready")
    /// A node check fails.
    public static let nodeCheckFailing: Self = Self(rawValue: "node-check-failing")
    /// A node cannot run a resource, for example without a carrier.
    public static let cannotRun: Self = Self(rawValue: "cannot-run")
    /// A node's health attributes count against it.
    public static let nodeUnhealthy: Self = Self(rawValue: "node-unhealthy")
    /// A node cannot write its log, or its disk has stalled.
    public static let storageFailing: Self = Self(rawValue: "storage-failing")
    /// The disk of a node's store is full, or almost.
    public static let storageLow: Self = Self(rawValue: "storage-low")
    /// A node's proxy is not running, or has rejected its configuration.
    public static let proxyDown: Self = Self(rawValue: "proxy-down")
    /// A node's proxy was restarted within 10 minutes.
    public static let proxyRestarted: Self = Self(rawValue: "proxy-restarted")
    /// A new proxy program has not taken over.
    public static let proxyUpgradePending: Self = Self(rawValue: "proxy-upgrade-pending")
    /// A node cannot listen on an address.
    public static let bindFailed: Self = Self(rawValue: "bind-failed")
    /// Another program listens on the address and port of a listener.
    public static let portShared: Self = Self(rawValue: "port-shared")
    /// A takeover or its undo has stopped before its end.
    public static let takeoverInterrupted: Self = Self(rawValue: "takeover-interrupted")
    /// A node cannot use a certificate, key or CA file.
    public static let certificateUnusable: Self = Self(rawValue: "certificate-unusable")
    /// A certificate expires within 30 days, or has expired.
    public static let certificateExpiring: Self = Self(rawValue: "certificate-expiring")
    /// An OCSP response is not stapled, or reports its certificate as revoked.
    public static let ocspUnusable: Self = Self(rawValue: "ocsp-unusable")
    /// A server's host name does not resolve.
    public static let nameUnresolved: Self = Self(rawValue: "name-unresolved")
    /// An access log target loses lines.
    public static let logFailing: Self = Self(rawValue: "log-failing")
    /// The kernel, the guard or the watchdog cannot enforce a node's lease.
    public static let leaseUnenforced: Self = Self(rawValue: "lease-unenforced")
    /// Another host answers for a virtual IP.
    public static let addressConflict: Self = Self(rawValue: "address-conflict")
    /// A node's probes of a virtual IP, or those of the other nodes, get no answer.
    public static let addressUnreachable: Self = Self(rawValue: "address-unreachable")
    /// No arbiter answers a node.
    public static let arbiterSilent: Self = Self(rawValue: "arbiter-silent")
    /// Alerts cannot be delivered.
    public static let alertFailing: Self = Self(rawValue: "alert-failing")
    /// A stats socket cannot be opened.
    public static let statsSocketFailing: Self = Self(rawValue: "stats-socket-failing")
    /// Two nodes have no protocol level in common.
    public static let versionMismatch: Self = Self(rawValue: "version-mismatch")
    /// A node with a diverged log is reachable.
    public static let divergedLog: Self = Self(rawValue: "diverged-log")
    /// A node has saved changes that were discarded with its branch of the log.
    public static let changesDiscarded: Self = Self(rawValue: "changes-discarded")
    /// Pacemaker or keepalived manages resources of this cluster.
    public static let otherManager: Self = Self(rawValue: "other-manager")
    /// A node's agent crashed within 10 minutes.
    public static let agentCrashed: Self = Self(rawValue: "agent-crashed")
    /// The leader does not plan, because it has crashed repeatedly.
    public static let safeMode: Self = Self(rawValue: "safe-mode")
    /// A thread of a node's agent is blocked.
    public static let workerStalled: Self = Self(rawValue: "worker-stalled")
    /// A node does not answer, or an older agent reports a fault without a code.
    public static let agentFault: Self = Self(rawValue: "agent-fault")

    /// `NAME` in a remedy stands for the subject.
    typealias Entry = (kind: Finding.Kind, remedy: String)

    static let catalog: [Self: Entry] = [
        .noStatus: (.agent, "see systemctl status havend"),
        .noQuorum: (.quorum, "see haven quorum status"),
        .nodeOffline: (.node, "power it on, run haven cluster start NAME, or start its container"),
        .nodeSuspect: (.node, "see haven link status"),
        .nodeWithoutLease: (.node, "check its firewall, and run haven link status there"),
        .maintenanceMode: (.maintenance, "haven property set maintenance-mode=false"),
        .linkDown: (.link, "see haven link status"),
        .fenceFailing: (.fencing, "make sure that NAME is off, then run haven stonith confirm NAME --yes"),
        .fenceSlow: (.fencing, "set pcmk_delay_base on the fence device of the node that is to survive"),
        .fenceDeviceFailing: (.fencing, "see haven stonith status"),
        .noFenceDevice: (.fencing, "haven stonith create"),
        .resourceDown: (.resource, "see haven why NAME"),
        .resourceFailed: (.resource, "remove the cause, then run haven resource cleanup NAME"),
        .resourceBlocked: (.resource, "see haven why NAME"),
        .replicaStale: (.resource, "restore the replication; see drbdadm status"),
        .drbdHandler: (.agent, "name Haven's handlers in NAME"),
        .resourceChanging: (.resource, "wait with haven status wait"),
        .notListening: (.listener, "see haven lb status NAME"),
        .addressUnassigned: (.listener, "correct the bind of NAME, or create a virtual IP"),
        .noServers: (.listener, "haven lb server add NAME"),
        .noServerUp: (.listener, "see haven lb status NAME"),
        .clientsFailing: (.listener, "see haven lb why NAME"),
        .requestsFailing: (.listener, "see haven lb why NAME, and the logs of its servers"),
        .serverFailing: (.listener, "see haven lb why NAME"),
        .portUnserved: (.node, "check the service behind NAME"),
        .noFailover: (.node, "see haven failover check"),
        .standbyUnprepared: (.node, "provide what is missing, then run haven failover check"),
        .clockSkew: (.node, "check the time service of both nodes, as with chronyc tracking"),
        .mtuMismatch: (.link, "set the same MTU on the nodes and on their switch ports"),
        .packetLoss: (.link, "check the cables, transceivers and switch ports; see haven link status"),
        .portUnreachable: (.listener, "check the firewall of the node that serves NAME"),
        .checksFailing: (.listener, "see haven lb status NAME"),
        .serversDown: (.listener, "see haven lb status NAME"),
        .nodeNotReady: (.node, "see haven lb status --node NAME"),
        .nodeCheckFailing: (.node, "repair what NAME checks"),
        .cannotRun: (.agent, "see haven why NAME"),
        .nodeUnhealthy: (.agent, "see haven node health"),
        .storageFailing: (.agent, "check the disk of /var/lib/haven"),
        .storageLow: (.agent, "free space on the disk of /var/lib/haven"),
        .proxyDown: (.agent, "see journalctl -u havend"),
        .proxyRestarted: (.agent, "see journalctl -u havend"),
        .proxyUpgradePending: (.agent, "see journalctl -u havend"),
        .bindFailed: (.agent, "find the port's owner with ss -ltnp"),
        .portShared: (.agent, "stop that program, or move it to another address"),
        .takeoverInterrupted: (.maintenance, "resume it with haven takeover on NAME"),
        .certificateUnusable: (.agent, "repair the file, or see haven lb cert load"),
        .certificateExpiring: (.agent, "renew the certificate"),
        .ocspUnusable: (.agent, "fetch a new OCSP response, or remove the file"),
        .nameUnresolved: (.agent, "check getent hosts NAME"),
        .logFailing: (.agent, "check the log target"),
        .leaseUnenforced: (.agent, "see journalctl -u havend"),
        .addressUnreachable: (.link, "check the uplink, VLAN and switch port of the address's interface"),
        .addressConflict: (.agent, "remove the address from that host"),
        .arbiterSilent: (.agent, "see haven quorum status"),
        .alertFailing: (.agent, "see haven alert test"),
        .statsSocketFailing: (.agent, "check the property stats-socket"),
        .versionMismatch: (.agent, "install the same version on both"),
        .divergedLog: (.agent, "see haven quorum status"),
        .changesDiscarded: (.agent, "compare the saved configuration with haven config diff"),
        .otherManager: (.agent, "see haven takeover --check"),
        .agentCrashed: (.agent, "see journalctl -u havend, and keep a haven report"),
        .safeMode: (.agent, "undo the last edit or attribute change; see haven config log"),
        .workerStalled: (.agent, "look for a hung mount, name service or log reader"),
        .agentFault: (.agent, "see journalctl -u havend"),
    ]
}
