import Primitives
import Timeline

/// The alerts that one Alertmanager must know of, and when each is sent next.
///
/// Alertmanager holds state, forgets it on a restart, and ends an alert that is not repeated. Every node keeps this
/// set, so that a new sender can resolve what its predecessor fired.
struct FiringAlerts: Sendable {
    private struct Entry {
        var alert: AlertmanagerAlert
        var due: Instant
        /// When a resolved alert has expired in Alertmanager anyway.
        var expiry: Instant?
    }

    private var entries: [[String: String]: Entry] = [:]
    private var inFlight: [AlertmanagerAlert] = []

    /// Takes the open problems; maintenance keeps one from firing, but does not resolve it.
    mutating func follow(_ problems: [AlertNotification], now: Instant, isSilenced: (AlertNotification) -> Bool) {
        var ended: Set<[String: String]> = Set(entries.filter { $0.value.expiry == nil }.keys)
        for problem in problems {
            let alert: AlertmanagerAlert = AlertmanagerAlert(problem)
            guard ended.remove(alert.labels) != nil || !isSilenced(problem) else { continue }
            if entries[alert.labels]?.alert != alert { entries[alert.labels] = Entry(alert: alert, due: now) }
        }
        for labels in ended {
            entries[labels]?.alert.isResolved = true
            entries[labels]?.due = now
            entries[labels]?.expiry = now + AlertLimits.firingValidity
        }
        entries = entries.filter { $0.value.expiry.map { $0 > now } ?? true }
    }

    /// Makes all alerts due, for a receiver that may have changed.
    mutating func resend(now: Instant) {
        entries = entries.mapValues { Entry(alert: $0.alert, due: now, expiry: $0.expiry) }
    }

    /// When each alert that this node sends is due.
    func dueTimes(isSender: Bool) -> [Instant] { entries.values.filter { isSender || $0.alert.isOwn }.map(\.due) }

    /// The most overdue alerts that fit into one request.
    mutating func takeBatch(isSender: Bool, now: Instant) -> [AlertmanagerAlert] {
        var size: Int = 0
        inFlight = []
        let due: [Entry] = entries.values.filter { (isSender || $0.alert.isOwn) && $0.due <= now }
        for entry in due.sorted(by: { ($0.due, $0.alert.id) < ($1.due, $1.alert.id) })
        where size < AlertLimits.batchBytes {
            size += entry.alert.estimatedSize
            inFlight.append(entry.alert)
        }
        return inFlight
    }

    /// Records the delivery of the last batch; an alert that has changed meanwhile stays due.
    mutating func acknowledge(now: Instant) {
        for alert in exchange(&inFlight, with: []) where entries[alert.labels]?.alert == alert {
            entries[alert.labels] = alert.isResolved ? nil : Entry(alert: alert, due: now + AlertLimits.refreshInterval)
        }
    }
}
