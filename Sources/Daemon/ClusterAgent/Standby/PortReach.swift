import Primitives
import ReplicatedState

/// Decides which listener's port on another node is probed next, and judges the results.
struct PortReach {
    /// A port of a virtual IP.
    struct Target: Hashable {
        let listener: String
        let endpoint: Endpoint
        let address: ResourceName
        /// The number of the address's last refresh, which makes the node forget that it has reached the port.
        let refresh: UInt64
    }

    /// The node that serves a port, under one assignment.
    struct Holder: Hashable {
        let name: NodeName
        let epoch: Epoch
        /// Whether it has confirmed that the address is started.
        var isServing: Bool = false
    }

    private struct Record {
        /// Nil while this node does not probe it.
        var holder: Holder?
        var wasReached: Bool = false
        var reachedEpoch: Epoch?
        var misses: Int = 0
        var turn: UInt64 = 0

        /// A new holder may still be starting the resources before the address.
        var hasFailed: Bool {
            let mayBeStarting: Bool = wasReached && reachedEpoch != holder?.epoch && holder?.isServing != true
            return misses >= (mayBeStarting ? mostMissesAfterMove : mostMisses)
        }
    }

    static let mostMisses: Int = 3
    static let mostMissesAfterMove: Int = 8
    /// The turns between two probes of a port, which keep them below rate limits such as `ufw limit`.
    private static let leastTurns: UInt64 = 5
    /// A firewall often drops every port, which must not displace the node's other findings.
    private static let mostFindings: Int = 4

    private var records: [Target: Record] = [:]
    private var turn: UInt64 = 0

    /// The ports that this node could reach, and no longer can.
    var findings: [Finding] {
        failed.filter(\.value.wasReached).prefix(Self.mostFindings).map { target, record in
            let holder: NodeName = record.holder?.name ?? ""
            return Finding(
                .portUnreachable,
                subject: target.listener,
                "\(target.endpoint) of listener \(target.listener) on \(holder) can no longer be reached",
                remedy: "check the firewall of \(holder); if that is intended: haven resource refresh \(target.address)"
            )
        }
    }

    /// The ports that it has never reached, by listener.
    var unreached: [String: Endpoint] {
        let never: [Target] = failed.filter { !$1.wasReached }.map(\.key)
        return Dictionary(never.prefix(TakeoverChecks.mostEntries).map { ($0.listener, $0.endpoint) }) { first, _ in
            first
        }
    }

    /// The ports that this node has reached since its agent started.
    var reached: [Target] { records.filter { $1.reachedEpoch != nil }.map(\.key) }

    /// Whether a port has not been probed on its present holder.
    var hasUnprobed: Bool { records.values.contains { $0.holder != nil && $0.turn == 0 } }

    private var failed: [(key: Target, value: Record)] {
        records.filter(\.value.hasFailed).sorted { "\($0.key.endpoint)" < "\($1.key.endpoint)" }
    }

    /// Takes all ports, with their holder if this node is to probe them now, and returns the one to probe.
    mutating func next(of targets: [(Target, Holder?)], wasReached: (Target) -> Bool = { _ in false }) -> Target? {
        let former: [Target: Record] = exchange(&records, with: [:])
        for (target, holder) in targets {
            var record: Record = former[target] ?? Record()
            if exchange(&record.holder, with: holder) != holder { (record.misses, record.turn) = (0, 0) }
            record.wasReached = record.wasReached || wasReached(target)
            records[target] = record
        }
        turn += 1
        // A port that has begun to miss is settled first. Lost ones get every other turn, so that a repair shows soon.
        func rank(_ record: Record) -> Int {
            guard record.misses > 0 else { return 2 }
            return !record.hasFailed && record.misses < Self.mostMisses
                ? 0 : record.wasReached && turn.isMultiple(of: 2) ? 1 : 2
        }
        let probed: [(target: Target, record: Record)] = targets.compactMap { target, holder in
            holder == nil ? nil : records[target].map { (target, $0) }
        }
        .filter { rank($0.record) == 0 || $0.record.turn == 0 || turn >= $0.record.turn + Self.leastTurns }
        guard
            let chosen: Target = probed.min(by: {
                (rank($0.record), $0.record.turn) < (rank($1.record), $1.record.turn)
            })?.target
        else { return nil }
        records[chosen]?.turn = turn
        return chosen
    }

    /// Takes the result of a probe.
    mutating func take(isAnswered: Bool, by target: Target) {
        guard var record: Record = records[target], let holder: Holder = record.holder else { return }
        record.misses = isAnswered ? 0 : record.misses + 1
        if isAnswered { (record.wasReached, record.reachedEpoch) = (true, holder.epoch) }
        records[target] = record
    }
}
