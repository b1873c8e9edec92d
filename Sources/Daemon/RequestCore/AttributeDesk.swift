package import AdminAPI
package import Primitives
package import ReplicatedState

/// What resource agents on this node have said of nodes and has not got into the log yet.
///
/// Agents are answered at once, as by Pacemaker's attrd, and see their own words from then on: a stop that had to wait for
/// a leader would time out, and its node would be powered off for it.
package struct AttributeDesk {
    private struct Key: Hashable {
        var owner: AttributeOwner
        var name: String
    }

    private struct Wish {
        var value: String?
        var due: Instant
        /// Which word of this agent's it was.
        var number: UInt64
        var roles: [ResourceName]?
    }

    /// The most words that wait.
    package static let mostWishes = 512
    /// How many go into the log at once.
    package static let largestBatch = 32
    /// How long after a failure it is tried again.
    package static let retryInterval = Duration.seconds(1)
    /// How often the leader may refuse a batch before it is given up.
    package static let mostRefusals = 5
    /// The longest dampening.
    package static let longestDelay: Milliseconds = 600_000

    private let node: NodeID
    private let life: Random128
    private var wishes: [Key: Wish] = [:]
    private var lastWish: UInt64 = 0
    private var lastBatch: UInt64
    /// The numbers of what is under way; nil while nothing is.
    private var underWay: [Key: UInt64]?
    /// The batch that the leader has written down, while this node has not applied it; and until when that is waited for.
    private var written: (number: UInt64, until: Instant)?
    private var nextTry: Instant?
    private var refusals = 0

    /// Begins with no words.
    ///
    /// - Parameters:
    ///   - node: The own node.
    ///   - life: The life of this machine.
    ///   - incarnation: That of this agent: its batches count as later than those of earlier ones.
    package init(node: NodeID, life: Random128, incarnation: Incarnation) {
        self.node = node
        self.life = life
        lastBatch = incarnation << 32
    }

    /// When `next` should be called at the latest.
    package var nextDeadline: Instant? {
        if let written { return written.until }
        guard underWay == nil, let due = wishes.values.map(\.due).min() else { return nil }
        return max(due, nextTry ?? due)
    }

    /// Takes over what an agent says.
    ///
    /// - Parameters:
    ///   - changes: All of them are taken, or none.
    ///   - delay: Within that time more may come; words that wait already are not put off by it.
    ///   - recorded: What the log says.
    ///   - roles: The promoted roles that this node has.
    ///   - now: The present moment.
    /// - Returns: Why none was taken; nil when all were.
    package mutating func take(
        _ changes: [AttributeChange],
        delay: Duration,
        _ recorded: RecordedAttributes?,
        roles: [ResourceName]? = nil,
        now: Instant
    ) -> String? {
        let present = seen(over: recorded)
        var changed = present
        for change in changes {
            if let objection = changed.objection(to: change) { return objection }
            changed.make(change)
        }
        guard wishes.count + changes.count <= Self.mostWishes else {
            return "too many attribute updates are waiting for a leader"
        }
        for change in changes {
            let key = Key(owner: change.owner, name: change.name)
            if wishes[key] == nil, present[change.owner][change.name] == change.value { continue }
            lastWish += 1
            let due = min(now + delay, wishes[key]?.due ?? now + delay)
            wishes[key] = Wish(value: change.value, due: due, number: lastWish, roles: roles)
        }
        return nil
    }

    /// What agents on this node see: the log, less what it says of an earlier life of this machine, and their own words.
    package func seen(over recorded: RecordedAttributes?) -> RecordedAttributes {
        var result = recorded ?? RecordedAttributes()
        if isOutlived(recorded) { result.transient[node] = nil }
        for (key, wish) in wishes { result.make(AttributeChange(key.owner, key.name, wish.value)) }
        return result
    }

    /// Whether some of these words are not known to be in the log as this node has applied it.
    package func isWaiting(for changes: [AttributeChange]) -> Bool {
        changes.contains { wishes[Key(owner: $0.owner, name: $0.name)] != nil }
    }

    private func isOutlived(_ recorded: RecordedAttributes?) -> Bool {
        recorded?.batches[node].map { $0.life != life } ?? false
    }

    /// What is to be written down now, if anything; `ended` has to follow.
    ///
    /// A batch without changes has everybody forget what was said in an earlier life of this machine. What is decided by
    /// that in the meantime does no harm: a resource is started here before it can be promoted, and then its agent speaks.
    package mutating func next(_ recorded: RecordedAttributes?, now: Instant) -> ([AttributeChange], AttributeBatch)? {
        if let written {
            let known = recorded?.batches[node]
            let isApplied = known?.life == life && known.map { $0.number >= written.number } == true
            if isApplied || now >= written.until { forgetSent() }
        }
        guard underWay == nil, nextTry.map({ now >= $0 }) ?? true else { return nil }
        guard wishes.values.contains(where: { $0.due <= now }) || isOutlived(recorded) else { return nil }
        let due = wishes.lazy.filter { $0.value.due <= now }.sorted { $0.value.number < $1.value.number }
        let chosen = due.prefix(Self.largestBatch).prefix { $0.value.roles == due.first?.value.roles }
        underWay = Dictionary(uniqueKeysWithValues: chosen.map { ($0.key, $0.value.number) })
        lastBatch += 1
        let changes = chosen.map { AttributeChange($0.key.owner, $0.key.name, $0.value.value) }
        var batch: AttributeBatch = AttributeBatch(node: node, life: life, number: lastBatch)
        batch.roles = chosen.first?.value.roles
        return (changes, batch)
    }

    /// How a batch ended.
    package enum End: Sendable {
        /// It is in the log.
        case done
        /// The leader does not take it.
        case refused
        /// Nobody knows: there may be no leader.
        case unknown
    }

    /// A batch ended.
    ///
    /// - Returns: Whether it was given up, so that somebody is told.
    package mutating func ended(_ end: End, now: Instant) -> Bool {
        refusals = end == .refused ? refusals + 1 : 0
        let isGivenUp = refusals >= Self.mostRefusals
        if end == .done {
            written = (lastBatch, now + Self.retryInterval)
        } else if isGivenUp {
            refusals = 0
            forgetSent()
        } else {
            underWay = nil
            nextTry = now + Self.retryInterval
        }
        return isGivenUp
    }

    private mutating func forgetSent() {
        let sent = underWay ?? [:]
        wishes = wishes.filter { sent[$0.key] != $0.value.number }
        (underWay, written, nextTry) = (nil, nil, nil)
    }
}

extension AttributeDesk.End {
    /// The outcome of a batch, from the leader's response.
    package init(_ response: AdminResponse) {
        switch response {
        case .done: self = .done
        case .failed(let failure) where failure.kind == .refused: self = .refused
        default: self = .unknown
        }
    }
}
