import Foundation
import PacemakerCIB
import Placement
import TestSupport
import Testing

/// Pacemaker's own regression cases, where a developer has them: what it does with them is what its users know.
///
/// They are third-party data and no part of the repository. `SCHEDULER_CASES` names another folder, and `SCHEDULER_CASE`
/// tells everything about one case.
@Suite
struct SchedulerCasesTests {
    static let folder =
        ProcessInfo.processInfo.environment["SCHEDULER_CASES"].map { URL(filePath: $0) }
        ?? URL(filePath: Checkout.shared + "/data/scheduler")
    static let exists = FileManager.default.fileExists(atPath: folder.appending(path: "index.json").path)
    static let condition: Comment = "needs ../shared/data/scheduler, or SCHEDULER_CASES set to a copy of it"

    /// What is decided differently, and by which rule.
    static let differences = [
        "bug-5025-4":
            "a failed start is forgotten when the resource was defined anew since: old definitions are not compared",
        "inc6": "the expected text shows a copy on the node that it was moved from, too",
        "mon-rsc-4": "the expected text shows a resource on the node that it was moved from, too",
        "stop-failure-no-quorum": "what may still run on a lost node that nobody may power off counts as running there",
        "value-source":
            "a rule compares with a parameter that itself depends on the node: such parameters are not read",
    ]

    struct Case: Decodable {
        struct Action: Decodable {
            var task: String?
            var node: String?
        }
        struct Final: Decodable {
            var id: String
            var role: String
            var nodes: [String]
        }
        var name: String
        var actions: [Action]
        var final: [Final]

        /// What runs where in the end, and what was powered off.
        var outcome: [String] {
            let places = final.flatMap { resource in
                resource.nodes.map { Self.text(resource.id, $0, isPromoted: resource.role == "Promoted") }
            }
            // "Fence (on)" gives a node access to what is shared; it powers nothing off.
            let fences = actions.filter { $0.task?.hasPrefix("Fence") ?? false && $0.task != "Fence (on)" }
            return (places + Set(fences.compactMap(\.node)).map { "\($0) fenced" }).sorted()
        }

        /// Copies of a clone have no number here: which is which makes no difference to anybody.
        static func text(_ resource: String, _ node: String, isPromoted: Bool) -> String {
            "\(resource.prefix { $0 != ":" }) on \(node)\(isPromoted ? ", promoted" : "")"
        }
    }

    @Test(.enabled(if: exists, condition))
    func `What runs where, and what is powered off, is what Pacemaker's users expect`() throws {
        let index = try Data(contentsOf: Self.folder.appending(path: "index.json"))
        let only = ProcessInfo.processInfo.environment["SCHEDULER_CASE"]
        for item in try JSONDecoder().decode([Case].self, from: index) where only == nil || item.name == only {
            let file = Self.folder.appending(path: "xml/\(item.name).xml")
            let cluster = try PacemakerCluster(parsing: Array(Data(contentsOf: file)), now: 1_700_000_000)
            let schedule = Schedule(for: cluster.input)
            if only != nil { Self.explain(schedule, of: cluster) }
            let difference = Self.outcome(schedule, of: cluster).difference(from: item.outcome)
            if Self.differences[item.name] == nil {
                #expect(difference.isEmpty, "\(item.name)")
            } else {
                #expect(!difference.isEmpty, "\(item.name) is as expected now")
            }
        }
    }

    private static func outcome(_ schedule: Schedule, of cluster: PacemakerCluster) -> [String] {
        let places = schedule.instances.flatMap { instance in
            instance.places.map { place in
                let resource = cluster.resources[instance.resource]
                return Case.text(resource, cluster.nodes[place.node], isPromoted: place.role == .promoted)
            }
        }
        return (places + schedule.fencedNodes.map { "\(cluster.nodes[$0]) fenced" }).sorted()
    }

    private static func explain(_ schedule: Schedule, of cluster: PacemakerCluster) {
        for (position, instance) in schedule.instances.enumerated() {
            let places = instance.places.map { cluster.nodes[$0.node] }
            print("\(cluster.resources[instance.resource]):\(instance.copy) \(places) \(instance.obstacle as Any)")
            for (node, score) in zip(cluster.nodes, schedule.scores(ofInstance: position)) {
                print("    \(node) \(score.score): \(score.terms.map { "\($0.cause) \($0.score)" })")
            }
        }
    }
}
