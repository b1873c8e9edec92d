import Consensus
import LoadBalancerModel
import Primitives
import Recovery
import ReplicatedState
import Testing

@testable import NodeCore

@Suite
struct DepartureTests {
    @Test(arguments: [
        (true, true, false, true), (false, false, true, true), (false, true, true, false), (false, false, false, false),
    ])
    func `A node leaves once: when that is committed, or when it is idle without a leader`(
        isCommitted: Bool,
        hasLeader: Bool,
        isIdle: Bool,
        leaves: Bool
    ) {
        var departure = Departure()
        var steps: [Bool] = []
        for _ in 1...3 {
            steps.append(departure.advance(isCommitted: isCommitted, hasLeader: hasLeader, isIdle: isIdle))
            departure.begin()
        }
        #expect(steps == [false, leaves, false])
    }

    @Test
    func `A node whose branch has lost rejoins instead of exiting`() {
        var departure = Departure()
        #expect(Seen(departure.finalEffect) == .left)
        departure.rejoin(on: BranchMark(id: 7, generation: 1, base: 0, founder: n2, founderLed: true))
        #expect(Seen(departure.finalEffect) == .rejoin(7))
    }
}

@Suite
struct VirtualIPRetentionTests {
    @Test(arguments: [false, true])
    func `Addresses outlast a lease only if the kernel silences them`(isEnabled: Bool) {
        var retention = VirtualIPRetention()
        retention.isEnabled = isEnabled
        let seen = effects { retention.leaseRenewed(until: at(1), times: .immediate, into: &$0) }
        #expect(seen == (isEnabled ? [.retain(at(16))] : []) + [.deferKills(.zero)])
    }

    @Test
    func `Kills are deferred only after the replay, and a shorter grace applies at once`() {
        var retention = VirtualIPRetention()
        retention.isEnabled = false
        let long = GraceTimes(fence: .seconds(5), isFencing: false)
        let seen = effects { effects in
            retention.leaseRenewed(until: at(1), times: long, into: &effects)
            retention.hasReplayedLog = true
            retention.leaseRenewed(until: at(2), times: long, into: &effects)
            retention.timesChanged(to: GraceTimes(fence: .seconds(1), isFencing: false), into: &effects)
            retention.timesChanged(to: long, into: &effects)
        }
        #expect(seen == [.deferKills(.zero), .deferKills(at(9)), .deferKills(at(5))])
    }

    @Test
    func `Announcements are switched only on a change`() {
        var retention = VirtualIPRetention()
        let seen = effects { effects in
            for isContended in [false, true, true, false] { retention.setContended(isContended, into: &effects) }
        }
        #expect(seen == [.announce(true), .announce(false)])
    }
}

@Suite
struct CircumstanceTrackerTests {
    @Test
    func `Only changes are reported, and only nodes with a pending fence are listed as heard`() {
        var tracker = CircumstanceTracker()
        func update(_ seen: CircumstanceTracker.Observation?, _ fences: [NodeID: FenceRecord]) -> NodeCircumstances? {
            tracker.update(seen, clusterLevel: 3, storageFault: nil, fences: fences) { _ in 4 }
        }
        #expect(update(.drained(through: 9), [:])?.drainedThrough == 9)
        #expect(update(nil, [:]) == nil)
        let fencing = update(nil, [n2: fenceRecord(4, .ordered), n3: fenceRecord(4, .verified)])
        #expect(fencing?.hears == [n2: 4] && fencing?.drainedThrough == 9)
        #expect(update(nil, [:])?.hears == [:])
    }
}

@Suite
struct DiskWatchTests {
    @Test
    func `A write that ends a stall restarts the timeout of the writes behind it`() {
        var disk = DiskWatch()
        disk.began(1, now: at(0))
        disk.began(2, now: at(1))
        #expect(disk.deadline == at(0) + DiskWatch.timeout)
        disk.timedOut()
        #expect(disk.fault != nil && disk.deadline == nil)
        disk.written(through: 1, now: at(10))
        #expect(disk.fault == nil && disk.deadline == at(10) + DiskWatch.timeout)
    }
}
