import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// What copies are told of each other (`notify=true`).
@Suite
struct NotificationTests {
    /// Its agents want it promoted on the first node, then on the second.
    static var database: ClusterConfiguration {
        var result = Clusters.three().with(
            Resource(name: "db", kind: .ocf(OCFSpecification(provider: "heartbeat", type: "redis")))
        )
        var clone = ResourceClone(of: "db", promoted: 1)
        clone.notify = true
        result.clones = [clone]
        for (index, score) in ["10", "5", "1"].enumerated() { result.nodes[index].attributes = ["master-db": score] }
        return result
    }

    /// The same, promoted where its storage is.
    static var stored: ClusterConfiguration {
        var result = database.with(Clusters.process("fs"))
        var together = ColocationConstraint(id: "c", resource: "db", with: "fs", score: .infinity)
        together.role = .promoted
        result.colocations = [together]
        return result
    }

    /// Three copies, their agents, and a leader.
    private struct Copies {
        var leader: CoreScript
        private var runs: [[ResourceReport]]
        /// The epoch of the promoted role.
        private var roleEpoch: Epoch = 4

        /// All copies run.
        ///
        /// - Parameters:
        ///   - heard: The epoch up to which they know of each other.
        ///   - promoted: Whether the first one is promoted.
        ///   - storage: Whether storage runs there, which that follows.
        init(heard: Epoch = 0, promoted: Bool = false, storage: Bool = false) {
            leader = CoreScript(
                storage ? NotificationTests.stored : NotificationTests.database,
                after: .give("db:n1", to: 1),
                .give("db:n2", to: 2),
                .give("db:n3", to: 3)
            )
            if storage {
                leader.apply(.give("fs", to: 1))
                roleEpoch = 5
            }
            if promoted { leader.apply(.give("db:promoted", to: 1)) }
            runs = (1...3).map { node in
                var copy = ResourceReport.running("db:n\(node)", Epoch(node))
                copy.copy = CopyReport(startedBy: 1, epoch: heard)
                return [copy]
            }
            if storage { runs[0].append(.running("fs", 4)) }
            if promoted { promote() }
            for node in 1...3 { report(node) }
        }

        mutating func promote() {
            var role = ResourceReport.running("db:promoted", roleEpoch)
            role.copy = CopyReport(startedBy: 9)
            runs[0].append(role)
        }

        mutating func report(_ node: Int) { leader.report(UInt8(node), runs[node - 1]) }

        /// What a node's copy is told now.
        func told(_ node: Int) -> CloneNotification? { leader.sheets[NodeID(UInt8(node))]?.notify?.first }

        /// What all of them are told, such as `post-start n1 n2`; nil where they are told different things.
        var news: String? {
            guard let one = told(1), told(2) == one, told(3) == one else { return nil }
            return "\(one.phase)-\(one.operation) \(one[one.operation].map(\.node).joined(separator: " "))"
        }

        /// These copies take what they are told.
        mutating func answer(_ nodes: Int..., failure: String? = nil) {
            for node in nodes {
                guard let told = told(node) else { continue }
                runs[node - 1][0].copy?.heard = told.number
                runs[node - 1][0].copy?.epoch = told.epoch
                runs[node - 1][0].copy?.failure = failure
                report(node)
            }
        }

        /// What the second and the third copy are told, five times, while they take it.
        mutating func tellSurvivors() -> [String] {
            (1...5).map { _ in
                defer { answer(2, 3) }
                return told(2).map { "\($0.phase)-\($0.operation)" } ?? "nothing"
            }
        }

        var given: [NewAssignment] {
            leader.proposed.flatMap { if case .assign(let list) = $0 { list } else { [NewAssignment]() } }
        }
    }

    @Test
    func `All copies are told before one is promoted, and after it`() throws {
        var copies = Copies()
        #expect(copies.news == "post-start n1 n2 n3")
        #expect(copies.told(1)?.active.isEmpty == true && copies.told(1)?.inactive == [0, 1, 2])
        copies.answer(1, 2)
        #expect(copies.news == "post-start n1 n2 n3" && copies.given.isEmpty)
        copies.answer(3)
        #expect(copies.news == "pre-promote n1")
        #expect(copies.told(1)?.active.map(\.number) == [0, 1, 2] && copies.told(1)?.leading.isEmpty == true)
        copies.answer(2, 3)
        #expect(copies.given.isEmpty)
        copies.answer(1)
        #expect(copies.given.map(\.resource) == ["db:promoted"] && copies.given.first?.node == NodeID(1))
        copies.leader.commit()
        #expect(copies.leader.orders(1) == ["db:n1@1", "db:promoted@4"])
        copies.promote()
        copies.report(1)
        #expect(copies.news == "post-promote n1")
        // As it was before, for agents add what was done.
        #expect(copies.told(1)?.leading.isEmpty == true)
        #expect(copies.told(1)?.epoch == 4)
        copies.answer(1, 2, 3)
        #expect(copies.leader.core.conditions.isEmpty)
    }

    @Test
    func `Who does not take what it is told stops nobody, and the operator hears of it`() {
        var copies = Copies(heard: 3)
        #expect(copies.news == "pre-promote n1")
        copies.answer(1)
        copies.answer(2, failure: "notify failed: error")
        copies.leader.wait(34_000)
        #expect(copies.given.isEmpty)
        #expect(copies.leader.core.conditions.contains(.blocked("db:promoted", .waitsForNotification("db"))))
        copies.leader.wait(1000)
        #expect(copies.given.map(\.resource) == ["db:promoted"])
        let failures: [RecoveryNotice] = [
            .notificationFailed("db", NodeID(2), reason: "notify failed: error"),
            .notificationFailed("db", NodeID(3), reason: "no answer"),
        ]
        #expect(failures.allSatisfy(copies.leader.core.conditions.contains))
    }

    @Test
    func `What a promoted copy follows stays until all copies know that it is demoted`() {
        var copies = Copies(heard: 5, promoted: true, storage: true)
        #expect(copies.leader.orders(1).sorted() == ["db:n1@1", "db:promoted@5", "fs@4"])
        var wanted = copies.leader.state.configuration
        wanted.nodes[0].standby = true
        copies.leader.apply(.configure(expected: copies.leader.state.version, wanted))
        #expect(copies.told(2)?.operation == .demote)
        #expect(copies.leader.orders(1).contains("db:promoted@5") && copies.leader.orders(1).contains("fs@4"))
        copies.answer(1, 2, 3)
        #expect(!copies.leader.orders(1).contains("db:promoted@5") && !copies.leader.orders(1).contains("fs@4"))
    }

    @Test
    func `A new leader tells what the last one has not, and nothing else`() {
        #expect(Copies(heard: 4, promoted: true).told(1) == nil)
        #expect(Copies(heard: 3, promoted: true).news == "post-promote n1")
    }

    @Test
    func `A copy that is lost is not waited for, and missed by the others once it is verified off`() {
        var copies = Copies(heard: 4, promoted: true)
        copies.leader.lost(1)
        #expect(copies.told(2) == nil)
        copies.leader.apply(
            .fenceOrdered(node: NodeID(1), incarnation: 1, reason: "lost"),
            .fenceEnded(node: NodeID(1), incarnation: 1, failure: nil)
        )
        #expect(copies.tellSurvivors() == ["pre-demote", "post-demote", "pre-stop", "post-stop", "pre-promote"])
        #expect(copies.given.map(\.resource) == ["db:promoted"] && copies.given.first?.node == NodeID(2))
    }

    @Test
    func `Another copy is promoted before the lost one is back with old data`() {
        var copies = Copies(heard: 4, promoted: true)
        copies.leader.lost(1)
        var wanted = copies.leader.state.configuration
        // What its agent had said of it went with its power.
        wanted.nodes[0].attributes = nil
        copies.leader.apply(
            .fenceOrdered(node: NodeID(1), incarnation: 1, reason: "lost"),
            .fenceEnded(node: NodeID(1), incarnation: 1, failure: nil),
            .announce(node: NodeID(1), incarnation: 2),
            .configure(expected: copies.leader.state.version, wanted)
        )
        copies.leader.alive(1, incarnation: 2)
        copies.leader.report(1, incarnation: 2)
        #expect(copies.tellSurvivors() == ["pre-demote", "post-demote", "pre-stop", "post-stop", "pre-promote"])
        #expect(copies.given.map(\.resource) == ["db:promoted"] && copies.given.first?.node == NodeID(2))
    }

    @Test
    func `A new leader tells of copies that were lost with the last one`() {
        var copies = Copies(heard: 4, promoted: true)
        copies.leader.lead(term: 8)
        copies.leader.lost(1)
        for node in 2...3 { copies.report(node) }
        #expect(copies.told(2) == nil)
        copies.leader.apply(
            .fenceOrdered(node: NodeID(1), incarnation: 1, reason: "lost"),
            .fenceEnded(node: NodeID(1), incarnation: 1, failure: nil)
        )
        #expect(copies.told(2)?.operation == .demote && copies.told(2)?.demoted.map(\.node) == ["n1"])
    }

    // MARK: - A node

    private static func notification(_ number: UInt64) -> CloneNotification {
        var result = CloneNotification(number: number, resource: "db", phase: .post, operation: .promote)
        result.epoch = 3
        return result
    }

    private static func running() -> ExecutorScript {
        var script = ExecutorScript(database)
        script.end("probe db:n1", .notRunning)
        script.end("probe db:promoted", .notRunning)
        script.lease(for: 1_000_000)
        script.order(["db:n1": 1], 1)
        script.end("start db:n1")
        return script
    }

    @Test
    func `A copy that starts learns who leads, and one that is demoted who follows`() throws {
        var script = ExecutorScript(Self.database)
        for unit in ["db:n1", "db:promoted"] { script.end("probe \(unit)", .notRunning) }
        script.lease(for: 1_000_000)
        script.executor.places = ["db:n1": NodeID(1), "db:n2": NodeID(2), "db:promoted": NodeID(2)]
        script.order(["db:n1": 1], 1)
        let start = try #require(script.open["start db:n1"]?.notification)
        #expect(start.leading.map(\.node) == ["n2"] && start.active.map(\.node) == ["n2"])
        #expect(start.started.map(\.node) == ["n1"] && start.inactive == [0, 2] && start.nodes.count == 3)
        script.end("start db:n1")
        script.executor.places["db:promoted"] = NodeID(1)
        script.order(["db:n1": 1, "db:promoted": 2], 2)
        #expect(script.open["start db:promoted"]?.notification?.leading == [])
        script.end("start db:promoted")
        script.order(["db:n1": 1], 3)
        let demotion = try #require(script.open["stop db:promoted"]?.notification)
        #expect(demotion.leading.map(\.node) == ["n1"] && demotion.active.map(\.node) == ["n1", "n2"])
        #expect(demotion.demoted.map(\.node) == ["n1"])
    }

    @Test
    func `A copy may say that it is promoted only where that is so`() throws {
        var script = Self.running()
        script.wait(600_000)
        #expect(try #require(script.open["monitor db:n1"]).mayLead == false)
        script.end("monitor db:n1")
        script.order(["db:n1": 1, "db:promoted": 2], 2)
        script.end("start db:promoted")
        script.wait(600_000)
        #expect(try #require(script.open["monitor db:n1"]).mayLead)
    }

    @Test
    func `Nobody who follows is named before the log is known`() throws {
        var script = Self.running()
        script.order([:], 2)
        #expect(try #require(script.open["stop db:n1"]).notification == nil)
    }

    @Test
    func `An agent is told once, after what others have noted is known here`() throws {
        var script = Self.running()
        script.order(["db:n1": 1], 2, notify: [Self.notification(5)], after: 7)
        #expect(script.pending.isEmpty && script.executor.awaitedEntry == 7)
        script.give(.applied(7))
        #expect(script.pending == ["notify db:n1"])
        #expect(script.open["notify db:n1"]?.notification?.number == 5)
        script.end("notify db:n1", .failed("deaf"))
        let report = try #require(script.report?.resources.first?.copy)
        #expect(report.heard == 5 && report.epoch == 3 && report.failure == "deaf")
        #expect(script.pending.isEmpty && script.states == ["db:n1@1 running"])
    }

    @Test
    func `A stop does not wait for an agent that is being told something`() {
        var script = Self.running()
        script.order(["db:n1": 1], 2, notify: [Self.notification(5)])
        #expect(script.pending == ["notify db:n1"])
        script.order([:], 3)
        let operation = script.open["notify db:n1"]?.id ?? 0
        #expect(script.effects.contains(.cancel(operation: operation)))
        script.end("notify db:n1", .cancelled)
        #expect(script.pending == ["stop db:n1"])
    }

    @Test(arguments: [false, true])
    func `An agent hears of its demotion before it, also where no leader said so`(isAnnounced: Bool) throws {
        var script = Self.running()
        script.executor.places = ["db:n1": NodeID(1), "db:promoted": NodeID(1)]
        script.order(["db:n1": 1, "db:promoted": 2], 2)
        script.end("start db:promoted")
        if isAnnounced {
            var news = CloneNotification(number: 5, resource: "db", phase: .pre, operation: .demote)
            news.demoted = [.init(number: 0, node: "n1")]
            script.order(["db:n1": 1, "db:promoted": 2], 3, notify: [news])
            script.end("notify db:n1")
        }
        script.give(.lease(until: nil, term: 1))
        script.wait(15_000)
        // A monitor that was due is cut short.
        if script.open["monitor db:n1"] != nil { script.end("monitor db:n1", .cancelled) }
        #expect(try #require(script.open["stop db:promoted"]).announcement == nil ? isAnnounced : !isAnnounced)
    }
}
