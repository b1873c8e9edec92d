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
struct CalendarTime: Hashable {
    static let secondsPerDay: Int64 = 86_400
    static let years = 1970...9999

    let year: Int
    /// 1 to 12.
    let month: Int
    /// 1 to 31.
    let day: Int
    /// 0 to 23.
    let hour: Int
    /// 1, Monday, to 7.
    let weekday: Int
    /// 1 to 366.
    let yearDay: Int

    /// Seconds since 1970 began at that place; a clock that was never set shows its first moment.
    init(localSeconds: Int64) {
        let seconds = max(0, localSeconds)
        let days = Int(seconds / Self.secondsPerDay)
        hour = Int(seconds % Self.secondsPerDay / 3600)
        weekday = (days + 3) % 7 + 1
        // Eras of 400 years, which begin in March so that the leap day is the last of a year.
        let shifted = days + 719_468
        let dayOfEra = shifted % 146_097
        let yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
        let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
        let shiftedMonth = (5 * dayOfYear + 2) / 153
        day = dayOfYear - (153 * shiftedMonth + 2) / 5 + 1
        month = shiftedMonth < 10 ? shiftedMonth + 3 : shiftedMonth - 9
        year = shifted / 146_097 * 400 + yearOfEra + (month <= 2 ? 1 : 0)
        yearDay = days - Self.days(year, 1, 1) + 1
    }

    /// The number of the week: the first one of a year has its first Thursday.
    var week: Int {
        let week = (yearDay - weekday + 10) / 7
        if week < 1 { return Self.weeks(of: year - 1) }
        return week > Self.weeks(of: year) ? 1 : week
    }

    private static func weeks(of year: Int) -> Int {
        let first = (days(year, 1, 1) + 3) % 7 + 1
        return first == 4 || first == 3 && days(in: 2, of: year) == 29 ? 53 : 52
    }

    /// Days from the first one of 1970 to a date.
    static func days(_ year: Int, _ month: Int, _ day: Int) -> Int {
        let year = month <= 2 ? year - 1 : year
        let yearOfEra = year % 400
        let dayOfYear = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1
        return year / 400 * 146_097 + yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayOfYear - 719_468
    }

    /// How many days a month has; in no particular year as many as it can have.
    static func days(in month: Int, of year: Int? = nil) -> Int {
        switch month {
        case 2: year.map { $0 % 4 == 0 && ($0 % 100 != 0 || $0 % 400 == 0) } ?? true ? 29 : 28
        case 4, 6, 9, 11: 30
        default: 31
        }
    }
}
