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
struct KillDeadlineTests {
    @Test
    func `Kills are deferred only after the replay, and a shorter grace applies at once`() {
        var deadline = KillDeadline()
        let long = GraceTimes(fence: .seconds(5), isFencing: false)
        let seen = effects { effects in
            deadline.leaseRenewed(until: at(1), times: long, into: &effects)
            deadline.hasReplayedLog = true
            deadline.leaseRenewed(until: at(2), times: long, into: &effects)
            deadline.timesChanged(to: GraceTimes(fence: .seconds(1), isFencing: false), into: &effects)
            deadline.timesChanged(to: long, into: &effects)
        }
        #expect(seen == [.deferKills(.zero), .deferKills(at(9)), .deferKills(at(5))])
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
    private func run(_ disk: inout DiskWatch, until end: Instant, isOutpaced: Bool) {
        while let due = disk.deadline, due <= end { _ = disk.check(isOutpaced: isOutpaced, now: due) }
    }

    @Test
    func `A write that ends a stall restarts the timeout of the writes behind it`() {
        var disk = DiskWatch()
        disk.began(1, now: at(0))
        disk.began(2, now: at(1))
        run(&disk, until: at(3), isOutpaced: true)
        #expect(disk.fault != nil && disk.deadline == nil)
        disk.written(through: 1, now: at(10))
        run(&disk, until: at(12), isOutpaced: true)
        #expect(disk.fault == nil)
        run(&disk, until: at(13), isOutpaced: true)
        #expect(disk.fault != nil)
    }

    @Test
    func `A stall that the others share is reported, and counts only once they go on`() {
        var disk = DiskWatch()
        disk.began(1, now: at(0))
        run(&disk, until: at(60), isOutpaced: false)
        run(&disk, until: at(62), isOutpaced: true)
        #expect(disk.fault == nil && disk.delay == DiskDelay(milliseconds: 62_000, isStalled: true))
    }

    @Test(arguments: [([150], nil), ([150, 120], 120), ([700], 700), ([700, 5], nil)] as [([Int64], Int64?)])
    func `Slow writes are reported until one is fast`(times: [Int64], reported: Int64?) {
        var (disk, now) = (DiskWatch(), at(0))
        for (id, time) in times.enumerated() {
            disk.began(UInt64(id), now: now)
            now = now + .milliseconds(time)
            disk.written(through: UInt64(id), now: now)
        }
        #expect(disk.delay?.milliseconds == reported)
        #expect(disk.statistics.total == .milliseconds(times.reduce(0, +)))
        #expect(disk.deadline == reported.map { _ in now + .seconds(5) })
    }

    @Test
    func `Test writes become rare while a disk stays slow`() throws {
        var (disk, now) = (DiskWatch(), at(0))
        for (id, pause) in [5, 10, 20, 40, 80, 160, 320, 600, 600].enumerated() {
            disk.began(UInt64(id), now: now)
            disk.written(through: UInt64(id), now: now + .seconds(1))
            now = now + .seconds(1 + pause)
            try #require(disk.deadline == now)
            let isDue = disk.check(isOutpaced: false, now: now)
            #expect(isDue && disk.delay != nil)
        }
    }
}
