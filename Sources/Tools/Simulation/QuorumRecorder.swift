import Consensus
public import Primitives

/// A ``LogRecorder`` that powers machines off: for quorum when its core asks, and, while it leads, whoever is lost.
public struct QuorumRecorder: SimulatedApplication {
    /// Says nothing.
    public typealias Payload = Never
    /// Runs nothing.
    public typealias Machine = Void

    private var log: LogRecorder
    private let isSharer: Bool
    /// Who was to be powered off, and in which start at the latest.
    private var asked: [NodeID: Incarnation] = [:]
    private var targets: [Voter] = []
    private var turnAt: Instant = .zero
    /// Without a gap, nearly every split would end both halves before anything else can happen.
    private static let raceGap: Duration = .seconds(2)

    /// Nothing to switch on.
    public static func powerOn(_ node: NodeID) {}

    /// Begins with nobody asked.
    public init(_ start: ApplicationStart) {
        log = LogRecorder(start)
        isSharer = start.id.rawValue.isMultiple(of: 2)
    }

    /// Applies; turns wishes of the core into power-offs, and these into facts.
    public mutating func handle(
        _ input: ApplicationInput<Never>,
        context: ApplicationContext,
        machine: inout Void,
        effects: inout ApplicationEffects<Never>
    ) {
        log.handle(input, context: context, machine: &machine, effects: &effects)
        switch input {
        case .consensus(.fenceForQuorum(let voters)):
            (targets, turnAt) = (voters, context.now + Self.raceGap * context.core.halfRank.rawValue)
        case .consensus(.peer(let peer, .lost)) where context.core.decides(at: context.now) && isSharer:
            if let incarnation = context.core.peer(peer)?.incarnation, incarnation > 0 {
                powerOff(peer, incarnation, &effects)
            }
        case .powerOffEnded(let node, true):
            if let incarnation = asked.removeValue(forKey: node) {
                effects.consensus.append(.provenDead(node, incarnation))
            }
        default: break
        }
        guard context.now >= turnAt else { return }
        for voter in exchange(&targets, with: []) { powerOff(voter.node, voter.incarnation, &effects) }
    }

    private mutating func powerOff(
        _ node: NodeID,
        _ incarnation: Incarnation,
        _ effects: inout ApplicationEffects<Never>
    ) {
        guard asked.updateValue(incarnation, forKey: node) == nil else { return }
        effects.powerOffs.append(node)
    }

    /// This half's turn to fence.
    public func nextDeadline(_ machine: Void) -> Instant? { targets.isEmpty ? nil : turnAt }

    /// The log's.
    public func snapshot() -> [UInt8] { log.snapshot() }

    /// Nothing runs, so nothing can be wrong.
    public static func violation(in cluster: ClusterInspection<QuorumRecorder>) -> String? { nil }
}
