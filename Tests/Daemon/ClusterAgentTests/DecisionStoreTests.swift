import AdminAPI
import AdminIO
import ClusterModel
import Consensus
import Foundation
import NodeCore
import Placement
import Primitives
import ReplicatedState
import TestSupport
import Testing

@testable import ClusterAgent

/// What a node remembers of its own decisions.
@Suite
final class DecisionStoreTests {
    private let scratch: TemporaryDirectory
    private var directory: String { "\(scratch)/decisions" }

    init() throws { scratch = try TemporaryDirectory() }

    private func decision(_ place: UInt64) -> DecisionFile {
        let nodes = [Node(id: NodeID(1), name: "ctl1", addresses: [])]
        let input = PlacementInput(configuration: ClusterConfiguration(name: "c", nodes: nodes), nodes: [:])
        let change = PlacementChange(resource: "app", .started, from: nil, to: "ctl1", cause: "why not")
        let number = DecisionNumber(term: 3, place: place)
        let entry = HistoryEntry(number: number, decidedAt: 0, leader: "ctl1", changes: [change])
        return DecisionFile(entry, PlacementPlan(for: input))
    }

    private func places(_ store: DecisionStore) -> [UInt64] { store.entries().map(\.number.place) }

    @Test
    func `The oldest go first, beyond a number and beyond so many bytes`() throws {
        var store = DecisionStore(directory, limits: (3, 1 << 20))
        // Ten is later than nine, whatever their names say.
        for place in 7...10 { try store.add(decision(UInt64(place))) }
        #expect(places(store) == [8, 9, 10])
        #expect(places(DecisionStore(directory)) == [8, 9, 10])
        let size = try decision(10).text().utf8.count
        var small = DecisionStore(directory, limits: (3, 2 * size))
        try small.add(decision(11))
        #expect(places(small) == [10, 11])
        #expect(try FileManager.default.contentsOfDirectory(atPath: directory).count == 2)
    }

    @Test
    func `A file that was cut short is passed over, and what an unfinished write left is gone`() throws {
        var store = DecisionStore(directory)
        for place in 1...3 { try store.add(decision(UInt64(place))) }
        let text = try decision(2).text()
        try String(text.prefix(20)).write(toFile: "\(directory)/3.2", atomically: false, encoding: .utf8)
        try text.write(toFile: "\(directory)/3.4.99.new", atomically: false, encoding: .utf8)
        let again = DecisionStore(directory)
        #expect(places(again) == [1, 3])
        #expect(again.decision(DecisionNumber(term: 3, place: 2)) == nil)
        #expect(again.decision(DecisionNumber(term: 3, place: 3)) == decision(3))
        #expect(try FileManager.default.contentsOfDirectory(atPath: directory).sorted() == ["3.1", "3.2", "3.3"])
    }

    @Test
    func `What a leader does is kept with what it decided from`() async throws {
        var leader = try #require(LoneLeader())
        for _ in 0..<100 where leader.core.plan == nil { leader.wait() }
        let desk = try DecisionDesk(directory) { Issue.record("\($0)") }
        var noted: UInt64 = 0
        // As the agent does after each input.
        func note() {
            guard leader.core.plansMade != noted, let plan = leader.core.plan else { return }
            noted = leader.core.plansMade
            desk.note(
                DecisionDesk.Sample(
                    term: leader.core.consensus.term,
                    plan: plan,
                    assignments: leader.core.state.assignments,
                    leader: "ctl1",
                    madeAt: 5000
                )
            )
        }
        func configure(_ change: (inout ClusterConfiguration) -> Void) {
            var wanted = leader.core.state.configuration
            change(&wanted)
            let origin = RequestOrigin(id: Random128(high: 1, low: leader.core.state.version), node: NodeID(1), uid: 0)
            leader.feed(.change(.configure(expected: leader.core.state.version, wanted), origin))
            // Far more deadlines than a start or a stop takes.
            for _ in 0..<100 {
                note()
                leader.wait()
            }
        }
        note()
        let app = Resource(name: "app", kind: .process(ProcessSpecification(command: ["/bin/app"])))
        configure { $0.resources = [app] }
        configure { $0.resources[0].enabled = false }
        guard case .history(let view) = await desk.answer(.history(everyNode: false)) else { throw CancellationError() }
        let changes = view.entries.flatMap(\.changes)
        #expect(
            changes == [
                PlacementChange(resource: "app", .started, from: nil, to: "ctl1", cause: "no other node can run it"),
                PlacementChange(
                    resource: "app",
                    .stopped,
                    from: "ctl1",
                    to: nil,
                    cause: "it is disabled (haven resource enable)"
                ),
            ]
        )
        let number = try #require(view.entries.first?.number)
        guard case .decision(let decision) = await desk.answer(.decision(number, everyNode: false)) else {
            throw CancellationError()
        }
        #expect(decision.places == ["app": "ctl1"] && decision.replayed().differences.isEmpty)
        let unknown = DecisionNumber(term: 99, place: 1)
        guard case .failed = await desk.answer(.decision(unknown, everyNode: false)) else { throw CancellationError() }
    }
}

extension DecisionDesk {
    fileprivate func answer(_ request: AdminRequest) async -> AdminResponse {
        await withCheckedContinuation { continuation in
            answer(request) { continuation.resume(returning: $0) }
        }
    }
}
