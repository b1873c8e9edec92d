import AdminAPI
import ClusterModel
import Consensus
import LinuxIO
import LoadBalancerModel
import NodeCore
import Primitives
import Recovery
import ReplicatedState

/// Machines that come and go.
extension RequestDesk {
    /// The configuration that an edit makes, or why it is refused; new virtual IPs are still to be checked.
    static func configuration(after edit: ConfigurationEdit, _ core: NodeCore) -> Result<ClusterConfiguration, Refusal>
    {
        do throws(EditError) {
            var changed: ClusterConfiguration = try core.state.configuration.applying(numbered(edit, core))
            if let refusal: Refusal = giveKeys(to: &changed) ?? objection(to: changed, core) {
                return .failure(refusal)
            }
            return .success(changed)
        } catch {
            return .failure(Refusal("\(error)"))
        }
    }

    /// The edit with a number for a new node: one that no node ever had, as long as there are any, because what is known of
    /// the dead is known by their numbers.
    static func numbered(_ edit: ConfigurationEdit, _ core: NodeCore) -> ConfigurationEdit {
        guard case .addNode(var node) = edit, node.id == NodeID(0) else { return edit }
        node.id = unusedID(core)
        return .addNode(node)
    }

    private static func unusedID(_ core: NodeCore) -> NodeID {
        let present = Set(core.state.configuration.nodes.map(\.id))
        let former = Set(core.state.incarnations.keys).union(core.consensus.deathFacts.list.map(\.node))
        let newest = present.union(former).max()?.rawValue ?? 0
        if newest < .max { return NodeID(newest + 1) }
        let free = (1...UInt8.max).map { NodeID($0) }.filter { !present.contains($0) }
        return free.first { !former.contains($0) } ?? free.first ?? NodeID(0)
    }

    /// Renumbers a node, because the new host has neither the log nor the votes of the old one.
    ///
    /// Fence devices, constraints and servers refer to the name, so they stay.
    func replaceNode(_ name: NodeName, addresses: [IPAddress], core: NodeCore) -> Result<Beginning, Refusal> {
        node(name, core.state).flatMap { old in
            if old == id || Self.isAlive(old, core) {
                return .failure(Refusal("\(name) is running", remedy: "stop it first: haven cluster stop \(name)"))
            }
            var changed: ClusterConfiguration
            do throws(EditError) {
                changed = try core.state.configuration.applying(.setAddresses([name: addresses]))
            } catch {
                return .failure(Refusal("\(error)"))
            }
            for index in changed.nodes.indices where changed.nodes[index].id == old {
                (changed.nodes[index].id, changed.nodes[index].watchdogFailed) = (Self.unusedID(core), nil)
            }
            changed.nodes.sort { $0.id < $1.id }
            if let refusal: Refusal = Self.objection(to: changed, core) { return .failure(refusal) }
            return .success(.changes([.configure(expected: core.state.version, changed)]))
        }
    }

    /// An operator's standby of a node that a failover test has left in standby must not end with the test's limit.
    static func liftingStandbyLimits(for edit: ConfigurationEdit, _ state: ClusterState) -> [Change] {
        guard case .setStandby(let names, true) = edit else { return [] }
        return (state.standbyLimits ?? []).filter { limit in
            state.configuration.node(limit.node).map { $0.standby && names.contains($0.name) } == true
        }.map { .limitStandby(node: $0.node, isLimited: false) }
    }

    /// Gives a key to every cookie that is computed and has none yet; what it fails on.
    static func giveKeys(to configuration: inout ClusterConfiguration) -> Refusal? {
        for index in configuration.listenersWithoutKey {
            guard let key = try? SystemRandom.random128() else {
                return Refusal("cannot get random numbers from the kernel")
            }
            configuration.listeners[index].cookie?.dynamicKey = Secret("\(key)")
        }
        return nil
    }

    /// What speaks against sending a change on: a leader of an older version would not read all of it, and carry out the
    /// rest.
    static func objection(toForwarding request: AdminRequest, _ core: NodeCore) -> AdminFailure? {
        if request.declaration.protocolLevel > core.state.protocolLevel {
            let reason = "the leader may run a version that does not support this command"
            return AdminFailure(.refused, reason, remedy: "upgrade every node first, or run the command on the leader")
        }
        let edit: ConfigurationEdit
        switch request {
        case .edit(let requested, _): edit = requested
        case .forecast(let supposition) where core.state.protocolLevel < ProtocolLevel.newest:
            guard let configuration: ClusterConfiguration = supposition.configuration else { return nil }
            edit = .replaceAll(configuration)
        default: return nil
        }
        guard let changed = try? core.state.configuration.applying(edit),
            let reason = core.objection(to: .configure(expected: core.state.version, changed))
        else { return nil }
        return AdminFailure(.refused, reason)
    }

    /// The deletion of a managed resource stops it, which must not happen to one that another manager has too.
    static func objection(toDeletionsIn changed: ClusterConfiguration, _ core: NodeCore) -> Refusal? {
        for case .blocked(let unit, .managedElsewhere(_, let manager)) in core.notices {
            let name: ResourceName = UnitName.configured(unit)
            guard core.state.assignments[unit] != nil, changed.resource(named: name) == nil,
                core.state.configuration.resource(named: name)?.managed == true
            else { continue }
            return Refusal(
                "\(name) would stop, but \(manager) manages it too",
                remedy: "run haven resource unmanage \(name) first"
            )
        }
        return nil
    }

    /// What speaks against another list of nodes.
    static func objection(to changed: ClusterConfiguration, _ core: NodeCore) -> Refusal? {
        for node in core.state.configuration.nodes {
            guard let after = changed.node(node.id) else {
                if node.id == core.id || isAlive(node.id, core) {
                    return Refusal("\(node.name) is running", remedy: "haven node remove \(node.name) stops it first")
                }
                if core.state.probes?.leftRunning[node.id]?.isEmpty == false {
                    let remedy: String = "start its agent, or power it off and run haven stonith confirm \(node.name)"
                    return Refusal("resources were left running on \(node.name)", remedy: remedy)
                }
                if core.state.mayRun(node.id) {
                    let remedy =
                        "bring it back and stop it, fence it (haven stonith fence \(node.name)), or confirm "
                        + "that it is off (haven stonith confirm \(node.name))"
                    return Refusal("\(node.name) may still run resources", remedy: remedy)
                }
                continue
            }
            if after.name != node.name {
                return Refusal(
                    "\(node.name) cannot be renamed while it is in the cluster",
                    remedy: "remove it with haven node remove, and add it again"
                )
            }
        }
        return AddressCheck(core).objection(toNodesOf: changed)
    }

    static func isAlive(_ node: NodeID, _ core: NodeCore) -> Bool {
        switch core.consensus.peer(node)?.state {
        case .alive: true
        // Never heard since this agent started.
        case .suspect: core.consensus.peer(node)?.lastHeard != nil
        case .lost, .left, nil: false
        }
    }

    /// What speaks against an operator's word that a node is off which this one does not hear.
    static func objection(
        toConfirming node: NodeID,
        _ name: NodeName,
        isHeardElsewhere: Bool,
        _ state: ClusterState
    ) -> Refusal? {
        if isHeardElsewhere {
            let remedy = "its link to this node is down: haven link status"
            return Refusal("another node can reach \(name), so it is not off", remedy: remedy)
        }
        guard state.isLeftToDevices(node) else { return nil }
        let remedy = "check again in a few seconds: haven stonith history \(name)"
        return Refusal("\(name) has a fence device that has not failed and is about to be used", remedy: remedy)
    }

    /// An operator is the fence device, but only for a node that is silent, and where no device does it.
    func confirmOff(_ name: NodeName, core: NodeCore) -> Result<Beginning, Refusal> {
        let target: NodeID
        switch node(name, core.state) {
        case .success(let id): target = id
        case .failure(let refusal): return .failure(refusal)
        }
        guard target != id, !Self.isAlive(target, core) else {
            let remedy = "stop it cleanly: haven cluster stop on \(name)"
            return .failure(Refusal("\(name) is reachable, so it is not off", remedy: remedy))
        }
        let incarnation = core.newestIncarnation(of: target)
        guard incarnation > 0 else { return .failure(Refusal("\(name) has never been seen running")) }
        let isHeardElsewhere = core.consensus.lostAndHeardByLeaseHolders.contains(target)
        // An operator who knows that the node is off need not wait for its grace.
        if isHeardElsewhere || !core.notices.contains(.fenceAwaitsReturn(target)),
            let refusal = Self.objection(toConfirming: target, name, isHeardElsewhere: isHeardElsewhere, core.state)
        {
            return .failure(refusal)
        }
        return .success(.changes([.fenceConfirmed(node: target, incarnation: incarnation)]))
    }
}
