import ClusterModel
import Primitives
import ReplicatedState
import RequestCore
import Testing

@testable import ClusterAgent

@Suite
struct AttributeDeskTests {
    private static let node = NodeID(1)
    private static let start = Instant(nanoseconds: 1_000_000_000)

    private var state = ClusterState(
        configuration: ClusterConfiguration(name: "c", nodes: [Node(id: node, name: "n1", addresses: [])])
    )

    private static func desk(life: UInt64 = 1, incarnation: Incarnation = 1) -> AttributeDesk {
        AttributeDesk(node: node, life: Random128(high: 0, low: life), incarnation: incarnation)
    }

    private static func change(_ value: String?, _ name: String = "a") -> AttributeChange {
        AttributeChange(.node(node, .reboot), name, value)
    }

    private func seen(_ desk: AttributeDesk) -> String? { desk.seen(over: state.recorded).transient[Self.node]?["a"] }

    /// Takes what is due into the log.
    private mutating func write(_ desk: inout AttributeDesk, _ now: Instant) -> [AttributeChange]? {
        guard let (changes, batch) = desk.next(state.recorded, now: now) else { return nil }
        _ = state.apply(Command(change: .attributes(changes, batch), proposedAt: 0))
        _ = desk.ended(.done, now: now)
        return changes
    }

    @Test
    func `An agent sees its own words at once, and they go into the log once`() {
        var (test, desk) = (self, Self.desk())
        #expect(desk.take([Self.change("1")], delay: .zero, nil, now: Self.start) == nil)
        #expect(test.seen(desk) == "1")
        #expect(test.write(&desk, Self.start) == [Self.change("1")])
        #expect(test.write(&desk, Self.start) == nil)
        #expect(test.seen(desk) == "1" && desk.nextDeadline == nil)
        // Said again, as monitors do, it is no news.
        #expect(desk.take([Self.change("1")], delay: .zero, test.state.recorded, now: Self.start) == nil)
        #expect(desk.next(test.state.recorded, now: Self.start) == nil)
    }

    @Test
    func `A batch has only changes that were made with the same roles`() throws {
        var desk = Self.desk()
        _ = desk.take([Self.change("1")], delay: .zero, nil, roles: ["db:promoted"], now: Self.start)
        _ = desk.take([Self.change("2", "b")], delay: .zero, nil, now: Self.start)
        let next = desk.next(nil, now: Self.start)
        let (changes, batch) = try #require(next)
        #expect(changes == [Self.change("1")] && batch.roles == ["db:promoted"])
    }

    @Test
    func `What is said while a batch is under way follows it, also where it takes that back`() throws {
        var (test, desk) = (self, Self.desk())
        _ = desk.take([Self.change("1")], delay: .zero, nil, now: Self.start)
        #expect(test.write(&desk, Self.start) == [Self.change("1")])
        _ = desk.take([Self.change("2")], delay: .zero, test.state.recorded, now: Self.start)
        let next = desk.next(test.state.recorded, now: Self.start)
        let (changes, batch) = try #require(next)
        _ = desk.take([Self.change("1")], delay: .zero, test.state.recorded, now: Self.start)
        #expect(desk.next(test.state.recorded, now: Self.start) == nil && test.seen(desk) == "1")
        _ = test.state.apply(Command(change: .attributes(changes, batch), proposedAt: 0))
        _ = desk.ended(.done, now: Self.start)
        #expect(test.write(&desk, Self.start) == [Self.change("1")])
        #expect(test.state.recorded?.transient[Self.node] == ["a": "1"])
    }

    @Test
    func `Without a leader it is tried again, and what is refused again and again is given up`() {
        var desk = Self.desk()
        _ = desk.take([Self.change("1")], delay: .zero, nil, now: Self.start)
        var now = Self.start
        for refusal in 1...AttributeDesk.mostRefusals {
            #expect(desk.next(nil, now: now) != nil)
            if refusal == 1 {
                #expect(desk.ended(.unknown, now: now) == false)
                #expect(desk.next(nil, now: now) == nil && desk.nextDeadline == now + AttributeDesk.retryInterval)
                now = now + AttributeDesk.retryInterval
                #expect(desk.next(nil, now: now) != nil)
            }
            #expect(desk.ended(.refused, now: now) == (refusal == AttributeDesk.mostRefusals))
            now = now + AttributeDesk.retryInterval
        }
        #expect(desk.next(nil, now: now) == nil && desk.nextDeadline == nil)
    }

    @Test
    func `Dampening waits for more, and later words do not put the first off`() {
        var (test, desk) = (self, Self.desk())
        _ = desk.take([Self.change("1")], delay: .seconds(5), nil, now: Self.start)
        _ = desk.take([Self.change("2")], delay: .seconds(5), nil, now: Self.start + .seconds(3))
        #expect(test.write(&desk, Self.start + .seconds(4)) == nil && test.seen(desk) == "2")
        #expect(desk.nextDeadline == Self.start + .seconds(5))
        #expect(test.write(&desk, Self.start + .seconds(5)) == [Self.change("2")])
    }

    @Test
    func `After a reboot nothing of the earlier life is seen, and everybody forgets it`() {
        var (test, desk) = (self, Self.desk())
        _ = desk.take([Self.change("1")], delay: .zero, nil, now: Self.start)
        _ = test.write(&desk, Self.start)
        var restarted = Self.desk(incarnation: 2)
        #expect(test.seen(restarted) == "1" && restarted.next(test.state.recorded, now: Self.start) == nil)
        var rebooted = Self.desk(life: 2, incarnation: 3)
        #expect(test.seen(rebooted) == nil)
        #expect(test.write(&rebooted, Self.start) == [])
        #expect(test.state.recorded?.transient.isEmpty == true && test.write(&rebooted, Self.start) == nil)
    }

    @Test
    func `What cannot be recorded is refused at once, with all that came with it`() {
        var desk = Self.desk()
        let words = [Self.change("1"), Self.change("x", "bad name")]
        #expect(desk.take(words, delay: .zero, nil, now: Self.start)?.contains("bad name") == true)
        #expect(desk.next(nil, now: Self.start) == nil)
    }
}
