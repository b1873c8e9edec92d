import AdminAPI
import ClusterModel
import LinuxIO
import NodeCore
import Placement
import Primitives
import Recovery
import ReplicatedState
import RequestCore

/// Why a resource runs where it does, or nowhere.
struct PlacementAnswer {
    let core: NodeCore

    func answer(_ name: ResourceName) -> AdminResponse {
        let configuration = core.state.configuration
        let copies: [ResourceName] = configuration.members(of: name).flatMap {
            configuration.clone(of: $0) == nil ? [$0] : configuration.unitNames(of: $0)
        }
        guard let first = copies.first else { return answer(unit: name) }
        if copies == [name] { return answer(unit: name) }
        guard case .placement(var view) = answer(unit: first) else { return answer(unit: first) }
        view.copies = copies.dropFirst().compactMap { copy in
            if case .placement(let other) = answer(unit: copy) { other } else { nil }
        }
        return .placement(view)
    }

    func answer(unit resource: ResourceName) -> AdminResponse {
        let configuration = core.state.configuration
        if core.isInSafeMode, core.isLeading { return .failed(.safeMode) }
        guard let plan = core.plan else {
            let claim: String =
                core.claimedAddresses.contains(resource) ? "this node serves \(resource) without a quorum; " : ""
            return .failed(AdminFailure(.noQuorum, claim + "the cluster has no leader, so no placement is computed"))
        }
        guard var view = PlacementView(of: resource, in: plan) else {
            let names: [ResourceName] =
                configuration.resources.map(\.name) + (configuration.groups ?? []).map(\.name)
                + (configuration.clones ?? []).map(\.name)
            return .failed(AdminFailure(.refused, "\(EditError.unknown(.resource, resource, known: names))"))
        }
        for case .blocked(resource, let reason) in core.notices {
            view.obstacle = NoticeText.describe(reason, name: core.nodeName)
        }
        if configuration.resource(named: resource)?.isAddress == true,
            configuration.clone(of: UnitName.configured(resource)) == nil
        {
            view.movesAfter = core.addressRules[resource].rawValue
        }
        let node = core.state.assignments[resource]?.node ?? plan.node(of: resource)
        if let cause: UnmanagedCause = UnmanagedCause(resource, on: node, configuration) {
            view.obstacle = "is unmanaged: \(cause.reason) (\(cause.remedy))"
        }
        for hold in core.holds(on: resource, now: Clock.monotonic()) {
            let name: NodeName = core.nodeName(hold.node)
            // A promoted role without constraints has no candidates of its own.
            if UnitName.isPromotion(resource), !view.candidates.contains(where: { $0.node == name }) {
                view.candidates.append(.init(node: name, score: Score(0), terms: []))
            }
            guard let index: Int = view.candidates.firstIndex(where: { $0.node == name }) else { continue }
            let end: String = hold.end.map { " for \(max(1, $0 - core.wallTime.seconds))s" } ?? ""
            view.candidates[index].terms.removeAll { $0 == hold.reason }
            view.candidates[index].terms.append("on hold\(end): \(hold.reason)")
        }
        return .placement(view)
    }
}
