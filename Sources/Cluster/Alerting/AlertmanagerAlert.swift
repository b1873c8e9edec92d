import ClusterModel
import Primitives
import Timeline

/// A problem as Prometheus Alertmanager sees it.
public struct AlertmanagerAlert: Hashable, Sendable {
    /// One element of the body of `POST /api/v2/alerts`.
    public struct Payload: Encodable, Sendable {
        let labels: [String: String]
        let annotations: [String: String]
        let startsAt: String
        let endsAt: String
    }

    /// What identifies it, apart from the cluster's name; the same from every sender.
    public let labels: [String: String]
    /// Whether the problem has ended.
    public internal(set) var isResolved: Bool = false
    private let event: TimelineEvent

    /// Describes a problem, a loss of quorum or a test.
    public init(_ notification: AlertNotification) {
        let event: TimelineEvent = notification.event
        let code: String = event.problem?.code ?? (event.kind == .quorumLost ? "no-quorum" : event.kind.rawValue)
        let name: String = code.split(separator: "-").map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined()
        let all: [String: String?] = [
            "alertname": "Haven" + name, "code": code, "severity": notification.severity.rawValue,
            "kind": notification.kind?.rawValue, "subject": event.problem?.subject, "node": event.node,
        ]
        (self.event, labels) = (event, all.compactMapValues(\.self))
    }

    var id: String { event.id }
    /// Whether the node that it is about sends it, because it may reach no other.
    var isOwn: Bool { event.kind == .quorumLost }
    var estimatedSize: Int {
        400 + event.id.utf8.count + event.text.utf8.count + (event.problem?.remedy?.utf8.count ?? 0)
    }

    /// What is sent at a time; `format` renders milliseconds since 1970 in RFC 3339.
    public func payload(cluster: String, wallClock: Int64, format: (Int64) -> String) -> Payload {
        let validity: Duration = event.kind == .alertTest ? AlertLimits.refreshInterval : AlertLimits.firingValidity
        let annotations: [String: String?] = [
            "summary": event.message, "description": event.reason, "remedy": event.problem?.remedy,
        ]
        return Payload(
            labels: labels.merging(["cluster": cluster]) { $1 },
            annotations: annotations.compactMapValues(\.self),
            // Alertmanager refuses an alert that ends before it starts, and another node's clock may be ahead.
            startsAt: format(min(event.time, wallClock)),
            endsAt: format(wallClock + (isResolved ? 0 : validity.milliseconds))
        )
    }
}
