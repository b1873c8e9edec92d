import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// A node that returns after its grace, while its fence is under way.
@Suite
struct CoreGraceTests {
    private let two = NodeID(2)

    private func script() -> CoreScript {
        var script = CoreScript(Clusters.three(), after: .raiseLevel(4))
        script.settle()
        script.lost(2)
        return script
    }

    private func fencing() -> CoreScript {
        var script = script()
        script.wait(5000)
        script.commit()
        #expect(script.fenced == [two])
        return script
    }

    @Test(arguments: [false, true])
    func `A fence that has not cut the power is cancelled`(hasFailed: Bool) {
        var script = fencing()
        if !hasFailed {
            script.alive(2, lease: false)
            #expect(script.effects.contains(.withdrawFence(node: two, incarnation: 1)))
        }
        script.give(.fenceResult(node: two, incarnation: 1, failure: "no answer"))
        if hasFailed {
            script.commit()
            script.alive(2, lease: false)
        }
        #expect(script.proposed == [.fenceCancelled(node: two, incarnation: 1, reason: "no answer")])
        script.commit()
        #expect(script.state.fences.isEmpty && script.state.pastFences?.count == 1)
    }

    @Test(arguments: [5, 6] as [UInt8])
    func `An operator's fence of a healthy node is closed once it has failed`(level: UInt8) {
        var script = CoreScript(Clusters.three(), after: .raiseLevel(level))
        let origin = RequestOrigin(id: Random128(high: 1, low: 1), node: NodeID(1), uid: 0)
        let order = Change.fenceOrdered(node: two, incarnation: 1, reason: "requested")
        script.settle()
        _ = script.state.apply(Command(change: order, request: origin, proposedAt: 0))
        script.apply(.fenceEnded(node: two, incarnation: 1, failure: "no answer", means: nil))
        script.commit()
        #expect(script.state.fences.isEmpty == (level == 6) && script.proposed.isEmpty)
        #expect(script.state.lastFence(of: two)?.outcome == .failed("no answer"))
    }

    @Test
    func `The next leader does not fence a node that has returned`() {
        var script = fencing()
        script.lead(term: 8)
        #expect(script.fenced.isEmpty)
        script.commit()
        #expect(script.state.fences.isEmpty)
    }

    @Test
    func `A fence that an operator repeats is carried through`() {
        var script = fencing()
        let origin = RequestOrigin(id: Random128(high: 1, low: 1), node: NodeID(1), uid: 0)
        let order = Change.fenceOrdered(node: two, incarnation: 1, reason: "requested")
        _ = script.state.apply(Command(change: order, request: origin, proposedAt: 0))
        script.apply(.fenceCancelled(node: two, incarnation: 1, reason: "late"))
        script.lead(term: 8)
        #expect(script.fenced == [two])
    }

    @Test(arguments: [false, true])
    func `Only a node that got a lease gets a new grace`(lease: Bool) {
        var script = script()
        script.wait(4000)
        script.alive(2, lease: lease)
        script.wait(1000)
        script.lost(2)
        #expect(script.proposed.isEmpty == lease)
    }

    @Test
    func `A BMC that fails is not asked again, and a late answer is ignored`() throws {
        var script = script()
        var query: PowerQuery?
        for case .readPower(let sent, _) in script.effects { query = sent }
        script.give(.powerRead(try #require(query), isOff: nil))
        script.wait(2000)
        #expect(!script.effects.contains { if case .readPower = $0 { true } else { false } })
        script.give(.powerRead(try #require(query), isOff: true))
        #expect(script.proposed.isEmpty)
    }
}
