import ClusterModel
import Testing

@Suite
struct NodeRuleTextTests {
    @Test(arguments: [
        ("#uname eq a or rack eq 1 and zone ne x", "(#uname eq a or rack eq 1) and zone ne x"),
        ("defined ssd AND (a gt 4 or b lt version 2.10)", "defined ssd and (a gt 4 or b lt version 2.10)"),
        ("a eq string string", "a eq \"string\""), ("a eq 'and' or not_defined b", "a eq \"and\" or not_defined b"),
        ("a eq 'cold aisle' ", "a eq \"cold aisle\""), ("a eq integer 4", "a eq integer 4"),
        ("a gt number 4.5", "a gt 4.5"), ("((a eq b))", "a eq b"), ("a eq ''", "a eq \"\""),
        ("a eq version and b eq c", "a eq \"version\" and b eq c"),
        ("date gt 2026-12-24 and a eq b", "date gt 2026-12-24 and a eq b"),
        ("date lt '2026-12-24 18:00:00'", "date lt 2026-12-24T18:00"),
        ("date gt 2026-12-24T00:00:05Z or date lt 2027-01-01T00:00-03:30", nil),
        ("date in_range 2026-12-24 to 2026-12-24", "date in_range 2026-12-24 to 2026-12-24"),
        (
            "date in_range 2027-01-31T18:00Z to duration months=1 hours=7",
            "date in_range 2027-01-31T18:00Z to 2027-03-01T01:00Z"
        ),
        ("date-spec hours=9-16 weekdays=1-5 and (date-spec months=12 or rack eq 1)", nil),
        ("date-spec yearsdays=366", "date-spec yeardays=366"), ("date-spec monthdays=29 months=2", nil),
    ])
    func `An expression is read as pcs reads it, and written so that it is read again`(
        text: String,
        written: String?
    ) throws {
        let rule = try NodeRule(expression: text)
        #expect("\(rule)" == written ?? text)
        #expect(rule.violation == nil)
    }

    @Test(arguments: [
        ("", "requires a condition"), ("a", "must be followed by one of"), ("a eq", "requires a value"),
        ("a is b", "must be followed by one of"),
        ("(a eq b", "no closing )"), ("a eq b)", "unexpected"), ("a eq 'b", "no closing '"),
        ("a eq b c eq d", "unexpected"), ("a eq b and", "requires a condition"),
        (") or (", "expected an attribute name"),
        ("defined", "requires an attribute name"), ("date", "one of gt, lt, in_range"),
        ("date eq 2026-01-01", "one of gt, lt"),
        ("date gt", "requires a date"), ("date gt soon", "is not a valid date"),
        ("date gt 2026-1-1", "is not a valid date"),
        ("date gt 2026-02-30", "that month has 28 days"), ("date gt 2026-13-01", "a year has 12 months"),
        ("date gt 2100-02-29", "that month has 28 days"), ("date gt 2026-01-01T24:00", "a day ends at 23:59:59"),
        ("date gt 2026-01-01T10:00+25:00", "not a valid UTC offset"), ("date gt 0026-01-01", "1970 to 9999"),
        ("date in_range 2026-01-01", "requires two dates"),
        ("date in_range 2026-01-01 to duration", "a duration requires a number"),
        ("date in_range 2026-01-01 to duration moons=1", "unknown duration field \"moons\""),
        ("date in_range 2026-01-01 to duration days=x", "is not a valid duration"),
        ("date in_range 2026-01-01 to duration years=9000", "cannot be later than the year 9999"),
        ("date in_range 2026-01-02 to 2026-01-01", "ends before it begins"), ("date-spec", "requires conditions"),
        ("date-spec moon=4", "unknown date-spec field \"moon\""), ("date-spec hours=24", "0 to 23"),
        ("date-spec hours=16-9", "ends before it begins"), ("date-spec hours=1 hours=3", "has hours twice"),
        ("date-spec monthdays=30-31 months=2", "no date matches"), ("date-spec weekdays=", "1 to 7"),
        (String(repeating: "(", count: 1000) + "a eq b" + String(repeating: ")", count: 1000), "nested"),
        (Array(repeating: "defined a", count: 65).joined(separator: " or "), "at most 64 conditions"),
    ])
    func `What is no rule is refused with what is missing`(text: String, words: String) {
        let error = #expect(throws: NodeRuleError.self) { try NodeRule(expression: text) }
        #expect(error?.description.contains(words) == true, "\(String(describing: error))")
    }

    @Test
    func `A rule that no expression says cannot be configured`() {
        for rule in [
            NodeRule.constant(true), .all([]), .all([.defined("a")]), .defined("a b"),
            .compares("a", .equal, .attribute("b"), as: .string), .compares("a", .equal, .text("\"'"), as: .string),
        ] {
            #expect(rule.violation != nil, "\(rule)")
        }
    }
}
