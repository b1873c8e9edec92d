import ClusterModel
import Foundation
import PacemakerCIB
import Placement
import ReplicatedState
import Testing

/// What `haven why` says in Pacemaker's own regression cases, once they are imported.
@Suite
struct WhyAnswersTests {
    /// An imported cluster with the status that its CIB tells.
    private static func situation(_ bytes: [UInt8]) throws -> PlacementInput {
        let cluster = try PacemakerCluster(parsing: bytes, now: 1_700_000_000)
        let machines = cluster.nodes.enumerated().map { index, name in
            "node {\nname: \(name)\nring0_addr: 172.31.\(index / 250).\(index % 250 + 1)\n}"
        }
        let corosync = "totem {\ncluster_name: x\n}\nnodelist {\n\(machines.joined(separator: "\n"))\n}\n"
        let configuration = try ImportedCluster(cib: bytes, corosync: corosync).configuration
        var result = PlacementInput(configuration: configuration, nodes: [:])
        let ids = cluster.nodes.map { configuration.node(named: $0)?.id }
        for (node, id) in zip(cluster.input.nodes, ids) {
            guard let id else { continue }
            result.nodes[id] = node.mustBeFenced ? .unavailable(.fencing) : node.availability
            result.attributes[id] = node.attributes
        }
        for (resource, name) in zip(cluster.input.resources, cluster.resources) {
            for place in resource.places {
                guard let id = ids[place.node] else { continue }
                result.current[configuration.unit(of: name, on: id)] = CurrentPlace(node: id, active: true)
            }
            for failure in resource.failures {
                for (node, id) in ids.enumerated() where failure.node == nil || failure.node == node {
                    guard let id else { continue }
                    var record = FailureRecord(
                        count: failure.count,
                        reason: "",
                        recordedAt: 0,
                        stopFailed: failure.reason == .stopFailed
                    )
                    record.response =
                        switch failure.reason {
                        case .startFailed, .unable: .fatalStart
                        case .staysStopped: .stopped
                        case .mustBeFenced: .fence
                        case .stopFailed, nil: nil
                        }
                    result.failures[configuration.unit(of: name, on: id), default: [:]][id] = record
                }
            }
        }
        return result
    }

    @Test(.enabled(if: SchedulerCasesTests.exists, SchedulerCasesTests.condition))
    func `Who does what why says, again and again, gets every resource to run`() throws {
        let folder = SchedulerCasesTests.folder.appending(path: "xml")
        let only = ProcessInfo.processInfo.environment["SCHEDULER_CASE"]
        var count = 0
        for name in try FileManager.default.contentsOfDirectory(atPath: folder.path).sorted()
        where only == nil || name == "\(only ?? "").xml" {
            let input = try Self.situation(Array(Data(contentsOf: folder.appending(path: name))))
            let plan = PlacementPlan(for: input)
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
        if only == nil { #expect(count > 350, "\(count) units run nowhere") }
    }
}
