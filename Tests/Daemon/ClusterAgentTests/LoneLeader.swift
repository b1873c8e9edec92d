import ClusterModel
import Consensus
import NodeCore
import Primitives
import Recovery

@testable import ClusterAgent

/// A cluster of one node that leads, with a disk that writes at once.
struct LoneLeader {
    var core: NodeCore
    private(set) var now = Instant(nanoseconds: 1_000_000_000)
    /// What became of changes, in order.
    private(set) var answers: [(request: Random128, outcome: ChangeOutcome)] = []

    /// How the next operations other than probes end; after these, they succeed.
    var outcomes: [OperationOutcome] = []
    /// Why it had to end, if it had to.
    private(set) var stops: [String] = []
    /// Its core just after it began to lead, before its next write.
    private(set) var justElected: NodeCore?
    /// What it has written.
    private(set) var disk: DurableState

    static let configuration = ClusterConfiguration(
        name: "lone",
        nodes: [Node(id: NodeID(1), name: "ctl1", addresses: [])]
    )

    /// Nil only if a fresh node cannot start; without `elects` it has just started and leads nothing yet.
    init?(
        _ configuration: ClusterConfiguration = configuration,
        elects: Bool = true,
        level: UInt8 = ProtocolLevel.newest,
        disk: DurableState = DurableState()
    ) {
        self.disk = disk
        // Satellites that are never heard would keep the protocol level from rising.
        let initialLevel = configuration.nodes.count > 1 ? level : nil
        guard let core = NodeCore.first(of: configuration, disk: disk, level: level, from: initialLevel, now: now)
        else { return nil }
        self.core = core
        var effects: [NodeEffect] = []
        self.core.start(now: now, wallClock: 0, into: &effects)
        carryOut(effects)
        if elects { elect() }
    }

    /// Lets time pass until it leads.
    mutating func elect() {
        // An election takes a few deadlines; far more of them are a core that never leads.
        for _ in 0..<1000 where !core.isLeading && stops.isEmpty {
            now = max(now, core.nextDeadline ?? now)
            feed(.tick)
        }
    }

    /// Lets time pass until something is due; what is to run runs at once.
    mutating func wait() {
        now = max(now, core.nextDeadline ?? now)
        feed(.tick)
    }

    mutating func feed(_ input: NodeInput) {
        var effects: [NodeEffect] = []
        core.receive(input, now: now, wallClock: 0, into: &effects)
        if justElected == nil, core.isLeading { justElected = core }
        carryOut(effects)
    }

    private mutating func carryOut(_ effects: [NodeEffect]) {
        for effect in effects {
            switch effect {
            case .persist(let batch): feed(.persisted(batch.write { disk.apply($0) }))
            case .answer(let request, let outcome): answers.append((request, outcome))
            case .snapshot(let index, let state): feed(.snapshot(upTo: index, data: WireCodec.codec.encodeState(state)))
            case .mustStop(let reason): stops.append(reason)
            case .run(let operation):
                let outcome = operation.kind == .probe ? OperationOutcome.notRunning : outcomes.popLast() ?? .succeeded
                feed(.operationEnded(operation.resource.name, operation: operation.id, outcome))
            default: break
            }
        }
    }
}

extension NodeCore {
    /// Node 1 of a configuration, in its first start; nil if the configuration or the disk does not let it start.
    static func first(
        of configuration: ClusterConfiguration,
        disk: DurableState = DurableState(),
        contacts: [NodeID] = [],
        level: UInt8 = ProtocolLevel.newest,
        from initialLevel: UInt8? = nil,
        now: Instant
    ) -> NodeCore? {
        NodeCore(
            id: NodeID(1),
            incarnation: 1,
            session: Random128(high: 0, low: 1),
            initial: configuration,
            contacts: contacts,
            durable: disk,
            codec: WireCodec.codec,
            level: level,
            initialLevel: initialLevel,
            seed: 1,
            now: now
        )
    }
}
