import AdminAPI
import ClusterModel
import NodeCore
import Primitives
import ReplicatedState
import Testing

@testable import ClusterAgent
@testable import RequestCore

/// What would run where if something were otherwise.
@Suite
struct ForecastTests {
    private func forecast(_ leader: LoneLeader, _ supposition: Supposition) throws -> Forecast {
        guard case .forecast(let forecast) = ForecastAnswer(core: leader.core).answer(supposition) else {
            throw CancellationError()
        }
        return forecast
    }

    /// Has a process that runs.
    private func leader() throws -> LoneLeader {
        var leader = try #require(LoneLeader())
        var wanted = leader.core.state.configuration
        wanted.resources = [Resource(name: "app", kind: .process(ProcessSpecification(command: ["/bin/app"])))]
        let origin = RequestOrigin(id: Random128(high: 1, low: 1), node: NodeID(1), uid: 0)
        leader.feed(.change(.configure(expected: leader.core.state.version, wanted), origin))
        for _ in 0..<100 where leader.core.state.assignments["app"] == nil {
            leader.wait()
        }
        try #require(leader.core.state.assignments["app"]?.node == NodeID(1))
        return leader
    }

    @Test
    func `Standby, a loss and another file are supposed, and nothing changes`() throws {
        let leader = try leader()
        let version = leader.core.state.version
        #expect(try forecast(leader, Supposition()).moves.isEmpty)
        let standby = try forecast(leader, Supposition(standby: ["ctl1"]))
        #expect(standby.moves == [.init(resource: "app", from: "ctl1", to: nil, reason: "no node can run it")])
        #expect(standby.notes.isEmpty)
        let lost = try forecast(leader, Supposition(lost: ["ctl1"]))
        #expect(lost.moves.first?.reason.contains("no fence device") == true)
        #expect(lost.notes.first?.contains("quorum would be lost") == true)
        var file = leader.core.state.configuration
        file.resources = []
        let emptied = try forecast(leader, Supposition(configuration: file))
        #expect(emptied.moves.map(\.to) == [nil])
        #expect(leader.core.state.version == version)
    }

    @Test
    func `Copies, the promotion of one, and what follows it are foreseen though nothing runs yet`() throws {
        let leader = try #require(LoneLeader())
        var file = leader.core.state.configuration
        file.resources = [
            Resource(name: "db", kind: .ocf(OCFSpecification(provider: "pacemaker", type: "Stateful"))),
            Resource(name: "app", kind: .process(ProcessSpecification(command: ["/bin/app"]))),
        ]
        file.clones = [ResourceClone(of: "db", promoted: 1)]
        var follow = ColocationConstraint(id: "follow", resource: "app", with: "db", score: .infinity)
        follow.withRole = .promoted
        file.colocations = [follow]
        let moves = try forecast(leader, Supposition(configuration: file)).moves
        #expect(moves.map(\.resource) == ["db:ctl1", "db:promoted", "app"])
        #expect(moves.allSatisfy { $0.to == "ctl1" })
    }

    @Test(arguments: [OrderKind.mandatory, .optional], [true, false])
    func `A stop that would wait for a start that does not come is told`(kind: OrderKind, starts: Bool) throws {
        let leader = try leader()
        var file = leader.core.state.configuration
        file.resources.append(Resource(name: "new", kind: .process(ProcessSpecification(command: ["/bin/new"]))))
        (file.resources[0].enabled, file.resources[1].enabled) = (false, starts)
        var order = OrderConstraint(id: "relay", first: "new", then: "app", kind: kind, symmetrical: false)
        order.thenAction = .stop
        file.orders = [order]
        let note = "but app would stay on ctl1, with its colocated resources, until new runs (order relay)"
        let notes = try forecast(leader, Supposition(configuration: file)).notes
        #expect(notes == (kind == .mandatory && !starts ? [note] : []))
    }

    @Test
    func `A node that does not exist is named`() throws {
        let leader = try leader()
        for supposition in [Supposition(standby: ["ctl7"]), Supposition(lost: ["ctl7"])] {
            guard case .failed(let failure) = ForecastAnswer(core: leader.core).answer(supposition) else {
                Issue.record("it was answered")
                continue
            }
            #expect(failure.message.contains("ctl7") && failure.message.contains("ctl1"))
        }
    }
}
