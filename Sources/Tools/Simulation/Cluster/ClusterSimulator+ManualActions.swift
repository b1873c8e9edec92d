import ClusterModel
import NodeCore
public import Primitives
import Recovery
import ReplicatedState

/// What operators and packages do behind the cluster's back, and probes that are slow or fail.
extension ClusterSimulator {
    /// Starts a unit on a node, or promotes the instance there, without the agent's knowledge.
    public mutating func startManually(_ unit: ResourceName, on node: NodeID) {
        guard let index: Int = index(of: node), hosts[index].active[unit] == nil else { return }
        let host: SimulatedHost = hosts[index]
        note(index, "\(unit) is started manually")
        host.active[unit] = SimulatedHost.Activity(
            incarnation: host.disk.incarnation,
            startedBy: 0,
            history: host.history,
            manualSince: state.probes?.last ?? 0,
            address: state.configuration.resource(named: unit)?.virtualAddress
        )
        host.deaths.remove(unit)
        reportAddressEvent(unit, on: index)
    }

    /// Stops a unit on a node, or demotes the instance there, without the agent's knowledge.
    public mutating func stopManually(_ unit: ResourceName, on node: NodeID) {
        guard let index: Int = index(of: node), let resource: Resource = state.configuration.resource(named: unit)
        else { return }
        note(index, "\(unit) is stopped manually")
        for name in hosts[index].activeNames(of: resource) {
            hosts[index].active[name] = nil
            hosts[index].deaths.insert(name)
        }
        reportAddressEvent(unit, on: index)
    }

    /// The kernel's event for an unmanaged address; what the runner does about a managed one is not simulated.
    private mutating func reportAddressEvent(_ unit: ResourceName, on index: Int) {
        guard state.configuration.resource(named: unit)?.isAddress == true,
            !state.configuration.isManaged(unit, on: hosts[index].id)
        else { return }
        queue.insert(.tell(index, hosts[index].disk.incarnation, .check(unit)), at: now)
    }

    /// Makes the probes of a resource on a node slow, and optionally fail.
    public mutating func delayProbes(
        of resource: ResourceName,
        on node: NodeID,
        by delay: Duration,
        fails: Bool = false
    ) {
        if let index: Int = index(of: node) { hosts[index].runner.probes[resource] = (delay, fails) }
    }

    /// Reports to an agent which resources another cluster manager has on its node.
    public mutating func setManagers(_ managers: [ResourceName: String], on node: NodeID) {
        if let index: Int = index(of: node) { feed(index, .managers(managers)) }
    }

    /// S12: nothing is started or promoted beside an instance that a due probe on an online node would show.
    mutating func checkProbes(beforeStartOf unit: Resource, on host: SimulatedHost) {
        guard let known: ClusterState = host.agent?.core.state, !observer.isAddress(unit.name) else { return }
        let request: UInt64 = known.probes?.request(for: unit.name) ?? 0
        let others: [SimulatedHost] = hosts.filter { other in
            other !== host && other.isRunning && other.holdsLease(at: now)
                && other.active.contains { name, activity in
                    let isSame: Bool = name == unit.name || unit.copy?.isPromotion == true && unit.isRole(name)
                    return isSame && activity.manualSince.map { $0 < request } == true
                }
        }
        guard others.count >= (unit.copy?.isPromotion == true ? unit.copy?.promoted ?? 1 : 1) else { return }
        observer.fail("S12: \(unit.name) starts on \(host.id) while a due probe would show it on \(others[0].id)")
    }
}

extension Resource {
    /// Whether a name is that of a promoted role of this resource.
    func isRole(_ name: ResourceName) -> Bool { UnitName.isPromotion(name) && UnitName.isCopy(name, of: instance) }
}
