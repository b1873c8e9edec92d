import Primitives
import Testing

@testable import ClusterAgent

@Suite
struct WindDownTests {
    private static let start = Instant(nanoseconds: 1_000_000_000)

    private func step(isAwaited: Bool, exited: Bool, after milliseconds: Int) -> WindDown.Step {
        WindDown(isAwaited: isAwaited, heartbeatInterval: .milliseconds(100), timeout: .seconds(10), now: Self.start)
            .step(childrenHaveExited: exited, now: Self.start + .milliseconds(milliseconds))
    }

    @Test
    func `The agent exits with its proxy and guard, unless another node waits for its heartbeats`() {
        #expect(step(isAwaited: false, exited: true, after: 0) == .exit)
        #expect(step(isAwaited: true, exited: true, after: 499) == .wait)
        #expect(step(isAwaited: true, exited: true, after: 500) == .exit)
    }

    @Test
    func `Only a process that outlasts the timeout is killed`() {
        #expect(step(isAwaited: false, exited: false, after: 9999) == .wait)
        #expect(step(isAwaited: false, exited: false, after: 10_000) == .kill)
        #expect(step(isAwaited: false, exited: true, after: 10_000) == .exit)
    }
}
