import ClusterModel
import ReplicatedState

extension HealthFindings {
    /// Warns of each node whose loss would end a service, unless another problem is the reason; call it last.
    mutating func addSurvival(_ survival: SurvivalView) {
        let known: [Finding] = problems
        for scenario in survival.scenarios where scenario.kind == .node {
            guard let gap = scenario.gaps.first(where: { $0.isProblem(beside: known) }) else { continue }
            let text: String = "\(gap.summary) would not survive the loss of \(scenario.subject)"
            add(.noFailover, .warning, scenario.subject, text, cause: gap.reason, remedy: gap.remedy)
        }
    }
}

extension SurvivalView.Gap {
    fileprivate func isProblem(beside problems: [Finding]) -> Bool {
        let known: Set<Finding.Code> = Set(problems.map(\.code))
        let absence: [Finding.Code] = [.nodeOffline, .nodeSuspect, .nodeWithoutLease, .maintenanceMode]
        let faults: [Finding.Code] = [.nodeNotReady, .nodeCheckFailing, .cannotRun, .nodeUnhealthy, .proxyDown]
        return switch cause {
        case .pinned, .unmanaged, .network: false
        case .constraint: true
        case .standby: known.isDisjoint(with: absence)
        case .unready: known.isDisjoint(with: absence + faults) && !problems.contains(where: isAboutOwnResource)
        case .quorum, .fencing: known.isDisjoint(with: absence + [.noFenceDevice, .fenceDeviceFailing])
        case .servers: known.isDisjoint(with: absence + [.serversDown, .noServerUp])
        }
    }

    /// Of more services than are listed, any may be the subject.
    private func isAboutOwnResource(_ problem: Finding) -> Bool {
        [.resourceFailed, .resourceChanging, .resourceDown].contains(problem.code)
            && (count > services.count || services.contains { UnitName.configured($0) == problem.subject })
    }
}
