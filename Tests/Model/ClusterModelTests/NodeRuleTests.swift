import ClusterModel
import Testing

@Suite
struct NodeRuleTests {
    @Test(arguments: [
        ("10", NodeRule.Comparison.greater, "9", NodeRule.Kind.integer, true), ("10", .greater, "9", .string, false),
        ("1.9", .equal, "1", .integer, true), ("1.9", .equal, "1", .number, false), ("A", .equal, "a", .string, true),
        ("2.10", .greater, "2.9", .version, true), ("2.0", .equal, "2", .version, true),
        ("x", .less, "1", .integer, false),
        ("1e999", .greater, "1", .integer, false), ("5", .notLess, "5", .number, true),
        ("5", .notGreater, "4", .number, false),
    ])
    func `Values compare as what the rule says they are`(
        held: String,
        comparison: NodeRule.Comparison,
        wanted: String,
        kind: NodeRule.Kind,
        result: Bool
    ) {
        #expect(NodeRule.compares("x", comparison, .text(wanted), as: kind).matches(["x": held]) == result)
    }

    @Test
    func `A node without the attribute is only ever different`() {
        #expect(!NodeRule.compares("x", .equal, .text("1"), as: .string).matches([:]))
        #expect(NodeRule.compares("x", .notEqual, .text("1"), as: .string).matches([:]))
        #expect(NodeRule.all([.undefined("x"), .any([.constant(false), .defined("y")])]).matches(["y": ""]))
        #expect(NodeRule.compares("x", .equal, .attribute("y"), as: .string).matches(["x": "1", "y": "1"]))
    }
}
