import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Primitives
import ReplicatedState
import Testing

@testable import ClusterAgent
@testable import RequestCore

@Suite
struct RequestDeskTests {
    private static let request = Random128(high: 7, low: 100)
    private static let edit = ConfigurationEdit.setProperty(.stonithTimeout(77_000))

    private func take(_ request: AdminRequest, _ desk: inout RequestDesk, _ leader: LoneLeader) -> [RequestDesk.Action]
    {
        desk.take(request, id: Self.request, uid: 0, origin: .here, core: leader.core, now: leader.now)
    }

    private func proposals(_ actions: [RequestDesk.Action]) -> [(change: Change, origin: RequestOrigin)] {
        actions.compactMap { action in
            if case .feed(.change(let change, let origin)) = action { (change, origin) } else { nil }
        }
    }

    @Test(arguments: [nil, 0] as [ConfigurationVersion?])
    func `A change that was cut short and carried out nevertheless is answered as done`(
        expected: ConfigurationVersion?
    ) throws {
        var leader = try #require(LoneLeader())
        try #require(leader.core.isLeading && leader.core.state.version == 0)
        var desk = RequestDesk(id: NodeID(1), newSecret: Secret.random)
        var actions = take(.edit(Self.edit, expected: expected), &desk, leader)
        let first = try #require(proposals(actions).first)
        // The leader is deposed before it hears that its entry was committed, and leads again afterwards.
        actions += desk.takeOutcome(of: first.origin.id, .notLeader(nil), core: leader.core, now: leader.now)
        #expect(proposals(actions).count == 1 && actions.response == nil)
        leader.feed(.change(first.change, first.origin))
        #expect(leader.core.state.version == 1)

        let later = desk.advance(core: leader.core, now: leader.now + RequestLimits.retryInterval)
        #expect(later.response == .done(version: 1, notes: []))
        #expect(proposals(later).isEmpty && desk.coordinator.pending.isEmpty)
    }

    @Test
    func `A change that was cut short is made again under its number, so that it counts once`() throws {
        var leader = try #require(LoneLeader())
        var desk = RequestDesk(id: NodeID(1), newSecret: Secret.random)
        var actions = take(.edit(Self.edit, expected: 0), &desk, leader)
        let first = try #require(proposals(actions).first)
        actions += desk.takeOutcome(of: first.origin.id, .notLeader(nil), core: leader.core, now: leader.now)
        let later = desk.advance(core: leader.core, now: leader.now + RequestLimits.retryInterval)
        let second = try #require(proposals(later).first)
        #expect(second.origin == first.origin)
        // Both tries are in the log.
        leader.feed(.change(first.change, first.origin))
        leader.feed(.change(second.change, second.origin))
        #expect(leader.core.state.version == 1)
        #expect(leader.answers.map(\.outcome) == [.applied(.applied(1)), .applied(.applied(1))])
        actions += desk.takeOutcome(of: second.origin.id, .applied(.applied(1)), core: leader.core, now: leader.now)
        #expect(actions.response == .done(version: 1, notes: []))
    }

    @Test
    func `A change waits until a new cluster has raised its protocol level`() throws {
        let leader = try #require(LoneLeader())
        let early = try #require(leader.justElected)
        try #require(early.state.protocolLevel == ProtocolLevel.first)
        var desk = RequestDesk(id: NodeID(1), newSecret: Secret.random)
        let edit = AdminRequest.edit(Self.edit, expected: nil)
        #expect(desk.take(edit, id: Self.request, uid: 0, origin: .here, core: early, now: leader.now).isEmpty)
        #expect(proposals(desk.advance(core: leader.core, now: leader.now + RequestLimits.retryInterval)).count == 1)
    }

    @Test
    func `Every request has a handler for the route that it declares`() throws {
        let requests = try Sampler.samples(of: AdminRequest.self)
        try #require(Set(requests.map { "\($0)".prefix { $0 != "(" } }).count == Sampler.caseCount(AdminRequest.self))
        let planner = ChangePlanner(core: try #require(LoneLeader()).core, newSecret: Secret.random)
        func isPlanned(_ request: AdminRequest) -> Bool {
            do throws(Refusal) { _ = try planner.plan(request) } catch {
                return !error.failure.message.contains("does not commit")
            }
            return true
        }
        #expect(!isPlanned(.status))
        for request in requests {
            let declared = request.declaration
            switch request.handler {
            case .local: #expect(declared.route == .local, "\(request)")
            case .leaderQuery: #expect(declared.route == .leader && !declared.isChange, "\(request)")
            case .change: #expect(declared.route == .leader && declared.isChange && isPlanned(request), "\(request)")
            case .allNodes: #expect(declared.route == .allNodes, "\(request)")
            }
        }
    }

    @Test
    func `A forwarded change names the node on which its command ran`() throws {
        let leader = try #require(LoneLeader())
        var desk = RequestDesk(id: NodeID(1), newSecret: Secret.random)
        let actions = desk.take(
            .edit(Self.edit, expected: nil),
            id: Self.request,
            uid: 1001,
            origin: .peer(NodeID(3)),
            core: leader.core,
            now: leader.now
        )
        let origin = try #require(proposals(actions).first).origin
        #expect(origin.node == NodeID(3) && origin.uid == 1001)
    }

    @Test
    func `Somebody else's change in between is a conflict where a version was expected`() throws {
        var leader = try #require(LoneLeader())
        var desk = RequestDesk(id: NodeID(1), newSecret: Secret.random)
        let other = RequestOrigin(id: Random128(high: 9, low: 9), node: NodeID(1), uid: 0)
        let changed = try leader.core.state.configuration.applying(.setProperty(.stonithEnabled(false)))
        leader.feed(.change(.configure(expected: 0, changed), other))
        let actions = take(.edit(Self.edit, expected: 0), &desk, leader)
        #expect(proposals(actions).isEmpty)
        guard case .failed(let failure)? = actions.response else {
            Issue.record("no failure")
            return
        }
        #expect(failure.kind == .conflict)
    }

    @Test
    func `Nobody says that nothing was changed once a leader may have taken the change`() throws {
        let leader = try #require(LoneLeader())
        let idle = try #require(LoneLeader(elects: false))
        try #require(idle.core.consensus.leader == nil)
        for wasTaken in [false, true] {
            var desk = RequestDesk(id: NodeID(1), newSecret: Secret.random)
            var actions = take(.edit(Self.edit, expected: 0), &desk, wasTaken ? leader : idle)
            #expect(proposals(actions).count == (wasTaken ? 1 : 0))
            for taken in proposals(actions) {
                actions += desk.takeOutcome(of: taken.origin.id, .notLeader(nil), core: idle.core, now: idle.now)
            }
            let end = max(leader.now, idle.now) + .seconds(20)
            actions += desk.advance(core: idle.core, now: end)
            guard case .failed(let failure)? = actions.response else {
                Issue.record("no failure")
                return
            }
            #expect(failure.kind == (wasTaken ? .timeout : .noQuorum))
        }
    }

    @Test
    func `A leader that is behind what an operator saw does not call it a conflict`() throws {
        let leader = try #require(LoneLeader())
        var desk = RequestDesk(id: NodeID(1), newSecret: Secret.random)
        let actions = take(.edit(Self.edit, expected: 5), &desk, leader)
        #expect(proposals(actions).isEmpty && actions.response == nil)
        #expect(desk.coordinator.pending.count == 1)
    }

    @Test(arguments: [AdminRequest.configuration, .status])
    func `Questions are for the leader, and for the node itself once nobody has led for an election's time`(
        question: AdminRequest
    ) throws {
        for elects in [true, false] {
            let node = try #require(LoneLeader(elects: elects))
            var desk = RequestDesk(id: NodeID(1), newSecret: Secret.random)
            var actions = take(question, &desk, node)
            if !elects {
                // What it knows by itself may be older than what was answered a moment ago.
                #expect(actions.isEmpty)
                actions += desk.advance(core: node.core, now: node.now + .milliseconds(1300))
            }
            guard case .read(_, _, .here)? = actions.first else {
                Issue.record("no answer: \(actions)")
                return
            }
            #expect(desk.coordinator.pending.isEmpty)
        }
    }

    @Test
    func `A new node gets a number that nobody had, and a running one gets no unverified address`() throws {
        var leader = try #require(LoneLeader())
        var desk = RequestDesk(id: NodeID(1), newSecret: Secret.random)
        leader.feed(
            .change(
                .announce(node: NodeID(7), incarnation: 3),
                RequestOrigin(id: .init(high: 1, low: 1), node: NodeID(1), uid: 0)
            )
        )
        let address = try #require(IPAddress("10.0.0.2"))
        let newcomer = Node(id: NodeID(0), name: "ctl2", addresses: [address])
        let added = take(.edit(.addNode(newcomer), expected: nil), &desk, leader)
        guard case .configure(_, let wanted)? = proposals(added).first?.change else {
            Issue.record("\(String(describing: added.response))")
            return
        }
        #expect(wanted.node(named: "ctl2")?.id == NodeID(8))
        var moved = leader.core.state.configuration
        moved.nodes[0].addresses = [address]
        var other = RequestDesk(id: NodeID(1), newSecret: Secret.random)
        let refused = take(.edit(.replaceAll(moved), expected: nil), &other, leader)
        guard case .failed(let failure)? = refused.response else {
            Issue.record("an address was changed: \(refused)")
            return
        }
        #expect(failure.message.contains("ctl1 has not reported its addresses"), "\(failure)")
    }

    @Test
    func `Only a silent node is confirmed off`() throws {
        let leader = try #require(LoneLeader())
        for name in ["ctl1", "nobody"] {
            var desk = RequestDesk(id: NodeID(1), newSecret: Secret.random)
            let actions = take(.confirmOff(node: name), &desk, leader)
            #expect(proposals(actions).isEmpty)
            guard case .failed? = actions.response else {
                Issue.record("\(name) was confirmed off")
                return
            }
        }
    }

    @Test
    func `An operator takes the place of a device only where none does its work, and no voter hears the node`() throws {
        let node = NodeID(2)
        var state = try #require(LoneLeader()).core.state
        state.configuration.nodes.append(Node(id: node, name: "ctl2", addresses: []))
        func objection(isHeardElsewhere: Bool = false) -> String? {
            ChangePlanner.objection(toConfirming: node, "ctl2", isHeardElsewhere: isHeardElsewhere, state)?.failure
                .message
        }
        // There is no device.
        #expect(objection() == nil)
        #expect(objection(isHeardElsewhere: true)?.contains("another node can reach") == true)
        state.configuration.fenceDevices = [FenceDevice(name: "bmc", agent: "fence_x", targets: ["ctl2": ""])]
        #expect(objection()?.contains("about to be used") == true)
        var record = FenceRecord(incarnation: 1, reason: "lost", orderedAt: 0)
        for outcome in [FenceOutcome.ordered, .failed("no answer")] {
            record.outcome = outcome
            state.fences[node] = record
            #expect(objection() == nil)
        }
        record.outcome = .verified
        (state.fences[node], state.incarnations[node]) = (record, 1)
        // That one is over; the node has run since.
        state.incarnations[node] = 2
        #expect(objection()?.contains("about to be used") == true)
        for change in [ConfigurationEdit.setProperty(.stonithEnabled(false)), .setProperty(.maintenanceMode(true))] {
            let before = state.configuration
            state.configuration = try before.applying(change)
            #expect(objection() == nil, "\(change)")
            state.configuration = before
        }
    }

    @Test
    func `A leader that is alone is not powered off by nobody`() throws {
        let leader = try #require(LoneLeader())
        var desk = RequestDesk(id: NodeID(1), newSecret: Secret.random)
        let actions = take(.fence(node: "ctl1"), &desk, leader)
        #expect(proposals(actions).isEmpty)
        guard case .failed(let failure)? = actions.response else { return #expect(Bool(false)) }
        #expect(failure.message.contains("no other node is available"))
    }

    @Test
    func `A running resource that Pacemaker manages too is not deleted`() throws {
        var leader = try #require(LoneLeader())
        var configuration = LoneLeader.configuration
        configuration.properties.stonithEnabled = false
        let without = configuration
        configuration.resources = [Resource(name: "web", kind: .ocf(.init(provider: "heartbeat", type: "Dummy")))]
        leader.feed(.change(.configure(expected: 0, configuration), .init(id: Self.request, node: NodeID(1), uid: 0)))
        for _ in 0..<100 { leader.wait() }
        try #require(leader.core.state.assignments["web"] != nil)
        try ChangePlanner(core: leader.core, newSecret: Secret.random).checkDeletions(in: without)
        leader.feed(.managers(["web": "Pacemaker"]))
        leader.wait()
        let planner = ChangePlanner(core: leader.core, newSecret: Secret.random)
        #expect(throws: Refusal.self) { try planner.checkDeletions(in: without) }
    }
}

extension [RequestDesk.Action] {
    /// The response to the caller on this node, if there is exactly one.
    var response: AdminResponse? {
        let all = compactMap { if case .respond(_, let response, .here) = $0 { response } else { nil } }
        return all.count == 1 ? all[0] : nil
    }
}
