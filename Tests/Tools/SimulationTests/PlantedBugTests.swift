import Simulation
import Testing

/// `make planted-bugs` checks that the simulation catches each planted bug.
@Suite
struct PlantedBugTests {
    @Test
    func `There are enough of them, each of its own name`() {
        #expect(PlantedBug.all.count >= 20)
        #expect(Set(PlantedBug.all.map(\.name)).count == PlantedBug.all.count)
        #expect(PlantedBug.all.count { $0.seeds <= 50 } >= 10)
    }

    @Test
    func `A takeover without the grace is caught`() throws {
        let bug = try #require(PlantedBug.all.first { $0.name == "the grace forgotten" })
        let seed = try #require((1...UInt64(bug.seeds)).first { bug.run($0)?.reason.contains("S1") == true })
        #expect(bug.run(seed, isPlanted: false) == nil)
    }

    /// The schedule that is left shows the mistake still.
    @Test
    func `A failing schedule is shortened to what is needed`() throws {
        let bug = try #require(PlantedBug.all.first { $0.name.contains("recovery before the fence") })
        var failing: (trial: Trial, failure: SimulationFailure)?
        for seed in 1...UInt64(bug.seeds) where failing == nil {
            if let trial = bug.trial(seed), let failure = trial.run().failure { failing = (trial, failure) }
        }
        let (trial, failure) = try #require(failing)
        let shrunk = trial.shrunk(failure, mostRuns: 30)
        #expect(shrunk.report.failure?.rule == failure.rule)
        #expect(shrunk.trial.schedule.faults.count < max(2, trial.schedule.faults.count))
        #expect(!shrunk.report.story.isEmpty)
    }
}
