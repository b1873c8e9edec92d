import ClusterModel
import ConfigurationSchema
import Testing

/// Resources that run together in order.
@Suite
struct GroupTests {
    private static func configuration(_ names: String...) -> ClusterConfiguration {
        var configuration = exampleConfiguration()
        configuration.colocations = []
        configuration.resources += names.map {
            Resource(name: $0, kind: .process(ProcessSpecification(command: ["/bin/\($0)"])))
        }
        return configuration
    }

    private func members(_ configuration: ClusterConfiguration) -> [String] {
        (configuration.groups ?? []).map { "\($0.name): \($0.resources.joined(separator: " "))" }
    }

    @Test
    func `Members come and go, and a group without any is gone`() throws {
        var shop = Self.configuration("fs", "db", "log")
        func edit(_ edit: ConfigurationEdit) throws { shop = try shop.applying(edit) }
        try edit(.addToGroup(group: "shop", resources: ["fs", "VIP"], place: .end))
        try edit(.addToGroup(group: "shop", resources: ["db"], place: .before("VIP")))
        try edit(.addToGroup(group: "shop", resources: ["log"], place: .after("fs")))
        #expect(members(shop) == ["shop: fs log db VIP"])
        #expect(shop.level == 2)
        try edit(.addToGroup(group: "other", resources: ["log"], place: .end))
        #expect(members(shop) == ["shop: fs db VIP", "other: log"])
        try edit(.deleteResource("log"))
        try edit(.removeFromGroup(group: "shop", resources: ["db"]))
        #expect(members(shop) == ["shop: fs VIP"])
        try edit(.removeFromGroup(group: "shop", resources: []))
        #expect(shop.groups == nil && shop.level == 1)
    }

    @Test
    func `A group's name stands for its members`() throws {
        var shop = Self.configuration("fs", "db")
        func edit(_ edit: ConfigurationEdit) throws { shop = try shop.applying(edit) }
        try edit(.addToGroup(group: "shop", resources: ["fs", "db"], place: .end))
        try edit(.setEnabled(resources: ["shop"], enabled: false))
        try edit(.setManaged(resources: ["shop"], managed: false))
        #expect(shop.resources.filter { !$0.enabled && !$0.managed }.map(\.name) == ["fs", "db"])
        try edit(.addLocation(resource: "shop", node: "ctl1", score: Score(5), id: nil))
        try edit(.addColocation(resource: "VIP", with: "shop", score: .infinity, id: nil))
        try edit(.addColocation(resource: "shop", with: "App", score: .infinity, id: nil))
        #expect(shop.locations.map(\.resource) == ["fs"])
        #expect(shop.allColocations.map { "\($0.resource) \($0.with)" } == ["VIP db", "fs App", "db fs"])
        try edit(.deleteResource("shop"))
        #expect(shop.resources.map(\.name) == ["VIP", "App"] && shop.groups == nil)
    }

    @Test
    func `What cannot be is refused with a reason`() throws {
        let shop = try Self.configuration("fs", "db")
            .applying(.addToGroup(group: "shop", resources: ["fs", "db"], place: .end))
        func refusal(_ edit: ConfigurationEdit) -> String {
            do throws(EditError) {
                _ = try shop.applying(edit)
                return ""
            } catch {
                return "\(error)"
            }
        }
        #expect(refusal(.addToGroup(group: "x", resources: ["fx"], place: .end)).contains("no resource \"fx\""))
        #expect(
            refusal(.addToGroup(group: "VIP", resources: ["fs"], place: .end)).contains(
                "a resource already has that name"
            )
        )
        #expect(
            refusal(.addToGroup(group: "shop", resources: ["VIP"], place: .before("App"))).contains("no member \"App\"")
        )
        #expect(
            refusal(.addToGroup(group: "shop", resources: ["fs"], place: .after("fs"))).contains("no member \"fs\"")
        )
        #expect(refusal(.removeFromGroup(group: "shop", resources: ["VIP"])).contains("no member \"VIP\""))
        #expect(refusal(.removeFromGroup(group: "shap", resources: [])).contains("no group \"shap\""))
        #expect(
            refusal(.addColocation(resource: "fs", with: "db", score: .infinity, id: nil)).contains("creates a cycle")
        )
        #expect(refusal(.addColocation(resource: "db", with: "fs", score: .minusInfinity, id: nil)).contains("apart"))
        var file = shop
        file.groups = [
            ResourceGroup(name: "a", resources: ["fs", "fs"]), ResourceGroup(name: "b", resources: ["fs", "x"]),
        ]
        #expect(file.validate().map(\.text).count == 3, "\(file.validate())")
    }
}
