import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// Orders with resources that run on many nodes at once.
@Suite
struct CloneOrderTests {
    /// `api` is cloned, and `web` belongs on node 2.
    private static var first: ClusterConfiguration {
        var result = Clusters.three().with(Clusters.process("api"), Clusters.process("web"))
            .located("web", on: "n2", Score(500)).ordered("api", then: "web")
        result.clones = [ResourceClone(of: "api")]
        return result
    }

    private static func given(_ script: CoreScript) -> [ResourceName] {
        script.proposed.flatMap { if case .assign(let list) = $0 { list.map(\.resource) } else { [ResourceName]() } }
    }

    @Test
    func `What starts after a clone runs while one copy does, wherever that is`() {
        var script = CoreScript(Self.first)
        script.settle()
        #expect(Self.given(script) == ["api:n1", "api:n2", "api:n3"])
        #expect(script.core.conditions.contains(.blocked("web", .waitsForOrder("api", order: "o0"))))
        script.commit()
        script.report(1, [.running("api:n1", 1)])
        #expect(script.proposed == [.give("web", to: 2)])
        script.commit()
        script.report(2, [.running("api:n2", 2), .running("web", 4)])
        script.report(3, [.running("api:n3", 3)])
        script.configure { $0.nodes[0].standby = true }
        #expect(script.orders(1).isEmpty && script.orders(2) == ["api:n2@2", "web@4"])
    }

    @Test
    func `What starts after a promotion waits for it, and stops before the copy is demoted`() {
        var configuration = Clusters.three().with(Clusters.process("db"), Clusters.process("web"))
            .located("web", on: "n2", Score(500)).ordered("db", then: "web")
        configuration.resources[0].kind = .ocf(OCFSpecification(provider: "heartbeat", type: "db"))
        configuration.clones = [ResourceClone(of: "db", promoted: 1)]
        configuration.nodes[0].attributes = ["master-db": "5"]
        configuration.orders?[0].firstRole = .promoted
        let copies = (1...3).map { Change.give("db:n\($0)", to: UInt8($0)) }
        var script = CoreScript(configuration, after: copies[0], copies[1], copies[2], .give("db:promoted", to: 1))
        script.report(1, [.running("db:n1", 1), .down("db:promoted", 4, .starting)])
        script.report(2, [.running("db:n2", 2)])
        script.report(3, [.running("db:n3", 3)])
        #expect(script.proposed.isEmpty)
        #expect(script.core.conditions.contains(.blocked("web", .waitsForOrder("db:promoted", order: "o0"))))
        script.report(1, [.running("db:n1", 1), .running("db:promoted", 4)])
        #expect(script.proposed == [.give("web", to: 2)])
        script.commit()
        script.report(2, [.running("db:n2", 2), .running("web", 5)])
        script.configure { $0.resources[0].enabled = false }
        #expect(script.orders(2).contains("web@5") == false && script.orders(1).contains("db:promoted@4"))
        script.report(2, [.running("db:n2", 2), .down("web", 5)])
        #expect(!script.orders(1).contains("db:promoted@4"))
    }

    @Test
    func `Before the last copies are stopped, what starts after them is`() {
        var script = CoreScript(
            Self.first,
            after: .give("api:n1", to: 1),
            .give("api:n2", to: 2),
            .give("api:n3", to: 3),
            .give("web", to: 2)
        )
        script.report(1, [.running("api:n1", 1)])
        script.report(2, [.running("api:n2", 2), .running("web", 4)])
        script.report(3, [.running("api:n3", 3)])
        script.configure { $0.resources[0].enabled = false }
        // Its own node knows the order.
        #expect(script.orders(2).isEmpty && script.orders(1) == ["api:n1@1"] && script.orders(3) == ["api:n3@3"])
        #expect(script.core.conditions.contains(.blocked("api:n3", .waitsForOrder("web", order: "o0"))))
        script.report(2, [.down("api:n2", 2), .down("web", 4)])
        #expect(script.orders(1).isEmpty && script.orders(3).isEmpty)
    }

    @Test
    func `With clone-min as many copies have to run before what starts after the clone`() {
        let configuration = Self.first.changed { $0.clones?[0].minimum = 2 }
        var script = CoreScript(configuration)
        script.settle()
        script.commit()
        script.report(1, [.running("api:n1", 1)])
        #expect(script.proposed.isEmpty)
        script.report(2, [.running("api:n2", 2)])
        #expect(script.proposed == [.give("web", to: 2)])
        script.commit()
        script.report(2, [.running("api:n2", 2), .running("web", 4)])
        script.report(3, [.running("api:n3", 3)])
        script.configure { $0.nodes[0].standby = true }
        #expect(script.orders(1).isEmpty && script.orders(2).contains("web@4"))
        script.report(1, [.down("api:n1", 1)])
        script.configure { $0.nodes[2].standby = true }
        // Only one would be left.
        #expect(!script.orders(2).contains("web@4") && script.orders(3) == ["api:n3@3"])
    }

    @Test
    func `The copies of an ordered clone start one after the other`() {
        var configuration = Clusters.three().with(Clusters.process("api"))
        configuration.clones = [ResourceClone(of: "api")]
        configuration.clones?[0].ordered = true
        var script = CoreScript(configuration)
        script.settle()
        for node in 1...3 {
            #expect(Self.given(script) == ["api:n\(node)"])
            script.commit()
            let report = [ResourceReport.down("api:n\(node)", Epoch(node), .starting)]
            script.report(UInt8(node), report)
            #expect(script.proposed.isEmpty)
            script.report(UInt8(node), [.running("api:n\(node)", Epoch(node))])
        }
        #expect(script.state.assignments.count == 3)
    }

    /// Both are cloned.
    private static func both(interleave: Bool?) -> ClusterConfiguration {
        var result = first
        result.clones?.append(ResourceClone(of: "web"))
        result.clones?[1].interleave = interleave
        return result
    }

    @Test
    func `A copy starts after the one of another clone on its own node, or after any copy of it`() {
        var script = CoreScript(Self.both(interleave: nil))
        script.settle()
        #expect(Self.given(script) == ["api:n1", "api:n2", "api:n3", "web:n1", "web:n2", "web:n3"])
        script = CoreScript(Self.both(interleave: false))
        script.settle()
        #expect(Self.given(script) == ["api:n1", "api:n2", "api:n3"])
        script.commit()
        script.report(3, [.running("api:n3", 3)])
        #expect(Self.given(script) == ["web:n1", "web:n2", "web:n3"])
    }

    @Test
    func `A node starts and stops its copies in order`() {
        var script = ExecutorScript(Self.both(interleave: nil))
        for name in ["api:n1", "web:n1"] { script.end("probe \(name)", .notRunning) }
        script.lease(for: 1_000_000)
        script.order(["api:n1": 1, "web:n1": 4], 1)
        #expect(script.pending == ["start api:n1"])
        script.end("start api:n1")
        #expect(script.pending == ["start web:n1"])
        script.end("start web:n1")
        script.order([:], 2)
        #expect(script.pending == ["stop web:n1"])
        script.end("stop web:n1")
        #expect(script.pending == ["stop api:n1"])
    }
}
