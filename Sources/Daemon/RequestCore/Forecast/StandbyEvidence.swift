import AdminAPI
import ClusterModel
import NodeCore
import Placement
import Primitives
import ReplicatedState

/// What the probes and start checks of the remaining nodes say against a takeover.
///
/// The scheduler learns of it only when a start fails or is held back, so a forecast has to add it.
struct StandbyEvidence {
    private let core: NodeCore
    private let reports: [(node: NodeID, report: NodeReport)]

    init(_ core: NodeCore, without lost: Set<NodeID>) {
        self.core = core
        reports = core.reports.filter { core.isHeard($0.key) && !lost.contains($0.key) }.sorted { $0.key < $1.key }
            .map { ($0.key, $0.value) }
    }

    /// Bars resources from the nodes that could not start them.
    func addObstacles(to input: inout PlacementInput) {
        func bar(_ unit: ResourceName, from node: NodeID, _ reason: String) {
            if core.state.assignments[unit]?.node != node { input.bar(unit, from: node, reason) }
        }
        for (node, report) in reports {
            for (name, reason) in report.health?.takeover?.missing ?? [:] { bar(name, from: node, reason) }
            // It may run there, so it starts nowhere.
            for entry in report.resources where entry.hasFailedProbe && UnitName.isMovable(entry.resource) {
                for other in input.nodes.keys { bar(entry.resource, from: other, unprobed(entry, on: node)) }
            }
        }
    }

    /// The gap of a unit that a remaining node can neither probe nor stop.
    func probeGap(of unit: ResourceName) -> SurvivalView.Gap? {
        for (node, report) in reports {
            guard
                let entry: ResourceReport = report.resources.first(where: { $0.resource == unit && $0.hasFailedProbe })
            else { continue }
            let remedy: String =
                "repair \(core.nodeName(node)), then run haven resource refresh \(UnitName.configured(unit))"
            return SurvivalView.Gap(.unready, unprobed(entry, on: node), remedy: remedy)
        }
        return nil
    }

    /// The results for the resources that a node would be given if it were the last one.
    func addChecks(to view: inout SurvivalView) {
        var (missing, unverified): ([SurvivalView.Check], [SurvivalView.Check]) = ([], [])
        lazy var groups: EffectiveGroups = ColocationGraph(core.state.configuration).groups
        for (node, report) in reports {
            guard let checks: TakeoverChecks = report.health?.takeover else { continue }
            let name: NodeName = core.nodeName(node)
            let isClean: Bool = checks.missing.isEmpty && checks.unverified.isEmpty
            let others: Set<NodeID> = Set(core.state.configuration.nodes.map(\.id)).subtracting([node])
            let places: [ResourceName: NodeID] =
                isClean ? [:] : ForecastAnswer(core: core).input(for: core.state, without: others).finalPlaces
            func list(_ results: [ResourceName: String]) -> [SurvivalView.Check] {
                results.filter { places[$0.key] == node && core.state.assignments[$0.key]?.node ?? node != node }
                    .filter { !groups.isPinned($0.key) }.sorted { $0.key < $1.key }
                    .map { .init(node: name, subject: $0.key, reason: $0.value) }
            }
            missing += list(checks.missing)
            unverified += list(checks.unverified)
            unverified += checks.unreached.sorted { $0.key < $1.key }.map {
                .init(node: name, subject: $0.key, reason: "it has never reached \($0.value)")
            }
        }
        view.unprepared = missing.isEmpty ? nil : Array(missing.prefix(TakeoverChecks.mostEntries))
        view.notVerified = unverified.isEmpty ? nil : Array(unverified.prefix(TakeoverChecks.mostEntries))
    }

    private func unprobed(_ entry: ResourceReport, on node: NodeID) -> String {
        "it cannot be probed or stopped on \(core.nodeName(node)), so it may run there (\(entry.reason))"
    }
}
