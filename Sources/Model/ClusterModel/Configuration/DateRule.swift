public import Primitives

/// A condition on the time, as in Pacemaker's rules.
public enum DateRule: Hashable, Codable, Sendable {
    /// It is later.
    case after(RuleDate)
    /// It is earlier.
    case before(RuleDate)
    /// It is as late as the first or later, and as late as the second or earlier.
    case between(RuleDate, RuleDate)
    /// The calendar and the clock say what is wanted.
    case matching([DateField: ClosedRange<Int>])

    /// Whether it holds.
    public func holds(at time: WallTime) -> Bool {
        switch self {
        case .after(let date): return time.seconds > date.seconds(at: time)
        case .before(let date): return time.seconds < date.seconds(at: time)
        case .between(let first, let last):
            return time.seconds >= first.seconds(at: time) && time.seconds <= last.seconds(at: time)
        case .matching(let fields):
            let present = CalendarTime(localSeconds: time.seconds + time.offset)
            return fields.allSatisfy { $0.value.contains($0.key.value(of: present)) }
        }
    }

    /// The next moment, in seconds since 1970, at which it may hold or not as it did not before; nil for never again.
    func nextChange(after time: WallTime) -> Int64? {
        switch self {
        // Both hold or not from the second after on, or at it.
        case .after(let date): return Self.first(of: [date.seconds(at: time) + 1], after: time)
        case .before(let date): return Self.first(of: [date.seconds(at: time)], after: time)
        case .between(let first, let last):
            return Self.first(of: [first.seconds(at: time), last.seconds(at: time) + 1], after: time)
        case .matching: return time.seconds + 3600 - (time.seconds + time.offset) % 3600
        }
    }

    private static func first(of moments: [Int64], after time: WallTime) -> Int64? {
        moments.filter { $0 > time.seconds }.min()
    }
}

/// A date with a time of day, in local time or in that of a place.
public struct RuleDate: Hashable, Codable, Sendable {
    /// Seconds from the beginning of 1970 at that place.
    public var localSeconds: Int64
    /// How many minutes the time of the place is ahead of Greenwich's; nil: it is that of whoever decides.
    public var offset: Int?

    /// The moment, in seconds since 1970.
    func seconds(at time: WallTime) -> Int64 { localSeconds - (offset.map { Int64($0) * 60 } ?? time.offset) }
}

/// What a calendar and a clock say, in Pacemaker's words.
public enum DateField: String, Hashable, Codable, CodingKeyRepresentable, Sendable, CaseIterable {
    /// 0 to 23.
    case hours
    /// 1, Monday, to 7.
    case weekdays
    /// 1 to 31.
    case monthdays
    /// 1 to 366.
    case yeardays
    /// 1 to 53: the first one of a year has its first Thursday.
    case weeks
    /// 1 to 12.
    case months
    /// The year.
    case years

    /// What there is.
    var range: ClosedRange<Int> {
        switch self {
        case .hours: 0...23
        case .weekdays: 1...7
        case .monthdays: 1...31
        case .yeardays: 1...366
        case .weeks: 1...53
        case .months: 1...12
        case .years: CalendarTime.years
        }
    }

    func value(of time: CalendarTime) -> Int {
        switch self {
        case .hours: time.hour
        case .weekdays: time.weekday
        case .monthdays: time.day
        case .yeardays: time.yearDay
        case .weeks: time.week
        case .months: time.month
        case .years: time.year
        }
    }
}

extension ClusterConfiguration {
    private var dateRules: [DateRule] { (locationRules ?? []).flatMap(\.rule.dates) }

    /// The conditions on the time that hold, of all rules.
    public func datesHolding(at time: WallTime) -> Set<DateRule> { Set(dateRules.filter { $0.holds(at: time) }) }

    /// The next moment, in seconds since 1970, at which others may hold; nil where none ever will.
    public func nextDateChange(after time: WallTime) -> Int64? {
        dateRules.compactMap { $0.nextChange(after: time) }.min()
    }
}
