/// The time on a wall clock, as a shell has read it.
public struct WallTime: Hashable, Sendable {
    /// Seconds since 1970 began in Greenwich.
    public var seconds: Int64
    /// How many seconds the local time is ahead of Greenwich's.
    public var offset: Int64

    /// States both.
    public init(seconds: Int64, offset: Int64 = 0) {
        self.seconds = seconds
        self.offset = offset
    }
}

/// What a calendar (ISO 8601) and a clock say at one place.
package struct CalendarTime: Hashable {
    package static let secondsPerDay: Int64 = 86_400
    package static let years: ClosedRange<Int> = 1970...9999

    package let year: Int
    /// 1 to 12.
    package let month: Int
    /// 1 to 31.
    package let day: Int
    /// 0 to 23.
    package let hour: Int
    /// 1, Monday, to 7.
    package let weekday: Int
    /// 1 to 366.
    package let yearDay: Int

    /// Seconds since 1970 began at that place; a clock that was never set shows its first moment.
    package init(localSeconds: Int64) {
        let seconds = max(0, localSeconds)
        let days = Int(seconds / Self.secondsPerDay)
        hour = Int(seconds % Self.secondsPerDay / 3600)
        weekday = (days + 3) % 7 + 1
        let date: CivilDate = CivilDate(daysSince1970: days)
        (year, month, day) = (date.year, date.month, date.day)
        yearDay = days - Self.days(year, 1, 1) + 1
    }

    /// The number of the week: the first one of a year has its first Thursday.
    package var week: Int {
        let week = (yearDay - weekday + 10) / 7
        if week < 1 { return Self.weeks(of: year - 1) }
        return week > Self.weeks(of: year) ? 1 : week
    }

    private static func weeks(of year: Int) -> Int {
        let first = (days(year, 1, 1) + 3) % 7 + 1
        return first == 4 || first == 3 && days(in: 2, of: year) == 29 ? 53 : 52
    }

    /// Days from the first one of 1970 to a date.
    package static func days(_ year: Int, _ month: Int, _ day: Int) -> Int {
        let year = month <= 2 ? year - 1 : year
        let yearOfEra = year % 400
        let dayOfYear = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1
        return year / 400 * 146_097 + yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayOfYear - 719_468
    }

    /// How many days a month has; in no particular year as many as it can have.
    package static func days(in month: Int, of year: Int? = nil) -> Int {
        switch month {
        case 2: year.map { $0 % 4 == 0 && ($0 % 100 != 0 || $0 % 400 == 0) } ?? true ? 29 : 28
        case 4, 6, 9, 11: 30
        default: 31
        }
    }
}
