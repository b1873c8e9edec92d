import Balancing
import ClusterModel
import Consensus
import LoadBalancerModel
import NodeCore
import Primitives
import ProxyControl
import ReplicatedState
import RequestCore

/// What the data plane needs to know of the cluster.
struct ProxyView: Equatable, Sendable {
    var listeners: [PlannedListener]
    /// The servers to withdraw before planned stops.
    var drains: DrainDemands = DrainDemands()
    var certificates: CertificateSources = CertificateSources()
    var process: ProxyProcessSettings = ProxyProcessSettings()

    /// - Parameter listeners: All there is to know, already put together.
    init(listeners: [PlannedListener]) { self.listeners = listeners }

    /// - Parameters:
    ///   - core: A server belongs to the node that has its name or its address; it leaves rotation with it.
    ///   - index: The index of the core's configuration, if the caller keeps one.
    ///   - excused: The nodes whose loss triggers no check of their servers.
    init(core: NodeCore, index: RuleIndex? = nil, excused: Set<NodeID> = []) {
        let configuration = core.state.configuration
        let index: RuleIndex = index ?? RuleIndex(configuration)
        let virtual = configuration.virtualAddresses
        let holders: AddressHolders = AddressHolders(core.state, seenFrom: core.id, claimed: core.claimedAddresses)
        var conditions: [NodeID: NodeCondition] = [:]
        var lossesDue: [NodeID: Int64] = [:]
        var silentNodes: Set<NodeID> = []
        for node in configuration.nodes {
            if case .lost? = core.consensus.peer(node.id)?.state { silentNodes.insert(node.id) }
            conditions[node.id] = Self.condition(of: node, core: core)
            lossesDue[node.id] = core.consensus.lossDue(of: node.id).map { $0.nanoseconds / 1_000_000 }
        }
        // While all nodes are well it is of interest of few servers to which of them they belong.
        let areAllWell = lossesDue.isEmpty && silentNodes.isEmpty && conditions.values.allSatisfy { $0 == .available }
        let haveServices = configuration.listeners.contains { $0.servers.contains { $0.resource != nil } }
        let services = haveServices ? ClusterServices(core.state) : nil
        let ownName: NodeName = configuration.node(core.id)?.name ?? ""
        listeners = configuration.listeners.map { listener in
            var nodes: [String: NodeCondition] = [:]
            var silent: [String: NodeCondition] = [:]
            var due: [String: Int64] = [:]
            var starts: [String: Epoch] = [:]
            // The loop copies each server, even one that it skips.
            let servers: [Server] = areAllWell && !haveServices ? [] : listener.servers
            for server in servers where !areAllWell || server.resource != nil {
                let node = server.clusterNode(in: core.state)?.id
                var condition = node.flatMap { conditions[$0] } ?? .available
                if condition == .standby, server.ignoresStandby(in: listener, core.state) { condition = .available }
                if condition != .lost, let resource = server.resource {
                    // What is at a path is on every node its own.
                    let place = server.path == nil ? node : core.id
                    if services?.isStopped(resource, on: place) == true { condition = .stopped }
                    starts[server.name] = services?.epoch(of: resource, on: place)
                }
                if let node, silentNodes.contains(node) {
                    let isReplaced: Bool = server.resource.flatMap { services?.mayBeReplaced($0, on: node) } ?? false
                    if !condition.isGone, !isReplaced, !excused.contains(node) { silent[server.name] = condition }
                    if isReplaced || !excused.contains(node) { condition = .lost }
                }
                if condition != .available { nodes[server.name] = condition }
                due[server.name] = node.flatMap { lossesDue[$0] }
            }
            let binds = virtual.isEmpty ? [] : Set(listener.binds.filter { virtual.contains($0.address) })
            var planned = PlannedListener(listener.logging(on: ownName), virtualBinds: binds, nodes: nodes)
            planned.lossesDue = due.isEmpty ? nil : due
            planned.silent = silent.isEmpty ? nil : silent
            planned.departed = Self.departedServers(of: listener, core: core, cutOff: excused)
            planned.starts = starts.isEmpty ? nil : starts
            if !binds.isEmpty {
                let away = binds.filter { holders.elsewhere.contains($0.address) }
                planned.awayBinds = away.isEmpty ? nil : away
            }
            index.complete(&planned)
            if listener.passiveCheckFactor != nil || listener.stick != nil {
                let entrances: [Set<Endpoint>] = index.entrances(to: listener).map { entrance in
                    Set(entrance.binds.filter { virtual.contains($0.address) })
                }
                Self.follow(entrances, of: &planned, holders)
                if listener.sticksTogether, index.entrances(to: listener).contains(where: \.hasWildcardBind) {
                    // A wildcard takes the clients of every virtual IP, so their holder's choice of the server counts.
                    planned.stickEpoch = holders.epochs.values.max()
                }
            }
            return planned
        }
        drains = DrainDemands(core.state, listeners, on: core.id)
        certificates = CertificateSources(core.state, on: core.id)
        process = ProxyProcessSettings(configuration.properties)
    }

    /// Only a pool with one active server needs to know them.
    ///
    /// Nodes that this one is cut off from count too, or sessions would stay on the local backup once they are back.
    private static func departedServers(of listener: Listener, core: NodeCore, cutOff: Set<NodeID>) -> Set<String>? {
        guard listener.isActiveBackup else { return nil }
        let servers: [Server] = listener.servers.filter { server in
            guard let node: NodeID = server.clusterNode(in: core.state)?.id else { return false }
            return core.hasDeparted(node) || cutOff.contains(node)
        }
        return servers.isEmpty ? nil : Set(servers.map(\.name))
    }

    /// Sets what depends on who holds the virtual IPs, given the virtual binds of each listener that leads to it.
    static func follow(_ entrances: [Set<Endpoint>], of planned: inout PlannedListener, _ holders: AddressHolders) {
        let epoch: Epoch? = entrances.joined().compactMap { holders.epochs[$0.address] }.max()
        let isVirtualOnly: Bool = !entrances.isEmpty && !entrances.contains(where: \.isEmpty)
        let isHeld: Bool = epoch != nil || entrances.joined().contains { holders.shared.contains($0.address) }
        planned.isPassive = planned.listener.passiveCheckFactor != nil && isVirtualOnly && !isHeld ? true : nil
        if planned.listener.stick != nil { planned.stickEpoch = epoch }
    }

    /// Whether a node's last fence is about its newest start; the log may know of one that this agent has not heard yet.
    static func isFenced(_ node: NodeID, heardAs incarnation: Incarnation, _ state: ClusterState) -> Bool {
        state.fences[node].map { $0.incarnation >= max(incarnation, state.incarnations[node] ?? 0) } ?? false
    }

    private static func condition(of node: Node, core: NodeCore) -> NodeCondition {
        if node.id != core.id, let peer = core.consensus.peer(node.id) {
            // A failed fence proves nothing about the servers.
            if case .failed? = core.state.fences[node.id]?.outcome { return node.standby ? .standby : .available }
            if isFenced(node.id, heardAs: peer.incarnation, core.state) { return .lost }
        }
        return node.standby ? .standby : .available
    }
}
