import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// How a leader keeps orders with stops.
@Suite
struct StepOrderTests {
    /// `old` runs on node 2 under epoch 1; `new` belongs on node 3, and is disabled.
    private static func script(
        _ first: (OrderAction, ResourceName),
        then: (OrderAction, ResourceName),
        _ kind: OrderKind = .mandatory,
        symmetrical: Bool = true
    ) -> CoreScript {
        var configuration = Clusters.three().with(Clusters.process("old"), Clusters.process("new"))
            .located("old", on: "n2", Score(500)).located("new", on: "n3", Score(500))
        var order = OrderConstraint(id: "o", first: first.1, then: then.1, kind: kind, symmetrical: symmetrical)
        (order.firstAction, order.thenAction) = (first.0, then.0)
        configuration.orders = [order]
        configuration.resources[1].enabled = false
        var script = CoreScript(configuration, after: .give("old", to: 2))
        script.settle()
        script.report(2, [.running("old", 1)])
        return script
    }

    private static func swap(_ configuration: inout ClusterConfiguration) {
        for index in 0...1 { configuration.resources[index].enabled.toggle() }
    }

    private static func startNew(_ script: inout CoreScript) {
        script.configure { $0.resources[1].enabled = true }
        #expect(script.proposed == [.give("new", to: 3)])
        script.commit()
        script.report(3, [.running("new", 2)])
    }

    @Test(arguments: [("old", "new"), ("new", "old")])
    func `A start waits for a stop, either way round`(first: ResourceName, then: ResourceName) {
        var script = Self.script((.stop, first), then: (.start, then))
        script.configure(Self.swap)
        #expect(script.orders(2).isEmpty && script.proposed.isEmpty)
        #expect(script.core.conditions.contains(.blocked("new", .waitsForOrder("old", order: "o"))))
        script.report(2, [.down("old", 1)])
        #expect(script.proposed.contains(.give("new", to: 3)))
    }

    @Test
    func `No start waits for what is not to stop, or against the direction of its order`() {
        var script = Self.script((.stop, "old"), then: (.start, "new"))
        Self.startNew(&script)
        #expect(script.orders(2) == ["old@1"] && script.orders(3) == ["new@2"])
        script = Self.script((.stop, "new"), then: (.start, "old"), symmetrical: false)
        script.configure(Self.swap)
        #expect(script.proposed == [.give("new", to: 3)])
    }

    @Test(arguments: [OrderKind.mandatory, .optional])
    func `Only a mandatory order waits for the fence of what has to stop`(kind: OrderKind) {
        var script = Self.script((.stop, "old"), then: (.start, "new"), kind)
        script.lost(2)
        script.configure(Self.swap)
        #expect(script.proposed.contains(.give("new", to: 3)) == (kind == .optional))
        script.apply(.fenceConfirmed(node: NodeID(2), incarnation: 1))
        #expect(script.proposed.contains(.give("new", to: 3)) == (kind == .mandatory))
    }

    @Test(arguments: [OrderKind.mandatory, .optional])
    func `A stop waits for a start`(kind: OrderKind) {
        var script = Self.script((.start, "new"), then: (.stop, "old"), kind)
        script.configure(Self.swap)
        script.commit()
        script.report(3, [.down("new", 2, .starting)])
        #expect(script.orders(2) == ["old@1"])
        script.report(3, [.running("new", 2)])
        #expect(script.orders(2).isEmpty)
    }

    @Test(arguments: [OrderKind.mandatory, .optional])
    func `Only a mandatory order waits for a start that does not come, until the node leaves`(kind: OrderKind) {
        var script = Self.script((.start, "new"), then: (.stop, "old"), kind)
        script.configure { $0.resources[0].enabled = false }
        #expect(script.orders(2).isEmpty == (kind == .optional))
        script.report(2, [.running("old", 1)], leaving: true)
        #expect(script.orders(2).isEmpty)
    }

    @Test(arguments: [true, false])
    func `Of two that have to move one runs all the time`(symmetrical: Bool) {
        var script = Self.script((.start, "new"), then: (.stop, "old"), symmetrical: symmetrical)
        Self.startNew(&script)
        script.configure { for node in 1...2 { $0.nodes[node].standby = true } }
        script.report(3, [.down("new", 2)])
        script.commit()
        #expect(script.orders(1) == ["new@3"] && script.orders(2) == ["old@1"])
        script.report(1, [.running("new", 3)])
        #expect(script.orders(2).isEmpty)
    }

    /// `vip` runs with `old`, under epoch 2.
    private static func followed(stop unit: ResourceName) -> CoreScript {
        var script = script((.start, "new"), then: (.stop, "old"))
        script.configure {
            $0 = $0.with(Clusters.process("vip")).colocated("vip", with: "old", .infinity)
            $0.orders?[0].then = unit
        }
        script.commit()
        script.report(2, [.running("old", 1), .running("vip", 2)])
        script.configure { $0.nodes[1].standby = true }
        return script
    }

    @Test(arguments: ["old", "vip"])
    func `What moves together waits together, until what all of it needs fails`(unit: ResourceName) {
        var script = Self.followed(stop: unit)
        #expect(script.orders(2) == ["old@1", "vip@2"])
        #expect(script.core.conditions.contains(.blocked(unit, .waitsForOrder("new", order: "o"))))
        script.report(2, [.down("old", 1, .failed), .running("vip", 2)])
        #expect(script.orders(2).isEmpty)
    }

    @Test(arguments: [Score.infinity, .minusInfinity])
    func `No stop waits for a start that waits for it`(score: Score) {
        var script = Self.script((.start, "new"), then: (.stop, "old"))
        script.configure {
            $0 = $0.colocated("new", with: "old", score).located("old", on: "n1", .infinity)
                .located("new", on: "n2", Score(900))
            $0.resources[1].enabled = true
        }
        #expect(!script.orders(2).contains("old@1"))
    }

    @Test
    func `Two stops have an order where their starts have none`() {
        var script = Self.script((.stop, "old"), then: (.stop, "new"), symmetrical: false)
        Self.startNew(&script)
        script.configure { for index in 0...1 { $0.resources[index].enabled = false } }
        #expect(script.orders(2).isEmpty && script.orders(3) == ["new@2"])
        script.report(2, [.down("old", 1)])
        #expect(script.orders(3).isEmpty)
    }
}
