import AdminAPI
import ClusterModel
import Primitives
import Testing

/// When `--wait` returns, and why it fails.
@Suite
struct SettlementWatchTests {
    typealias Unit = SettlementView.Unit

    private func unit(_ name: String, _ activity: Unit.Activity, failures: [String: Int] = [:]) -> Unit {
        var unit = Unit(name: name, resource: String(name.prefix { $0 != ":" }), activity: activity, reason: "why")
        unit.isPromotion = name.hasSuffix(":promoted")
        unit.failures = failures.sorted { $0.key < $1.key }.map { .init(node: $0, count: $1, reason: "exit 1") }
        return unit
    }

    private func reading(_ units: Unit..., change: (inout SettlementReading) -> Void = { _ in }) -> SettlementReading {
        var view = SettlementView(version: 5, isLeading: true)
        (view.online, view.units) = (["a"], units)
        var reading = SettlementReading(cluster: view, nodes: ["a": NodeProgress(version: 5)])
        change(&reading)
        return reading
    }

    /// The verdict once a reading has lasted that long.
    private func verdict(
        _ before: SettlementReading?,
        _ after: SettlementReading,
        subjects: Set<String> = [],
        goals: [ChangeGoal] = [],
        awaited: [String] = [],
        lasting: Duration = .seconds(60)
    ) -> SettlementWatch.Verdict {
        var watch = SettlementWatch(before: before, version: 5, subjects: subjects, goals: goals, awaited: awaited)
        _ = watch.observe(after, now: Instant(nanoseconds: 0))
        return watch.observe(after, now: Instant(nanoseconds: 0) + lasting)
    }

    @Test
    func `Anything in progress keeps it waiting`() {
        let cases: [(String, (inout SettlementReading) -> Void)] = [
            ("the leader has not applied the change", { $0.cluster.version = 4 }),
            ("the leader is planning", { $0.cluster.isPlanned = false }),
            ("a has not confirmed the current configuration and its actions", { $0.cluster.lagging = ["a"] }),
            ("b is being fenced", { $0.cluster.fences = [.init(node: "b")] }),
            ("server web/one is draining", { $0.cluster.drains = ["web/one"] }),
            ("Web why", { $0.cluster.units[0].activity = .changing }),
            ("Web has an operation on a", { $0.nodes["a"]?.busy = ["Web"] }),
            ("haven-proxy on a has not taken the change", { $0.nodes["a"]?.version = 4 }),
            ("haven-proxy on a has not taken the change", { $0.nodes["a"]?.version = nil }),
            ("a does not respond", { $0.nodes = [:] }),
        ]
        let calm = reading(unit("Web", .running))
        for (reason, change) in cases {
            #expect(verdict(calm, reading(unit("Web", .running), change: change)) == .pending([reason]))
        }
        #expect(verdict(nil, calm, awaited: ["a", "b"]) == .pending(["b is not online"]))
        #expect(verdict(calm, calm) == .settled(warnings: []))
    }

    @Test
    func `A pause between two steps is no verdict`() {
        var watch = SettlementWatch(before: reading(), version: 5)
        let steps: [(Int64, Unit.Activity)] = [
            (0, .idle), (1500, .idle), (1600, .running), (1700, .changing), (1900, .running),
        ]
        for (time, activity) in steps {
            let verdict = watch.observe(
                reading(unit("Web", activity)),
                now: Instant(nanoseconds: 0) + .milliseconds(time)
            )
            guard case .pending = verdict else { return #expect(verdict == .pending([]), "at \(time) ms") }
        }
        let end = Instant(nanoseconds: 0) + .milliseconds(2100)
        #expect(watch.observe(reading(unit("Web", .running)), now: end) == .settled(warnings: []))
    }

    @Test
    func `The faults of the change are failures`() {
        let calm = reading(unit("Web", .running))
        #expect(verdict(calm, reading(unit("Web", .idle))) == .failed(["Web runs nowhere: why"]))
        #expect(verdict(calm, reading(unit("Web", .blocked))) == .failed(["Web is blocked: why"]))
        #expect(verdict(calm, reading(unit("Web", .waiting))) == .failed(["Web why"]))
        let failed = SettlementWatch.Verdict.failed(["Web failed on a: exit 1"])
        #expect(verdict(calm, reading(unit("Web", .idle, failures: ["a": 3]))) == failed)
        #expect(verdict(calm, reading(unit("Web", .changing, failures: ["a": 4])), lasting: .zero) == failed)
        #expect(verdict(calm, reading(unit("Web", .changing, failures: ["a": 3]))) == .pending(["Web why"]))
        #expect(verdict(calm, reading(unit("Web", .running, failures: ["b": 3]))) == .settled(warnings: []))
        let unbound = reading { $0.nodes["a"]?.proxyFaults = ["cannot listen"] }
        #expect(verdict(calm, unbound) == .failed(["haven-proxy on a: cannot listen"]))
        #expect(
            verdict(calm, reading { $0.cluster.fences = [.init(node: "b", failure: "no BMC")] }) == .failed(["no BMC"])
        )
        let leaderless = reading { $0.cluster.isLeading = false }
        #expect(verdict(calm, leaderless) == .noQuorum)
        #expect(verdict(calm, leaderless, lasting: .seconds(5)) == .pending(["there is no leader with quorum"]))
    }

    @Test
    func `A clone needs one instance, no failed one, and its promotion`() {
        let (one, other) = (unit("DB:a", .running), unit("DB:b", .idle))
        #expect(verdict(reading(), reading(one, other)) == .settled(warnings: []))
        #expect(verdict(reading(), reading(unit("DB:a", .idle), other)) == .failed(["DB runs nowhere: why"]))
        let broken = reading(one, unit("DB:b", .idle, failures: ["b": 3]))
        #expect(verdict(reading(), broken) == .failed(["DB:b failed on b: exit 1"]))
        let unpromoted = reading(one, unit("DB:promoted", .idle))
        #expect(verdict(reading(), unpromoted, lasting: .seconds(20)) == .pending(["DB is promoted nowhere: why"]))
        #expect(verdict(reading(), unpromoted) == .failed(["DB is promoted nowhere: why"]))
    }

    @Test
    func `What was broken before counts only if the change is about it`() {
        var resting = unit("Old", .idle, failures: ["a": 3])
        resting.isWanted = false
        let pairs = [
            (resting, unit("Old", .idle, failures: ["a": 3])),
            (unit("Old", .idle), unit("Old", .idle)),
            (unit("Old", .blocked), unit("Old", .blocked)),
            (unit("Old", .idle, failures: ["a": 3]), unit("Old", .changing, failures: ["a": 9])),
            (unit("Old", .changing, failures: ["a": 1]), unit("Old", .idle, failures: ["a": 3, "b": 3])),
            (unit("Old", .running, failures: ["a": 1]), unit("Old", .idle, failures: ["a": 3])),
        ]
        for (before, after) in pairs {
            let (unrelated, related) = (
                verdict(reading(before), reading(after)), verdict(reading(before), reading(after), subjects: ["Old"])
            )
            if case .settled = unrelated, case .failed = related { continue }
            Issue.record("\(before) then \(after): \(unrelated), and as a subject \(related)")
        }
        let faulty = reading {
            $0.nodes["a"]?.proxyFaults = ["cannot listen"]
            $0.cluster.drains = ["web/one"]
        }
        #expect(verdict(faulty, faulty) == .settled(warnings: ["haven-proxy on a: cannot listen"]))
        #expect(verdict(nil, reading(unit("Old", .idle))) == .settled(warnings: ["Old runs nowhere: why"]))
    }

    private func unmanaged(_ name: String, on node: String?) -> SettlementReading {
        var left = unit(name, node == nil ? .idle : .running)
        (left.node, left.isWanted) = (node, false)
        return reading { $0.cluster.unmanaged = [left] }
    }

    @Test
    func `An unmanaged resource warns only the commands that ask it to stop there`() {
        let left = unmanaged("DB:a", on: "a")
        let missed: [ChangeGoal] = [
            .stopped("DB"), .vacated("a"), .banned("DB", from: "a", isPromotion: false),
            .banned("DB", from: nil, isPromotion: false),
        ]
        for goal in missed {
            #expect(verdict(left, left, goals: [goal]) == .settled(warnings: ["DB:a still runs on a: why"]))
        }
        let met: [ChangeGoal] = [
            .started("DB"), .stopped("Web"), .vacated("b"), .banned("DB", from: "b", isPromotion: false),
            .banned("DB", from: "a", isPromotion: true),
        ]
        #expect(verdict(left, left, subjects: ["DB"], goals: met) == .settled(warnings: []))
        #expect(verdict(left, unmanaged("DB:a", on: nil), goals: missed) == .settled(warnings: []))
    }

    @Test
    func `A clone whose only instance is in maintenance still runs`() {
        var after = unmanaged("DB:a", on: "a")
        after.cluster.units = [unit("DB:b", .idle)]
        #expect(verdict(reading(unit("DB:a", .running), unit("DB:b", .idle)), after) == .settled(warnings: []))
    }

    @Test
    func `Enabling warns if a setting keeps the resource from starting`() {
        var dependent = reading(unit("Web", .idle))
        dependent.cluster.units[0].isWanted = false
        dependent.cluster.unmanaged = []
        for stopped in [dependent, unmanaged("Web", on: nil)] {
            #expect(
                verdict(stopped, stopped, goals: [.started("Web")]) == .settled(warnings: ["Web runs nowhere: why"])
            )
            #expect(verdict(stopped, stopped, subjects: ["Web"]) == .settled(warnings: []))
        }
    }

    @Test(arguments: [Unit.Activity.idle, .waiting])
    func `A resource that a standby keeps from starting is a warning, unless it ran before`(activity: Unit.Activity) {
        let stalled = reading(unit("Web", activity))
        var held = stalled
        held.heldByOperator = stalled.cluster.stalled
        func fails(_ before: SettlementReading, _ after: SettlementReading) -> Bool {
            if case .failed = verdict(before, after, subjects: ["Web"]) { true } else { false }
        }
        #expect(fails(reading(), stalled) && !fails(reading(), held))
        #expect(fails(reading(unit("Web", .running)), held))
        #expect(reading(unit("Web", activity, failures: ["a": 1])).cluster.stalled.isEmpty)
    }

    @Test
    func `A standby fails on a resource that was already blocked on its node`() {
        var stuck = reading(unit("Web", .blocked))
        stuck.cluster.units[0].node = "a"
        #expect(verdict(stuck, stuck, goals: [.vacated("a")]) == .failed(["Web is blocked: why"]))
        #expect(verdict(stuck, stuck, goals: [.vacated("b")]) == .settled(warnings: []))
    }

    @Test
    func `A ban does not fail on an instance that had failed before`() {
        let broken = reading(unit("DB:a", .running), unit("DB:b", .idle, failures: ["b": 3]))
        let ban: [ChangeGoal] = [.banned("DB", from: "b", isPromotion: false)]
        #expect(verdict(broken, broken, subjects: ["DB"], goals: ban) == .settled(warnings: []))
        #expect(verdict(reading(), broken, subjects: ["DB"], goals: ban) == .failed(["DB:b failed on b: exit 1"]))
    }

    @Test
    func `A resource that the change revives is awaited, and an old fail count excuses nothing`() {
        #expect(verdict(reading(unit("Web", .idle)), reading(unit("Web", .changing))) == .pending(["Web why"]))
        let (before, after) = (
            unit("Web", .running, failures: ["a": 1]), unit("Web", .idle, failures: ["a": 1, "b": 3])
        )
        #expect(verdict(reading(before), reading(after)) == .failed(["Web failed on a: exit 1; on b: exit 1"]))
    }
}
