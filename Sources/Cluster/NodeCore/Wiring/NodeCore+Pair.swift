import ClusterModel
import Consensus
import Placement
import Primitives
import ReplicatedState

/// What one of two nodes without fencing knows about continuing alone (RULE 4.2-e).
extension NodeCore {
    /// Whether this node has lost the other of a pair from keepalived, and would start a branch for a change.
    ///
    /// Until then it stays without a quorum, so its claims still yield and the peer returns to the same log.
    public var isLastOfPair: Bool {
        state.configuration.pair?.kind == .lastNode && consensus.isLeftAlone && retainsAddresses
            && claims.peer != .serving
            && !departure.hasBegun
            // A leader ends the claims, and takes nothing from a node in maintenance.
            && claimedAddresses.allSatisfy { address in
                state.assignments[address].map { $0.node == id || state.configuration.isManaged(address, on: $0.node) }
                    ?? true
            }
    }

    /// Logs the peer as bypassed if this node leads a branch without proof of its end, since it may have newer data.
    mutating func bypassLostPeer(now: Instant, into effects: inout [NodeEffect]) {
        guard state.protocolLevel >= PermanentAttributes.protocolLevel, state.configuration.pair?.kind == .lastNode,
            state.configuration.hasPromotableClone, consensus.voters == [id],
            let peer: NodeID = state.configuration.voters.first(where: { $0.id != id })?.id,
            state.mayRun(peer), state.bypassed?.contains(peer) != true,
            consensus.deathFacts.newest(of: peer) ?? 0 < state.incarnations[peer] ?? 0
        else { return }
        proposeOwn(.bypass([peer]), now: now, into: &effects)
    }

    /// Whether this node runs a primary, or was the last to.
    var primaryInPair: PrimaryStanding {
        guard state.configuration.pair?.ranksBranchesByService == true else { return .none }
        let units: [ResourceReport] = peers.reports[id]?.resources ?? []
        if units.contains(where: { $0.state == .running && UnitName.isPromotion($0.resource) }) { return .running }
        let stored: Bool? = isPastStoredLog ? nil : wasPrimaryInStoredLog
        return stored ?? state.wasLastPrimary(id) ? .stopped : .none
    }

    /// Whether this node has a claim, or a resource other than its own instance of a clone.
    func servesInPair(at now: Instant) -> Bool {
        guard state.configuration.pair?.ranksBranchesByService == true, canServe(id) else { return false }
        guard claimedAddresses.isEmpty else { return true }
        return consensus.holdsLease(at: now)
            && state.assignments.contains { unit, assignment in
                assignment.node == id && assignment.incarnation == incarnation && UnitName.isMovable(unit)
            }
    }
}

extension Pair {
    /// With a third node, two speakers of one branch could reach different verdicts.
    var ranksBranchesByService: Bool { continuesAlone && !hasSatellites }
}
