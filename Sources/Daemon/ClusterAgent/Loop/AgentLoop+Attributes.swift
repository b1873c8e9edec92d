import AdminAPI
import ClusterModel
import ClusterSetup
import Consensus
import LinuxIO
import Logging
import NodeCore
import Primitives
import ReplicatedState

/// What a resource agent has said, and how it is answered.
struct UnwrittenWords {
    var changes: [AttributeChange]
    /// It is answered then at the latest.
    var until: Instant
    var reply: @Sendable (AdminResponse) -> Void
}

extension AttributeChange {
    /// Whether it holds for longer than a machine runs.
    fileprivate var lasts: Bool {
        if case .node(_, .reboot) = owner { return false }
        return true
    }
}

/// What resource agents of this node say and ask.
extension AgentLoop {
    /// The lowest level of a cluster whose log can hold what they say.
    private static let attributeLevel: UInt8 = 2
    /// How long an agent waits for its words to get into the log.
    private static let writingTime = Duration.seconds(2)
    /// How many agents may wait for that.
    private static let mostUnwritten = 64

    /// Whether the leader can be asked to write something down.
    private var canRecordAttributes: Bool {
        core.state.protocolLevel >= Self.attributeLevel && core.consensus.leader != nil
    }

    /// When something is to be written down next; nil while that cannot be.
    var attributesDeadline: Instant? {
        .earliest(canRecordAttributes ? attributes.nextDeadline : nil, unwritten.lazy.map { $0.until }.min(), nil, nil)
    }

    /// Takes over what an agent says.
    ///
    /// What lasts is in the log when the agent goes on, if there is a leader, as it would be in Pacemaker's CIB: Redis notes
    /// who leads when it is promoted, and the others ask for that as soon as they are told of the promotion.
    func note(_ changes: [AttributeChange], delay: Milliseconds, _ reply: @escaping @Sendable (AdminResponse) -> Void) {
        let now = Clock.monotonic()
        let patience = min(delay, AttributeDesk.longestDelay).duration
        if let objection = attributes.take(changes, delay: patience, core.state.recorded, now: now) {
            return reply(.failed(AdminFailure(.refused, objection)))
        }
        let lasting = changes.filter(\.lasts)
        guard !lasting.isEmpty, canRecordAttributes, unwritten.count < Self.mostUnwritten else {
            return reply(.done(version: core.state.version, notes: []))
        }
        unwritten.append(UnwrittenWords(changes: lasting, until: now + Self.writingTime, reply: reply))
    }

    /// Has the leader write down what is due, and answers whose words are there.
    func tickAttributes(now: Instant) {
        writeAttributes(now: now)
        guard !unwritten.isEmpty else { return }
        let hasLeader = canRecordAttributes
        func isOpen(_ words: UnwrittenWords) -> Bool {
            hasLeader && now < words.until && attributes.isWaiting(for: words.changes)
        }
        for words in unwritten where !isOpen(words) { words.reply(.done(version: core.state.version, notes: [])) }
        unwritten = unwritten.filter(isOpen)
    }

    private func writeAttributes(now: Instant) {
        guard canRecordAttributes, let (changes, batch) = attributes.next(core.state.recorded, now: now) else { return }
        take(.record(changes, batch), uid: 0) { [inbox] response in
            let end: AttributeDesk.End =
                switch response {
                case .done: .done
                case .failed(let failure) where failure.kind == .refused: .refused
                default: .unknown
                }
            inbox.put(.attributesRecorded(end))
        }
    }

    /// A batch ended.
    func noteAttributes(_ end: AttributeDesk.End) {
        if attributes.ended(end, now: Clock.monotonic()) {
            log.error("the leader refuses what resource agents have said of nodes: attributes are lost")
        }
    }

    /// Answers what resource agents ask.
    func facts() -> ClusterFacts {
        let configuration = core.state.configuration
        let seen = attributes.seen(over: core.state.recorded)
        let nodes = configuration.nodes.map { node in
            var facts = ClusterFacts.Node(name: node.name, id: node.id, isHeard: core.isHeard(node.id))
            facts.configured = node.attributes ?? [:]
            facts.lasting = seen.lasting[node.id] ?? [:]
            facts.transient = seen.transient[node.id] ?? [:]
            facts.utilization = node.utilization ?? [:]
            facts.foundUtilization = seen.utilization?[node.id] ?? [:]
            return facts
        }
        let name = configuration.node(core.id)?.name ?? identity.own?.name ?? ""
        var facts = ClusterFacts(node: name, isQuorate: statusBuilder().quorum().isQuorate, nodes: nodes)
        facts.options = seen.cluster
        for property in configuration.properties.listed { facts.properties[property.name] = property.value }
        return facts
    }
}
