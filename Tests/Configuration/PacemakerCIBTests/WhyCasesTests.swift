import ClusterModel
import Foundation
import PacemakerCIB
import Placement
import Testing

/// The causes that the scheduler names for what does not run, in Pacemaker's own regression cases.
///
/// A cause is true if something changes once it is gone, and all are named if then the resource runs.
@Suite
struct WhyCasesTests {
    /// Where several causes keep a resource from running, of which each shows, or can be dealt with, only after another.
    static let severalCauses = [
        "bug-1573": "the member before it in its group does not run, and no node is left",
        "bug-1822": "the member before it in its group does not run, and both failed",
        "bug-lf-2422": "what it must run with leaves, and so does what starts before it",
        "clone-max-zero": "what it must run with has no copies, and starts before it",
        "cloned-group": "the member before it in its group does not run, and no node is left",
        "cloned_stop_two": "one node is banned, and what starts before it is not enough for the other",
        "complex_enforce_colo": "what it must run with starts before it, too",
        "inc12": "the member before it in its group does not run, and no node is left",
        "order-clone": "what it must run with starts before it, too",
        "order7": "the failed stop blocks it, and speaks against the node",
        "ordered-set-natural": "there is no quorum, and the members before are disabled",
        "promoted-9": "there is no quorum, and the nodes leave",
        "promoted-demote-block": "the failure blocks it, and its node is in standby",
        "promoted-failed-demote-2": "the member before it in its group does not run, and both failed",
        "promoted-promotion-constraint": "it is disabled, and so is the member before it in its group",
        "stop-failure-no-quorum": "there is no quorum, and nodes are lost",
        "stopped-monitor-04": "the failure blocks it, and it is disabled",
        "stopped-monitor-12": "it is disabled, and not managed",
        "stopped-monitor-24": "it is disabled, and not managed",
        "stopped-monitor-25": "it is disabled, and not managed",
        "suicide-needed-inquorate": "there is no quorum, and the nodes are to be powered off",
        "unmanaged-stop-1":
            "the failed stop blocks it and speaks against the node, and what starts before it is blocked",
        "unmanaged-stop-2": "the failed stop blocks it, and speaks against the node",
        "unmanaged-stop-4":
            "the failed stop blocks it and speaks against the node, and the members before are disabled",
        "use-after-free-merge": "it is disabled, and so is the member before it in its group",
    ]

    @Test(.enabled(if: SchedulerCasesTests.exists, SchedulerCasesTests.condition))
    func `Who does away with what is named as the cause gets each resource to run`() throws {
        let folder = SchedulerCasesTests.folder.appending(path: "xml")
        let only = ProcessInfo.processInfo.environment["SCHEDULER_CASE"]
        var (count, layered) = (0, Set<String>())
        for file in try FileManager.default.contentsOfDirectory(atPath: folder.path).sorted() {
            let name = String(file.dropLast(".xml".count))
            guard only == nil || name == only else { continue }
            let bytes = try Array(Data(contentsOf: folder.appending(path: file)))
            let cluster = try PacemakerCluster(parsing: bytes, now: 1_700_000_000)
            let schedule = Schedule(for: cluster.input)
            var seen: Set<Explanation> = []
            for position in schedule.instances.indices {
                let instance = schedule.instances[position]
                let title = "\(name): \(cluster.resources[instance.resource]):\(instance.copy)"
                for (node, score) in zip(cluster.nodes, schedule.scores(ofInstance: position)) {
                    let sum = score.terms.reduce(Score(0)) { $0 + $1.score }
                    #expect(sum == score.score, "\(title) on \(node): \(score)")
                }
                guard let explanation = Explanation(of: position, in: schedule) else {
                    #expect(!instance.places.isEmpty, "\(title) runs nowhere, and nothing says why")
                    continue
                }
                guard seen.insert(explanation).inserted else { continue }
                count += 1
                var mended = Mended(cluster.input, schedule, instance.resource)
                let steps = mended.run(explanation)
                #expect(mended.isRunning, "\(title): \(steps)")
                if steps.count > 1 { layered.insert(name) }
                #expect(mended.doubts.isEmpty, "\(title)")
            }
        }
        if only == nil {
            #expect(count > 400, "\(count) instances do not run")
            #expect(layered.symmetricDifference(Self.severalCauses.keys).isEmpty)
        }
    }

    /// Why an instance does not run.
    struct Explanation: Hashable {
        let resource: Int
        let copy: Int
        let standstill: Standstill
        /// What speaks against each node.
        let causes: [[ScheduleCause]]

        init?(of position: Int, in schedule: Schedule) {
            guard let standstill = schedule.standstill(ofInstance: position) else { return nil }
            self.standstill = standstill
            (resource, copy) = (schedule.instances[position].resource, schedule.instances[position].copy)
            causes = schedule.scores(ofInstance: position).map { node in
                node.terms.filter { $0.score < Score(0) }.map(\.cause)
            }
        }

        static func == (left: Self, right: Self) -> Bool {
            left.resource == right.resource && left.standstill == right.standstill && left.causes == right.causes
        }

        func hash(into hasher: inout Hasher) {
            hasher.combine(resource)
            hasher.combine(causes)
        }
    }

    /// A cluster in which one cause after the other is done away with, until one instance more of a resource runs.
    struct Mended {
        var input: SchedulerInput
        var schedule: Schedule
        let resource: Int
        let runningBefore: Int
        var doubts: [String] = []

        init(_ input: SchedulerInput, _ schedule: Schedule, _ resource: Int) {
            (self.input, self.schedule, self.resource) = (input, schedule, resource)
            runningBefore = Self.running(resource, schedule).count
        }

        /// Where instances run that nothing is to be said of.
        private static func running(_ resource: Int, _ schedule: Schedule) -> [Int] {
            schedule.instances.indices.filter { position in
                schedule.instances[position].resource == resource && !schedule.instances[position].places.isEmpty
                    && schedule.standstill(ofInstance: position) == nil
            }
        }

        var isRunning: Bool { Self.running(resource, schedule).count > runningBefore }

        mutating func run(_ explanation: Explanation) -> [String] {
            var explanation: Explanation? = explanation
            var steps: [String] = []
            while let reason = explanation, !isRunning, steps.count < 8 {
                if reason.standstill == .noUsableNode {
                    let node = bestNode(reason)
                    steps.append("\(node) \(reason.causes[node])")
                    check(reason.causes[node], on: node)
                    for cause in reason.causes[node] { input.mend(cause, of: resource, on: node) }
                } else {
                    steps.append("\(reason.standstill)")
                    input.mend(reason.standstill, of: resource)
                }
                schedule = Schedule(for: input)
                let next = schedule.instances.indices.first { position in
                    schedule.instances[position].resource == resource
                        && schedule.instances[position].copy == reason.copy
                }
                explanation = next.flatMap { Explanation(of: $0, in: schedule) }
            }
            return steps
        }

        /// The node with the fewest causes, of those that have no other instance.
        private func bestNode(_ explanation: Explanation) -> Int {
            let taken = schedule.instances.filter { $0.resource == resource }.compactMap { $0.choice?.node }
            let ranks = explanation.causes.enumerated().map { node, causes in
                (taken.contains(node) ? 1 : 0, causes.count, node)
            }
            return ranks.min { $0 < $1 }?.2 ?? 0
        }

        /// Each of several causes must keep the node from taking the resource when the others are gone; unless it is that
        /// something else does not run there, which may be for the same causes.
        private mutating func check(_ causes: [ScheduleCause], on node: Int) {
            guard causes.count > 1 else { return }
            for cause in Set(causes) {
                if case .colocation = cause { continue }
                var other = input
                for gone in Set(causes) where gone != cause { other.mend(gone, of: resource, on: node) }
                let schedule = Schedule(for: other)
                let isThere = schedule.instances.indices.contains { position in
                    schedule.instances[position].resource == resource
                        && schedule.scores(ofInstance: position)[node].terms.contains { $0.cause == cause }
                }
                if !isThere { doubts.append("\(cause) of \(causes) on \(node)") }
            }
        }
    }
}
