import ClusterModel
import Primitives
import ReplicatedState
import Testing

/// Bans, and moves that hold for a while, as the log changes them.
@Suite
struct StandingOrderTests {
    private static let (one, two) = (NodeID(1), NodeID(2))

    private func state(_ changes: Change...) -> ClusterState {
        var configuration = ClusterConfiguration(
            name: "c",
            nodes: [Self.one, Self.two].map { Node(id: $0, name: "n\($0.rawValue)", addresses: []) }
        )
        let kind = ResourceKind.process(ProcessSpecification(command: ["/bin/true"]))
        configuration.resources = ["a", "b"].map { Resource(name: $0, kind: kind) }
        var state = ClusterState(configuration: configuration)
        for change in changes { _ = state.apply(Command(change: change, proposedAt: 5)) }
        return state
    }

    private func orders(_ changes: Change...) -> [String] {
        var state = state()
        for change in changes { _ = state.apply(Command(change: change, proposedAt: 5)) }
        return (state.standingOrders ?? []).map { "\($0.kind.rawValue) \($0.resource) \($0.node.rawValue)" }
    }

    @Test
    func `The newest order about a resource and a node wins`() {
        #expect(orders(.ban(resource: "a", node: Self.one, for: nil)) == ["ban a 1"])
        #expect(
            orders(.ban(resource: "a", node: Self.one, for: nil), .ban(resource: "b", node: Self.one, for: .time(9)))
                == ["ban a 1", "ban b 1"]
        )
        #expect(
            orders(.ban(resource: "a", node: Self.one, for: nil), .move(resource: "a", to: Self.one, for: .time(9000)))
                == ["prefer a 1"]
        )
        #expect(
            orders(.move(resource: "a", to: Self.one, for: .time(9000)), .move(resource: "a", to: Self.two)).isEmpty
        )
        #expect(
            orders(.move(resource: "a", to: Self.one, for: .time(9000)), .ban(resource: "a", node: Self.one, for: nil))
                == ["ban a 1"]
        )
        let banned = state(
            .ban(resource: "a", node: Self.one, for: .time(9000)),
            .ban(resource: "a", node: Self.one, for: nil)
        )
        #expect(banned.standingOrders?.map(\.lasts) == [nil])
        #expect(banned.isBanned("a", from: Self.one) && !banned.isBanned("a", from: Self.two))
    }

    @Test
    func `Clearing ends one order, or all with the move that is under way`() {
        let all: [Change] = [
            .ban(resource: "a", node: Self.one, for: nil), .move(resource: "a", to: Self.two, for: .time(9000)),
        ]
        var state = state()
        for change in all { _ = state.apply(Command(change: change, proposedAt: 5)) }
        var other = state
        _ = state.apply(Command(change: .clear(resource: "a", node: Self.one), proposedAt: 5))
        #expect(state.standingOrders?.map(\.kind) == [.prefer] && state.moves["a"] == Self.two)
        _ = other.apply(Command(change: .clear(resource: "a", node: nil), proposedAt: 5))
        #expect(other.standingOrders == nil && other.moves.isEmpty)
    }

    @Test
    func `A move that did not arrive leaves nothing behind, one that did holds for its time`() {
        let given = [
            Change.announce(node: Self.two, incarnation: 1),
            .assign([NewAssignment(resource: "a", node: Self.two, incarnation: 1)]),
        ]
        var state = state(.move(resource: "a", to: Self.two, for: .time(9000)))
        var arrived = state
        _ = state.apply(Command(change: .moveEnded(resource: "a"), proposedAt: 5))
        #expect(state.standingOrders == nil)
        for change in given + [.moveEnded(resource: "a")] {
            _ = arrived.apply(Command(change: change, proposedAt: 5))
        }
        #expect(arrived.standingOrders?.map(\.lasts) == [9000] && arrived.moves.isEmpty)
    }

    @Test
    func `What holds until a node is back ends when its agent starts again`() {
        let begun: [Change] = [
            .announce(node: Self.one, incarnation: 3), .announce(node: Self.two, incarnation: 1),
            .assign([NewAssignment(resource: "a", node: Self.one, incarnation: 3)]),
            .move(resource: "a", to: Self.two, for: .nodeIsBack), .ban(resource: "b", node: Self.two, for: .nodeIsBack),
        ]
        var state = state()
        for change in begun { _ = state.apply(Command(change: change, proposedAt: 5)) }
        func left(after node: NodeID, _ incarnation: Incarnation) -> [ResourceName] {
            _ = state.apply(Command(change: .announce(node: node, incarnation: incarnation), proposedAt: 5))
            return (state.standingOrders ?? []).map(\.resource)
        }
        #expect(left(after: Self.one, 3) == ["a", "b"])
        #expect(left(after: Self.one, 4) == ["b"])
        #expect(left(after: Self.two, 2) == [])
        // It is on no other node that it could leave.
        #expect(state.apply(asked(.move(resource: "a", to: Self.one, for: .nodeIsBack))) != .applied(state.version))
        #expect(state.standingOrders == nil)
    }

    @Test
    func `Nothing is remembered of what is gone, and nothing needs more than the second level`() {
        var state = state(.ban(resource: "a", node: Self.one, for: nil), .ban(resource: "b", node: Self.two, for: nil))
        var wanted = state.configuration
        wanted.resources.removeFirst()
        _ = state.apply(Command(change: .configure(expected: 0, wanted), proposedAt: 5))
        #expect(state.standingOrders?.map(\.resource) == ["b"])
        #expect(Change.ban(resource: "a", node: Self.one, for: nil).level == 2)
        #expect(Change.move(resource: "a", to: Self.one).level == 1)
        #expect(Change.move(resource: "a", to: Self.one, for: .time(1000)).level == 2)
        #expect(state.apply(asked(.ban(resource: "x", node: Self.one, for: nil))) != .applied(1))
    }

    private func asked(_ change: Change) -> Command {
        let origin = RequestOrigin(id: Random128(high: 0, low: 1), node: Self.one, uid: 0)
        return Command(change: change, request: origin, proposedAt: 0)
    }
}
