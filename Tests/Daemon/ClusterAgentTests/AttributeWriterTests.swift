import AdminAPI
import Primitives
import ReplicatedState
import RequestCore
import Testing

@testable import ClusterAgent

@Suite
struct AttributeWriterTests {
    private static let start = Instant(nanoseconds: 1_000_000_000)

    private struct Rig {
        var writer = AttributeWriter(AttributeDesk(node: NodeID(1), life: Random128(high: 0, low: 1), incarnation: 1))

        mutating func set(_ owner: AttributeOwner = .cluster, canRecord: Bool = true) -> AttributeWriter.Outcome {
            writer.set([AttributeChange(owner, "a", "1")], delay: 0, nil, canRecord: canRecord, now: start) { _ in }
        }

        mutating func replies(after time: Duration = .zero, canRecord: Bool = true) -> Int {
            writer.takeDueReplies(canRecord: canRecord, now: start + time).count
        }
    }

    @Test
    func `The caller of a permanent attribute waits until this node has applied it`() {
        var rig = Rig()
        var state = ClusterState(configuration: LoneLeader.configuration)
        #expect(rig.set() == .deferred)
        guard case .record(let changes, let batch)? = rig.writer.nextRequest(nil, now: Self.start) else {
            Issue.record("no batch is sent to the leader")
            return
        }
        _ = rig.writer.batchEnded(AttributeDesk.End(.done(version: 0, notes: [])), now: Self.start)
        #expect(rig.replies() == 0)
        _ = state.apply(Command(change: .attributes(changes, batch), proposedAt: 0))
        #expect(rig.writer.nextRequest(state.recorded, now: Self.start) == nil)
        #expect(rig.replies() == 1)
        #expect(rig.replies() == 0)
    }

    @Test
    func `A transient attribute, or any without a leader, is accepted at once`() {
        var rig = Rig()
        #expect(rig.set(.node(NodeID(1), .reboot)) == .accepted)
        #expect(rig.set(canRecord: false) == .accepted)
        #expect(rig.writer.visible(over: nil).cluster["a"] == "1")
        #expect(rig.writer.nextDeadline(canRecord: false) == nil)
        #expect(rig.writer.nextDeadline(canRecord: true) == Self.start)
    }

    @Test
    func `The wait ends at the timeout or with the loss of the leader`() {
        var rig = Rig()
        _ = rig.set()
        #expect(rig.writer.nextDeadline(canRecord: false) == Self.start + AttributeWriter.commitTimeout)
        #expect(rig.replies(after: AttributeWriter.commitTimeout / 2) == 0)
        #expect(rig.replies(after: AttributeWriter.commitTimeout) == 1)
        _ = rig.set()
        #expect(rig.replies(canRecord: false) == 1)
    }

    @Test
    func `Callers beyond the limit do not wait`() {
        var rig = Rig()
        for _ in 0..<AttributeWriter.mostWaiters { #expect(rig.set() == .deferred) }
        #expect(rig.set() == .accepted)
    }
}
