import AdminAPI
import ClusterModel
import NodeCore
import Primitives
import ReplicatedState

/// The guide's tasks that give a node another disk, or the cluster another host.
struct SiteMembership {
    private struct Snapshot {
        let image: ClusterSimulator.DiskImage
        let rows: [Int]
    }

    /// How long a command waits for its node to learn what the leader has committed.
    private static let catchUpTime: Duration = .seconds(10)

    private let site: SimulatedSite
    private var snapshots: [Int: Snapshot] = [:]

    init(_ site: SimulatedSite) { self.site = site }

    mutating func takeSnapshots() {
        for index in site.members {
            snapshots[index] = Snapshot(image: site.cluster.image(of: index), rows: site.database.rows(on: index))
        }
    }

    /// Reverts a node that is off; its switch ports may forward late.
    func revert(_ index: Int) {
        guard let snapshot: Snapshot = snapshots[index], !site.reachable.isEmpty else { return }
        site.cluster.revert(index, to: snapshot.image)
        site.owners.reverted(index, beside: site.powered)
        erase(index, leaving: snapshot.rows)
        guard Bool.random(using: &site.random) else { return }
        let time: TrueTime = site.now + (site.cluster.options.hardware.bootTime + .seconds(10)).nanoseconds
        (site.hosts[index].port.outage.heartbeats, site.hosts[index].port.outage.service) = (time, time)
    }

    /// `haven cluster token` and `haven cluster join`, for a node that is off and has an empty disk.
    mutating func rejoin(_ index: Int) throws(SimulationFailure) {
        guard let sponsor: Int = site.reachable.randomElement(using: &site.random) else { return }
        snapshots[index] = nil
        erase(index, leaving: [])
        join(index, through: sponsor)
    }

    /// `haven node add`, and `haven stonith create` where the site has fence devices.
    func addNode() throws(SimulationFailure) {
        guard let sponsor: Int = site.reachable.randomElement(using: &site.random), let new: Int = spare else { return }
        let node: Node = SiteSetup.node(named: "n\(new + 1)", id: NodeID(0), host: new + 1)
        var edits: [ConfigurationEdit] = [.addNode(node)]
        if site.setup.fencing == .devices { edits.append(.createFenceDevice(ClusterOptions.device(for: node))) }
        for edit in edits {
            if let failure: String = try site.request(.edit(edit, expected: nil), on: sponsor) {
                throw site.cluster.failure("G5: a node cannot be added: \(failure)")
            }
        }
        try admit(new, as: node.name, through: sponsor)
    }

    /// Whether every other node would still know a peer; one that does not needs a token.
    func isReplaceable(_ index: Int) -> Bool {
        site.members.allSatisfy { $0 == index || site.hosts[$0].isPowered } || site.names.count == site.setup.nodes
    }

    /// `haven node replace`, for a node that is off.
    mutating func replace(_ index: Int) throws(SimulationFailure) {
        guard let sponsor: Int = site.reachable.randomElement(using: &site.random), let new: Int = spare,
            let name: NodeName = site.names[index]
        else { return }
        let addresses: [IPAddress] = SiteSetup.node(named: name, id: NodeID(0), host: index + 1).addresses
        if try site.request(.replaceNode(name, addresses: addresses), on: sponsor) != nil {
            // The procedure has the operator confirm the nodes that are off.
            let off: [NodeName] = site.members.filter { !site.powered.contains($0) }.compactMap { site.names[$0] }
            let refusal: String? = try SimulatedOperator(site: site).declareOff(off, on: sponsor)
            try site.wait(Self.catchUpTime)
            if let failure: String = try site.request(.replaceNode(name, addresses: addresses), on: sponsor) {
                throw site.cluster.failure("G5: a node cannot be replaced: \(refusal ?? failure)")
            }
        }
        // The cluster key is rotated, so an older snapshot would need a token.
        snapshots = [:]
        site.hosts[index].isMember = false
        erase(index, leaving: [])
        try admit(new, as: name, through: sponsor)
    }

    private var spare: Int? { site.hosts.firstIndex { !$0.wasMember } }

    private func admit(_ index: Int, as name: NodeName, through sponsor: Int) throws(SimulationFailure) {
        let (id, host): (NodeID, SimulatedHost) = (site.hosts[index].id, site.hosts[sponsor])
        let isKnown: Bool = try site.wait(Self.catchUpTime) {
            host.agent?.core.state.configuration.node(id)?.name == name
        }
        guard isKnown else { throw site.cluster.failure("G5: no token is issued for \(name)") }
        site.names[index] = name
        site.unjoined.insert(index)
        join(index, through: sponsor)
    }

    private func join(_ index: Int, through sponsor: Int) {
        let host: SimulatedHost = site.hosts[index]
        (host.isHeldDown, host.port.outage.bmc, host.poweredOnAt) = (false, 0, site.now)
        let member: SimulatedHost = site.hosts[sponsor]
        if site.cluster.join(index, through: member) { site.cluster.note(index, "joins with an empty disk") }
    }

    private func erase(_ index: Int, leaving rows: [Int]) {
        site.database.restore(rows, on: index)
        site.changes.erase(index)
        site.unjoined.insert(index)
    }
}
