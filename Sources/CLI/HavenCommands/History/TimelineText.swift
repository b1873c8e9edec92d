import AdminAPI
import ClusterModel
import Placement
import Primitives
import Timeline

/// Decisions, events and failovers as one list of lines: a decision number or `-`, the time, and what happened.
enum TimelineText {
    private struct Line {
        var number: String = "-"
        let time: Int64
        var text: String
    }

    private struct Outcome: Hashable {
        let kind: EventKind?
        let resource: ResourceName?
        let node: NodeName?
    }

    /// How far, in milliseconds, a decision may be from the event that it reports, and a start from its decision.
    private static let tolerance: Int64 = 5000
    private static let longestStart: Int64 = 600_000

    /// A decision and the event that says the same become one line, with the time of the event.
    static func lines(_ document: HistoryDocument) -> [String] {
        let events: [TimelineEvent] = document.events
        var lines: [Line] = events.map { Line(time: $0.time, text: $0.text) }
        let byOutcome: [Outcome: [Int]] = Dictionary(grouping: events.indices) { index in
            Outcome(kind: events[index].kind, resource: events[index].resource, node: events[index].node)
        }
        let causes: Set<String> = Set(document.failovers.map(\.id))
        var decisions: [Line] = []
        for entry in document.entries {
            for change in entry.changes {
                let delays: ClosedRange<Int64> = -tolerance...(change.kind == .started ? longestStart : tolerance)
                func nearest(_ kind: EventKind?) -> Int? {
                    func delay(_ index: Int) -> Int64 { events[index].time - entry.decidedAt }
                    let resource: ResourceName = UnitName.resource(ofCopy: change.resource) ?? change.resource
                    return byOutcome[Outcome(kind: kind, resource: resource, node: change.to ?? change.from)]?
                        .filter { lines[$0].number == "-" && delays.contains(delay($0)) }
                        .min { abs(delay($0)) < abs(delay($1)) }
                }
                var line: Line = Line(number: "\(entry.number)", time: entry.decidedAt, text: HistoryText.line(change))
                if let index: Int = nearest(eventKind(of: change)) {
                    // The decision says that a failed resource stays, which a failover has disproved.
                    if causes.contains(events[index].id) { line.text = events[index].text }
                    lines[index] = Line(number: line.number, time: events[index].time, text: line.text)
                    continue
                }
                if change.kind == .started, let node: NodeName = change.to, nearest(.resourceFailed) != nil {
                    line.text = "\(change.resource) was assigned to \(node): \(change.cause)"
                }
                decisions.append(line)
            }
        }
        return render(decisions + lines + document.failovers.map { Line(time: $0.lastPhaseAt, text: summary($0)) })
    }

    private static func render(_ lines: [Line]) -> [String] {
        var width: Int = lines.map(\.number.count).filter { $0 > 1 }.min() ?? 1
        return lines.enumerated().sorted { ($0.element.time, $0.offset) < ($1.element.time, $1.offset) }.map {
            _,
            line in
            if line.number != "-" { width = line.number.count }
            let padding: String = String(repeating: " ", count: width - line.number.count)
            return "\(line.number)\(padding)  \(TimeText.date(line.time))  \(line.text)"
        }
    }

    /// The cause and the phases, each counted from the detection.
    static func summary(_ failover: FailoverSummary) -> String {
        func phase(_ name: String, _ time: Int64?) -> String? {
            time.map {
                "\(name) \(clock($0)) (\($0 < failover.detectedAt ? "-" : "+")\(span($0, failover.detectedAt)))"
            }
        }
        let silence: String = failover.lastHeardAt.map { " after \(span(failover.detectedAt, $0)) of silence" } ?? ""
        let proof: String = failover.isFenceConfirmed == true ? "confirmed off" : "fence verified"
        let isUnverified: Bool = failover.fenceStartedAt != nil && failover.fenceVerifiedAt == nil
        let resources: [String] = failover.resources.map { recovery in
            recovery.node.map { "\(recovery.resource) on \($0)" } ?? "\(recovery.resource) not recovered"
        }
        let parts: [String?] = [
            failover.reason.map { "\(failover.cause) (\($0))" } ?? failover.cause,
            "detected \(clock(failover.detectedAt))\(silence)",
            phase("new leader", failover.leaderElectedAt),
            phase("VIP answered", failover.vipAnsweringAt),
            isUnverified ? "fence not verified" : phase(proof, failover.fenceVerifiedAt),
            resources.isEmpty ? nil : phase("complete", failover.completedAt),
            resources.isEmpty ? nil : resources.joined(separator: ", "),
        ]
        return "failover: \(parts.compactMap(\.self).joined(separator: "; "))"
    }

    /// Nil for a move, which is a stop and a start.
    private static func eventKind(of change: PlacementChange) -> EventKind? {
        let isRole: Bool = UnitName.isPromotion(change.resource)
        switch change.kind {
        case .started: return isRole ? .resourcePromoted : .resourceStarted
        case .stopped: return isRole ? .resourceDemoted : .resourceStopped
        case .failed: return .resourceFailed
        case .moved, .failedOver: return nil
        }
    }

    /// `18:04:05.250`, in UTC.
    private static func clock(_ time: Int64) -> String {
        "\(TimeText.date(time).dropLast(4).suffix(8)).\(thousandths(time))"
    }

    private static func span(_ one: Int64, _ other: Int64) -> String {
        "\(abs(one - other) / 1000).\(thousandths(one - other))s"
    }

    private static func thousandths(_ milliseconds: Int64) -> Substring {
        String(abs(milliseconds) % 1000 + 1000).dropFirst()
    }
}
