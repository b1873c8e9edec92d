import AdminAPI
import ClusterModel
import Primitives
import Testing

@testable import ClusterAgent

@Suite
struct ChangeBarrierTests {
    private let leader = NodeID(1)
    private let follower = NodeID(2)
    private var barrier = ChangeBarrier(.init(version: 7, notes: ["first"]), now: .zero)

    private mutating func lagging(after node: NodeID, applied: UInt64, inForce: UInt64) -> [NodeID] {
        var progress = NodeProgress(version: 7)
        progress.log = .init(applied: applied, inForce: inForce)
        barrier.take(progress, from: node)
        return barrier.lagging(of: [leader, follower])
    }

    @Test
    mutating func `It waits for every proxy to reach the leader's entry, and not for later ones`() {
        #expect(lagging(after: follower, applied: 9, inForce: 9) == [leader])
        #expect(lagging(after: leader, applied: 10, inForce: 9) == [leader, follower])
        #expect(lagging(after: leader, applied: 15, inForce: 15) == [follower])
        #expect(lagging(after: follower, applied: 12, inForce: 10) == [])
    }

    @Test(arguments: [(nil, true), (6, true), (7, false)] as [(ConfigurationVersion?, Bool)])
    mutating func `A node of protocol level 3 is judged by its version`(version: ConfigurationVersion?, lags: Bool) {
        barrier.take(NodeProgress(version: version), from: follower)
        #expect(barrier.lagging(of: [follower]).isEmpty != lags)
    }

    @Test
    func `The wait is bounded, and ends in a success that names the late nodes`() {
        #expect(barrier.hasTimedOut(now: .zero + ChangeBarrier.timeout))
        let note = "the change is not yet in force on b; see haven status"
        #expect(barrier.response(lagging: ["b"]) == .done(version: 7, notes: ["first", note]))
    }

    @Test
    mutating func `Under a leader of protocol level 3, an upgraded node is judged by its version too`() {
        barrier.take(NodeProgress(version: 7), from: leader)
        var behind = NodeProgress(version: 6)
        behind.log = .init(applied: 9, inForce: 9)
        barrier.take(behind, from: follower)
        #expect(barrier.lagging(of: [leader, follower]) == [follower])
        #expect(lagging(after: follower, applied: 10, inForce: 10) == [])
    }
}
