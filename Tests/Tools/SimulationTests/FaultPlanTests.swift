import Consensus
import Primitives
import Simulation
import Testing

@Suite
struct FaultPlanTests {
    @Test(arguments: 1...2)
    func `Three nodes keep every promise under random faults`(block: Int) throws {
        try check(nodes: 3, block: block)
    }

    @Test(arguments: 1...1)
    func `Five nodes keep every promise under random faults`(block: Int) throws {
        try check(nodes: 5, block: block)
    }

    /// The winner of an election waits by what votes say, so leases are safe even where elections are quicker than a
    /// lease is long, which `violation()` refuses only because every failover would then have to wait.
    @Test(arguments: 1...1)
    func `Leases are safe with an election time-out shorter than a lease`(block: Int) throws {
        for offset in 0..<10 {
            var options = SimulationOptions(nodes: offset.isMultiple(of: 3) ? 5 : 3)
            options.timing.electionTimeout = .milliseconds(300)
            #expect(options.timing.violation() != nil)
            let seed = UInt64(700_000 + block * 1000 + offset)
            _ = try FaultPlan().check(LogRecorder.self, options, seed: seed)
        }
    }

    /// In virtual time, so the figures are the same on every machine.
    @Test(arguments: [3, 5])
    func `After the leader's death another leads within three quarters of a second`(nodes: Int) throws {
        var times: [Int64] = []
        for seed in 1...30 {
            var options = SimulationOptions(nodes: nodes)
            options.clockErrorPercent = 0
            var simulator = Simulator<LogRecorder>(options: options, seed: UInt64(seed))
            try simulator.run(for: .milliseconds(3000 + seed * 7))
            let leader = try #require(simulator.leaders.last)
            let death = simulator.now
            simulator.powerOff(leader)
            #expect(try simulator.run(for: .seconds(3)) { !$0.leaders.isEmpty }, "seed \(seed)")
            times.append((simulator.now - death) / 1_000_000)
        }
        times.sort()
        #expect(try #require(times.last) <= 750, "\(times)")
        #expect(times[times.count / 2] <= 620, "\(times)")
    }

    private func check(nodes: Int, block: Int) throws {
        var committed: LogIndex = 0
        for offset in 0..<10 {
            var options = SimulationOptions(nodes: nodes)
            options.encodesMessages = offset == 0
            let seed = UInt64(nodes * 100_000 + block * 1000 + offset)
            let report = try FaultPlan().check(LogRecorder.self, options, seed: seed)
            #expect(report.faults > 5)
            committed += report.committedUnderFaults
        }
        #expect(committed > 100)
    }
}
