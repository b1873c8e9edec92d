import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Primitives
import ReplicatedState
import RequestCore
import Synchronization
import Testing

@testable import ClusterAgent

@Suite
struct RequestDeskTests {
    private static let request = Random128(high: 7, low: 100)
    private static let edit = ConfigurationEdit.setProperty(.stonithTimeout(77_000))

    /// Where an operator's answer arrives.
    private final class Answer: Sendable {
        let response = Mutex<AdminResponse?>(nil)
    }

    private func take(
        _ request: AdminRequest,
        _ desk: inout RequestDesk,
        _ leader: LoneLeader
    ) -> (answer: Answer, actions: [RequestDesk.Action]) {
        let answer = Answer()
        var actions: [RequestDesk.Action] = []
        desk.take(
            request,
            id: Self.request,
            uid: 0,
            origin: .here { response in answer.response.withLock { $0 = response } },
            core: leader.core,
            now: leader.now,
            into: &actions
        )
        return (answer, actions)
    }

    private func proposals(_ actions: [RequestDesk.Action]) -> [(change: Change, origin: RequestOrigin)] {
        actions.compactMap { action in
            if case .change(let change, let origin) = action { (change, origin) } else { nil }
        }
    }

    @Test(arguments: [nil, 0] as [ConfigurationVersion?])
    func `A change that was cut short and carried out nevertheless is answered as done`(
        expected: ConfigurationVersion?
    ) throws {
        var leader = try #require(LoneLeader())
        try #require(leader.core.isLeading && leader.core.state.version == 0)
        var desk = RequestDesk(id: NodeID(1))
        let (answer, actions) = take(.edit(Self.edit, expected: expected), &desk, leader)
        let first = try #require(proposals(actions).first)
        // The leader is deposed before it hears that its entry was committed, and leads again afterwards.
        var none: [RequestDesk.Action] = []
        desk.takeOutcome(of: first.origin.id, .notLeader(nil), core: leader.core, now: leader.now, into: &none)
        #expect(proposals(none).isEmpty && answer.response.withLock { $0 } == nil)
        leader.feed(.change(first.change, first.origin))
        #expect(leader.core.state.version == 1)

        var later: [RequestDesk.Action] = []
        desk.advance(core: leader.core, now: leader.now + RequestLimits.retryInterval, into: &later)
        #expect(answer.response.withLock { $0 } == .done(version: 1, notes: []))
        #expect(proposals(later).isEmpty && desk.coordinator.pending.isEmpty)
    }

    @Test
    func `A change that was cut short is made again under its number, so that it counts once`() throws {
        var leader = try #require(LoneLeader())
        var desk = RequestDesk(id: NodeID(1))
        let (answer, actions) = take(.edit(Self.edit, expected: 0), &desk, leader)
        let first = try #require(proposals(actions).first)
        var none: [RequestDesk.Action] = []
        desk.takeOutcome(of: first.origin.id, .notLeader(nil), core: leader.core, now: leader.now, into: &none)
        var later: [RequestDesk.Action] = []
        desk.advance(core: leader.core, now: leader.now + RequestLimits.retryInterval, into: &later)
        let second = try #require(proposals(later).first)
        #expect(second.origin == first.origin)
        // Both tries are in the log.
        leader.feed(.change(first.change, first.origin))
        leader.feed(.change(second.change, second.origin))
        #expect(leader.core.state.version == 1)
        #expect(leader.answers.map(\.outcome) == [.applied(.applied(1)), .applied(.applied(1))])
        desk.takeOutcome(of: second.origin.id, .applied(.applied(1)), core: leader.core, now: leader.now, into: &none)
        #expect(answer.response.withLock { $0 } == .done(version: 1, notes: []))
    }

    @Test
    func `Every request has a handler for the route that it declares`() throws {
        let requests = try Sampler.samples(of: AdminRequest.self)
        try #require(Set(requests.map { "\($0)".prefix { $0 != "(" } }).count == Sampler.caseCount(AdminRequest.self))
        for request in requests {
            let declared = request.declaration
            switch request.handler {
            case .local: #expect(declared.route == .local, "\(request)")
            case .leader(.query): #expect(declared.route == .leader && !declared.isChange, "\(request)")
            case .leader(.change): #expect(declared.route == .leader && declared.isChange, "\(request)")
            case .allNodes: #expect(declared.route == .allNodes, "\(request)")
            }
        }
    }

    @Test
    func `A forwarded change names the node on which its command ran`() throws {
        let leader = try #require(LoneLeader())
        var desk = RequestDesk(id: NodeID(1))
        var actions: [RequestDesk.Action] = []
        desk.take(
            .edit(Self.edit, expected: nil),
            id: Self.request,
            uid: 1001,
            origin: .peer(NodeID(3)),
            core: leader.core,
            now: leader.now,
            into: &actions
        )
        let origin = try #require(proposals(actions).first).origin
        #expect(origin.node == NodeID(3) && origin.uid == 1001)
    }

    @Test
    func `Somebody else's change in between is a conflict where a version was expected`() throws {
        var leader = try #require(LoneLeader())
        var desk = RequestDesk(id: NodeID(1))
        let other = RequestOrigin(id: Random128(high: 9, low: 9), node: NodeID(1), uid: 0)
        let changed = try leader.core.state.configuration.applying(.setProperty(.stonithEnabled(false)))
        leader.feed(.change(.configure(expected: 0, changed), other))
        let (answer, actions) = take(.edit(Self.edit, expected: 0), &desk, leader)
        #expect(proposals(actions).isEmpty)
        guard case .failed(let failure)? = answer.response.withLock({ $0 }) else {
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
            var desk = RequestDesk(id: NodeID(1))
            let (answer, actions) = take(.edit(Self.edit, expected: 0), &desk, wasTaken ? leader : idle)
            #expect(proposals(actions).count == (wasTaken ? 1 : 0))
            var later: [RequestDesk.Action] = []
            for taken in proposals(actions) {
                desk.takeOutcome(of: taken.origin.id, .notLeader(nil), core: idle.core, now: idle.now, into: &later)
            }
            let end = max(leader.now, idle.now) + .seconds(20)
            desk.advance(core: idle.core, now: end, into: &later)
            guard case .failed(let failure)? = answer.response.withLock({ $0 }) else {
                Issue.record("no failure")
                return
            }
            #expect(failure.kind == (wasTaken ? .timeout : .noQuorum))
        }
    }

    @Test
    func `A leader that is behind what an operator saw does not call it a conflict`() throws {
        let leader = try #require(LoneLeader())
        var desk = RequestDesk(id: NodeID(1))
        let (answer, actions) = take(.edit(Self.edit, expected: 5), &desk, leader)
        #expect(proposals(actions).isEmpty && answer.response.withLock { $0 } == nil)
        #expect(desk.coordinator.pending.count == 1)
    }

    @Test(arguments: [AdminRequest.configuration, .status])
    func `Questions are for the leader, and for the node itself once nobody has led for an election's time`(
        question: AdminRequest
    ) throws {
        for elects in [true, false] {
            let node = try #require(LoneLeader(elects: elects))
            var desk = RequestDesk(id: NodeID(1))
            var (_, actions) = take(question, &desk, node)
            if !elects {
                // What it knows by itself may be older than what was answered a moment ago.
                #expect(actions.isEmpty)
                desk.advance(core: node.core, now: node.now + .milliseconds(1300), into: &actions)
            }
            guard case .read(_, .here, _)? = actions.first else {
                Issue.record("no answer: \(actions)")
                return
            }
            #expect(desk.coordinator.pending.isEmpty)
        }
    }

    @Test
    func `A new node gets a number that nobody had, and a running one gets no unverified address`() throws {
        var leader = try #require(LoneLeader())
        var desk = RequestDesk(id: NodeID(1))
        leader.feed(
            .change(
                .announce(node: NodeID(7), incarnation: 3),
                RequestOrigin(id: .init(high: 1, low: 1), node: NodeID(1), uid: 0)
            )
        )
        let address = try #require(IPAddress("10.0.0.2"))
        let newcomer = Node(id: NodeID(0), name: "ctl2", addresses: [address])
        let added = take(.edit(.addNode(newcomer), expected: nil), &desk, leader)
        guard case .configure(_, let wanted)? = proposals(added.actions).first?.change else {
            Issue.record("\(String(describing: added.answer.response.withLock { $0 }))")
            return
        }
        #expect(wanted.node(named: "ctl2")?.id == NodeID(8))
        var moved = leader.core.state.configuration
        moved.nodes[0].addresses = [address]
        var other = RequestDesk(id: NodeID(1))
        let refused = take(.edit(.replaceAll(moved), expected: nil), &other, leader)
        guard case .failed(let failure)? = refused.answer.response.withLock({ $0 }) else {
            Issue.record("an address was changed: \(refused.actions)")
            return
        }
        #expect(failure.message.contains("ctl1 has not reported its addresses"), "\(failure)")
    }

    @Test
    func `Only a silent node is confirmed off`() throws {
        let leader = try #require(LoneLeader())
        for name in ["ctl1", "nobody"] {
            var desk = RequestDesk(id: NodeID(1))
            let (answer, actions) = take(.confirmOff(node: name), &desk, leader)
            #expect(proposals(actions).isEmpty)
            guard case .failed? = answer.response.withLock({ $0 }) else {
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
            RequestDesk.objection(toConfirming: node, "ctl2", isHeardElsewhere: isHeardElsewhere, state)?.failure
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
        // That one is over; the node has run since.
        record.outcome = .verified
        state.fences[node] = record
        #expect(objection() != nil)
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
        var desk = RequestDesk(id: NodeID(1))
        let (answer, actions) = take(.fence(node: "ctl1"), &desk, leader)
        #expect(proposals(actions).isEmpty)
        guard case .failed(let failure)? = answer.response.withLock({ $0 }) else { return #expect(Bool(false)) }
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
        #expect(RequestDesk.objection(toDeletionsIn: without, leader.core) == nil)
        leader.feed(.managers(["web": "Pacemaker"]))
        leader.wait()
        #expect(RequestDesk.objection(toDeletionsIn: without, leader.core) != nil)
    }
}
