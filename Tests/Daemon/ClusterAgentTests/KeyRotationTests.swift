import Primitives
import ReplicatedState
import Testing

@testable import ClusterAgent

@Suite
struct KeyRotationTests {
    private static let start = Instant(nanoseconds: 1_000_000_000)

    private static func keys(_ change: (inout ClusterKeys) -> Void) -> ClusterKeys {
        var keys = ClusterKeys()
        change(&keys)
        return keys
    }

    private static let distributing = keys { $0.secrets[2] = Secret("00") }

    /// The first step, where `lagging` names the one node that has not applied everything.
    private func step(_ keys: ClusterKeys, lagging: Lag? = nil) -> KeyRotation.Step? {
        var rotation = KeyRotation()
        return rotation.nextStep(keys, isLeading: true, now: Self.start) { includingUnreachable in
            lagging == nil || (lagging == .unreachable && !includingUnreachable)
        }
    }

    private enum Lag {
        case reachable
        case unreachable
    }

    @Test
    func `A new key is used only once every node has it`() {
        #expect(step(Self.distributing) == .activate)
        #expect(step(Self.distributing, lagging: .reachable) == nil)
        #expect(step(Self.distributing, lagging: .unreachable) == nil)
        #expect(Self.distributing.change(for: .activate) == .useKey(generation: 2))
    }

    @Test
    func `A forced rotation waits only for reachable nodes`() {
        var forced = Self.distributing
        forced.leavesAbsentBehind = true
        #expect(step(forced, lagging: .unreachable) == .activate)
        #expect(step(forced, lagging: .reachable) == nil)
    }

    @Test
    func `The removal of a node starts a rotation, but after the one in progress`() {
        #expect(step(Self.keys { $0.mustRotate = true }, lagging: .reachable) == .install)
        var both = Self.distributing
        both.mustRotate = true
        #expect(step(both) == .activate)
    }

    @Test
    func `Old keys are retired only once every node uses the new one`() {
        let keys = Self.keys { $0.retiresByItself = true }
        #expect(step(keys) == .retire)
        #expect(step(keys, lagging: .unreachable) == nil)
        #expect(step(ClusterKeys()) == nil)
    }

    @Test
    func `Only the leader proposes, once per interval`() {
        var rotation = KeyRotation()
        func step(after time: Duration, isLeading: Bool = true) -> KeyRotation.Step? {
            rotation.nextStep(Self.distributing, isLeading: isLeading, now: Self.start + time) { _ in true }
        }
        #expect(step(after: .zero) == .activate)
        #expect(rotation.nextDeadline == Self.start + KeyRotation.interval)
        #expect(step(after: KeyRotation.interval / 2) == nil)
        #expect(step(after: KeyRotation.interval) == .activate)
        #expect(step(after: KeyRotation.interval * 2, isLeading: false) == nil)
        #expect(rotation.nextDeadline == nil)
    }
}
