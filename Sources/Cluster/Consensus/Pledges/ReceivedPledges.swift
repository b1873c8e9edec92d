import Primitives

/// The pledges with which this node extends its lease (RULE 4.3-e).
struct ReceivedPledges: Sendable {
    private var ends: [NodeID: Instant] = [:]
    /// The incarnation in which each voter left.
    private var standing: [NodeID: Incarnation] = [:]

    /// Takes a pledge for a heartbeat that was sent within `lifetime`.
    mutating func take(_ pledge: Pledge, from peer: PeerRecord, lifetime: ClosedRange<Instant>) {
        guard let length: Duration = pledge.length else {
            standing[peer.id] = peer.incarnation
            return
        }
        let sent: Instant = Instant(echo: pledge.echo)
        if lifetime.contains(sent) { ends[peer.id] = max(sent + length, ends[peer.id] ?? sent) }
    }

    /// Until when every quorum includes a voter that has pledged, but no later than `limit`; nil if one does not.
    func cover(_ quorum: Quorum, _ peers: [PeerRecord], upTo limit: Instant) -> Instant? {
        // A standing pledge can outlast one voter change, which only a strict majority survives.
        var strict: Quorum = quorum
        strict.holdsByHalf = false
        let reaches: [Quorum.Reach<Instant>] = [
            quorum.reached(.renew, peers) { ends[$0.id] },
            quorum.reached(.decide, peers) { ends[$0.id] },
            strict.reached(.renew, peers) { peer in
                if case .left = peer.state, standing[peer.id] == peer.incarnation { limit } else { ends[peer.id] }
            },
        ]
        return reaches.compactMap { reach in
            switch reach {
            case .alone: limit
            case .through(let end): min(end, limit)
            case .never: nil
            }
        }.max()
    }
}
