import AdminAPI
import ClusterModel
import Glibc
import OCF
import Primitives
import ReplicatedState

/// DRBD's `fence-peer` and `after-resync-target` handlers, as which `haven` acts when it is called by their names.
struct DRBDHandler {
    enum Name: String {
        case fence = "drbd-fence-peer"
        case unfence = "drbd-unfence-peer"

        init?(path: String) { self.init(rawValue: path.split(separator: "/").last.map(String.init) ?? "") }
    }

    /// What DRBD concludes from the exit code of `fence-peer`.
    private enum Exit: Int32 {
        case done = 0
        case failed = 1
        case peerOutdated = 4
        case peerFenced = 7
    }

    /// After a failure the writes stay frozen for good, so this leaves time for an operator to confirm a fence.
    private static let fenceLimit: Duration = .seconds(3600)
    /// DRBD's worker thread waits for this handler.
    private static let unfenceLimit: Duration = .seconds(20)

    let session: Session
    var retryInterval: Duration = .milliseconds(250)
    var readDisks: (_ resource: String, _ configuration: String) throws -> String = {
        try SystemProgram.run("drbdadm", ["-c", $1, "dstate", $0])
    }
    var readPeers: (_ resource: String) throws -> String = {
        try SystemProgram.run("drbdsetup", ["status", $0, "--json"])
    }
    /// The kernel discards a handler's output.
    var log: (String) -> Void = { line in
        line.withCString { text in withVaList([text]) { vsyslog(LOG_NOTICE, "%s", $0) } }
    }

    func run(_ name: Name, _ arguments: [String]) -> Int32 {
        let isForced: Bool = name == .unfence && arguments.contains("--force")
        let operands: [String] = arguments.filter { !isForced || $0 != "--force" }
        guard operands.count <= 1, let disk: String = operands.first ?? session.host.environment["DRBD_RESOURCE"],
            !disk.isEmpty, !disk.hasPrefix("-")
        else {
            session.printError("Usage: \(name.rawValue) \(name == .unfence ? "[--force] " : "")[DRBD_RESOURCE]")
            return Exit.failed.rawValue
        }
        do {
            return try (name == .fence ? fence(disk) : unfence(disk, isForced: isForced)).rawValue
        } catch {
            report(disk, CommandFailure(wrapping: error).message)
            return Exit.failed.rawValue
        }
    }

    private func fence(_ disk: String) throws -> Exit {
        let token: UInt32 = .random(in: 0 ... .max)
        let members: DRBDMembers = DRBDMembers(session.host.environment)
        guard members.isUpToDate else { throw Refusal("DRBD does not count this node's replica as up to date") }
        return try retrying(for: Self.fenceLimit, disk) {
            let configuration: ClusterConfiguration = try session.configuration().0
            let (resource, file): (ResourceName, String) = try find(disk, in: configuration)
            let facts: ClusterFacts = try session.query(.facts)
            let (own, stale): (NodeID, [ClusterFacts.Node]) = try nodes(of: members, in: facts, configuration)
            let disks: DRBDDisks = DRBDDisks(try readDisks(disk, file))
            if !disks.areInSync, let reason: String = disks.objection(peerIsOnline: stale.allSatisfy(\.isHeard)) {
                throw Refusal(reason)
            }
            let clients: [String] = peers(of: disk, disks)?.clients ?? []
            if stale.isEmpty || members.stale.allSatisfy(clients.contains) { return .peerOutdated }
            let bars: [PromotionBar] = stale.map { PromotionBar(resource: resource, node: $0.id, token: token) }
            for bar in bars where !disks.areInSync { try commit(.set(bar, source: own)) }
            // A resync that ended meanwhile found no bar to lift.
            let obsolete: [PromotionBar] =
                (try? DRBDDisks(readDisks(disk, file))).map { caughtUp(bars, $0, peers(of: disk, $0), facts) } ?? []
            if !obsolete.isEmpty { try commit(.lift(obsolete)) }
            if obsolete == bars { throw Refusal("the replicas are in sync again") }
            let barred: [NodeName] = zip(stale, bars).filter { !obsolete.contains($1) }.map(\.0.name)
            for name in barred {
                report(disk, "\(resource) cannot be promoted on \(name) until its replica is in sync again")
            }
            let fenced: [NodeName] = (try? session.status())?.nodes.filter { $0.state == .fenced }.map(\.name) ?? []
            return barred.allSatisfy(fenced.contains) ? .peerFenced : .peerOutdated
        }
    }

    private func unfence(_ disk: String, isForced: Bool) throws -> Exit {
        // The bars are read once and before the disks, so that a later interruption keeps its own.
        let (configuration, facts): (ClusterConfiguration, ClusterFacts) = try retrying(for: Self.unfenceLimit, disk) {
            try session.awaitPendingChanges()
            return (try session.configuration().0, try session.query(.facts))
        }
        let (resource, file): (ResourceName, String) = try find(disk, in: configuration)
        let bars: [PromotionBar] = facts.promotionBars?.filter { $0.resource == resource } ?? []
        let imported: [String] = configuration.importedBars(of: resource)
        if bars.isEmpty, imported.isEmpty { return .done }
        var (obsolete, liftsImported): ([PromotionBar], Bool) = (bars, !imported.isEmpty)
        if !isForced {
            let disks: DRBDDisks = DRBDDisks(try readDisks(disk, file))
            let peers: DRBDPeers? = peers(of: disk, disks)
            obsolete = caughtUp(bars, disks, peers, facts)
            liftsImported = liftsImported && areAllInSync(disks, peers)
        }
        guard !obsolete.isEmpty || liftsImported else {
            throw Refusal("a replica is not up to date yet; --force allows its promotion, and loses the newer writes")
        }
        if !obsolete.isEmpty { try retrying(for: Self.unfenceLimit, disk) { try commit(.lift(obsolete)) } }
        if liftsImported { try delete(imported, of: resource, disk) }
        let names: [NodeName] = facts.nodes.filter { node in obsolete.contains { $0.node == node.id } }.map(\.name)
        let nodes: String = obsolete == bars ? "every node" : names.joined(separator: ", ")
        let rest: String = liftsImported || imported.isEmpty ? "" : ", once \(imported[0]) has ended too"
        report(disk, "\(resource) can be promoted on \(nodes) again\(rest)")
        return .done
    }

    /// Deletes the constraints that `crm-fence-peer.sh` had set when the cluster was imported.
    private func delete(_ ids: [String], of resource: ResourceName, _ disk: String) throws {
        // The handler of another node may delete them too.
        try retrying(for: Self.unfenceLimit, disk) {
            for id in try session.configuration().0.importedBars(of: resource) where ids.contains(id) {
                try session.edit(.deleteConstraint(id: id))
            }
        }
        report(disk, "deleted \(ids.joined(separator: ", ")); remove it from your cluster file too")
    }

    /// Whether every member that is meant to have a disk is up to date.
    private func areAllInSync(_ disks: DRBDDisks, _ peers: DRBDPeers?) -> Bool {
        disks.areInSync || disks.isUpToDate && peers?.areUpToDateOrClients == true
    }

    /// The bars of nodes that are in sync now with a replica that has every write.
    private func caughtUp(
        _ bars: [PromotionBar],
        _ disks: DRBDDisks,
        _ peers: DRBDPeers?,
        _ facts: ClusterFacts
    ) -> [PromotionBar] {
        if disks.areInSync { return bars }
        guard disks.isUpToDate, let own: NodeID = facts.nodes.first(where: { $0.name == facts.node })?.id
        else { return [] }
        guard let peers else {
            // A barred peer may be the one without a disk.
            return bars.filter { $0.node == own && disks.areInSyncOrDiskless }
        }
        let nodes: ([String]) -> [NodeID] = { $0.compactMap { DRBDMembers.node($0, in: facts)?.id } }
        let replicas: [NodeID] = [own] + nodes(peers.upToDate)
        // Two replicas that were cut off together are in sync with each other, and both stale.
        guard !replicas.allSatisfy(bars.map(\.node).contains) else { return [] }
        let clients: [NodeID] = nodes(peers.connectedClients)
        let rest: [PromotionBar] = bars.filter { !replicas.contains($0.node) }
        // A diskless node could serve a stale replica's data, so its bar ends last.
        return rest.allSatisfy { clients.contains($0.node) } ? bars : bars.filter { !rest.contains($0) }
    }

    private func peers(of disk: String, _ disks: DRBDDisks) -> DRBDPeers? {
        disks.hasSeveralPeers ? (try? readPeers(disk)).flatMap(DRBDPeers.init) : nil
    }

    /// An error that no retry can mend.
    private struct Refusal: Error, CustomStringConvertible {
        let description: String

        init(_ description: String) { self.description = description }
    }

    /// The agent may be restarting, and the survivor of a pair has no quorum until its fence succeeds.
    private func retrying<Value>(for limit: Duration, _ disk: String, _ attempt: () throws -> Value) throws -> Value {
        var value: Value?
        var reported: String?
        let left: [String] = try Polling.remainder(after: limit, every: retryInterval) {
            do {
                value = try attempt()
                return []
            } catch let failure as CommandFailure {
                if exchange(&reported, with: failure.message) != failure.message {
                    report(disk, "waiting: \(failure.message)")
                }
                return [failure.message]
            }
        }
        guard let value else { throw Refusal("after \(limit): \(left.joined())") }
        return value
    }

    private func commit(_ update: PromotionBar.Update) throws {
        let response: AdminResponse = try session.answer(to: .updatePromotionBars(update))
        if case .failed(let failure) = response, [.refused, .denied, .malformed].contains(failure.kind) {
            throw Refusal(failure.message)
        }
        try session.conclude(response)
    }

    /// The cluster's resource for a DRBD resource, and DRBD's configuration file.
    private func find(_ disk: String, in configuration: ClusterConfiguration) throws -> (ResourceName, String) {
        let all: [(resource: Resource, agent: OCFSpecification)] = configuration.drbdResources
        guard let (resource, agent) = all.first(where: { $0.agent.parameters["drbd_resource"] == disk }) else {
            throw Refusal("no ocf:linbit:drbd resource has drbd_resource=\(disk)")
        }
        return (resource.name, agent.drbdConfiguration)
    }

    private func nodes(
        of members: DRBDMembers,
        in facts: ClusterFacts,
        _ configuration: ClusterConfiguration
    ) throws -> (NodeID, [ClusterFacts.Node]) {
        let witnesses: [NodeName] = configuration.nodes.filter { !$0.role.runsResources }.map(\.name)
        guard let own: ClusterFacts.Node = facts.nodes.first(where: { $0.name == facts.node }),
            let stale: [ClusterFacts.Node] = members.staleNodes(in: facts, witnesses: witnesses)
        else {
            let name: String = members.stale.first { DRBDMembers.node($0, in: facts) == nil } ?? ""
            throw Refusal("the peer \"\(name)\" is not a node of this cluster; give hosts the same names in both")
        }
        return (own.id, stale)
    }

    private func report(_ disk: String, _ text: String) {
        session.printError("\(disk): \(text)")
        log("\(disk): \(text)")
    }
}
