import AdminAPI
import ClusterModel
import Primitives
import ReplicatedState

/// Fence devices, their agents and what they did, as text.
enum FencingText {
    /// One fence: when, which node, how it ended, by what, and why.
    static func line(_ view: FenceView) -> String {
        let record = view.record
        let took = record.endedAt.map { " after \(TimeText.duration(Milliseconds($0 - record.orderedAt)))" } ?? ""
        var outcome =
            switch record.outcome {
            case .ordered: "under way"
            case .verified where record.isConfirmation: "confirmed as off"
            case .verified: "off and verified\(took)"
            case .failed(let reason): "FAILED\(took) - \(reason)"
            }
        if let means = record.means { outcome += " by \(means.devices.joined(separator: " and "))" }
        if let executor = view.executor { outcome += " from \(executor)" }
        if let failures = record.failures, record.outcome == .verified {
            outcome += ", \(StatusText.count(failures, "attempt")) failed before"
        }
        var reason = record.reason
        if let request = record.request, let node = view.requestedOn { reason += ", user \(request.uid) on \(node)" }
        return "\(view.node) at \(TimeText.date(record.orderedAt)): \(outcome) (\(reason))"
    }

    /// What a device said when it was asked.
    static func line(_ view: FenceCheckView) -> String {
        if let failure = view.failure { return "\(view.device): FAILED - \(failure)" }
        let nodes = view.nodes.map { power in
            switch power.isOn {
            case .some(let isOn): "\(power.node) is \(isOn ? "on" : "off")"
            case .none: "\(power.node) is UNKNOWN - \(power.failure ?? "no reason given")"
            }
        }
        let took = view.took.map { " in \($0)" } ?? ""
        let proof: String = view.identified.map { "; the system UUID matches \($0.joined(separator: ", "))" } ?? ""
        let powers: String = nodes.isEmpty ? "it covers no node; set its pcmk_host_list" : nodes.joined(separator: ", ")
        return "\(view.device): ok\(took); \(powers)\(proof)"
    }

    /// By which level a node could be powered off.
    static func verdict(
        _ node: NodeName,
        _ levels: [[FenceDevice]],
        good: Int?,
        _ checks: [FenceCheckView]
    ) -> String {
        func names(_ level: [FenceDevice]) -> String { level.map(\.name).joined(separator: " and ") }
        if levels.isEmpty { return "\(node): NO FENCE DEVICE" }
        let asked = checks.filter { check in levels.contains { $0.contains { $0.name == check.device } } }
        let trouble = asked.compactMap { check in
            check.failure(for: node).map { "\(check.device) FAILED - \($0)" }
        }.joined(separator: "; ")
        let rest = trouble.isEmpty ? "" : " (\(trouble))"
        guard let good else { return "\(node): CANNOT BE POWERED OFF\(rest)" }
        return "\(node): by \(names(levels[good]))\(rest)"
    }
}
