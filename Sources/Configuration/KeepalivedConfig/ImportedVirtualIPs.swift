public import ClusterModel
public import ImportReport
public import Primitives

/// The virtual IPs of keepalived's configuration, with a report of everything else in it.
public struct ImportedVirtualIPs: Sendable {
    /// A node that runs keepalived, as far as the files describe it.
    public struct Peer: Hashable, Sendable {
        /// Nil if only its address is known.
        public let name: NodeName?
        /// Its unicast address; nil with multicast VRRP.
        public let address: IPAddress?
    }

    /// One virtual IP for each address.
    public let resources: [Resource]
    /// The addresses of one instance or sync group.
    public let groups: [ResourceGroup]
    /// The priorities, and bans for nodes that do not have an instance.
    public let locations: [LocationConstraint]
    /// The tracked scripts.
    public let checks: [NodeCheck]
    /// The notify scripts of instances and sync groups.
    public let notifyScripts: [NotifyScript]
    /// The mail settings.
    public let alert: Alert?
    /// The interfaces on which the instances advertise.
    public let interfaces: [String]
    /// The nodes of the files, then their other unicast peers.
    public let peers: [Peer]
    /// Whether an instance tracks the HAProxy process with a check that is left out.
    public let tracksHAProxy: Bool
    /// In the order of files and lines.
    public let findings: [ImportFinding]

    /// Reads the configuration of one or more nodes.
    ///
    /// - Parameters:
    ///   - files: One keepalived.conf for each node, or one with `@ID` lines.
    ///   - existing: The result of importing a CIB or corosync.conf: its nodes, and the names and addresses in use.
    ///   - servers: The names that haproxy.cfg has for each address, which help to identify nodes.
    ///   - replacesHAProxy: Whether Haven replaces HAProxy, so that scripts for its process are left out.
    ///   - includes: Reads included files.
    ///   - scripts: Reads scripts, to find those.
    /// - Throws: If a file is past a limit.
    public init(
        files: [KeepalivedFile],
        existing: ClusterConfiguration = ClusterConfiguration(name: "", nodes: []),
        servers: [IPAddress: Set<String>] = [:],
        replacesHAProxy: Bool = false,
        includes: @escaping KeepalivedIncludes = { _, _, _ in [] },
        scripts: @escaping KeepalivedIncludes = { _, _, _ in [] }
    ) throws(KeepalivedFailure) {
        let directory: NodeDirectory = NodeDirectory(nodes: existing.nodes, servers: servers)
        let reader: RouterReader = try RouterReader(files, directory: directory, includes: includes)
        var report: Report = reader.report
        peers = Self.peers(of: reader.routers, directory)
        let nodeCount: Int = max(peers.count, existing.nodes.count)
        var builder: ResourceBuilder = ResourceBuilder(beside: existing)
        let addressGroups: [AddressGroup] = AddressGroup.all(of: reader.routers)
        var attached: ScriptBuilder = ScriptBuilder(
            routers: reader.routers,
            replacesHAProxy: replacesHAProxy,
            read: scripts
        )
        for group in addressGroups {
            var election: Election = Election(group, routers: reader.routers, nodeCount: nodeCount, report: &report)
            let tracked: [ScriptBuilder.Variant<NodeCheck>] = attached.checks(of: group, &report)
            election.weigh(tracked, &report)
            guard let target: ResourceName = builder.add(group, election, &report) else { continue }
            attached.add(tracked, of: group, to: target, &report)
        }
        resources = builder.resources
        groups = builder.groups
        locations = builder.locations
        checks = attached.checks
        notifyScripts = attached.notifyScripts
        alert = MailSettings.alert(of: reader.routers.map(\.mail), beside: existing.alerts ?? [], &report)
        interfaces = reader.routers.flatMap(\.instances).map(\.interface)
        tracksHAProxy = report.omitsHAProxyCheck
        findings = report.sorted(files: files.map(\.name))
    }

    private static func peers(of routers: [Router], _ directory: NodeDirectory) -> [Peer] {
        // Instances on other networks have other addresses of the same nodes, so only one instance counts.
        let instances: [VRRPInstance?] = routers.map { router in
            router.instances.first { $0.sourceAddress != nil } ?? router.instances.first { !$0.peers.isEmpty }
        }
        let own: [Peer] = zip(routers, instances).map { Peer(name: $0.node, address: $1?.sourceAddress) }
        var seen: Set<IPAddress> = Set(own.compactMap(\.address))
        // Without its source address, one of several routers cannot be told from the others' peers.
        guard routers.count == 1 || seen.count == routers.count else { return own }
        let others: [IPAddress] = instances.flatMap { $0?.peers ?? [] }.filter { seen.insert($0).inserted }
        return own + others.map { Peer(name: directory.node(at: $0), address: $0) }
    }
}
