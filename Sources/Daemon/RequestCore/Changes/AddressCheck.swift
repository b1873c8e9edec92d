import ClusterModel
import ConfigurationSchema
import NodeCore
import Primitives
import ReplicatedState

/// The leader's check of new virtual IPs and heartbeat addresses against the addresses that the nodes really have.
struct AddressCheck {
    /// The protocol level from which all nodes keep a link's former path after an address has changed.
    private static let changeLevel: UInt8 = 3
    /// The subnet that is assumed for a virtual IP with a longer prefix, such as keepalived's /32.
    private static let usualPrefixes: (v4: Int, v6: Int) = (24, 64)

    let present: ClusterConfiguration
    let level: UInt8
    /// The nodes whose agents run.
    let running: Set<NodeID>
    /// The own addresses of the nodes, where they are known.
    let own: [NodeID: [IPAddress]]

    /// Why the nodes cannot have these heartbeat addresses; nil if they can.
    func objection(toNodesOf changed: ClusterConfiguration) -> Refusal? {
        for node in changed.nodes where present.node(node.id).map({ $0.addresses != node.addresses }) == true {
            if let refusal: Refusal = objection(toAddressesOf: node, in: changed) { return refusal }
        }
        return nil
    }

    /// The first new virtual IP that is a node's own address; nil for none.
    func objection(toVirtualIPsOf changed: ClusterConfiguration) -> Refusal? {
        guard
            let (resource, address, node) = conflicts(in: changed).first(where: {
                !isAdoptable($0, $1, on: $2, changed)
            })
        else { return nil }
        let isHeld: Bool = level >= ProbeLedger.protocolLevel && seemsHeldByAnotherManager(changed)
        let when: String = running.contains(node.id) ? "" : " and start its agent"
        return Refusal(
            "resource \"\(resource.name)\": \(address) is an address of node \(node.name), which would lose it",
            remedy: "use a free address, or first remove this one from \(node.name)\(when)"
                + (isHeld ? "; to adopt it, create the resource with is-managed=false" : "")
        )
    }

    /// Whether each new virtual IP that a node has is an additional address in its subnet there, as it is while
    /// Pacemaker or keepalived holds it.
    func seemsHeldByAnotherManager(_ changed: ClusterConfiguration) -> Bool {
        conflicts(in: changed).allSatisfy { isAdditional($1, of: $0, on: $2, beside: own[$2.id] ?? []) }
    }

    /// A mistyped address must not cost a node its own, so one that may be its first is only adopted while unmanaged.
    private func isAdoptable(
        _ resource: Resource,
        _ address: IPAddress,
        on node: Node,
        _ changed: ClusterConfiguration
    ) -> Bool {
        guard level >= ProbeLedger.protocolLevel, running.contains(node.id) else { return false }
        // A takeover loads its first configuration in maintenance, and an address with `nic` needs no local subnet.
        if case .virtualIP(let virtual) = resource.kind, virtual.interface != nil, present.resources.isEmpty,
            changed.properties.maintenanceMode
        {
            return !node.addresses.contains(address)
        }
        let all: [IPAddress] = own[node.id] ?? []
        let earlier: [IPAddress] = all.prefix { $0 != address && $0.family == .v4 }
        return isAdditional(
            address,
            of: resource,
            on: node,
            beside: changed.isManaged(resource.name, on: nil) ? earlier : all
        )
    }

    private func isAdditional(
        _ address: IPAddress,
        of resource: Resource,
        on node: Node,
        beside others: [IPAddress]
    ) -> Bool {
        var prefix: Int = address.family == .v4 ? Self.usualPrefixes.v4 : Self.usualPrefixes.v6
        if case .virtualIP(let virtual) = resource.kind { prefix = min(prefix, virtual.prefix ?? prefix) }
        return !node.addresses.contains(address)
            && others.contains { $0 != address && $0.shares(prefix: prefix, with: address) }
    }

    private func conflicts(in changed: ClusterConfiguration) -> [(Resource, IPAddress, Node)] {
        let known: Set<IPAddress> = Set(present.resources.compactMap(\.heldAddress))
        return changed.resources.compactMap { resource in
            guard let address: IPAddress = resource.heldAddress, !known.contains(address),
                let node: Node = changed.nodes.first(where: { has($0, address) })
            else { return nil }
            return (resource, address, node)
        }
    }

    private func has(_ node: Node, _ address: IPAddress) -> Bool {
        node.addresses.contains(address) || own[node.id]?.contains(address) == true
    }

    private func objection(toAddressesOf node: Node, in changed: ClusterConfiguration) -> Refusal? {
        guard level >= Self.changeLevel else {
            return Refusal(
                "changing the addresses of \(node.name) requires protocol level \(Self.changeLevel), but the "
                    + "cluster is at protocol level \(level)",
                remedy: "upgrade every node first"
            )
        }
        for other in changed.nodes where other.id != node.id {
            guard let (mine, theirs) = zip(node.addresses, other.addresses).first(where: { $0.family != $1.family })
            else { continue }
            return Refusal(
                "\(mine) of \(node.name) and \(theirs) of \(other.name) cannot form a link: one is IPv4, the "
                    + "other IPv6",
                remedy: "change all nodes in one command"
            )
        }
        let former: [IPAddress] = present.node(node.id)?.addresses ?? []
        return node.addresses.filter { !former.contains($0) }.lazy.compactMap { objection(to: $0, of: node) }.first
    }

    private func objection(to address: IPAddress, of node: Node) -> Refusal? {
        let isLoopback: Bool = address.family == .v4 ? address.bytes[0] == 127 : address == IPAddress("::1")
        if isLoopback { return Refusal("\(address) is a loopback address, which other nodes cannot reach") }
        guard running.contains(node.id) else {
            let other: Node? = present.nodes.first { running.contains($0.id) && own[$0.id]?.contains(address) == true }
            return other.map {
                Refusal("\(address) is an address of node \($0.name)", remedy: "use an address of \(node.name)")
            }
        }
        guard let addresses: [IPAddress] = own[node.id] else {
            return Refusal("\(node.name) has not reported its addresses yet", remedy: "try again in a moment")
        }
        // A full list may lack some.
        if addresses.contains(address) || addresses.count >= ConfigurationLimits.nodeAddresses { return nil }
        return Refusal(
            "\(node.name) does not have the address \(address)",
            remedy: "add it there first, and remove the old one after the change"
        )
    }
}

extension AddressCheck {
    /// A running node's report is newer than what the log has recorded.
    init(_ core: NodeCore) {
        let nodes: [NodeID] = core.state.configuration.nodes.map(\.id)
        let running: Set<NodeID> = Set(nodes.filter(core.mayBeRunning))
        var own: [NodeID: [IPAddress]] = core.state.addresses ?? [:]
        for node in running { own[node] = core.reports[node]?.addresses ?? own[node] }
        self.init(present: core.state.configuration, level: core.state.protocolLevel, running: running, own: own)
    }
}
