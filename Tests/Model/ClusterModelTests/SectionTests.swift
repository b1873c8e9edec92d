import ClusterModel
import ConfigurationSchema
import Testing

@Suite
struct SectionTests {
    private let properties = Mirror(reflecting: exampleConfiguration()).children.map { property in
        (name: property.label ?? "", type: "\(type(of: property.value))")
    }

    @Test
    func `Every stored property but the three that are no list has one row in the table`() {
        let declared = ConfigurationSection.all.map(\.id.rawValue) + ["name", "properties", "sync"]
        #expect(properties.map(\.name).sorted() == declared.sorted(), "add a row to ConfigurationSection.all")
    }

    /// Code for all sections tells their objects apart by type.
    @Test
    func `Each row has the key path of its own property, and a type of its own`() {
        for section in ConfigurationSection.all {
            let lists = ["Array<\(section.objectType)>", "Optional<Array<\(section.objectType)>>"]
            #expect(properties.filter { lists.contains($0.type) }.map(\.name) == [section.id.rawValue])
        }
    }

    @Test
    func `Storing no objects leaves an optional list absent`() {
        var configuration = exampleConfiguration()
        configuration.groups = []
        for section in ConfigurationSection.all { section.store([], &configuration) }
        #expect(configuration == ClusterConfiguration(name: configuration.name, nodes: []))
    }

    @Test
    func `A list that is stored empty needs its protocol level`() {
        var configuration = ClusterConfiguration(name: "c", nodes: [])
        #expect(configuration.level == 1)
        configuration.groups = []
        #expect(configuration.level == 2)
        configuration.alerts = []
        #expect(configuration.level == 3)
        configuration.checks = []
        #expect(configuration.level == 4)
    }
}
