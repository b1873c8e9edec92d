import Balancing
import Primitives
import ProxyControl

/// A server of a listener.
struct ServerKey: Hashable, Sendable {
    var listener: String
    var server: String
}

/// The servers that the cluster's state wants out of rotation.
struct DrainDemands: Equatable, Sendable {
    /// How one server is to be withdrawn.
    struct Demand: Equatable, Sendable {
        /// The oldest of the leader's drains that waits for it; nil where none does.
        var drain: UInt64?
        /// See `Listener.cutsOnWithdrawal`.
        var cuts: Bool = false
        /// Whether it serves while no other server of its listener can, because its own resource is not being stopped.
        var needsReplacement: Bool = false
    }

    var servers: [ServerKey: Demand] = [:]
    /// The newest of the leader's drains, also of those that concern no server; 0 for none.
    var newest: UInt64 = 0
    /// `drain-timeout`.
    var timeout: Duration = .zero
}

/// Decides when servers leave rotation before a planned stop, and when their work is finished.
struct ServerDrains {
    /// The limit of each of the two steps in which a single writer is switched.
    static let writerStep: Duration = .milliseconds(DrainLimits.writerPause)
    /// How long busy TCP sessions delay the stop of a withdrawn server.
    static let sessionWait: Duration = .milliseconds(DrainLimits.answerWait)

    private enum Stage: Equatable {
        /// Still in rotation, and not reported yet or waiting for a sibling that is starting.
        case wanted(since: Instant)
        /// Still in rotation for want of another server.
        case irreplaceable
        /// A writer that serves as usual until the exchanges that are under way have ended.
        case switching(since: Instant)
        /// A writer that gets no new connections and loses each session when that pauses.
        ///
        /// Without this step a transaction could begin between the last report and the withdrawal.
        case pausing(since: Instant)
        case withdrawn(since: Instant)
        case finished
    }

    private var demands: DrainDemands = DrainDemands()
    private var stages: [ServerKey: Stage] = [:]

    /// The servers that are out of rotation.
    var withdrawn: Set<ServerKey> {
        Set(
            stages.compactMap { key, stage in
                switch stage {
                case .withdrawn, .finished: key
                case .wanted, .irreplaceable, .switching, .pausing: nil
                }
            }
        )
    }

    /// The listeners whose reports are needed.
    var listeners: Set<String> {
        Set(
            stages.filter { $0.value != .finished || demands.servers[$0.key]?.needsReplacement == true }.map(
                \.key.listener
            )
        )
    }

    /// See `DrainQuery.pausing`.
    var pausing: [String: Set<String>] {
        var pausing: [String: Set<String>] = [:]
        for case (let key, .pausing) in stages { pausing[key.listener, default: []].insert(key.server) }
        return pausing
    }

    /// Whether a stop waits for the next report.
    var isUrgent: Bool { stages.values.contains { $0 != .finished && $0 != .irreplaceable } }

    /// All of the leader's drains up to this one are finished.
    var finishedThrough: UInt64 {
        let open: [UInt64] = demands.servers.filter { stages[$0.key] != .finished && stages[$0.key] != .irreplaceable }
            .compactMap(\.value.drain)
        return open.min().map { max(1, $0) - 1 } ?? demands.newest
    }

    /// Takes the current demands; a server that is no longer among them returns to rotation.
    mutating func follow(_ next: DrainDemands, now: Instant) {
        if next == demands { return }
        stages = stages.filter { next.servers[$0.key] != nil }
        for (key, demand) in next.servers
        where stages[key] == nil || (stages[key] == .irreplaceable && !demand.needsReplacement) {
            stages[key] = .wanted(since: now)
        }
        demands = next
    }

    /// Advances by a report on `listeners` from a proxy that has applied `withdrawn`.
    mutating func take(_ report: DrainReport, now: Instant) {
        for (key, demand) in demands.servers {
            guard let stage = stages[key] else { continue }
            stages[key] = advance(stage, of: key, demand, report.servers[key.listener] ?? [:], now: now)
        }
    }

    private func advance(
        _ stage: Stage,
        of key: ServerKey,
        _ demand: DrainDemands.Demand,
        _ servers: [String: DrainReport.Server],
        now: Instant
    ) -> Stage {
        let load: InFlight = servers[key.server]?.load ?? InFlight()
        let step: Duration = min(Self.writerStep, demands.timeout / 4)
        let staying: [DrainReport.Server] = servers.filter { name, _ in
            demands.servers[ServerKey(listener: key.listener, server: name)] == nil
        }.map(\.value)
        let hasReplacement: Bool = staying.contains { $0.status == .up && $0.hasZeroWeight != true }
        if demand.needsReplacement, !hasReplacement {
            // One of the stopping resources may be its service after all, so earlier requests get their time.
            guard case .wanted(let since) = stage, demand.drain != nil else { return .irreplaceable }
            let hasOlder: Bool = load.oldest ?? -1 >= (now - since).milliseconds
            if hasOlder, load.requests > 0 || now - since < Self.sessionWait { return stage }
        }
        switch stage {
        case .finished: return stage
        case .withdrawn(let since):
            let quiet: Int64 = DrainLimits.requiredQuiet(after: (now - since).milliseconds)
            let isCalm: Bool = load.sessions == 0 && load.quiet ?? .max >= quiet
            return load.requests == 0 && (isCalm || now - since >= Self.sessionWait) ? .finished : stage
        case .switching(let since):
            let hasOlder: Bool = load.oldest ?? -1 >= (now - since).milliseconds
            return hasOlder && now - since < step ? stage : .pausing(since: now)
        case .pausing(let since): return load == InFlight() || now - since >= step ? .withdrawn(since: now) : stage
        case .wanted, .irreplaceable:
            if !hasReplacement {
                let status: ServerStatus? = servers[key.server]?.status
                let serves: Bool = status == .up || (demand.cuts && status == .drain)
                if case .wanted(let since) = stage, serves, demand.drain != nil, now - since < demands.timeout / 2,
                    staying.contains(where: \.isStarting)
                {
                    return stage
                }
                if demand.needsReplacement { return .irreplaceable }
            }
            guard demand.cuts else { return .withdrawn(since: now) }
            return advance(.switching(since: now), of: key, demand, servers, now: now)
        }
    }
}
