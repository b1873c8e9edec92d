import Primitives

/// The recent stalls of this node's agent and of its peers, for `haven status`.
struct StallHistory {
    /// How many stalls are kept.
    static let capacity: Int = 16
    /// How long a stall is shown.
    static let lifetime: Duration = .seconds(600)

    /// Oldest first.
    private var stalls: [(node: NodeID, length: Duration, end: Instant)] = []

    /// Formats a duration as in `1.8 s`.
    static func seconds(_ duration: Duration) -> String {
        let tenths: Int64 = (duration.milliseconds + 50) / 100
        return "\(tenths / 10).\(tenths % 10) s"
    }

    mutating func record(_ length: Duration, of node: NodeID, now: Instant) {
        if stalls.count == Self.capacity { stalls.removeFirst() }
        stalls.append((node, length, now))
    }

    func warnings(lostAfter: Duration, now: Instant, name: (NodeID) -> NodeName) -> [String] {
        stalls.filter { now - $0.end < Self.lifetime }.map { stall in
            "\(name(stall.node)) stalled \(Self.seconds(stall.length)) \((now - stall.end).milliseconds / 1000) s ago"
                + (stall.length >= lostAfter ? ": long enough to be declared lost" : "")
        }
    }
}
