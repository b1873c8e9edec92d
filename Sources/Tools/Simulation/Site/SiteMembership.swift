import AdminAPI
import ClusterModel
import NodeCore
import Primitives
import ReplicatedState

/// The guide's tasks that take a node out of service, give it another disk, or give the cluster another host.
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

    /// `haven node standby`; the guide takes one node out of service at a time.
    func standby(_ index: Int) throws(SimulationFailure) {
        guard site.standby == nil, let name: NodeName = site.names[index] else { return }
        site.standby = index
        if let failure: String = try site.request(
            .edit(.setStandby(nodes: [name], standby: true), expected: nil),
            on: index
        ) {
            throw site.cluster.failure("G5: a node cannot be put in standby: \(failure)")
        }
    }

    /// `haven node unstandby`, on a whole network; it fails without a quorum.
    func endStandby() throws(SimulationFailure) {
        guard let name: NodeName = site.standby.flatMap({ site.names[$0] }), site.isWhole,
            let index: Int = site.reachable.randomElement(using: &site.random),
            try site.request(.edit(.setStandby(nodes: [name], standby: false), expected: nil), on: index) == nil
        else { return }
        site.standby = nil
    }

    /// Whether every other node would still know a peer; one that does not needs a token.
    func isReplaceable(_ index: Int) -> Bool {
        site.members.allSatisfy { $0 == index || site.hosts[$0].isPowered } || site.names.count == site.setup.nodes
    }

    /// `haven node replace`, for a node that is off.
    mutating func replace(_ index: Int) throws(SimulationFailure) {
        // A node without a log refers the operator to one that has it.
        guard let sponsor: Int = site.reachableWithLog.randomElement(using: &site.random), let new: Int = spare,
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
        if site.standby.map({ site.names[$0] == name }) == true { site.standby = index }
        site.names[index] = name
        site.outdated.formUnion(site.members.filter { !site.powered.contains($0) })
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
