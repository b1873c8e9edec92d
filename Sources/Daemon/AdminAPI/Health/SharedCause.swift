import ClusterModel
import Primitives
import ReplicatedState

/// What several findings have in common, so that they are one problem.
enum SharedCause: Hashable {
    /// Several nodes report this same finding.
    case report(Finding)
    /// The servers on these hosts are down, with the same results.
    case hosts([String], results: [String])
    /// Pools fail at the same time, as behind a common database.
    case requests
    /// Resources wait for a node to be fenced.
    case unfencedNode(NodeName)
    case group(ResourceName)
    /// Another program has a port of this listener, which shows in findings of several codes.
    case port(listener: String)
    /// The one missing node takes the quorum with it, which also shows in findings of several codes.
    case lostPeer(wayOut: String?)

    private var spansCodes: Bool {
        switch self {
        case .port, .lostPeer: true
        default: false
        }
    }

    private struct Key: Hashable {
        let code: Finding.Code?
        let level: Finding.Level?
        let cause: SharedCause
    }

    /// Joins findings in the position of the first; `causes` is by `Finding.id`.
    static func join(_ findings: [Finding], by causes: [String: SharedCause]) -> [Finding] {
        let keys: [Key] = findings.map { finding in
            if let cause: SharedCause = causes[finding.id], cause.spansCodes {
                return Key(code: nil, level: nil, cause: cause)
            }
            let isTraffic: Bool = finding.code == .requestsFailing
            return Key(
                code: finding.code,
                level: finding.level,
                cause: isTraffic ? .requests : causes[finding.id] ?? .report(finding.unattributed)
            )
        }
        var groups: [Key: [Finding]] = Dictionary(zip(keys, findings.map { [$0] }), uniquingKeysWith: +)
        return keys.compactMap { key in
            guard let parts: [Finding] = groups.removeValue(forKey: key) else { return nil }
            var problem: Finding = parts.first { $0.level == .critical } ?? parts[0]
            if parts.count > 1 {
                (problem.message, problem.parts) = (key.cause.message(for: parts) ?? problem.message, parts)
            }
            if let rival: Finding = parts.first(where: { $0.code == .portShared }), problem.code != rival.code {
                (problem.cause, problem.remedy) = (rival.message, rival.remedy)
            }
            if case .lostPeer(let wayOut) = key.cause, let absence: Finding = parts.first(where: { $0.kind == .node }) {
                let fence: Finding? = parts.first { $0.code == .fenceFailing }
                let causes: [String] = [fence?.cause, problem.cause].compactMap(\.self)
                problem.cause = causes.isEmpty ? nil : causes.joined(separator: "; ")
                problem.remedy = [absence.remedy, wayOut ?? fence?.remedy].compactMap(\.self).joined(separator: "; or ")
            }
            if parts.contains(where: { $0.node != problem.node }) { problem.node = nil }
            return problem
        }
    }

    private func message(for parts: [Finding]) -> String? {
        let subjects: String = Set(parts.compactMap(\.subject)).sorted().listed()
        switch self {
        case .report(let finding):
            let nodes: [NodeName] = Set(parts.compactMap(\.node)).sorted()
            return nodes.isEmpty ? finding.message : "\(nodes.listed()): \(finding.message)"
        case .hosts where parts[0].code == .noServerUp: return "no server is up for \(subjects)"
        case .hosts where parts[0].code == .checksFailing:
            return "\(subjects) use only servers that failed their latest check"
        case .hosts(let hosts, _): return "the servers on \(hosts.listed()) are down for \(subjects)"
        case .port: return nil
        case .lostPeer: return parts.map(\.message).joined(separator: "; ")
        case .requests: return "requests to \(subjects) are failing"
        case .unfencedNode(let node): return "\(subjects) are running nowhere, unless still on \(node)"
        case .group(let group): return "\(subjects) of group \(group) are running nowhere"
        }
    }
}
