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
        if executor.hasLapsed(at: now) {
            // With `last-node-serves`, a peer needs no quorum to take an address.
            if state.configuration.properties.lastNodeServes == true, !addresses.areAllFenced {
                execute(.tick, now: now, into: &effects)
            } else if let end: Instant = consensus.bridgeStall(now: now) {
                executor.bridgeStall(until: end, now: now)
                leaseChanged(end, now: now, into: &effects)
            }
        }
        addresses.expire(now: now)
    }

    /// The executor gets the rules of a new configuration with that configuration.
    mutating func updateAddressRules(isReconfigured: Bool, now: Instant, into effects: inout [NodeEffect]) {
        // A new rule must not revive an address whose lease has ended.
        if executor.hasLapsed(at: now) { execute(.tick, now: now, into: &effects) }
        let hasChanged: Bool = addresses.follow(state, isReconfigured: isReconfigured)
        addresses.follow(managers: circumstances.reported.managers, state)
        addresses.publish(into: &effects)
        if hasChanged, !isReconfigured { execute(.addresses(addresses.rules), now: now, into: &effects) }
    }

    mutating func reviewClaims(now: Instant, into effects: inout [NodeEffect]) {
        guard executor.awaitedAddresses != claims.awaited || claims.deadline.map({ $0 <= now }) ?? needsClaims else {
            return
        }
        let (before, facts): (AddressClaims, ClaimFacts) = (claims, claimFacts(now: now))
        claims.review(facts, now: now, into: &effects)
        let advice: Claims = claims.advice
        if !facts.hasLease, !facts.local.holdsLease, !advice.addresses.isEmpty || facts.isInOvertime {
            let end: Instant = now + CoreTimes.addressRenewal * (faults.claimForever ? 1000 : 1)
            // The retention also postpones the guard, which a shared address must not do for other resources.
            if advice.addresses.contains(where: { UnitName.resource(ofCopy: $0) == nil }) {
                addresses.retain(until: end + state.graceTimes.noQuorumTimeout)
            }
            addresses.renew(until: end)
        }
        let yielded: Set<ResourceName> = advice.taken.intersection(facts.instructed)
        let unresumed: Set<ResourceName> = advice.taken.intersection(facts.local.suspended).subtracting(
            advice.addresses
        )
        effects += yielded.sorted().map { .event(.claimEnded($0, isYielded: true)) }
        addresses.withdraw(virtualAddresses(of: yielded.union(unresumed)))
        if advice != before.advice || !yielded.isEmpty { execute(.claims(advice), now: now, into: &effects) }
        addresses.contest(virtualAddresses(of: claims.answered.union(circumstances.reported.obstacles.keys)))
        updateCircumstances(.probes(silent: claims.silent, taken: advice.taken.sorted()), now: now, into: &effects)
        if claims.peer != before.peer { updateQuorumSettings(now: now, into: &effects) }
    }

    var usesClaims: Bool {
        retainsAddresses && (state.configuration.properties.lastNodeServes == true || !addresses.rules.shared.isEmpty)
    }

    private func virtualAddresses(of names: Set<ResourceName>) -> [IPAddress] {
        names.compactMap { state.configuration.resource(named: $0)?.virtualAddress }
    }

    private var needsClaims: Bool {
        guard usesClaims else { return false }
        if consensus.lacksGrants || !consensus.isQuorate || addresses.deadline != nil { return true }
        let isDetached: Bool = hasDetachedNode
        return isDetached != claims.advice.needsProbes
            || isDetached && (!unattendedAddresses.isEmpty || !hasFullQuorum && addresses.isAnswering)
    }

    private var hasDetachedNode: Bool {
        state.configuration.properties.lastNodeServes == true
            && !(addresses.probed.isEmpty && executor.awaitedAddresses.isEmpty)
            && state.configuration.nodes.contains {
                $0.id != id && $0.role.runsResources
                    && !(consensus.state(of: $0.id) == .alive(holdsLease: true) && consensus.sharesHistory(with: $0.id))
            }
    }

    private var hasFullQuorum: Bool {
        let voters: [Node] = state.configuration.voters
        return voters.count { $0.id == id || isHeard($0.id) && consensus.sharesHistory(with: $0.id) } * 2 > voters.count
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
        let local: LocalPresence = LocalPresence(executor)
        let isDetached: Bool = hasDetachedNode
        return ClaimFacts(
            node: id,
            state: state,
            wallTime: wallTime,
            local: local,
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
            usesClaims: usesClaims,
            hasFullQuorum: hasFullQuorum,
            hasDetachedNode: isDetached,
            lapsed: Set(local.claimed.filter { addresses.table.states[$1]?.ground != .claim }.keys),
            instructed: isDetached ? local.running.intersection(addresses.probed) : [],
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
