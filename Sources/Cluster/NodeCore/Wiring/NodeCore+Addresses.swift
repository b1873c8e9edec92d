import ClusterModel
import Consensus
import Primitives
import Recovery
import ReplicatedState
import Timing

/// Connects the local addresses and the claims to consensus and the executor.
extension NodeCore {
    /// Acts on the timers that have run out during a stall, before anything can renew them.
    mutating func reviewStall(now: Instant, into effects: inout [NodeEffect]) {
        // With `last-node-serves`, a peer needs no quorum to take an address.
        if executor.hasLapsed(at: now), state.configuration.properties.lastNodeServes != true || addresses.areAllFenced,
            let end: Instant = consensus.bridgeStall(now: now)
        {
            executor.bridgeStall(until: end, now: now)
            leaseChanged(end, now: now, into: &effects)
        }
        addresses.expire(now: now)
    }

    /// Precedes the report that acknowledges a new configuration.
    mutating func updateAddressRules(isReconfigured: Bool, now: Instant, into effects: inout [NodeEffect]) {
        // A new rule must not revive an address whose lease has ended.
        if executor.hasLapsed(at: now) { execute(.tick, now: now, into: &effects) }
        let hasChanged: Bool = addresses.follow(state, isReconfigured: isReconfigured)
        addresses.follow(managers: circumstances.reported.managers, state)
        addresses.publish(into: &effects)
        if hasChanged { execute(.addresses(addresses.rules, inUse: addresses.inUse), now: now, into: &effects) }
    }

    mutating func reviewClaims(now: Instant, into effects: inout [NodeEffect]) {
        guard claims.deadline.map({ $0 <= now }) ?? needsClaims else { return }
        let (peer, facts): (AddressClaims.PeerEvidence, ClaimFacts) = (claims.peer, claimFacts(now: now))
        var decided: [NodeEffect] = []
        let inputs: [ExecutorInput] = claims.review(facts, now: now, into: &decided)
        if !facts.hasLease, !facts.local.holdsLease, !claimedAddresses.isEmpty || facts.isInOvertime {
            let end: Instant = now + CoreTimes.claimLifetime * (faults.claimForever ? 1000 : 1)
            if !claimedAddresses.isEmpty { addresses.retain(until: end + state.graceTimes.noQuorumTimeout) }
            addresses.renew(until: end)
        }
        for effect in decided {
            if case .run(let operation) = effect { run(operation, into: &effects) } else { effects.append(effect) }
        }
        let lost: Set<ResourceName> = claims.answered.union(circumstances.reported.obstacles.keys)
        addresses.contest(lost.compactMap { state.configuration.resource(named: $0)?.virtualAddress })
        for input in inputs { execute(input, now: now, into: &effects) }
        updateCircumstances(.silentAddresses(claims.silent), now: now, into: &effects)
        if claims.peer != peer { updateQuorumSettings(now: now, into: &effects) }
    }

    private var needsClaims: Bool {
        retainsAddresses && state.configuration.properties.lastNodeServes == true
            && (consensus.lacksGrants || !consensus.isQuorate || addresses.deadline != nil
                || !unattendedAddresses.isEmpty)
    }

    private var unattendedAddresses: [ResourceName: Epoch] {
        var result: [ResourceName: Epoch] = [:]
        for name in addresses.probed {
            guard let given: Assignment = state.assignments[name], given.node != id else { continue }
            if case .alive? = consensus.state(of: given.node) { continue }
            if state.configuration.isManaged(name, on: given.node) { result[name] = given.epoch }
        }
        return result
    }

    private func claimFacts(now: Instant) -> ClaimFacts {
        ClaimFacts(
            node: id,
            state: state,
            wallTime: wallTime,
            local: LocalPresence(executor),
            circumstances: circumstances.reported,
            isInSafeMode: isInSafeMode,
            isLeaving: departure.hasBegun,
            hearsQuorum: consensus.hearsQuorum(at: now),
            hearsMajority: consensus.voters.count { isHeard($0) } * 2 > consensus.voters.count,
            hasLease: consensus.leaseEnd != nil,
            hasHadLease: consensus.leaseTerm > 0,
            lacksGrants: consensus.lacksGrants,
            isLearner: consensus.isNewcomer,
            isVetoed: consensus.isVetoed,
            isInOvertime: addresses.deadline != nil,
            claimed: addresses.table.addresses { $0.ground == .claim },
            unattended: unattendedAddresses,
            faults: faults
        )
    }
}

extension ConsensusCore {
    fileprivate func hearsQuorum(at now: Instant) -> Bool {
        if role == .leader { return decides(at: now) }
        guard let leader: NodeID = announcedLeader, case .alive? = state(of: leader) else { return false }
        return leader != self.leader || isQuorate
    }
}
