import AdminAPI
import Alerting
import Primitives
import Synchronization

/// The state of this node's deliveries, readable from any thread.
final class AlertStatistics: Sendable {
    private let shared: Mutex<(recipients: [AlertRecipientView], warnings: [String])> = Mutex(([], []))
    private let mailFault: Mutex<String?> = Mutex(nil)

    /// The counters of each enabled recipient.
    var recipients: [AlertRecipientView] { shared.withLock { $0.recipients } }
    /// One line for `haven status` about each recipient whose last delivery failed, and one if no mail can be sent.
    var warnings: [String] { shared.withLock { $0.warnings } + [mailFault.withLock { $0 }].compactMap(\.self) }

    func publish(mailFault fault: String?) { mailFault.withLock { $0 = fault } }

    func publish(_ lanes: [AlertLane]) {
        let recipients: [AlertRecipientView] = lanes.map { lane in
            var view: AlertRecipientView = AlertRecipientView(alert: lane.route.alert, recipient: lane.route.recipient)
            (view.delivered, view.failedAttempts, view.dropped) = (lane.delivered, lane.failedAttempts, lane.dropped)
            (view.pending, view.error) = (lane.pending, lane.error)
            return view
        }
        let warnings: [String] = lanes.compactMap { lane in
            lane.error.map { "\(lane.route.label) is failing: \($0); see haven alert test" }
        }
        shared.withLock { $0 = (recipients, warnings) }
    }
}
