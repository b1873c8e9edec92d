import ClusterModel
import Placement
package import Primitives

extension Score {
    /// Reads a score as Pacemaker does: INFINITY in any case, whole numbers of any length, and of decimal ones what
    /// stands before the point.
    init?(pacemaker text: String) {
        let plain = text.filter { !$0.isWhitespace }.lowercased()
        switch plain {
        case "infinity", "+infinity", "inf", "+inf": self = .infinity
        case "-infinity", "-inf": self = .minusInfinity
        default:
            let isNegative = plain.hasPrefix("-")
            let number = plain.drop { "+-".contains($0) }
            let digits = number.prefix { $0.isASCII && $0.isNumber }
            guard !digits.isEmpty, plain.utf8.count - number.utf8.count <= 1 else { return nil }
            let rest = number.dropFirst(digits.count)
            guard rest.isEmpty || rest.first == "." && rest.dropFirst().allSatisfy({ $0.isASCII && $0.isNumber }) else {
                return nil
            }
            // What does not fit is beyond infinity.
            let value = Int(digits) ?? .max
            self.init(isNegative ? -value : value)
        }
    }
}

extension ResourceRole {
    /// Reads a role in the spelling of any Pacemaker version.
    init?(pacemaker text: String) {
        switch text.lowercased() {
        case "stopped": self = .stopped
        case "started": self = .started
        case "unpromoted", "slave": self = .unpromoted
        case "promoted", "master": self = .promoted
        default: return nil
        }
    }
}

extension Int {
    /// Reads a migration-threshold: INFINITY is as good as 0, no number.
    init?(pacemakerFailures text: String) {
        guard let score = Score(pacemaker: text) else { return nil }
        self.init(failures: "\(score)")
    }
}

extension Milliseconds {
    /// Reads a time as Pacemaker does: a number of seconds, one with a unit, or an ISO 8601 duration up to weeks.
    package init?(pacemaker text: String) {
        let plain = text.filter { !$0.isWhitespace }.lowercased()
        // Below a millisecond nothing counts.
        for unit in ["usec", "us"] where plain.hasSuffix(unit) {
            guard let count = Int64(plain.dropLast(unit.count)), count >= 0 else { return nil }
            self.init(count / 1000)
            return
        }
        self.init(plain, bare: .seconds)
    }
}
