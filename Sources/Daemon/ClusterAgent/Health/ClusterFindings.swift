import ClusterModel
import Consensus
import LoadBalancerModel
import NodeCore
import Placement
import Primitives
import Recovery
import ReplicatedState
import RequestCore

/// The findings that follow from the nodes' reports and the replicated state, which only the leader has together.
struct ClusterFindings {
    let core: NodeCore

    private var configuration: ClusterConfiguration { core.state.configuration }

    var all: [Finding] {
        let heard: [Node] = configuration.nodes.filter { core.isHeard($0.id) }
        let reported: [Finding] = heard.flatMap(circumstances)
        guard core.isLeading else { return reported }
        let fencing: [Finding] = unfenceable + sharedPlugs + SlowFences.findings(in: core.state)
        // Not the plan's input, because safe mode makes no plan.
        let heeded: [NodeID: NodeReadiness] =
            core.reports.filter { core.isHeard($0.key) }.compactMapValues(\.health?.readiness).forPlacement ?? [:]
        return unassignedAddresses + heard.flatMap { takeoverFaults(of: $0, heeded: heeded) } + reported + fencing
            + core.state.promotionBarFindings
            + heard.filter { $0.id != core.id }.flatMap { core.reports[$0.id]?.health?.findings ?? [] }
    }

    /// The warnings about disks that are slow, which is no fault yet.
    var slowDisks: [String] {
        configuration.nodes.compactMap { node in
            guard core.isHeard(node.id), let delay: DiskDelay = core.reports[node.id]?.diskDelay, !delay.isStalled
            else { return nil }
            return
                "the disk of \(node.name) is slow: a sync took \(delay.milliseconds) ms, which delays changes and failovers"
        }
    }

    private func circumstances(of node: Node) -> [Finding] {
        guard let report: NodeReport = core.reports[node.id] else { return [] }
        var result: [Finding] = []
        if let delay: DiskDelay = report.diskDelay, delay.isStalled {
            let text: String = "the disk of \(node.name) has not completed a write for \(delay.milliseconds / 1000) s"
            result.append(Finding(.storageFailing, node: node.name, "\(text): changes and failovers may have to wait"))
        }
        if let fault: String = report.storageFault {
            result.append(Finding(.storageFailing, node: node.name, "\(node.name) is not participating: \(fault)"))
        }
        for (resource, reason) in (report.obstacles ?? [:]).sorted(by: { $0.key < $1.key })
        where node.role.runsResources && configuration.resource(named: resource)?.enabled == true {
            result.append(
                Finding(
                    .cannotRun,
                    subject: resource,
                    node: node.name,
                    "\(node.name) cannot run \(resource): \(reason)"
                )
            )
        }
        return result
    }

    /// Why a failover to a node would not work.
    private func takeoverFaults(of node: Node, heeded: [NodeID: NodeReadiness]) -> [Finding] {
        if let peer: PeerView = core.consensus.peer(node.id), peer.state == .alive(holdsLease: false),
            core.reports[node.id]?.storageFault == nil
        {
            let cause: String =
                peer.hears.contains(core.id)
                ? "it is still joining, or does not follow the leader"
                : "it receives no heartbeats from \(core.nodeName(core.id))"
            let text: String = "node \(node.name) has no lease and cannot take over"
            return [Finding(.nodeWithoutLease, subject: node.name, node: node.name, text, cause: cause)]
        }
        guard node.role.runsResources, !node.standby, let own: HealthReport = core.reports[node.id]?.health,
            !own.findings.contains(where: { $0.code == .proxyDown })
        else { return [] }
        let lacks: [(names: Set<String>, reason: String?)] = own.readiness.listeners.keys.sorted().compactMap {
            address in
            // A missing network has its own finding.
            guard let holder: NodeID = core.state.assignments[address]?.node,
                !core.fitness(of: node.id, for: address).isCutOff
            else { return nil }
            let fitness: Fitness = Fitness(for: address, heeded[node.id], configuration)
            let names: Set<String> = fitness.unserved(after: core.fitness(of: holder, for: address))
            return names.isEmpty ? nil : (names, fitness.listeners.reason)
        }
        if lacks.isEmpty { return [] }
        let text: String =
            "\(node.name) could not serve \(Set(lacks.flatMap(\.names)).sorted().listed()) after a failover"
        return [Finding(.nodeNotReady, subject: node.name, node: node.name, text, cause: lacks[0].reason)]
    }

    /// Only a configuration from an earlier release can have these.
    private var sharedPlugs: [Finding] {
        PlugConflict.all(in: configuration.fenceDevices).map {
            Finding(.fenceDeviceFailing, subject: $0.second.device, $0.description, remedy: PlugConflict.remedy)
        }
    }

    private var unfenceable: [Finding] {
        guard configuration.nodes.count(where: \.role.runsResources) > 1 else { return [] }
        let lacksClaims: Bool = configuration.pair != nil && configuration.properties.lastNodeServes != true
        return configuration.nodes.compactMap { node in
            let stuck: [ResourceName] = core.addressRules.unfencedUnits(on: node.id, in: core.state)
            if stuck.isEmpty { return nil }
            let text: String = "\(stuck.sorted().listed()) could not fail over from \(node.name)"
            let remedy: String? =
                lacksClaims
                ? "haven stonith create, or for virtual IPs: haven property set last-node-serves=true" : nil
            return Finding(
                .noFenceDevice,
                subject: node.name,
                node: node.name,
                text,
                cause: "no device can fence it",
                remedy: remedy
            )
        }
    }

    private var unassignedAddresses: [Finding] {
        var absent: Set<IPAddress> = core.state.unlistedBindAddresses
        for node in configuration.nodes where !absent.isEmpty && core.isHeard(node.id) {
            guard let health: HealthReport = core.reports[node.id]?.health else { return [] }
            absent.subtract(health.boundAddresses)
        }
        return configuration.listeners.compactMap { listener in
            let missing: [Endpoint] = listener.binds.filter { absent.contains($0.address) }
            guard let first: Endpoint = missing.first else { return nil }
            let level: Finding.Level = missing.count == listener.places.count ? .critical : .warning
            return Finding(
                .addressUnassigned,
                level,
                subject: listener.name,
                "listener \(listener.name) binds \(first.address), which no node has"
            )
        }
    }
}

extension ClusterState {
    /// The addresses of listeners that are neither virtual IPs nor recorded as a node's own.
    var unlistedBindAddresses: Set<IPAddress> {
        let bound: Set<IPAddress> = Set(configuration.listeners.flatMap(\.binds).map(\.address))
        let own: [IPAddress] = configuration.nodes.flatMap { $0.addresses + (addresses?[$0.id] ?? []) }
        // Wildcard and loopback addresses need no interface.
        return bound.subtracting(configuration.virtualAddresses).subtracting(own).filter {
            $0.bytes.first != 0 && $0.bytes.first != 127
        }
    }
}
