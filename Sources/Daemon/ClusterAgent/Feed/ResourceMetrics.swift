import AdminAPI
import Primitives
import ReplicatedState
import Statistics

/// The metrics of resources.
///
/// The instances of a clone share the name of their resource.
struct ResourceMetrics {
    private struct Resource {
        let name: ResourceName
        /// The clone instances, or the resource itself.
        var instances: [ResourceView] = []
        var promotedRoles: [ResourceView] = []

        var units: [ResourceView] { instances + promotedRoles }
    }

    private static let states: [ResourceView.State] = [.stopped, .starting, .started, .stopping, .blocked, .failed]

    private let report: ClusterReport
    private var resources: [Resource] = []

    init(report: ClusterReport) {
        self.report = report
        var positions: [ResourceName: Int] = [:]
        for unit in report.status.resources {
            let name: ResourceName = unit.copy?.resource ?? unit.name
            let position: Int = positions[name] ?? resources.count
            if position == resources.count { resources.append(Resource(name: name)) }
            positions[name] = position
            if unit.copy?.isRole == true {
                resources[position].promotedRoles.append(unit)
            } else {
                resources[position].instances.append(unit)
            }
        }
    }

    func write(to writer: inout MetricsWriter) {
        writeConfiguration(to: &writer)
        if report.knowsOtherNodes { writeStates(to: &writer) }
    }

    private func writeConfiguration(to writer: inout MetricsWriter) {
        writer.family("haven_resource_info", .gauge, help: "A resource's agent, group and clone.")
        for resource in resources {
            guard let first: ResourceView = resource.instances.first else { continue }
            var labels: MetricLabels = ["resource": resource.name, "agent": first.agentName]
            if let group = first.group { labels.add("group", group) }
            if let clone = first.copy?.clone { labels.add("clone", clone) }
            writer.sample(true, labels)
        }
        let all: [(labels: MetricLabels, subject: Resource)] = resources.map { (["resource": $0.name], $0) }
        writer.flags("haven_resource_enabled", of: all, help: "Whether a resource should run.") {
            $0.instances.contains(where: \.enabled)
        }
        writer.flags("haven_resource_managed", of: all, help: "Whether the cluster starts and stops a resource.") {
            $0.instances.allSatisfy(\.managed)
        }
        writer.family("haven_resource_failures", .gauge, help: "A resource's fail count on a node; absent if 0.")
        for resource in resources {
            let failures: [ResourceView.Failure] = resource.units.flatMap(\.failures)
            writeSums(failures.map { ($0.node, $0.count) }, of: resource, to: &writer)
        }
    }

    private func writeStates(to writer: inout MetricsWriter) {
        writer.family("haven_resource_health_status", .gauge, help: "0 OK, 1 WARNING or 2 CRITICAL, as in --check.")
        let codes: [String: Int32] = report.health.codes(of: .resource)
        for resource in resources { writer.sample(codes[resource.name] ?? 0, ["resource": resource.name]) }
        writer.family("haven_resource_instances", .gauge, help: "The instances of a resource in each state.")
        for resource in resources {
            for state in Self.states {
                let count: Int = resource.instances.count { $0.state == state }
                writer.sample(count, ["resource": resource.name, "state": state.rawValue])
            }
        }
        writer.family("haven_resource_started", .gauge, help: "A resource's started instances on a node; absent if 0.")
        for resource in resources { writeSums(Self.started(resource.instances), of: resource, to: &writer) }
        writer.family(
            "haven_resource_promoted",
            .gauge,
            help: "A resource's promoted instances on a node; absent if 0."
        )
        for resource in resources { writeSums(Self.started(resource.promotedRoles), of: resource, to: &writer) }
    }

    private static func started(_ units: [ResourceView]) -> [(NodeName, Int)] {
        units.filter { $0.state == .started }.compactMap(\.node).map { ($0, 1) }
    }

    private func writeSums(_ counts: [(NodeName, Int)], of resource: Resource, to writer: inout MetricsWriter) {
        for (node, sum) in Dictionary(counts, uniquingKeysWith: +).sorted(by: { $0.key < $1.key }) {
            writer.sample(sum, ["resource": resource.name, "node": node])
        }
    }
}
