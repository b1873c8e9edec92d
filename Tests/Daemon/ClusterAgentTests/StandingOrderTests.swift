import AdminAPI
import ClusterModel
import NodeCore
import Primitives
import ReplicatedState
import Testing

@testable import ClusterAgent
@testable import RequestCore

/// Bans that operators order, from the request to their end.
@Suite
struct StandingOrderTests {
    /// Leads a cluster of one node, on which a process runs.
    private func leader() throws -> LoneLeader {
        var leader = try #require(LoneLeader())
        var wanted = leader.core.state.configuration
        wanted.resources = [Resource(name: "app", kind: .process(ProcessSpecification(command: ["/bin/app"])))]
        let origin = RequestOrigin(id: Random128(high: 1, low: 1), node: NodeID(1), uid: 0)
        leader.feed(.change(.configure(expected: leader.core.state.version, wanted), origin))
        for _ in 0..<200 where leader.core.state.protocolLevel < 2 || !runs(leader) { leader.wait() }
        try #require(runs(leader) && leader.core.state.protocolLevel == ProtocolLevel.newest)
        return leader
    }

    private func runs(_ leader: LoneLeader) -> Bool {
        leader.core.reports[NodeID(1)]?.resources.first?.state == .running
    }

    /// Takes a request, and has what follows from it carried out.
    private func carryOut(_ request: AdminRequest, _ leader: inout LoneLeader) -> AdminResponse? {
        var desk = RequestDesk(id: NodeID(1), newSecret: Secret.random)
        var actions = desk.take(
            request,
            // A request with a number that was answered would only be answered again.
            id: Random128(high: 7, low: UInt64(leader.answers.count + 1) * 100),
            uid: 0,
            origin: .here,
            core: leader.core,
            now: leader.now
        )
        for case .feed(.change(let change, let origin)) in actions {
            leader.feed(.change(change, origin))
            let outcome = leader.answers.last { $0.request == origin.id }?.outcome ?? .notLeader(nil)
            actions += desk.takeOutcome(of: origin.id, outcome, core: leader.core, now: leader.now)
        }
        return actions.response
    }

    @Test(arguments: [false, true])
    func `A limited standby ends when it is not renewed, unless an operator repeats it`(isRepeated: Bool) throws {
        var leader = try leader()
        let standby = AdminRequest.edit(.setStandby(nodes: ["ctl1"], standby: true), expected: nil)
        _ = carryOut(.limitStandby("ctl1"), &leader)
        _ = carryOut(standby, &leader)
        if isRepeated { _ = carryOut(standby, &leader) }
        let end = leader.now + StandbyLimit.duration.duration
        while leader.now < end {
            try #require(leader.core.state.configuration.nodes[0].standby)
            leader.wait()
        }
        #expect(leader.core.state.configuration.nodes[0].standby == isRepeated)
        #expect(leader.core.state.standbyLimits == nil)
    }

    @Test
    func `An edit names the settings that it keeps and that pcs would drop`() throws {
        var leader = try leader()
        func notes(_ edit: ConfigurationEdit) throws -> [String] {
            let response = carryOut(.edit(edit, expected: nil), &leader)
            let notes: [String]? = if case .done(_, let notes) = response { notes } else { nil }
            return try #require(notes, "\(String(describing: response))")
        }
        func banned(_ name: String) -> String {
            "\(name) stays banned from ctl1; haven resource clear \(name) ctl1 ends the ban"
        }
        #expect(try notes(.addToGroup(group: "shop", resources: ["app"], place: .end)) == [])
        _ = carryOut(.ban(resource: "shop", node: "ctl1", for: nil), &leader)
        #expect(try notes(.addLocation(resource: "shop", node: "ctl1", score: Score(-5), id: "near")) == [])
        #expect(try notes(.deleteConstraint(id: "near")) == [])
        #expect(
            try notes(.addLocation(resource: "shop", node: "ctl1", score: Score(5), id: "near")) == [banned("shop")]
        )
        #expect(try notes(.cloneResource(ResourceClone(of: "shop"))) == [])
        #expect(
            try notes(.addLocation(resource: "shop-clone", node: "ctl1", score: Score(9), id: "near")) == [
                banned("shop")
            ]
        )
        #expect(try notes(.uncloneResource("shop-clone")).first == banned("shop"))
        #expect(try notes(.removeFromGroup(group: "shop", resources: ["app"])) == [banned("app")])
        #expect(try notes(.cloneResource(ResourceClone(of: "app"))) == [])
        #expect(try notes(.setEnabled(resources: ["app"], enabled: false)) == [])
        #expect(
            try notes(.uncloneResource("app-clone")) == [
                banned("app"), "app keeps these constraints: near; haven constraint delete removes them",
                "app stays disabled; haven resource enable app starts it",
            ]
        )
        #expect(leader.core.state.isBanned("app", from: NodeID(1)))
    }

    @Test
    func `A ban says how it ends, is shown while it holds, and ends by itself`() throws {
        var leader = try leader()
        let start = leader.now
        let answer = carryOut(.ban(resource: "app", node: nil, for: .time(3000)), &leader)
        #expect(
            answer
                == .done(
                    version: leader.core.state.version,
                    notes: [
                        "app is banned from ctl1 for 3s; haven resource clear app ends it sooner",
                        "no other node can run it now, so it stops",
                    ]
                )
        )
        let view = StatusBuilder(core: leader.core, now: leader.now).status(digest: 0)
        #expect(view.resources.first?.orders == [.init(node: "ctl1", kind: .ban, left: 3000)])
        guard case .placement(let placement) = PlacementAnswer(core: leader.core).answer("app") else {
            Issue.record("no placement")
            return
        }
        #expect(placement.candidates.first?.terms.contains { $0.contains("banned by an operator") } == true)
        for _ in 0..<5000 where runs(leader) { leader.wait() }
        #expect(!runs(leader))
        for _ in 0..<5000 where !runs(leader) { leader.wait() }
        #expect(runs(leader) && leader.core.state.standingOrders == nil)
        #expect(leader.now - start >= .seconds(3) && leader.now - start < .seconds(5))
    }

    @Test
    func `A promoted role is banned by itself, and cleared with its clone`() throws {
        var leader = try leader()
        var wanted = leader.core.state.configuration
        let agent = OCFSpecification(provider: "heartbeat", type: "redis")
        wanted.resources.append(Resource(name: "db", kind: .ocf(agent)))
        wanted.clones = [ResourceClone(of: "db", promoted: 1)]
        let origin = RequestOrigin(id: Random128(high: 1, low: 2), node: NodeID(1), uid: 0)
        leader.feed(.change(.configure(expected: leader.core.state.version, wanted), origin))
        for name in ["db:promoted", "db-clone:promoted", "db:ctl1"] {
            guard case .done? = carryOut(.ban(resource: name, node: "ctl1", for: nil), &leader) else {
                Issue.record("\(name) cannot be banned")
                return
            }
        }
        #expect(leader.core.state.standingOrders?.map(\.resource) == ["db:promoted", "db"])
        let view = StatusBuilder(core: leader.core, now: leader.now).status(digest: 0)
        #expect(view.resources.first { $0.name == "db:ctl1" }?.orders?.count == 1)
        #expect(
            carryOut(.clearOnNode(resource: "db-clone", node: "ctl9"), &leader).map { "\($0)".contains("no node") }
                == true
        )
        _ = carryOut(.clearOnNode(resource: "db:promoted", node: "ctl1"), &leader)
        #expect(leader.core.state.standingOrders?.map(\.resource) == ["db"])
        _ = carryOut(.ban(resource: "db:promoted", node: "ctl1", for: nil), &leader)
        guard case .done? = carryOut(.clear(resource: "db-clone"), &leader) else {
            Issue.record("nothing is cleared")
            return
        }
        #expect(leader.core.state.standingOrders == nil)
    }

    @Test
    func `A ban without a time lasts until it is cleared`() throws {
        var leader = try leader()
        guard case .done(_, let notes)? = carryOut(.ban(resource: "app", node: "ctl1", for: nil), &leader) else {
            Issue.record("it was refused")
            return
        }
        #expect(notes.first == "app is banned from ctl1 until you run: haven resource clear app")
        for _ in 0..<500 { leader.wait() }
        #expect(!runs(leader))
        _ = carryOut(.clear(resource: "app"), &leader)
        for _ in 0..<200 where !runs(leader) { leader.wait() }
        #expect(runs(leader))
        #expect(
            carryOut(.clear(resource: "app"), &leader)
                == .done(version: leader.core.state.version, notes: ["app has no temporary move or ban"])
        )
    }

    @Test
    func `It is said how many failures are too many`() throws {
        var leader = try leader()
        var wanted = leader.core.state.configuration
        wanted.resources[0].migrationThreshold = 2
        let failure = Change.failure(resource: "app", node: NodeID(1), reason: "r", stopFailed: false)
        for (number, change) in [.configure(expected: 1, wanted), failure, failure].enumerated() {
            let origin = RequestOrigin(id: Random128(high: 2, low: UInt64(number)), node: NodeID(1), uid: 0)
            leader.feed(.change(change, origin))
        }
        guard case .placement(let placement) = PlacementAnswer(core: leader.core).answer("app") else {
            Issue.record("no placement")
            return
        }
        #expect(placement.candidates.first?.terms.contains("failed 2 times there, 1 is allowed") == true)
    }

    @Test
    func `What cannot be ordered is refused with a reason`() throws {
        var leader = try leader()
        for (request, reason) in [
            (.ban(resource: "ap", node: nil, for: nil), "there is no resource \"ap\""),
            (.ban(resource: "app", node: "ctl7", for: nil), "there is no node \"ctl7\""),
            (.ban(resource: "app", node: nil, for: .time(1)), "a temporary move or ban must last 1s to 30d"),
            (.move(resource: "app", to: "ctl1", for: .time(-5)), "a temporary move or ban must last 1s to 30d"),
            (.clear(resource: "x"), "there is no resource \"x\""),
        ] as [(AdminRequest, String)] {
            guard case .failed(let failure)? = carryOut(request, &leader) else {
                Issue.record("\(request) was taken")
                continue
            }
            #expect(failure.message.hasPrefix(reason), "\(failure.message)")
        }
    }
}
