import Alerting
import ClusterModel
import Primitives
import Testing
import Timeline

@Suite
struct AlertSimulationTests {
    private static let alerts = ["a", "b"].map { name in agent(name) { $0.retries = 100 } }
    /// Longer than replication takes, even with several lost messages in a row.
    private static let window = Duration.seconds(4)

    @Test(arguments: UInt64(1)...12)
    func `Leader changes and failing receivers neither lose nor repeat an alert`(seed: UInt64) {
        var cluster = AlertSimulation(nodes: seed.isMultiple(of: 4) ? 5 : 3, alerts: Self.alerts, seed: seed)
        for number in 0..<30 {
            let origins = cluster.running.shuffled(using: &cluster.random).prefix(1 + number % 3)
            cluster.raise(event("e\(number)"), on: Array(origins))
            cluster.run(for: .milliseconds(Int.random(in: 0...300, using: &cluster.random)))
            if number % 3 == 0 { cluster.elect(nil) }
            if number % 7 == 0 { cluster.failing = Bool.random(using: &cluster.random) ? ["a"] : [] }
            cluster.run(for: .milliseconds(Int.random(in: 200...3000, using: &cluster.random)))
        }
        cluster.failing = []
        cluster.run(for: .seconds(60))
        for route in ["a", "b"] {
            let ids = cluster.deliveries.filter { $0.route == route }.map(\.id)
            #expect(ids.sorted() == (0..<30).map { "e\($0)" }.sorted())
        }
        let messages = cluster.messages
        cluster.run(for: AlertLimits.memory)
        #expect(cluster.messages == messages && cluster.cores.allSatisfy { $0?.nextDeadline == nil }, "it is idle")
    }

    @Test(arguments: UInt64(1)...20)
    func `Crashes and partitions lose no alert, and repeat only those of a node that is cut off`(seed: UInt64) {
        var cluster = AlertSimulation(nodes: seed.isMultiple(of: 4) ? 5 : 3, alerts: Self.alerts, seed: seed)
        var required: [String] = []
        var outages: [(node: Int, time: ClosedRange<Instant>)] = []
        for round in 0..<6 {
            cluster.failing = Bool.random(using: &cluster.random) ? ["a"] : []
            let victim = round.isMultiple(of: 2) ? cluster.leader ?? 0 : Int.random(in: 0...2, using: &cluster.random)
            let survivor = (victim + 1) % 3
            cluster.raise(event("early\(round)"), on: [victim])
            cluster.run(for: Self.window)
            cluster.raise(event("late\(round)"), on: [survivor])
            cluster.run(for: .milliseconds(Int.random(in: 0...500, using: &cluster.random)))
            let (start, crashes) = (cluster.now, Bool.random(using: &cluster.random))
            if crashes { cluster.crash(victim) } else { cluster.isolate(victim) }
            cluster.raise(event("lost\(round)"), on: [cluster.leader ?? 0])
            required += ["early\(round)", "late\(round)", "lost\(round)"]
            if !crashes {
                cluster.raise(event("stop\(round)"), on: [victim])
                required.append("stop\(round)")
            }
            cluster.run(for: .seconds(Int.random(in: 2...25, using: &cluster.random)))
            if crashes { cluster.start(victim) } else { cluster.isolate(nil) }
            if Bool.random(using: &cluster.random) { cluster.elect(victim) }
            outages.append((victim, (start - Self.window)...(crashes ? start : cluster.now + .seconds(1))))
            cluster.run(for: .seconds(12))
        }
        cluster.failing = []
        cluster.run(for: .seconds(60))
        for (route, id) in required.flatMap({ [("a", $0), ("b", $0)] }) {
            let all = cluster.deliveries.filter { $0.route == route && $0.id == id }
            let regular = all.filter { sent in !outages.contains { $0.node == sent.node && $0.time ~= sent.time } }
            #expect(!all.isEmpty && regular.count <= 1, "\(id) to \(route): \(all)")
        }
    }

    @Test(arguments: [1, 20], [false, true])
    func `Full ledgers come to rest after a partition and a leader change`(burst: Int, isFailing: Bool) {
        for seed in UInt64(1)...3 {
            var cluster = AlertSimulation(nodes: 3, alerts: [Self.alerts[0]], capacity: 60, seed: seed)
            cluster.failing = isFailing ? ["a"] : []
            for number in 0..<100 {
                cluster.raise(event("e\(number)"), on: [number % 2])
                if number == 70 { cluster.isolate(2) }
                if (number + 1).isMultiple(of: burst) { cluster.run(for: .milliseconds(250 * burst)) }
            }
            cluster.isolate(nil)
            cluster.elect(1)
            cluster.run(for: .seconds(30))
            let messages = cluster.messages
            cluster.run(for: .seconds(2))
            #expect(cluster.messages == messages, "seed \(seed)")
            #expect(Set(cluster.deliveries.map(\.id)).count == (isFailing ? 0 : 100), "seed \(seed)")
            // Only the isolated node cannot know what was delivered.
            let delivered = cluster.deliveries.filter { $0.node != 2 }.map(\.id)
            #expect(Set(delivered).count == delivered.count, "seed \(seed)")
        }
    }

    @Test(arguments: [1, 20])
    func `Full ledgers of two nodes come to rest after a restart, and each alert is delivered once`(burst: Int) {
        for seed in UInt64(1)...3 {
            var cluster = AlertSimulation(nodes: 2, alerts: [Self.alerts[0]], capacity: 60, seed: seed)
            for number in 0..<100 {
                if number == 80 { cluster.crash(1) }
                cluster.raise(event("e\(number)"), on: [number < 60 ? number % 2 : 0])
                if (number + 1).isMultiple(of: burst) { cluster.run(for: .milliseconds(250 * burst)) }
            }
            cluster.start(1)
            cluster.run(for: .seconds(30))
            cluster.elect(1)
            cluster.run(for: .seconds(30))
            let messages = cluster.messages
            cluster.run(for: .seconds(2))
            #expect(cluster.messages == messages, "seed \(seed)")
            #expect(cluster.deliveries.map(\.id).sorted() == (0..<100).map { "e\($0)" }.sorted(), "seed \(seed)")
        }
    }

    @Test
    func `A node without quorum reports that at once, and its other events after a while`() {
        var cluster = AlertSimulation(nodes: 3, alerts: [agent("a")], seed: 1)
        cluster.isolate(2)
        cluster.raise(event("quorum", .quorumLost, .critical, node: "ctl3"), on: [2])
        cluster.raise(event("stop", .resourceStopped, .info, node: "ctl3", resource: "db"), on: [2])
        #expect(cluster.deliveries.map(\.id) == ["quorum"])
        cluster.run(for: .seconds(15))
        #expect(cluster.deliveries.map { "\($0.id) \($0.node)" } == ["quorum 2", "stop 2"])
        cluster.isolate(nil)
        cluster.run(for: .seconds(60))
        #expect(cluster.deliveries.count == 2)
    }
}
