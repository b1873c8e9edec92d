import ClusterModel
import ReplicatedState

extension HealthFindings {
    /// Warns of each node whose loss would end a service, unless another problem is the reason; call it last.
    mutating func addSurvival(_ survival: SurvivalView, of status: StatusView) {
        let (nodes, level): ([NodeView], UInt8?) = (status.nodes, status.level)
        let addresses: Set<String> = Set(status.resources.filter { $0.address != nil }.map(\.name))
        problems += (survival.unprepared ?? []).map {
            let verb: String = addresses.contains($0.subject) ? "serve" : "start"
            let text: String = "\($0.node) could not \(verb) \($0.subject) after a failover"
            return Finding(.standbyUnprepared, subject: $0.subject, node: $0.node, text, cause: $0.reason)
        }
        let known: [Finding] = problems
        let hasPlannedWork: Bool =
            nodes.contains { $0.standby || $0.maintenance } && !nodes.contains { $0.isLongInactive == true }
        for scenario in survival.scenarios where scenario.kind == .node {
            func isPlanned(_ gap: SurvivalView.Gap) -> Bool {
                switch gap.cause {
                case .standby: true
                // A leader of protocol level 5 names no node.
                case .servers: gap.node != nil || level == 5
                // A node in maintenance is not fenced.
                case .fencing: nodes.contains { $0.name == scenario.subject && $0.maintenance }
                default: false
                }
            }
            let gaps: [SurvivalView.Gap] = scenario.gaps.filter { $0.isProblem(beside: known) }
            if let gap: SurvivalView.Gap = gaps.first(where: { !hasPlannedWork || !isPlanned($0) }) {
                let text: String = "\(gap.summary) would not survive the loss of \(scenario.subject)"
                add(.noFailover, .warning, scenario.subject, text, cause: gap.reason, remedy: gap.remedy)
            } else if !gaps.isEmpty {
                notes.append("nothing could take over \(gaps[0].summary) from \(scenario.subject)")
            }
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
        case .unready:
            known.isDisjoint(with: absence + faults)
                && !problems.contains(where: isAboutOwnResource)
        case .quorum, .fencing: known.isDisjoint(with: absence + [.noFenceDevice, .fenceDeviceFailing])
        case .servers: known.isDisjoint(with: absence + [.serversDown, .noServerUp])
        }
    }

    /// Of more services than are listed, any may be the subject.
    private func isAboutOwnResource(_ problem: Finding) -> Bool {
        [.resourceFailed, .resourceChanging, .resourceDown, .standbyUnprepared, .addressUnreachable].contains(
            problem.code
        )
            && (count > services.count || services.contains { UnitName.configured($0) == problem.subject })
    }
}
