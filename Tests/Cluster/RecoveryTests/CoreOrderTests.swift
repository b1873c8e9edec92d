import ClusterModel
import Placement
import Primitives
import Recovery
import ReplicatedState
import Testing

/// How a leader keeps orders between resources of different nodes.
@Suite
struct CoreOrderTests {
    /// `db` belongs on node 3, `web` on node 2.
    private static let plain = Clusters.three().with(Clusters.process("db"), Clusters.process("web"))
        .located("db", on: "n3", Score(500)).located("web", on: "n2", Score(500))
    private static let ordered = plain.ordered("db", then: "web")

    /// Both run where they belong: `db` under epoch 1, `web` under epoch 2.
    private static func running(_ configuration: ClusterConfiguration = ordered) -> CoreScript {
        var script = CoreScript(configuration, after: .give("db", to: 3), .give("web", to: 2))
        script.report(1)
        script.report(2, [.running("web", 2)])
        script.report(3, [.running("db", 1)])
        return script
    }

    @Test
    func `What this leader has just given to a node does not run before that node has said so`() {
        var script = CoreScript(Clusters.three().with(Clusters.process("db"), Clusters.process("web")))
        script.apply(.configure(expected: 0, Self.ordered), .give("db", to: 1), .give("web", to: 2))
        script.wait(400)
        #expect(script.orders(1) == ["db@1"] && script.orders(2).isEmpty)
    }

    @Test
    func `What was given to a node too early need not wait for others to stop before it is taken back`() {
        let names = ["app", "web", "cache"]
        var configuration = names.reduce(Clusters.three()) { $0.with(Clusters.process($1)) }.ordered("app", then: "web")
        configuration.groups = [ResourceGroup(name: "service", resources: ["web", "cache"])]
        configuration.clones = [ResourceClone(of: "service")]
        configuration.clones?[0].ordered = true
        let running: [Change] = [.give("app", to: 1), .give("web:n3", to: 3), .give("cache:n3", to: 3)]
        var script = CoreScript(configuration, after: running[0], running[1], running[2])
        script.settle()
        script.report(3, [.running("web:n3", 2), .running("cache:n3", 3)])
        script.report(1, [.down("app", 1, .starting)])
        script.apply(.give("web:n2", to: 2), .give("cache:n2", to: 2))
        #expect(script.orders(2).isEmpty)
    }

    @Test
    func `The second is given to its node once the first is reported to run`() {
        var script = CoreScript(Self.ordered)
        script.settle()
        #expect(script.proposed == [.give("db", to: 3)])
        #expect(script.core.conditions.contains(.blocked("web", .waitsForOrder("db", order: "o0"))))
        script.commit()
        script.report(3, [.down("db", 1, .starting)])
        #expect(script.proposed.isEmpty)
        script.report(3, [.running("db", 1)])
        #expect(script.proposed == [.give("web", to: 2)])
    }

    @Test
    func `Both are given to one node at once`() {
        var script = CoreScript(Self.ordered.located("web", on: "n3", .infinity))
        script.settle()
        let both = ["db", "web"].map { NewAssignment(resource: $0, node: NodeID(3), incarnation: 1) }
        #expect(script.proposed == [.assign(both)])
        script.commit()
        script.report(3, [.down("db", 1, .starting)])
        #expect(script.orders(3) == ["db@1", "web@2"] && script.proposed.isEmpty)
    }

    @Test
    func `Before the first is moved the second stops, and it starts again after the first`() {
        var script = Self.running()
        #expect(script.orders(2) == ["web@2"] && script.orders(3) == ["db@1"])
        script.configure { $0.nodes[2].standby = true }
        #expect(script.orders(2).isEmpty && script.orders(3) == ["db@1"])
        #expect(script.core.conditions.contains(.blocked("db", .waitsForOrder("web", order: "o0"))))
        script.report(2, [.down("web", 2, .stopping)])
        #expect(script.orders(3) == ["db@1"])
        script.report(2, [.down("web", 2)])
        #expect(script.orders(3).isEmpty)
        #expect(script.proposed == [.release(resource: "web", epoch: 2)])
        script.commit()
        script.report(3, [.down("db", 1)])
        #expect(script.proposed == [.release(resource: "db", epoch: 1), .give("db", to: 1)])
        script.commit()
        script.report(1, [.running("db", 3)])
        #expect(script.proposed == [.give("web", to: 2)])
    }

    @Test
    func `The second stops when the first restarts where it is, or is lost with its node`() {
        var script = Self.running()
        script.report(3, [.down("db", 1, .starting)])
        #expect(script.orders(2).isEmpty && script.orders(3) == ["db@1"])
        script = Self.running()
        script.lost(3)
        #expect(script.orders(2).isEmpty)
        script.report(2, [.down("web", 2)])
        script.commit()
        #expect(!script.proposed.contains(.give("web", to: 2)))
    }

    @Test
    func `The first does not wait for a second on a node that is lost, or that is left to the operator`() {
        var script = Self.running()
        script.lost(2)
        script.configure { $0.nodes[2].standby = true }
        #expect(script.orders(3).isEmpty)
        script = Self.running()
        script.configure {
            $0.resources[1].managed = false
            $0.nodes[2].standby = true
        }
        #expect(script.orders(2) == ["web@2"] && script.orders(3).isEmpty)
    }

    @Test
    func `What one of several is enough for runs on while another one does, and stops before the last`() {
        let either = Self.plain.with(Clusters.process("log")).located("log", on: "n1", Score(500)).changed {
            $0.orderSets = [OrderSet(id: "o", sets: [ResourceSet(["db", "web"]), ResourceSet(["log"])])]
            $0.orderSets?[0].sets[0].requireAll = false
        }
        var script = CoreScript(either)
        script.settle()
        let both = [("db", 3), ("web", 2)].map { NewAssignment(resource: $0, node: NodeID($1), incarnation: 1) }
        #expect(script.proposed == [.assign(both)])
        #expect(script.core.conditions.contains(.blocked("log", .waitsForOrder("db or web", order: "o"))))
        script.commit()
        script.report(3, [.down("db", 1, .starting)])
        #expect(script.proposed.isEmpty)
        script.report(2, [.running("web", 2)])
        #expect(script.proposed == [.give("log", to: 1)])
        script.commit()
        script.report(1, [.running("log", 3)])
        script.report(3, [.running("db", 1)])
        script.configure { $0.resources[1].enabled = false }
        #expect(script.orders(1) == ["log@3"] && script.orders(2).isEmpty)
        script.report(2, [.down("web", 2)])
        script.commit()
        script.configure { $0.resources[0].enabled = false }
        #expect(script.orders(1).isEmpty && script.orders(3) == ["db@1"])
        script.report(1, [.down("log", 3)])
        #expect(script.orders(3).isEmpty)
    }

    @Test
    func `What is left to the operator and runs is enough for what follows it`() {
        var script = Self.running()
        script.configure {
            $0.resources[0].managed = false
            $0.nodes[2].standby = true
        }
        #expect(script.orders(2) == ["web@2"] && script.orders(3) == ["db@1"])
    }

    @Test
    func `What follows something disabled stops first, and the plan says why it runs nowhere`() {
        var script = Self.running()
        script.configure { $0.resources[0].enabled = false }
        #expect(script.core.plan?.decision(for: "web")?.verdict == .withoutFirst("db", order: "o0"))
        #expect(script.orders(2).isEmpty && script.orders(3) == ["db@1"])
        script.report(2, [.down("web", 2)])
        #expect(script.orders(3).isEmpty)
        #expect(script.proposed == [.release(resource: "web", epoch: 2)])
    }

    @Test
    func `An order that is not symmetrical is about starts alone`() {
        var script = Self.running(Self.plain.ordered("db", then: "web", symmetrical: false))
        script.configure { $0.nodes[2].standby = true }
        #expect(script.orders(2) == ["web@2"] && script.orders(3).isEmpty)
    }

    @Test
    func `An optional order matters when both change`() {
        let optional = Self.plain.ordered("db", then: "web", .optional)
        var script = CoreScript(optional)
        script.settle()
        #expect(script.proposed == [.give("db", to: 3)])
        script.commit()
        script.report(3, [.running("db", 1)])
        #expect(script.proposed == [.give("web", to: 2)])
        script = Self.running(optional)
        script.report(3, [.down("db", 1, .starting)])
        #expect(script.orders(2) == ["web@2"])
        script.configure { configuration in
            for index in [1, 2] { configuration.nodes[index].standby = true }
        }
        #expect(script.orders(2).isEmpty && script.orders(3) == ["db@1"])
        script.report(2, [.down("web", 2)])
        #expect(script.orders(3).isEmpty)
        // Disabled, the first keeps nobody from starting.
        script = CoreScript(optional)
        script.configure { $0.resources[0].enabled = false }
        script.settle()
        #expect(script.proposed == [.give("web", to: 2)])
    }

    @Test
    func `What is serialized starts and stops one after the other`() {
        var script = CoreScript(Self.plain.ordered("db", then: "web", .serialize))
        script.settle()
        #expect(script.proposed == [.give("db", to: 3)])
        script.commit()
        script.report(3, [.down("db", 1, .starting)])
        #expect(script.proposed.isEmpty)
        script.report(3, [.running("db", 1)])
        #expect(script.proposed == [.give("web", to: 2)])
        script.commit()
        script.report(2, [.running("web", 2)])
        script.configure { configuration in
            for index in [1, 2] { configuration.nodes[index].standby = true }
        }
        #expect(script.orders(2).isEmpty && script.orders(3) == ["db@1"])
        script.report(2, [.down("web", 2)])
        // It starts elsewhere first, or the other stops first: never both at once.
        #expect(script.orders(3).isEmpty != script.proposed.contains(.give("web", to: 1)))
    }

    @Test
    func `What is taken back before it was ever ordered is free at once`() {
        var script = CoreScript(Clusters.three().with(Clusters.process("app")))
        script.settle()
        #expect(script.proposed == [.give("app", to: 1)])
        // It is banned from the node in the same moment in which the node is given it, so no sheet ever changes.
        script.apply(script.proposed[0], .ban(resource: "app", node: NodeID(1), for: nil))
        #expect(script.orders(1).isEmpty && script.proposed.isEmpty)
        script.wait(1)
        #expect(script.proposed == [.release(resource: "app", epoch: 1), .give("app", to: 2)])
    }
}
