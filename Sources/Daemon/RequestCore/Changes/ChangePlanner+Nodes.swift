import ClusterModel
import Consensus
import NodeCore
import Primitives
import Recovery
import ReplicatedState

/// Membership and fencing.
extension ChangePlanner {
    func node(_ name: NodeName) throws(Refusal) -> NodeID {
        guard let node: Node = state.configuration.node(named: name) else { throw Refusal(.noNode(name, core)) }
        return node.id
    }

    /// Gives a new node an ID that no node ever had while there are any, because death facts refer to IDs.
    func numbered(_ edit: ConfigurationEdit) -> ConfigurationEdit {
        guard case .addNode(var node) = edit, node.id == NodeID(0) else { return edit }
        node.id = unusedID
        return .addNode(node)
    }

    private var unusedID: NodeID {
        let present: Set<NodeID> = Set(state.configuration.nodes.map(\.id))
        let former: Set<NodeID> = Set(state.incarnations.keys).union(core.consensus.deathFacts.list.map(\.node))
        let newest: UInt8 = present.union(former).max()?.rawValue ?? 0
        if newest < .max { return NodeID(newest + 1) }
        let free: [NodeID] = (1...UInt8.max).map { NodeID($0) }.filter { !present.contains($0) }
        return free.first { !former.contains($0) } ?? free.first ?? NodeID(0)
    }

    /// Renumbers a node, because the new host has neither the log nor the votes of the old one.
    ///
    /// Fence devices, constraints and servers refer to the name, so they stay.
    func replaceNode(_ name: NodeName, addresses: [IPAddress]) throws(Refusal) -> Plan {
        let old: NodeID = try node(name)
        if core.mayBeRunning(old) {
            throw Refusal("\(name) is running", remedy: "stop it first: haven cluster stop \(name)")
        }
        var changed: ClusterConfiguration = try applying(.setAddresses([name: addresses]))
        for index in changed.nodes.indices where changed.nodes[index].id == old {
            (changed.nodes[index].id, changed.nodes[index].watchdogFailed) = (unusedID, nil)
        }
        changed.nodes.sort { $0.id < $1.id }
        try checkNodes(of: changed)
        return Plan([.configure(expected: state.version, changed)])
    }

    /// An operator's standby of a node that a failover test has left in standby must not end with the test's limit.
    func liftingStandbyLimits(for edit: ConfigurationEdit) -> [Change] {
        guard case .setStandby(let names, true) = edit else { return [] }
        return (state.standbyLimits ?? []).filter { limit in
            state.configuration.node(limit.node).map { $0.standby && names.contains($0.name) } == true
        }.map { .limitStandby(node: $0.node, isLimited: false) }
    }

    /// Checks the removals, renames and address changes in another list of nodes.
    func checkNodes(of changed: ClusterConfiguration) throws(Refusal) {
        for node in state.configuration.nodes {
            if let after: Node = changed.node(node.id) {
                if after.name == node.name { continue }
                let remedy: String = "remove it with haven node remove, and add it again"
                throw Refusal("\(node.name) cannot be renamed while it is in the cluster", remedy: remedy)
            }
            if core.mayBeRunning(node.id) {
                throw Refusal("\(node.name) is running", remedy: "haven node remove \(node.name) stops it first")
            }
            if state.probes?.leftRunning[node.id]?.isEmpty == false {
                let remedy: String = "start its agent, or power it off and run haven stonith confirm \(node.name)"
                throw Refusal("resources were left running on \(node.name)", remedy: remedy)
            }
            if state.mayRun(node.id) {
                let remedy: String =
                    "bring it back and stop it, fence it (haven stonith fence \(node.name)), or confirm "
                    + "that it is off (haven stonith confirm \(node.name))"
                throw Refusal("\(node.name) may still run resources", remedy: remedy)
            }
        }
        if let refusal: Refusal = AddressCheck(core).objection(toNodesOf: changed) { throw refusal }
    }

    func fence(_ name: NodeName) throws(Refusal) -> Plan {
        let target: NodeID = try node(name)
        // A leader hands over to the node that powers it off.
        if target == core.id,
            !state.configuration.nodes.contains(where: { $0.id != target && $0.role.votes && core.isOnline($0.id) })
        {
            let remedy: String = "stop its agent, or power it off manually"
            throw Refusal("\(name) is the leader, and no other node is available to fence it", remedy: remedy)
        }
        if state.lacksFencing(target) {
            throw Refusal("no fence device can fence \(name)", remedy: "add one: haven stonith create")
        }
        let incarnation: Incarnation = try newestIncarnation(of: target)
        return Plan([.fenceOrdered(node: target, incarnation: incarnation, reason: "requested by an operator")])
    }

    /// An operator is the fence device, but only for a node that is silent, and where no device does it.
    func confirmOff(_ name: NodeName) throws(Refusal) -> Plan {
        let target: NodeID = try node(name)
        if core.mayBeRunning(target) { throw .isReachable(name) }
        let incarnation: Incarnation = try newestIncarnation(of: target)
        let isHeardElsewhere: Bool = core.consensus.lostAndHeardByLeaseHolders.contains(target)
        let change: Change = .fenceConfirmed(node: target, incarnation: incarnation)
        if !isHeardElsewhere, !state.mayRun(target), state.probes?.leftRunning[target] == nil {
            let isKnownOff: Bool = state.isProvenDead(target, incarnation)
            if state.isDataAwaited(from: target) {
                // A start that the log has not seen needs an entry of its own before the write-off.
                let note: String = "the cluster no longer waits for the data of \(name)"
                return Plan(isKnownOff ? [change] : [change, change], notes: [note])
            }
            if isKnownOff { return Plan([], notes: ["\(name) is already known to be off"]) }
        }
        // An operator who knows that the node is off need not wait for its grace.
        if isHeardElsewhere || !core.notices.contains(.fenceAwaitsReturn(target)),
            let refusal: Refusal = Self.objection(toConfirming: target, name, isHeardElsewhere: isHeardElsewhere, state)
        {
            throw refusal
        }
        return Plan([change])
    }

    /// Why an operator cannot confirm that a node is off which the leader does not hear.
    static func objection(
        toConfirming node: NodeID,
        _ name: NodeName,
        isHeardElsewhere: Bool,
        _ state: ClusterState
    ) -> Refusal? {
        if isHeardElsewhere { return .isHeardElsewhere(name) }
        guard state.isLeftToDevices(node) else { return nil }
        let remedy: String = "check again in a few seconds: haven stonith history \(name)"
        return Refusal("\(name) has a fence device that has not failed and is about to be used", remedy: remedy)
    }

    private func newestIncarnation(of node: NodeID) throws(Refusal) -> Incarnation {
        let incarnation: Incarnation = core.newestIncarnation(of: node)
        guard incarnation > 0 else { throw Refusal("\(core.nodeName(node)) has never been seen running") }
        return incarnation
    }
}
