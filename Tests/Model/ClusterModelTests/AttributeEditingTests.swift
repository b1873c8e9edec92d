import ClusterModel
import Foundation
import Testing

@Suite
struct AttributeEditingTests {
    private static func rule(_ text: String, id: String = "", resource: String = "VIP") throws -> LocationRule {
        LocationRule(id: id, resource: resource, rule: try NodeRule(expression: text), score: Score(50))
    }

    @Test
    func `Attributes are set one by one, and an empty value takes one away`() throws {
        let one = try exampleConfiguration().applying(.setAttributes(node: "ctl1", ["rack": "7", "zone": "b"]))
        #expect(one.nodes.map(\.attributes) == [["rack": "7", "zone": "b"], nil])
        #expect(one.level == 2 && exampleConfiguration().level == 1)
        let two = try one.applying(.setAttributes(node: "ctl1", ["rack": "", "os": "x"]))
        #expect(two.nodes[0].attributes == ["zone": "b", "os": "x"])
        #expect(try two.applying(.setAttributes(node: "ctl1", ["zone": "", "os": ""])) == exampleConfiguration())
        let data = try JSONEncoder().encode(two.nodes)
        #expect(try JSONDecoder().decode([Node].self, from: data) == two.nodes)
    }

    @Test(arguments: [
        ("standby", "on", "haven node standby"), ("#uname", "x", "built in"),
        ("a b", "x", "not a valid attribute name"),
        ("a", "x\ny", "line break"), ("a", String(repeating: "x", count: 3000), "longer than"),
    ])
    func `What nobody can set is refused`(name: String, value: String, words: String) throws {
        let edit = ConfigurationEdit.setAttributes(node: "ctl1", [name: value])
        let error = #expect(throws: EditError.self) { try exampleConfiguration().applying(edit) }
        #expect(error?.description.contains(words) == true, "\(String(describing: error))")
    }

    @Test
    func `A rule gets a name, is about the first of a group, and goes with its resource`() throws {
        var configuration = try exampleConfiguration().applying(
            .addToGroup(group: "Shop", resources: ["App"], place: .end)
        )
        configuration = try configuration.applying(.addLocationRule(Self.rule("rack eq 1", resource: "Shop")))
        configuration = try configuration.applying(.addLocationRule(Self.rule("rack eq 2", resource: "App")))
        configuration = try configuration.applying(.addLocationRule(Self.rule("defined ssd", id: "mine")))
        #expect(configuration.locationRules?.map(\.id) == ["location-App-rule", "location-App-rule-2", "mine"])
        #expect(configuration.locationRules?.map(\.resource) == ["App", "App", "VIP"])
        #expect(configuration.level == 6 && configuration.pinningConstraints(["location-App-rule"]).level == 2)
        for wrong in [try Self.rule("a eq b", id: "mine"), try Self.rule("a eq b", resource: "x")] {
            #expect(throws: EditError.self) { try configuration.applying(.addLocationRule(wrong)) }
        }
        configuration = try configuration.applying(.deleteConstraint(id: "location-App-rule"))
        configuration = try configuration.applying(.deleteResource("App"))
        #expect(configuration.locationRules?.map(\.id) == ["mine"])
        #expect(try configuration.applying(.deleteConstraint(id: "mine")).locationRules == nil)
    }
}
