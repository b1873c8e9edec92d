import AdminAPI
import ClusterModel
import Primitives

/// `haven property show --derived` as text.
enum TimingText {
    static func text(_ view: TimingView) -> String {
        let rows = [
            ("profile", view.profile.rawValue),
            ("heartbeat-interval", "\(view.heartbeatInterval)"),
            ("suspect-after", "\(view.suspectAfter)"),
            ("lost-after", "\(view.lostAfter)"),
            ("election-timeout", "\(view.electionTimeout)"),
            ("lease", "\(view.lease)"),
            ("grace", "\(view.grace)"),
            ("clock-rate-error", "\(view.clockRateErrorPercent)%"),
            ("failover", "\(view.promisedFailover), at most \(view.longestFailover)"),
        ]
        var lines = TextTable.trimmedLines(rows.map { [$0, $1] })
        if !view.nodesElsewhere.isEmpty {
            lines.append("not on this profile yet, or unreachable: \(view.nodesElsewhere.joined(separator: ", "))")
        }
        return lines.joined(separator: "\n")
    }
}
