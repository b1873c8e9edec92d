import AdminAPI
import Primitives
import Testing

@testable import ClusterAgent

@Suite
struct StopWatchTests {
    private static let node = NodeID(2)
    private static let deadline = Instant.zero + .seconds(600)

    private func watch(lostAfter: Duration = .milliseconds(600), unreachable: Set<NodeID> = []) -> StopWatch {
        StopWatch([Self.node: 7], unreachable: unreachable, lostAfter: lostAfter, deadline: Self.deadline)
    }

    @Test(arguments: [false, true])
    func `A node that has left and waits for others counts as stopped once its proxy must be gone`(hasLeft: Bool) {
        var watch = watch()
        for seconds in [100, 115, 116] {
            #expect(!watch.isOver)
            watch.advance(now: .zero + .seconds(seconds)) { _ in .init(incarnation: 7, hasLeft: hasLeft, silence: .zero)
            }
        }
        #expect(watch.outcomes[Self.node] == (hasLeft ? .stopped : nil))
    }

    @Test(
        arguments: [
            (7, false, 0, nil), (7, true, 900, nil), (7, true, 1000, .stopped), (7, false, 9000, nil),
            (7, false, 10_000, .vanished), (8, false, 0, .running),
        ] as [(Incarnation, Bool, Int, StopWatch.Outcome?)]
    )
    func `A node has stopped once it has left and fallen silent`(
        incarnation: Incarnation,
        hasLeft: Bool,
        silence: Int,
        expected: StopWatch.Outcome?
    ) {
        var watch = watch()
        watch.advance(now: .zero) { _ in
            .init(incarnation: incarnation, hasLeft: hasLeft, silence: .milliseconds(silence))
        }
        #expect(watch.outcomes[Self.node] == expected)
        #expect(watch.isOver == (expected != nil))
    }

    @Test
    func `A slow profile needs a longer silence, and the deadline ends the wait`() {
        var watch = watch(lostAfter: .seconds(3))
        let seen = StopWatch.Observation(incarnation: 7, hasLeft: true, silence: .seconds(2))
        watch.advance(now: .zero + .seconds(599)) { _ in seen }
        #expect(!watch.isOver)
        watch.advance(now: Self.deadline) { _ in seen }
        #expect(watch.outcomes == [Self.node: .running])
    }

    @Test
    func `A failure names the nodes that did stop`() {
        var watch = watch(unreachable: [NodeID(3)])
        watch.advance(now: .zero) { _ in .init(incarnation: 7, hasLeft: true, silence: .seconds(1)) }
        guard case .failed(let failure) = watch.response(version: 1, name: { "ctl\($0.rawValue)" }) else {
            Issue.record("an unreachable node must fail the stop")
            return
        }
        #expect(failure.message == "no answer from ctl3")
        #expect(failure.notes == ["ctl2: stopped"])
    }
}
