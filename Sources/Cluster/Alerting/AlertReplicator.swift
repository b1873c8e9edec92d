import Primitives

/// Copies ledgers between the sender and the other nodes, outside the replicated log and without disk writes.
///
/// Followers exchange only with the sender, so the traffic grows linearly with the cluster. A node that becomes the
/// sender first collects the ledgers of all reachable peers, to learn what is pending and what was delivered.
struct AlertReplicator: Sendable {
    private struct Link {
        let incarnation: Incarnation
        /// The revision of this node's ledger that the peer has.
        var acknowledged: UInt64 = 0
        /// The revision of the peer's ledger that this node has.
        var received: UInt64 = 0
        var lastSent: Instant?
        var awaitsAcknowledgement: Bool = false
        var owesReply: Bool = false
        /// The peer's takeover that the next message answers.
        var answering: UInt64?
    }

    private let id: NodeID
    private let incarnation: Incarnation
    private var links: [NodeID: Link] = [:]
    private var reachable: Set<NodeID> = []
    private var sender: NodeID?
    private var takeover: UInt64 = 0
    /// The peers whose ledger the current takeover still needs.
    private var awaited: Set<NodeID> = []
    private var takeoverEnd: Instant = .zero
    private var handoverEnd: Instant = .zero

    init(id: NodeID, incarnation: Incarnation) {
        self.id = id
        self.incarnation = incarnation
    }

    /// Whether this node is the sender and has completed its takeover.
    var maySend: Bool { sender == id && awaited.isEmpty }

    mutating func follow(sender next: NodeID?, peers: [NodeID: Incarnation], now: Instant) {
        for (peer, incarnation) in peers { _ = accept(incarnation, of: peer) }
        reachable = Set(peers.keys)
        if next == id, sender != id {
            takeover += 1
            (awaited, takeoverEnd) = (reachable, now + AlertLimits.takeoverWait)
        }
        if sender == id, next != id { handoverEnd = now + AlertLimits.handoverWait }
        sender = next
        awaited = sender == id && now < takeoverEnd ? awaited.intersection(reachable) : []
    }

    mutating func receive(_ message: AlertMessage, from peer: NodeID, into ledger: inout AlertLedger, now: Instant) {
        guard var link: Link = accept(message.incarnation, of: peer) else { return }
        let source: AlertLedger.Source = AlertLedger.Source(node: peer, incarnation: link.incarnation)
        for entry in message.entries { ledger.merge(entry, from: source, now: now) }
        let isForUs: Bool = message.receiverIncarnation == incarnation
        // After a gap, the unchanged `received` in the reply makes the peer go back.
        if message.after <= link.received {
            link.received = max(link.received, message.through)
            if isForUs, message.answers == takeover { awaited.remove(peer) }
        }
        let acknowledged: UInt64 = isForUs ? min(message.received, ledger.revision) : 0
        if acknowledged != link.acknowledged { link.awaitsAcknowledgement = false }
        link.acknowledged = acknowledged
        link.answering = message.asks ?? link.answering
        link.owesReply = link.owesReply || message.asks != nil || message.through > message.after
        links[peer] = link
    }

    func nextDeadline(revision: UInt64) -> Instant? {
        let sends: Instant? = links.compactMap { due($0.key, $0.value, revision: revision) }.min()
        return .earlier(sends, awaited.isEmpty ? nil : takeoverEnd)
    }

    /// The messages that are due; `isDelivering` says whether an attempt is in progress.
    mutating func takeMessages(
        from ledger: AlertLedger,
        isDelivering: Bool,
        now: Instant
    ) -> [(message: AlertMessage, peer: NodeID)] {
        let hasHandedOver: Bool = !maySend && !(isDelivering && now < handoverEnd)
        var messages: [(message: AlertMessage, peer: NodeID)] = []
        for peer in links.keys.sorted() {
            guard var link: Link = links[peer], let time: Instant = due(peer, link, revision: ledger.revision),
                time <= now
            else { continue }
            let target: AlertLedger.Source = AlertLedger.Source(node: peer, incarnation: link.incarnation)
            let (entries, through): ([AlertMessage.Entry], UInt64) =
                isPartner(peer) || link.answering != nil
                ? ledger.changes(after: link.acknowledged, for: target, now: now) : ([], link.acknowledged)
            let message: AlertMessage = AlertMessage(
                incarnation: incarnation,
                after: link.acknowledged,
                through: through,
                entries: entries,
                receiverIncarnation: link.incarnation,
                received: link.received,
                asks: awaited.contains(peer) ? takeover : nil,
                answers: hasHandedOver && through == ledger.revision ? link.answering : nil
            )
            messages.append((message, peer))
            (link.lastSent, link.owesReply, link.answering) = (now, false, nil)
            link.awaitsAcknowledgement = through > link.acknowledged || message.asks != nil
            links[peer] = link
        }
        return messages
    }

    /// The link to that incarnation of a peer; nil if a later one is known.
    private mutating func accept(_ incarnation: Incarnation, of peer: NodeID) -> Link? {
        if let link: Link = links[peer], link.incarnation >= incarnation {
            return link.incarnation == incarnation ? link : nil
        }
        links[peer] = Link(incarnation: incarnation)
        return links[peer]
    }

    private func isPartner(_ peer: NodeID) -> Bool { reachable.contains(peer) && (sender == id || sender == peer) }

    private func due(_ peer: NodeID, _ link: Link, revision: UInt64) -> Instant? {
        let hasWork: Bool = awaited.contains(peer) || (isPartner(peer) && revision > link.acknowledged)
        guard hasWork || link.owesReply else { return nil }
        let isRepeat: Bool = link.awaitsAcknowledgement && !link.owesReply
        return link.lastSent.map { $0 + (isRepeat ? AlertLimits.resendInterval : AlertLimits.messageSpacing) } ?? .zero
    }
}
