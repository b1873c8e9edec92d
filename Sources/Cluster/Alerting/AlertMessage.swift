import Primitives
import Timeline

/// What two agents exchange about alerts: changes of the ledger, and an acknowledgement.
///
/// The property names are the wire format.
public struct AlertMessage: Hashable, Codable, Sendable {
    /// One record of the ledger.
    struct Entry: Hashable, Codable, Sendable {
        var id: String
        /// Milliseconds since the event, so that expiry does not depend on the nodes' clocks agreeing.
        var age: Int64
        var notification: AlertNotification?
        var waiting: [AlertRoute.Key]
        var finished: [AlertRoute.Key] = []

        /// Its approximate size as JSON.
        var estimatedSize: Int {
            let routes: Int = (waiting + finished).reduce(0) { $0 + $1.utf8.count + 3 }
            return 50 + id.utf8.count + routes
                + (notification.map { 300 + $0.summary(cluster: "").utf8.count + 32 * ($0.services?.count ?? 0) } ?? 0)
        }
    }

    /// The protocol level of this message.
    public static let level: UInt8 = 3

    /// The sender's incarnation, to which `after` and `through` belong.
    var incarnation: Incarnation
    /// `entries` are all changes after this revision, up to `through`.
    var after: UInt64
    var through: UInt64
    var entries: [Entry]
    /// The receiver's incarnation, to which `received` and `answers` belong.
    var receiverIncarnation: Incarnation
    /// The revision of the receiver's ledger up to which the sender has all changes.
    var received: UInt64
    /// Asks for the whole ledger before the takeover of this number.
    var asks: UInt64?
    /// States that the ledger is complete with this message, for the takeover of this number.
    var answers: UInt64?
}
