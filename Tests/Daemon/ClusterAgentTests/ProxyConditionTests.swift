import Primitives
import Readiness
import ReplicatedState
import Testing

@testable import ClusterAgent

@Suite
struct ProxyConditionTests {
    @Test
    func `A prompt restart of the proxy is no failure, and repeated ones add up`() {
        var state = ProxyState()
        for time in [0, 500] { state.noteFailure(now: .zero + .milliseconds(time)) }
        #expect(state.condition(now: .zero + .milliseconds(700)) == .unknown)
        #expect(state.condition(now: .zero + .seconds(1)) == .down("haven-proxy is not running"))
    }

    @Test
    func `A starved proxy is down until it answers, and stays down if it is killed instead`() {
        var state = ProxyState()
        let now = Instant.zero + .seconds(100)
        (state.isRunning, state.judged) = (true, .running([:], version: 7))
        state.isStarved = true
        #expect(state.condition(now: now) == .down("haven-proxy is starved of CPU time"))
        #expect(state.findings(now: now, wallClock: 0).map(\.message) == ["haven-proxy is starved of CPU time"])
        state.isStarved = false
        #expect(state.condition(now: now) == .running([:], version: 7))
        #expect(state.findings(now: now, wallClock: 0).isEmpty)
        state.isStarved = true
        state.noteFailure(now: now, isHang: true)
        #expect(state.condition(now: now) == .down("haven-proxy is not running"))
    }

    @Test
    func `After a hang, the first failed restart counts at once`() {
        var state = ProxyState()
        state.noteFailure(now: .zero + .seconds(5), isHang: true)
        let soon = Instant.zero + .milliseconds(5050)
        #expect(state.condition(now: soon) == .unknown)
        state.noteFailure(now: soon)
        #expect(state.condition(now: soon) == .down("haven-proxy is not running"))
    }
}
