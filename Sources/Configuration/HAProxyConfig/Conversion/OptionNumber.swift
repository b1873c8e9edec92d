import ConfigurationSchema
import Primitives

/// A time or count of HAProxy's, in the spelling and range of an option.
struct OptionNumber {
    let text: String
    /// Whether the value had to change to fit.
    let isClamped: Bool

    /// Nil if the option takes no number, or the text is none or unsets the option.
    init?(_ value: String, _ option: OptionDescription) {
        if value == option.unsetValue { return nil }
        switch option.values {
        case .duration(let range):
            guard let time: Milliseconds = Milliseconds(haproxy: value) else { return nil }
            if time == 0, let unset: String = option.unsetValue {
                (text, isClamped) = (unset, false)
            } else {
                let nearest: Milliseconds = min(max(time, range.lowerBound), range.upperBound)
                (text, isClamped) = (nearest.description, nearest != time)
            }
        case .integer(let range):
            // The nearest port is no approximation of a port.
            // HAProxy reads the leading digits of a count, so that `fall 2s` is 2.
            let digits: Substring =
                ["rise", "fall"].contains(option.name) ? value.prefix(while: \.isNumber) : value[...]
            guard let count: Int = Int(digits), !option.name.hasSuffix("port") else { return nil }
            let nearest: Int = min(max(count, range.lowerBound), range.upperBound)
            (text, isClamped) = ("\(nearest)", nearest != count)
        default: return nil
        }
    }
}

extension Milliseconds {
    /// Reads a time of HAProxy's, rounded up to a millisecond and at most `longest`.
    init?(haproxy text: String, bare: Unit = .milliseconds) {
        let digits: Substring = text.prefix { $0.isASCII && $0.isNumber }
        guard let count: Int64 = Int64(digits) else { return nil }
        let unit: Substring = text[digits.endIndex...]
        if unit == "us" {
            self = min(Milliseconds(count / 1000 + (count % 1000).signum()), .longest)
        } else if ["", "ms", "s", "m", "h", "d", "sec", "min"].contains(unit) {
            self = Milliseconds(text, bare: bare) ?? .longest
        } else {
            return nil
        }
    }
}
