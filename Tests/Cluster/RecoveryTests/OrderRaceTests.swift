import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// Order constraints and ordered clones hold when a second event overtakes a start or a stop (S6).
@Suite
struct OrderRaceTests {
    private static let plain: ClusterConfiguration = Clusters.three()
        .with(Clusters.process("db"), Clusters.process("web")).located("db", on: "n2", Score(500))

    private static func orderedClone(promoted: Int? = nil) -> ClusterConfiguration {
        Clusters.three().with(Clusters.process("db")).changed {
            $0.clones = [ResourceClone(of: "db", promoted: promoted)]
            $0.clones?[0].ordered = true
        }
    }

    /// Each node has been assigned its instance, with its own number as the epoch.
    private static func assigned(_ configuration: ClusterConfiguration) -> CoreScript {
        CoreScript(configuration, after: .give("db:n1", to: 1), .give("db:n2", to: 2), .give("db:n3", to: 3))
    }

    @Test
    func `Nothing starts after a resource that a restarted agent has not probed`() {
        let configuration = Self.plain.located("web", on: "n3", Score(500)).ordered("db", then: "web")
        var script = CoreScript(configuration, after: .raiseLevel(3), .give("db", to: 2))
        script.alive(2, incarnation: 2)
        script.apply(.announce(node: NodeID(2), incarnation: 2))
        script.report(2, incarnation: 2, probed: false)
        script.report(1)
        script.report(3)
        script.apply(.give("web", to: 3))
        #expect(script.core.conditions.contains(.blocked("db", .waitsForProbe(NodeID(2)))))
        #expect(script.state.assignments["web"] != nil && script.orders(3).isEmpty)
    }

    @Test
    func `Nothing starts after a suspended address until it has resumed`() {
        var script = ExecutorScript(
            Clusters.three().with(Clusters.address("vip"), Clusters.process("web")).ordered("vip", then: "web")
        )
        script.executor.prepare(.immediate, retainsAddresses: true, now: script.now)
        script.lease()
        script.order(["vip": 1], 1)
        script.end("start vip")
        script.wait(500)
        script.lease()
        script.order(["vip": 1, "web": 2], 2)
        #expect(script.pending == ["start vip"])
        script.end("start vip", .failed("busy"))
        #expect(script.pending.isEmpty)
        script.wait(200)
        script.end("start vip")
        #expect(script.pending == ["start web"])
    }

    @Test(arguments: [false, true])
    func `A pending start is withdrawn with the first resource of an asymmetrical order`(hasStopOrder: Bool) {
        var configuration = Self.plain.with(Clusters.process("log")).located("web", on: "n2", Score(500))
            .located("log", on: "n3", Score(500)).ordered("db", then: "web", symmetrical: false)
        if hasStopOrder { configuration = configuration.ordered("web", then: "log", .serialize) }
        var script = CoreScript(configuration, after: .give("db", to: 2), .give("web", to: 2), .give("log", to: 3))
        script.report(1)
        script.report(2, [.down("db", 1, .starting)])
        script.report(3, [.down("log", 3, .starting)])
        #expect(script.orders(2) == ["db@1", "web@2"])
        script.apply(.ban(resource: "db", node: NodeID(2), for: nil))
        #expect(script.orders(2).isEmpty)
    }

    @Test
    func `A member of an ordered cloned group waits for the turn of the members after it`() {
        let configuration = Clusters.three().with(Clusters.process("db"), Clusters.process("web")).changed {
            $0.groups = [ResourceGroup(name: "shop", resources: ["db", "web"])]
            $0.clones = [ResourceClone(of: "shop")]
            $0.clones?[0].ordered = true
            $0.nodes[2].standby = true
        }
        var script = CoreScript(
            configuration,
            after: .give("db:n1", to: 1),
            .give("web:n1", to: 1),
            .give("db:n2", to: 2),
            .give("web:n2", to: 2)
        )
        script.report(3)
        script.report(2, [.running("db:n2", 3), .down("web:n2", 4, .starting)])
        script.report(1, [.down("db:n1", 1)])
        #expect(script.orders(1).contains("web:n1@2"))
        #expect(script.proposed == [.release(resource: "db:n1", epoch: 1)])
        script.report(2, [.running("db:n2", 3), .running("web:n2", 4)])
        #expect(script.proposed == [.give("db:n1", to: 1)])
    }

    @Test
    func `The instance on a new witness stops in its turn`() {
        var script = Self.assigned(Self.orderedClone())
        script.report(1, [.down("db:n1", 1, .starting)])
        script.report(2, [.running("db:n2", 2)])
        script.report(3, [.running("db:n3", 3)])
        script.configure { $0.nodes[2].role = .witness }
        #expect(script.orders(3) == ["db:n3@3"])
        script.report(1, [.running("db:n1", 1)])
        #expect(script.orders(3).isEmpty)
    }

    @Test
    func `A role that was promoted twice is demoted in its turn`() {
        var rule = LocationRule(id: "any", resource: "db", rule: .defined("#uname"), score: Score(1))
        rule.role = .promoted
        var script = Self.assigned(Self.orderedClone(promoted: 1).changed { $0.locationRules = [rule] })
        script.report(2, [.running("db:n2", 2)])
        script.apply(.give("db:promoted", to: 2))
        script.report(2, [.running("db:n2", 2), .running("db:promoted", 4)])
        script.report(1, [.down("db:n1", 1, .starting)])
        script.report(3, [.running("db:n3", 3)])
        script.apply(.found(resource: "db:promoted", node: NodeID(3), incarnation: 1, besides: NodeID(2)))
        #expect(script.orders(2) == ["db:n2@2", "db:promoted@4"])
        script.report(1, [.running("db:n1", 1)])
        #expect(script.orders(2) == ["db:n2@2"])
    }

    @Test
    func `Starts that lack a lease do not hold up an ordered clone`() {
        var script = Self.assigned(Self.orderedClone())
        script.report(1, [.running("db:n1", 1)])
        for node: UInt8 in [2, 3] {
            script.alive(node, lease: false)
            script.report(node)
            script.report(node)
            #expect(script.orders(node) == ["db:n\(node)@\(node)"])
        }
        script.configure { $0.resources[0].enabled = false }
        for node: UInt8 in [2, 3, 2, 3] { script.report(node) }
        #expect(script.orders(1).isEmpty && script.orders(2).isEmpty && script.orders(3).isEmpty)
    }
}
