import Primitives
import Testing

@testable import Consensus

/// The moments between two quorums.
@Suite
struct QuorumRaceTests {
    private static func voter(_ number: Int, incarnation: Incarnation = 1) -> Voter {
        Voter(node: NodeID(UInt8(number)), incarnation: incarnation)
    }

    @Test
    func `S4: The founder of a branch logs its voter set, even if it is to lose its vote`() throws {
        var (bench, founder) = try Bench.led(3)
        let others = (1...3).filter { $0 != founder }.map { Self.voter($0) }
        bench.run(.seconds(5), among: [founder])
        bench.give(founder, .actAlone(others, branchID: 77))
        bench.restart(founder, incarnation: 2)
        let (all, eligible) = (NodeSet(bench.cores.map(\.id)), NodeSet(others.map(\.node)))
        bench.give(founder, .settings(QuorumSettings(members: all, eligible: eligible)))
        bench.run(.seconds(5), among: [founder])
        #expect(bench[founder].role == .leader && bench[founder].branch.id == 77)
        let alone = VoterSet([Self.voter(founder, incarnation: 2)])
        #expect(bench.committed[bench[founder].id]?.contains { $0.payload == .voters(alone) } == true)
    }

    @Test
    func `S5: A half drops a fence target as soon as it is proven dead`() throws {
        var (bench, leader) = try Bench.led(4)
        let half: Set<Int> = [leader, leader % 4 + 1]
        let targets = (1...4).filter { !half.contains($0) }.map { Self.voter($0) }
        bench.run(.seconds(3), among: half)
        #expect(bench[leader].fenceNeed == targets)
        bench.events = [:]
        bench.give(leader, .provenDead(targets[0].node, 1))
        #expect(bench.events[bench[leader].id]?.contains(.fenceForQuorum([targets[1]])) == true)
    }

    @Test
    func `S2: After a failed transfer the successor holds no half until its promise has ended`() throws {
        var (bench, leader) = try Bench.led(2)
        let successor = 3 - leader
        bench.cut = [[successor, leader]]
        bench.give(leader, .transferLeadership(to: bench[successor].id))
        bench.deliver(among: [1, 2])
        #expect(bench[successor].role == .candidate)
        let promiseEnd = try #require(bench[successor].election.promisedUntil)
        bench.run(promiseEnd - bench.now - .milliseconds(20), among: [successor])
        #expect(bench[successor].role == .preCandidate && bench[successor].holding == nil)
        bench.run(.seconds(2), among: [successor])
        #expect(bench[successor].holding != nil)
    }

    @Test
    func `S2: A new leader takes no lease in the step that commits inherited commands`() throws {
        var (bench, former) = try Bench.led(3)
        bench.deaf = [former]
        bench.give(former, .propose([1], token: 1))
        bench.deliver(among: [1, 2, 3])
        let rest = (1...3).filter { $0 != former }
        // With slow disks, heartbeats are acknowledged before the first entry of the term commits.
        bench.isDiskInstant = false
        for _ in 0..<300 where !bench.leaders().contains(where: rest.contains) {
            for number in rest { bench.finishWrites(number) }
            bench.run(.milliseconds(10), among: Set(rest))
        }
        let leader = try #require(bench.leaders().first(where: rest.contains))
        bench.run(.milliseconds(200), among: Set(rest))
        #expect(bench[leader].heldLeaseEnd != nil && bench[leader].commitIndex < bench[leader].lastIndex)
        for number in rest { bench.finishWrites(number) }
        bench.deliver(among: Set(rest))
        #expect(bench[leader].commitIndex == bench[leader].lastIndex && bench[leader].leaseEnd == nil)
        bench.run(.milliseconds(10), among: Set(rest))
        #expect(bench[leader].leaseEnd != nil)
    }
}
