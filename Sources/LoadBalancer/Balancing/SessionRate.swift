/// New connections in the last second, in one word so that threads can share it.
///
/// As in HAProxy, it is the count of this second plus the part of the previous second that still lies in the window.
/// Times are milliseconds of a monotonic clock.
public struct SessionRate: Sendable {
    private static var countBits: UInt64 { 20 }
    private static var mostCounted: UInt64 { 1 << countBits - 1 }

    private let now: Int64
    /// Whether the counts are those of the next second, which another thread's clock has reached.
    private let isAhead: Bool
    private let current: UInt64
    private let previous: UInt64

    /// Reads what `addingOne` returned; 0 stands for no connection yet.
    public init(word: UInt64, now: Int64) {
        self.now = now
        let counts: (UInt64, UInt64) = (word & Self.mostCounted, word >> Self.countBits & Self.mostCounted)
        let second: UInt64 = word >> (2 * Self.countBits)
        (current, previous) =
            switch second {
            case Self.second(now), Self.second(now + 1000): counts
            case Self.second(now - 1000): (0, counts.0)
            default: (0, 0)
            }
        isAhead = word != 0 && second == Self.second(now + 1000)
    }

    /// Connections per second.
    public var value: Int { Int(current + previous * UInt64(isAhead ? 1000 : 1000 - now % 1000) / 1000) }

    /// The word with one more connection.
    public var addingOne: UInt64 {
        let second: UInt64 = Self.second(isAhead ? now + 1000 : now)
        return second << (2 * Self.countBits) | previous << Self.countBits | min(current + 1, Self.mostCounted)
    }

    private static func second(_ time: Int64) -> UInt64 {
        UInt64(truncatingIfNeeded: time / 1000) & (.max >> (2 * countBits))
    }
}
