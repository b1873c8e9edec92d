import CIBReplay
import ClusterModel
import Foundation
import Placement
import ReplicatedState
import Testing

/// What `haven why` says in the cases of `SchedulerCasesTests`, once they are imported.
@Suite
struct WhyAnswersTests {
    @Test
    func `Following why gets every resource of the corpus to run`() throws {
        #expect(try followAdvice(in: SchedulerCasesTests.corpus) >= 10)
    }

    @Test(.enabled(if: SchedulerCasesTests.exists, SchedulerCasesTests.condition))
    func `Who does what why says, again and again, gets every resource to run`() throws {
        let only = ProcessInfo.processInfo.environment["SCHEDULER_CASE"]
        let count = try followAdvice(in: SchedulerCasesTests.folder, only: only)
        if only == nil { #expect(count > 250, "\(count) units run nowhere") }
    }

    /// Returns the number of units that ran nowhere at first.
    private func followAdvice(in cases: URL, only: String? = nil) throws -> Int {
        let folder = cases.appending(path: "xml")
        var count = 0
        for name in try FileManager.default.contentsOfDirectory(atPath: folder.path).sorted()
        where only == nil || name == "\(only ?? "").xml" {
            let cib = try ReplayedCIB(Array(Data(contentsOf: folder.appending(path: name))))
            guard let plan = cib.run()?.plan else { continue }
            let input = plan.input
            for decision in plan.decisions where decision.node == nil {
                count += 1
                var (helper, plan, told) = (Operator(input: input), plan, [String]())
                while plan.node(of: decision.resource) == nil, told.count < 12 {
                    guard let text = helper.help(decision.resource, by: plan) else { break }
                    told.append(text)
                    plan = PlacementPlan(for: helper.input)
                }
                let story = "\(name) \(decision.resource): \(decision.verdict) \(told)"
                #expect(plan.node(of: decision.resource) != nil, "\(story)")
            }
        }
        return count
    }
}
