package import FaultInjection

/// Planted bugs of consensus, each known to break an invariant; compiled out of shipped programs.
package struct PlantedFaults: Hashable, Sendable {
    /// A follower counts its lease from the receipt of the acknowledgement instead of its own sending.
    @Planted package var followerLeaseFromReceipt: Bool
    /// The leader counts its lease from the receipt of acknowledgements.
    @Planted package var leaderLeaseFromReceipt: Bool
    /// A follower takes a whole lease whatever remains of the leader's own.
    @Planted package var ignoreLeaderRemainder: Bool
    /// Votes do not say how long ago their voter acknowledged another leader.
    @Planted package var forgetAcknowledgements: Bool
    /// A restarted voter claims that it never acknowledged anybody.
    @Planted package var forgetUptime: Bool
    /// Messages do not wait for the disk.
    @Planted package var sendBeforePersist: Bool
    /// The leader counts its own log before it is written.
    @Planted package var countUnwrittenLog: Bool
    /// A voter votes again in the same term.
    @Planted package var voteTwice: Bool
    /// The leader commits entries of earlier terms by counting (Raft §5.4.2, figure 8).
    @Planted package var commitEarlierTerms: Bool
    /// Leases are prolonged by the time of a stall.
    @Planted package var compensateLeases: Bool
    /// A configuration entry is committed by a quorum of the new voter set alone.
    @Planted package var countNewestSetOnly: Bool
    /// A start that is not listed counts half of a voter set.
    @Planted package var countUnlistedHalf: Bool
    /// Half of a voter set decides although nobody has proven the other half dead.
    @Planted package var countHalfWithoutProof: Bool
    /// A node says that it has left and goes on voting.
    @Planted package var leaveAndVote: Bool
    /// A dead voter is taken out of an odd set whatever the others can prove (4.2-d).
    @Planted package var shrinkOddSets: Bool
    /// Only a quorum renews leases, so that a survivor stops what runs while it fences (4.3-a).
    @Planted package var leaseNeedsQuorum: Bool
    /// A leader elected by half of the voters does not wait for leases that the dead half may have granted.
    @Planted package var forgetProofTime: Bool
    /// A leader that had no quorum for a while acts on leases as if it had had one.
    @Planted package var forgetLapse: Bool
    /// A voter that has lost its store votes and acknowledges as if it had not.
    @Planted package var countNewcomers: Bool
    /// A voter promises for its own election time-out, whatever longer one the leader's lease needs.
    @Planted package var ignoreAskedPromise: Bool
    /// One of two nodes goes on alone whatever the arbiter says.
    @Planted package var ignoreArbiter: Bool
    /// Messages of Raft count whatever history their sender belongs to.
    @Planted package var mixHistories: Bool
    /// A voter votes for a candidate whose log lacks what its own holds (Raft §5.4.1).
    @Planted package var ignoreLogInVotes: Bool
    /// A leader appends a configuration entry before the one before is committed, and before anything of its own term
    /// is (4.2-a).
    @Planted package var changeVotersEarly: Bool
    /// A leader takes a lease for ended when its own grant has, whatever voters have pledged (4.3-e).
    @Planted package var ignorePledges: Bool

    /// None.
    package init() {}
}
