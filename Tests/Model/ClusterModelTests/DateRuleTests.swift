import ClusterModel
import Foundation
import Primitives
import Testing

/// Conditions on the time, compared with Foundation's calendar.
@Suite
struct DateRuleTests {
    private static func rule(_ text: String) throws -> DateRule {
        guard case .date(let rule) = try NodeRule(expression: text) else { throw CancellationError() }
        return rule
    }

    /// Seconds since 1970 of a date in Greenwich.
    private static func seconds(_ text: String) throws -> Int64 {
        Int64(try Date(text, strategy: .iso8601).timeIntervalSince1970)
    }

    @Test
    func `Every field says what a calendar says, for two centuries`() throws {
        var calendar = Calendar(identifier: .iso8601)
        calendar.timeZone = .gmt
        // Hours of one day after the other, in an order that meets each of them.
        for hour in stride(from: 0, to: 200 * 366 * 24, by: 24 * 5 + 7) {
            let date = Date(timeIntervalSince1970: Double(hour) * 3600)
            let parts = calendar.dateComponents([.year, .month, .day, .hour, .weekday, .weekOfYear], from: date)
            let yearDay = calendar.ordinality(of: .day, in: .year, for: date)
            let values: [DateField: Int?] = [
                .years: parts.year, .months: parts.month, .monthdays: parts.day, .hours: parts.hour,
                .weekdays: parts.weekday.map { ($0 + 5) % 7 + 1 }, .weeks: parts.weekOfYear, .yeardays: yearDay,
            ]
            #expect(values.count == DateField.allCases.count)
            for (field, value) in values {
                let value = try #require(value)
                let isSo = DateRule.matching([field: value...value]).holds(at: WallTime(seconds: Int64(hour) * 3600))
                guard isSo else {
                    Issue.record("\(date): \(field) is \(value)")
                    return
                }
            }
        }
    }

    @Test
    func `Dates are local unless they name their distance from Greenwich`() throws {
        let noon = try Self.seconds("2026-12-24T12:00:00Z")
        let berlin = WallTime(seconds: noon, offset: 3600)
        #expect(try Self.rule("date lt 2026-12-24T13:00:01").holds(at: berlin))
        #expect(try !Self.rule("date lt 2026-12-24T13:00").holds(at: berlin))
        #expect(try !Self.rule("date gt 2026-12-24T12:00Z").holds(at: berlin))
        #expect(try Self.rule("date gt 2026-12-24T13:59+02:00").holds(at: berlin))
        #expect(try Self.rule("date in_range 2026-12-24T13:00 to 2026-12-24T13:00").holds(at: berlin))
        #expect(try Self.rule("date-spec hours=13 weekdays=4").holds(at: berlin))
    }

    @Test(arguments: [
        ("date gt 2026-12-24T12:30Z", 1801), ("date lt 2026-12-24T12:30Z", 1800), ("date gt 2026-12-24", nil),
        ("date in_range 2026-12-24T12:10Z to 2026-12-24T12:30Z", 600),
        ("date in_range 2026-12-24 to 2026-12-24T12:30Z", 1801), ("date-spec weekdays=1-5", 1800),
        ("rack eq 1", nil), ("date lt 2026-12-24T13:00Z or rack eq 1 and (date-spec hours=3)", 1800),
    ])
    func `The next moment is known at which a rule may fit anew`(text: String, wait: Int64?) throws {
        var configuration = exampleConfiguration()
        let rule = LocationRule(id: "r", resource: "VIP", rule: try NodeRule(expression: text), score: Score(1))
        configuration.locationRules = [rule]
        let noon = try Self.seconds("2026-12-24T12:00:00Z")
        // Half an hour off, as in India.
        let time = WallTime(seconds: noon, offset: 19_800)
        #expect(configuration.nextDateChange(after: time).map { $0 - noon } == wait)
        if let wait, !text.contains("spec") {
            let change = WallTime(seconds: noon + wait, offset: time.offset)
            let before = WallTime(seconds: change.seconds - 1, offset: time.offset)
            #expect(configuration.datesHolding(at: before) != configuration.datesHolding(at: change))
        }
        let written = try JSONEncoder().encode(configuration.locationRules)
        #expect(try JSONDecoder().decode([LocationRule]?.self, from: written) == configuration.locationRules)
    }
}
