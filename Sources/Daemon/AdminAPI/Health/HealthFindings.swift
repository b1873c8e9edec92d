import ClusterModel
import Primitives
public import ReplicatedState

/// Collects the problems and notes of a status, one subject after the other.
struct HealthFindings {
    var problems: [Finding] = []
    var notes: [String] = []
    /// By `Finding.id`.
    private(set) var causes: [String: SharedCause] = [:]

    mutating func add(
        _ code: Finding.Code,
        _ level: Finding.Level,
        _ subject: String?,
        _ message: String,
        cause: String? = nil,
        remedy: String? = nil,
        sharing shared: SharedCause? = nil
    ) {
        let finding: Finding = Finding(code, level, subject: subject, message, cause: cause, remedy: remedy)
        problems.append(finding)
        causes[finding.id] = shared
    }

    /// What the agents report, unless another finding covers it.
    mutating func addReported(_ status: StatusView) {
        let online: Set<NodeName> = Set(status.nodes.filter { $0.state == .online }.map(\.name))
        let outages: Set<String?> = Set(
            problems.filter { $0.kind == .listener && $0.level == .critical }.map(\.subject)
        )
        let reported: [Finding] = status.findings ?? status.links?.compactMap(\.finding) ?? []
        problems += reported.filter { finding in
            switch finding.code {
            case .linkDown, .nodeWithoutLease: finding.subject.map(online.contains) == true
            case .notListening, .noServerUp, .clientsFailing: !outages.contains(finding.subject)
            case .portUnreachable: !problems.contains { $0.code == .notListening && $0.subject == finding.subject }
            case .requestsFailing, .serverFailing:
                !outages.contains(finding.subject)
                    && !reported.contains { $0.code == .clientsFailing && $0.subject == finding.subject }
            default: true
            }
        }
        for index in problems.indices
        where problems[index].code == .certificateExpiring && reported.contains(where: { $0.code == .clockSkew }) {
            let advice: Range<String.Index>? = problems[index].message.firstRange(of: "; replace it")
            if let advice { problems[index].message.removeSubrange(advice.lowerBound...) }
            problems[index].remedy = "correct the nodes' clocks first; the certificate may be valid"
        }
        let coded: Set<String> = Set(reported.map(\.message))
        problems += (status.faults ?? []).filter { !coded.contains($0) }.map { Finding(.agentFault, $0) }
        let contested: Set<String?> = Set(reported.filter { $0.code == .portShared }.map(\.subject))
        for listener in status.listeners where contested.contains(listener.name) {
            let subjects: [String?] = [listener.name] + listener.binds.map(\.description)
            for problem in problems
            where [.notListening, .bindFailed, .portShared].contains(problem.code) && subjects.contains(problem.subject)
            {
                causes[problem.id] = .port(listener: listener.name)
            }
        }
    }

    /// Makes one problem of the findings that follow from the loss of the one node that the quorum needed.
    mutating func joinLostPeer(_ status: StatusView) {
        guard !status.quorum.knowsResources, status.nodes.count(where: { $0.state != .online }) <= 1 else { return }
        for problem in problems where [.noQuorum, .nodeOffline, .fenceFailing].contains(problem.code) {
            causes[problem.id] = .lostPeer(wayOut: status.quorum.wayOut)
        }
    }

    /// Fence devices, and fences that fail.
    mutating func addFencing(_ status: StatusView) {
        var failures: [NodeName: String] = [:]
        for fence in status.fences where status.nodes.contains(where: { $0.name == fence.node && $0.state == .fencing })
        {
            failures[fence.node] =
                if case .failed(let reason) = fence.record.outcome { reason } else { fence.earlierFailure }
        }
        for node in status.quorum.wantedDead ?? [] { failures[node] = status.quorum.fencingFailure ?? failures[node] }
        for (node, reason) in failures.sorted(by: { $0.key < $1.key }) {
            add(.fenceFailing, .warning, node, "fencing \(node) fails", cause: reason)
            for index in problems.indices where causes[problems[index].id] == .unfencedNode(node) {
                problems[index].remedy = problems.last?.remedy
            }
        }
        for device in status.fenceDevices {
            if device.isFailing {
                add(
                    .fenceDeviceFailing,
                    .warning,
                    device.name,
                    "fence device \(device.name) is failing",
                    cause: device.failure,
                    remedy: device.remedy
                )
            } else if device.disabled != nil {
                notes.append("fence device \(device.name) disabled")
            }
        }
    }
}

extension LinkView {
    /// Nil while the link is up.
    public var finding: Finding? {
        state == .up
            ? nil
            : Finding(.linkDown, subject: node, "link \(link) to \(node) is \(state == .held ? "flapping" : "down")")
    }
}

extension FenceDeviceView {
    /// Whether it failed its last check or reported a running node as off; not if an operator disabled it.
    public var isFailing: Bool {
        switch disabled {
        case .byOperator: false
        case .disproved: true
        case nil: failure != nil
        }
    }
}
