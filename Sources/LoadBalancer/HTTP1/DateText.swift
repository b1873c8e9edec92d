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
        let time = seconds % 86_400
        let date = civil(days)
        let names: StaticString = "ThuFriSatSunMonTueWed"
        let months: StaticString = "JanFebMarAprMayJunJulAugSepOctNovDec"
        append(names, Int(days % 7), into: &out)
        out.append(", ")
        append(two: date.day, into: &out)
        out.append(" ")
        append(months, Int(date.month) - 1, into: &out)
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

    private static func append(two number: Int64, into out: inout HeadWriter) {
        out.append(0x30 + UInt8(number / 10))
        out.append(0x30 + UInt8(number % 10))
    }

    /// The date of a day, counted from 1970.
    ///
    /// Years begin in March here, so that the day of a leap year is the last one and months have their lengths by one formula;
    /// 400 years always have 146,097 days.
    private static func civil(_ days: Int64) -> (year: Int64, month: Int64, day: Int64) {
        let shifted = days + 719_468
        let era = shifted / 146_097
        let dayOfEra = shifted % 146_097
        let yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
        let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
        let month = (5 * dayOfYear + 2) / 153
        let isNextYear = month >= 10
        return (
            era * 400 + yearOfEra + (isNextYear ? 1 : 0), isNextYear ? month - 9 : month + 3,
            dayOfYear - (153 * month + 2) / 5 + 1
        )
    }
}
