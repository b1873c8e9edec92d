import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// A node recovers an instance of a clone with `notify=true` step by step, as the leader permits.
@Suite
struct PermitTests {
    private static let assignments: [ResourceName: Epoch] = ["db:n1": 1, "db:promoted": 2]

    private static func probed(_ outcome: OperationOutcome, level: UInt8 = CopyReport.permitLevel) -> ExecutorScript {
        var script: ExecutorScript = ExecutorScript(NotificationTests.database)
        var circumstances: NodeCircumstances = NodeCircumstances()
        circumstances.clusterLevel = level
        script.give(.circumstances(circumstances))
        script.executor.places = assignments.mapValues { _ in NodeID(1) }
        for unit in ["db:n1", "db:promoted"] { script.end("probe \(unit)", outcome) }
        return script
    }

    private static func crashed(
        seenBy unit: ResourceName = "db:n1",
        _ failure: OperationOutcome = .failedPromoted("crashed")
    ) -> ExecutorScript {
        var script: ExecutorScript = probed(.notRunning)
        script.lease(for: 10_000_000)
        script.order(assignments, 1)
        for unit in ["db:n1", "db:promoted"] { script.end("start \(unit)") }
        script.give(.check(unit))
        script.end("monitor \(unit)", failure)
        return script
    }

    /// The monitor fails, and the demotion is permitted so many milliseconds later.
    private static func permitted(
        after milliseconds: Int64,
        _ failure: OperationOutcome = .timedOut,
        seenBy unit: ResourceName = "db:n1"
    ) -> ExecutorScript {
        var script: ExecutorScript = crashed(seenBy: unit, failure)
        // The first timeout is tolerated.
        if failure == .timedOut { script.end("monitor \(unit)", failure) }
        script.wait(milliseconds)
        let permit: CloneNotification = CloneNotification(number: 0, resource: "db", phase: .pre, operation: .demote)
        script.order(assignments, 2, permits: [permit])
        return script
    }

    @Test(arguments: ["db:n1", "db:promoted"])
    func `A primary that answers again when its permit comes keeps running, and its failure counts`(unit: String) {
        var script: ExecutorScript = Self.permitted(after: 5000, seenBy: unit)
        #expect(script.open["monitor db:promoted"]?.timeout == .seconds(2))
        script.end("monitor db:promoted")
        #expect(script.pending.isEmpty)
        #expect(script.report?.resources.map(\.state) == [.running, .running])
        #expect(script.report?.resources.map(\.failures).reduce(0, +) == 1)
    }

    /// The role is not running if the notification has made the database read-only.
    @Test(arguments: [OperationOutcome.timedOut, .notRunning, .failedPromoted("crashed")])
    func `A primary that fails that monitor is demoted`(outcome: OperationOutcome) {
        var script: ExecutorScript = Self.permitted(after: 5000)
        script.end("monitor db:promoted", outcome)
        #expect(script.pending == ["stop db:promoted"])
        script.end("stop db:promoted")
        script.order(Self.assignments, 3, permits: [.init(number: 0, resource: "db", phase: .pre, operation: .stop)])
        #expect(script.pending == ["stop db:n1"])
    }

    @Test
    func `A prompt permit or a failure other than a timeout leads to no further monitor`() {
        #expect(Self.permitted(after: 500).pending == ["stop db:promoted"])
        #expect(Self.permitted(after: 5000, .failedPromoted("crashed")).pending == ["stop db:promoted"])
    }

    @Test(arguments: ["db:n1", "db:promoted"])
    func `Each action of a recovery waits for its permit, whichever monitor has failed`(unit: String) {
        var script: ExecutorScript = Self.crashed(seenBy: unit)
        let steps: [String] = ["stop db:promoted", "stop db:n1", "start db:n1", "start db:promoted"]
        for (index, action) in CloneOperation.allCases.enumerated() {
            #expect(script.pending.isEmpty)
            #expect(
                script.report?.resources.compactMap(\.copy).filter { $0.awaitsPermit == true }.map(\.due) == [action]
            )
            let permit: CloneNotification = CloneNotification(number: 0, resource: "db", phase: .pre, operation: action)
            script.order(Self.assignments, UInt64(index + 2), permits: [permit])
            #expect(script.open[steps[index]]?.notification == permit && script.open[steps[index]]?.announcement == nil)
            script.end(steps[index])
        }
    }

    @Test(arguments: [false, true])
    func `A failed primary is demoted without a permit that does not come`(hasLease: Bool) {
        var script: ExecutorScript = Self.crashed()
        if !hasLease { script.give(.lease(until: nil, term: 1)) }
        script.wait(hasLease ? 600_000 : 15_000)
        #expect(script.open["stop db:promoted"]?.announcement?.operation == .demote)
    }

    @Test
    func `A primary that has crashed with its node waits for a leader`() {
        var script: ExecutorScript = Self.probed(.failedPromoted("crashed"))
        script.wait(600_000)
        #expect(script.pending.isEmpty)
        #expect(script.report?.resources.map(\.copy?.due) == [.stop, .demote])
    }

    @Test
    func `Below protocol level 5 its own node announces the recovery`() throws {
        let script: ExecutorScript = Self.probed(.failedPromoted("crashed"), level: 4)
        let news: CloneNotification = try #require(script.open["stop db:promoted"]?.announcement)
        #expect(news.operation == .demote && news.leading.map(\.node) == ["n1"])
        #expect(CloneOperation.allCases.allSatisfy { news[$0] == news.leading })
        #expect(script.report?.resources.allSatisfy { $0.copy?.due == nil } == true)
    }
}
