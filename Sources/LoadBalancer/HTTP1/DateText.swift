import Primitives

/// A moment as HTTP writes it: `Sun, 06 Nov 1994 08:49:37 GMT` (RFC 9110 §5.6.7).
public enum DateText {
    /// How many bytes it has, always.
    public static let length = 29

    /// Appends a moment.
    ///
    /// - Parameters:
    ///   - seconds: Since 1970; negative ones, of a clock that was never set, count as 0.
    ///   - out: Where to write.
    public static func append(_ seconds: Int64, into out: inout HeadWriter) {
        let seconds = max(0, seconds)
        let days = seconds / 86_400
        let time: Int = Int(seconds % 86_400)
        let date: CivilDate = CivilDate(daysSince1970: Int(days))
        let names: StaticString = "ThuFriSatSunMonTueWed"
        let months: StaticString = "JanFebMarAprMayJunJulAugSepOctNovDec"
        append(names, Int(days % 7), into: &out)
        out.append(", ")
        append(two: date.day, into: &out)
        out.append(" ")
        append(months, date.month - 1, into: &out)
        out.append(" ")
        append(two: date.year / 100 % 100, into: &out)
        append(two: date.year % 100, into: &out)
        out.append(" ")
        append(two: time / 3600, into: &out)
        out.append(":")
        append(two: time / 60 % 60, into: &out)
        out.append(":")
        append(two: time % 60, into: &out)
        out.append(" GMT")
    }

    /// One of the names of three letters.
    private static func append(_ names: StaticString, _ index: Int, into out: inout HeadWriter) {
        for offset in 0..<3 { out.append(unsafe names.utf8Start[index * 3 + offset]) }
    }

    private static func append(two number: Int, into out: inout HeadWriter) {
        out.append(0x30 + UInt8(number / 10))
        out.append(0x30 + UInt8(number % 10))
    }
}
