import Primitives

/// Conditions on the time as operators write them, in the words of pcs.
extension DateRule: CustomStringConvertible {
    /// `date gt 2026-12-24`, `date in_range 2026-12-24 to 2026-12-27T12:00`, `date-spec hours=9-16 weekdays=1-5`.
    public var description: String {
        switch self {
        case .after(let date): return "date gt \(date)"
        case .before(let date): return "date lt \(date)"
        case .between(let first, let last): return "date in_range \(first) to \(last)"
        case .matching(let fields):
            let words = DateField.allCases.compactMap { field in
                fields[field].map {
                    $0.count == 1 ? "\(field)=\($0.lowerBound)" : "\(field)=\($0.lowerBound)-\($0.upperBound)"
                }
            }
            return "date-spec \(words.joined(separator: " "))"
        }
    }

    /// Reads what stands behind `date-spec`: `hours=9-16 weekdays=1-5`.
    init(specification words: [String]) throws(NodeRuleError) {
        var fields: [DateField: ClosedRange<Int>] = [:]
        for word in words {
            let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            // Pacemaker 2 writes yearsdays.
            let name = parts[0] == "yearsdays" ? "yeardays" : parts[0]
            guard let field = DateField(rawValue: name), parts.count == 2 else {
                let known = DateField.allCases.map(\.rawValue).joined(separator: ", ")
                throw NodeRuleError("unknown date-spec field \"\(parts[0])\"; use \(known)")
            }
            guard fields.updateValue(try field.values(parts[1]), forKey: field) == nil else {
                throw NodeRuleError("date-spec has \(field) twice; combine two date-specs with or")
            }
        }
        if fields.isEmpty { throw NodeRuleError("date-spec requires conditions, such as hours=9-16 weekdays=1-5") }
        self = .matching(fields)
        if let first = fields[.monthdays]?.lowerBound, let months = fields[.months],
            !months.contains(where: { CalendarTime.days(in: $0) >= first })
        {
            throw NodeRuleError("no date matches \(self)")
        }
    }

    /// Reads `FIRST to LAST`.
    init(first: RuleDate, last: RuleDate) throws(NodeRuleError) {
        let isComparable = (first.offset == nil) == (last.offset == nil)
        let start = WallTime(seconds: 0)
        if isComparable, first.seconds(at: start) > last.seconds(at: start) {
            throw NodeRuleError("date in_range \(first) to \(last) ends before it begins")
        }
        self = .between(first, last)
    }
}

extension DateField {
    /// Reads `9` or `9-16`.
    fileprivate func values(_ text: String) throws(NodeRuleError) -> ClosedRange<Int> {
        let parts = text.split(separator: "-", omittingEmptySubsequences: false).map { Int($0) }
        guard (1...2).contains(parts.count), let first = parts[0], let last = parts[parts.count - 1],
            range.contains(first), range.contains(last)
        else {
            let known = "\(range.lowerBound) to \(range.upperBound)"
            throw NodeRuleError("\(self) cannot be \"\(text)\"; use one of \(known), or a range such as \(example)")
        }
        if first > last { throw NodeRuleError("\(self)=\(text) ends before it begins; combine two ranges with or") }
        return first...last
    }

    private var example: String { "\(range.lowerBound + 1)-\(range.lowerBound + 4)" }
}

extension RuleDate: CustomStringConvertible {
    /// Reads `2026-12-24`, `2026-12-24T18:00`, `2026-12-24T18:00:30+01:00` or the like with `Z`.
    ///
    /// - Throws: for a date or a time that does not exist, too.
    public init(_ text: String) throws(NodeRuleError) {
        let parts = text.split(maxSplits: 1, omittingEmptySubsequences: false) { $0 == "T" || $0 == " " }
        var clock = parts.count > 1 ? parts[1] : "00:00"
        offset = try Self.takeOffset(from: &clock)
        guard Self.fits(parts[0], "0000-00-00"), Self.fits(clock, "00:00") || Self.fits(clock, "00:00:00") else {
            throw NodeRuleError(
                "\"\(text)\" is not a valid date; use a date such as 2026-12-24 or 2026-12-24T18:00+01:00"
            )
        }
        let date = parts[0].split(separator: "-").compactMap { Int($0) }
        let time = clock.split(separator: ":").compactMap { Int($0) } + [0]
        guard CalendarTime.years.contains(date[0]) else {
            throw NodeRuleError("\(text) is not within the years 1970 to 9999")
        }
        guard (1...12).contains(date[1]) else { throw NodeRuleError("\(text) does not exist: a year has 12 months") }
        let days = CalendarTime.days(in: date[1], of: date[0])
        guard (1...days).contains(date[2]) else {
            throw NodeRuleError("\(text) does not exist: that month has \(days) days")
        }
        guard time[0] < 24, time[1] < 60, time[2] < 60 else {
            throw NodeRuleError("\(text) does not exist: a day ends at 23:59:59")
        }
        let day = Int64(CalendarTime.days(date[0], date[1], date[2]))
        localSeconds = day * CalendarTime.secondsPerDay + Int64(time[0] * 3600 + time[1] * 60 + time[2])
    }

    /// The date after some time, in pcs's words: `months=1 days=3`.
    ///
    /// Of a month that is too short for its day it is the last one.
    func adding(_ duration: [String]) throws(NodeRuleError) -> RuleDate {
        let known = ["years", "months", "weeks", "days", "hours", "minutes", "seconds"]
        var numbers = Array(repeating: 0, count: known.count)
        for word in duration {
            let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            guard let place = known.firstIndex(of: parts[0]) else {
                throw NodeRuleError("unknown duration field \"\(parts[0])\"; use \(known.joined(separator: ", "))")
            }
            guard let number = Int(parts[1]), (0...100_000).contains(number) else {
                throw NodeRuleError("\(word) is not a valid duration; use a number, such as \(parts[0])=2")
            }
            numbers[place] = number
        }
        if numbers.allSatisfy({ $0 == 0 }) { throw NodeRuleError("a duration requires a number, such as hours=2") }
        let date = CalendarTime(localSeconds: localSeconds)
        let months = date.year * 12 + date.month - 1 + numbers[0] * 12 + numbers[1]
        let (year, month) = (months / 12, months % 12 + 1)
        guard CalendarTime.years.contains(year) else {
            throw NodeRuleError("a date cannot be later than the year 9999")
        }
        let day = CalendarTime.days(year, month, min(date.day, CalendarTime.days(in: month, of: year)))
        let seconds = numbers[4] * 3600 + numbers[5] * 60 + numbers[6]
        var result = self
        result.localSeconds =
            Int64(day + numbers[2] * 7 + numbers[3]) * CalendarTime.secondsPerDay
            + localSeconds % CalendarTime.secondsPerDay + Int64(seconds)
        return result
    }

    /// Cuts `Z`, `+01:00` or the like off a time.
    private static func takeOffset(from clock: inout Substring) throws(NodeRuleError) -> Int? {
        if clock.last == "Z" {
            clock.removeLast()
            return 0
        }
        guard let sign = clock.lastIndex(where: { $0 == "+" || $0 == "-" }) else { return nil }
        let text = clock[sign...]
        let parts = text.dropFirst().split(separator: ":").compactMap { Int($0) }
        guard fits(text, "+00:00") || fits(text, "-00:00"), parts[0] <= 14, parts[1] < 60 else {
            throw NodeRuleError("\"\(text)\" is not a valid UTC offset; use an offset such as +01:00, or Z for UTC")
        }
        clock = clock[..<sign]
        return (text.first == "-" ? -1 : 1) * (parts[0] * 60 + parts[1])
    }

    /// Whether a text has digits where the pattern has 0, and otherwise the same characters.
    private static func fits(_ text: Substring, _ pattern: String) -> Bool {
        text.utf8.count == pattern.utf8.count
            && zip(text.utf8, pattern.utf8).allSatisfy { $1 == 0x30 ? (0x30...0x39).contains($0) : $0 == $1 }
    }

    /// The date as it is read back.
    public var description: String {
        func two(_ number: Int64) -> String { number.zeroPadded(to: 2) }
        let time = CalendarTime(localSeconds: localSeconds)
        let date = "\(time.year)-\(two(Int64(time.month)))-\(two(Int64(time.day)))"
        let clock = localSeconds % CalendarTime.secondsPerDay
        if clock == 0, offset == nil { return date }
        let seconds = clock % 60 == 0 ? "" : ":\(two(clock % 60))"
        let place =
            switch offset {
            case nil: ""
            case 0?: "Z"
            case let minutes?:
                "\(minutes < 0 ? "-" : "+")\(two(Int64(abs(minutes) / 60))):\(two(Int64(abs(minutes) % 60)))"
            }
        return "\(date)T\(two(clock / 3600)):\(two(clock / 60 % 60))\(seconds)\(place)"
    }
}
