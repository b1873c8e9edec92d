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
        return try retrying(for: Self.fenceLimit, disk) {
            let (resource, file): (ResourceName, String) = try find(disk)
            let facts: ClusterFacts = try session.query(.facts)
            let (own, peer): (ClusterFacts.Node, ClusterFacts.Node) = try nodes(in: facts)
            let bar: PromotionBar = PromotionBar(resource: resource, node: peer.id, token: token)
            let disks: DRBDDisks = DRBDDisks(try readDisks(disk, file))
            if !disks.areInSync {
                if let reason: String = disks.objection(peerIsOnline: peer.isHeard) { throw Refusal(reason) }
                try commit(.set(bar, source: own.id))
            }
            // A resync that ended meanwhile found no bar to lift.
            if (try? DRBDDisks(readDisks(disk, file)))?.areInSync == true {
                try commit(.lift([bar]))
                throw Refusal("the replicas are in sync again")
            }
            let isFenced: Bool = (try? session.status())?.nodes.first { $0.name == peer.name }?.state == .fenced
            report(disk, "\(resource) cannot be promoted on \(peer.name) until its replica is in sync again")
            return isFenced ? .peerFenced : .peerOutdated
        }
    }

    private func unfence(_ disk: String, isForced: Bool) throws -> Exit {
        // The bars are read once and before the disks, so that a later interruption keeps its own.
        let (bars, file): ([PromotionBar], String) = try retrying(for: Self.unfenceLimit, disk) {
            try session.awaitPendingChanges()
            let (resource, file): (ResourceName, String) = try find(disk)
            return (try session.query(.facts).promotionBars?.filter { $0.resource == resource } ?? [], file)
        }
        if bars.isEmpty { return .done }
        guard try isForced || DRBDDisks(readDisks(disk, file)).areInSync else {
            throw Refusal("a replica is not up to date yet; --force allows its promotion, and loses the newer writes")
        }
        try retrying(for: Self.unfenceLimit, disk) { try commit(.lift(bars)) }
        report(disk, "\(bars[0].resource) can be promoted on every node again")
        return .done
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
    private func find(_ disk: String) throws -> (ResourceName, String) {
        let all: [(resource: Resource, agent: OCFSpecification)] = try session.configuration().0.drbdResources
        guard let (resource, agent) = all.first(where: { $0.agent.parameters["drbd_resource"] == disk }) else {
            throw Refusal("no ocf:linbit:drbd resource has drbd_resource=\(disk)")
        }
        return (resource.name, agent.drbdConfiguration)
    }

    /// DRBD names hosts as `uname -n` does, with or without their domain, and may not name the peer at all.
    private func nodes(in facts: ClusterFacts) throws -> (own: ClusterFacts.Node, peer: ClusterFacts.Node) {
        func label(_ name: String) -> String { name.prefix { $0 != "." }.lowercased() }
        let given: String = session.host.environment["DRBD_PEER"] ?? ""
        let witnesses: [NodeName] = try session.configuration().0.nodes.filter { !$0.role.runsResources }.map(\.name)
        let others: [ClusterFacts.Node] = facts.nodes.filter { $0.name != facts.node && !witnesses.contains($0.name) }
        let choices: [[ClusterFacts.Node]] = [
            others.filter { $0.name == given }, others.filter { label($0.name) == label(given) }, others,
        ]
        guard let own: ClusterFacts.Node = facts.nodes.first(where: { $0.name == facts.node }),
            let peer: ClusterFacts.Node = choices.first(where: { $0.count == 1 })?.first
        else { throw Refusal("the peer \"\(given)\" is not a node of this cluster; give hosts the same names in both") }
        return (own, peer)
    }

    private func report(_ disk: String, _ text: String) {
        session.printError("\(disk): \(text)")
        log("\(disk): \(text)")
    }
}
