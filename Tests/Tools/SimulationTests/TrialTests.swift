import ClusterModel
import Simulation
import Testing

/// Whole clusters under schedules of faults.
@Suite
struct TrialTests {
    private static let features: [String: @Sendable (Trial) -> Bool] = [
        "a clone": { $0.clone != nil && $0.clone?.promoted == nil },
        "a cloned group": { trial in
            trial.options.configuration.groups?.contains { $0.name == trial.clone?.resource } == true
        },
        "a promotable clone with notifications": { $0.clone?.promoted == 1 && $0.clone?.notify == true },
        "several promoted instances": { $0.clone?.promoted == 2 && $0.clone?.notify != true },
        "an address that waits for its group": { $0.options.configuration.resource(named: "shop-ip") != nil },
        "membership changes": { $0.schedule.faults.contains(where: \.kind.changesMembership) },
        "slow disks": { !$0.options.syncTimes.isEmpty },
        "an upgrade": { $0.schedule.faults.contains { $0.kind == .upgrade } },
        "a fenced pair": { $0.nodes == 2 && $0.options.configuration.properties.stonithEnabled },
        "an arbiter": { $0.options.configuration.properties.arbiter != nil },
        "last-node-serves": { $0.options.configuration.properties.lastNodeServes == true },
        "five nodes": { $0.nodes == 5 },
    ]

    @Test(arguments: features.keys.sorted())
    func `The invariants hold under faults, and everything runs again afterwards`(feature: String) throws {
        let hasFeature = try #require(Self.features[feature])
        let trials = (0..<2000).lazy.map { Trial(seed: $0, seconds: 15) }
        let report = try #require(trials.first { $0.nodes > 1 && hasFeature($0) }).run()
        #expect(report.failure == nil, "\(report.failure?.description ?? "")")
        #expect(report.starts >= 4)
    }

    /// A leaving node's pending instance held up an ordered clone; a peer's commit index hid stored changes; a new leader
    /// planned with a report from its former term; a leader that had to be fenced was always elected again.
    @Test(arguments: [97_000_002_323, 97_000_000_899, 92_200_001_578, 92_200_000_215] as [UInt64])
    func `A seed that has failed passes`(seed: UInt64) {
        let report = Trial(seed: seed).run()
        #expect(report.failure == nil, "\(report.failure?.description ?? "")")
    }

    @Test
    func `Whether machines begin mixed changes nothing else that is drawn`() {
        for seed in 1...30 as ClosedRange<UInt64> {
            let (drawn, plain) = (Trial(seed: seed), Trial(seed: seed, isMixed: false))
            if drawn.options.levels.isEmpty { #expect(drawn.schedule == plain.schedule) }
            #expect(drawn.nodes == plain.nodes)
            #expect(drawn.options.spares == plain.options.spares)
            #expect(plain.options.clusterLevel == ProtocolLevel.newest)
            #expect(!plain.schedule.faults.contains { $0.kind == .upgrade })
        }
    }

    @Test
    func `A seed repeats a run event for event`() {
        let trial = Trial(seed: 1, nodes: 3, seconds: 15)
        let (first, second) = (trial.run(lines: 5000), trial.run(lines: 5000))
        #expect(first.story == second.story)
        #expect(first.story.count > 50)
        #expect(first.events == second.events)
        // Whether a story is told changes nothing.
        #expect(trial.run().events == first.events)
    }

    @Test
    func `Every kind of fault is drawn and takes place`() {
        var injected: [FaultKind: Int] = [:]
        for seed in 1...120 as ClosedRange<UInt64> where Set(injected.keys).count < FaultKind.allCases.count {
            let nodes = seed.isMultiple(of: 3) ? 2 : 3
            let trial = Trial(seed: seed, nodes: nodes, mode: .safety, seconds: 15)
            guard trial.schedule.faults.contains(where: { injected[$0.kind] == nil }) else { continue }
            injected.merge(trial.run().injected) { $0 + $1 }
        }
        for kind in FaultKind.allCases { #expect(injected[kind, default: 0] > 0, "\(kind)") }
    }
}

extension Trial {
    fileprivate var clone: ResourceClone? { options.configuration.clones?.first }
}

/// Faults as values.
@Suite
struct FaultScheduleTests {
    @Test(arguments: 1...20 as ClosedRange<UInt64>)
    func `A schedule can be printed and read again`(seed: UInt64) throws {
        let schedule = FaultSchedule.drawn(seed: seed, nodes: 5, milliseconds: 60_000)
        #expect(schedule.faults.count > 3)
        #expect(try FaultSchedule.parse(schedule.text).get() == schedule)
    }

    @Test
    func `A line that is no fault is named`() {
        let lines = [
            "1 pause 2 1 10", "x pause 2 1 10 0", "1 paws 2 1 10 0", "1 pause two 1 10 0", "-1 pause 2 1 10 0",
        ]
        for line in lines {
            let error = #expect(throws: UnreadableFault.self) { try FaultSchedule.parse(line).get() }
            #expect(error?.line == line)
        }
    }

    @Test
    func `Kinds that are excluded do not occur`() {
        for seed in 1...20 as ClosedRange<UInt64> {
            let schedule = FaultSchedule.drawn(
                seed: seed,
                nodes: 4,
                milliseconds: 100_000,
                excluded: \.breaksPowerControl
            )
            #expect(!schedule.faults.contains { $0.kind.breaksPowerControl })
        }
    }
}
