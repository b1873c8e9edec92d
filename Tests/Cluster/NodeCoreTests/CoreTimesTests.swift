import ClusterModel
import Consensus
import ReplicatedState
import Testing
import Timing

/// The inequalities on which the cores rely.
@Suite
struct CoreTimesTests {
    @Test(arguments: [TimingProfile.fast, .lan, .wan])
    func `The fixed durations fit every profile`(profile: TimingProfile) {
        let timing = ConsensusTiming(profile)
        #expect(CoreTimes.longestLease > timing.leaseCeiling)
        #expect(CoreTimes.heardElsewherePatience > timing.reachSettlesAfter)
        #expect(CoreTimes.leastTimeTogether > timing.lostAfter)
        #expect(CoreTimes.deafnessBeforeFence > timing.heartbeatInterval * 2)
        #expect(CoreTimes.longestAnnouncedTime > timing.electionTimeout)
        #expect(CoreTimes.transferRetryPause > timing.electionTimeout)
        // A leader decides about a claimed address before the claim ends.
        #expect(CoreTimes.claimHandoverTimeout > timing.leaseCeiling + timing.grace + CoreTimes.toleratedPause * 1.25)
    }

    @Test
    func `Claims survive a tolerated pause, and lost probes`() {
        #expect(CoreTimes.toleratedPause > .seconds(3) + CoreTimes.probeInterval)
        #expect(
            CoreTimes.longestBlindness > CoreTimes.toleratedPause + CoreTimes.addressRenewal + CoreTimes.probeInterval
        )
        #expect(min(CoreTimes.addressRenewal, CoreTimes.probeLifetime) > CoreTimes.probeInterval * 3)
        #expect(CoreTimes.replayWait < CoreTimes.quorumWait && CoreTimes.quorumWait < CoreTimes.peerWait)
        // The guard must not remove an address that lingers after a pause.
        #expect(CoreTimes.toleratedPause * 2 < GraceTimes.immediate.noQuorumTimeout)
    }

    @Test
    func `A delegate stops before its leader gives the fence to another`() {
        #expect(CoreTimes.delegateTimeout * 1.25 < CoreTimes.leaderTimeout)
        #expect(CoreTimes.delegationInterval * 4 < CoreTimes.delegateTimeout)
        #expect(CoreTimes.slowestSync < CoreTimes.diskTimeout)
    }
}
