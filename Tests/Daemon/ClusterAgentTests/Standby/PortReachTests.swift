import Primitives
import ReplicatedState
import Testing

@testable import ClusterAgent

@Suite
struct PortReachTests {
    private var reach = PortReach()
    private var holder: PortReach.Holder? = PortReach.Holder(name: "ctl1", epoch: 1)
    private var refresh: UInt64 = 0
    private var recorded: Set<UInt16> = []

    /// Probes ports 1 to 5 for some turns, and returns them in that order.
    @discardableResult
    private mutating func probe(_ turns: Int, dropping dropped: Set<UInt16> = []) -> [UInt16] {
        let targets = (1...5).map { (port: UInt16) in
            let endpoint = Endpoint(address: .unspecified, port: port)
            return (
                PortReach.Target(listener: "l\(port)", endpoint: endpoint, address: "vip", refresh: refresh), holder
            )
        }
        return (0..<turns).compactMap { _ in
            guard
                let target = reach.next(of: targets, wasReached: { [recorded] in recorded.contains($0.endpoint.port) })
            else { return nil }
            reach.take(isAnswered: !dropped.contains(target.endpoint.port), by: target)
            return target.endpoint.port
        }
    }

    @Test
    mutating func `A port that was reached is a finding after three misses, until it answers again`() {
        #expect(probe(5) == [1, 2, 3, 4, 5])
        #expect(probe(3, dropping: [2]) == [1, 2, 2] && reach.findings.isEmpty)
        probe(1, dropping: [2])
        #expect(reach.findings.map(\.subject) == ["l2"] && reach.unreached.isEmpty)
        #expect(!probe(4).contains(2))
        probe(2)
        #expect(reach.findings.isEmpty)
    }

    @Test
    mutating func `A port that was never reached, or not since a refresh, is only not verified`() {
        probe(20, dropping: [2])
        #expect(reach.findings.isEmpty && reach.unreached.keys.sorted() == ["l2"])
        refresh = 1
        probe(20, dropping: [2, 3])
        #expect(reach.findings.isEmpty && reach.unreached.keys.sorted() == ["l2", "l3"])
    }

    @Test
    mutating func `A port that the log knows is a finding after three misses, once its holder serves`() {
        recorded = [1]
        probe(PortReach.mostMisses, dropping: [1])
        #expect(reach.findings.isEmpty && reach.hasUnprobed)
        holder?.isServing = true
        probe(PortReach.mostMisses, dropping: [1])
        #expect(reach.findings.map(\.subject) == ["l1"] && reach.reached.isEmpty)
    }

    @Test
    mutating func `A new holder gets time to start, and is then held to what the former one did`() {
        probe(5)
        holder = PortReach.Holder(name: "ctl2", epoch: 2)
        probe(PortReach.mostMissesAfterMove - 1, dropping: [1, 2, 3, 4, 5])
        #expect(reach.findings.isEmpty)
        probe(PortReach.mostMissesAfterMove * 6, dropping: [4])
        #expect(reach.findings.map(\.message) == ["0.0.0.0:4 of listener l4 on ctl2 can no longer be reached"])
        holder = nil
        #expect(probe(1).isEmpty && reach.findings.isEmpty)
    }
}
