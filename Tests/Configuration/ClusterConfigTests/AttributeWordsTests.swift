import ClusterConfig
import ClusterModel
import Testing

@Suite
struct AttributeWordsTests {
    private static let file = """
        cluster: c
        nodes:
          - name: n1
            addresses: [10.0.0.1]
            attributes:
              rack: 7
              room: "cold aisle"
          - name: n2
            addresses: [10.0.0.2]
        resources:
          - name: A
            agent: process
            parameters:
              command: /bin/true
        constraints:
          location:
            - resource: A
              rule: "#uname eq n2 or rack gt 6"
              score: 50
              id: near
            - resource: A
              node: n1
              score: 5
              id: plain
            - resource: A
              rule: defined weight
              score-attribute: weight
              id: weighed

        """

    @Test
    func `Attributes and rules stand in the file, and are read as they were written`() throws {
        let configuration = try ClusterDocument(yaml: Self.file).configuration
        #expect(configuration.nodes.map(\.attributes) == [["rack": "7", "room": "cold aisle"], nil])
        #expect(configuration.locations.map(\.id) == ["plain"])
        #expect(configuration.locationRules?.map(\.id) == ["near", "weighed"])
        #expect(configuration.locationRules?.map { "\($0.rule)" } == ["#uname eq n2 or rack gt 6", "defined weight"])
        #expect(configuration.locationRules?.map(\.scoreAttribute) == [nil, "weight"])
        #expect(try ClusterDocument(yaml: ClusterYAML.text(configuration)).configuration == configuration)
    }

    @Test
    func `A mistake is told where it stands, whichever list its constraint is in`() {
        func errors(_ yaml: String) -> [String] {
            do throws(Diagnostics) {
                _ = try ClusterDocument(yaml: yaml)
                return []
            } catch {
                return error.list.map(\.description)
            }
        }
        let broken = Self.file.replacing("rack gt 6", with: "rack over 6")
        #expect(errors(broken).first?.hasPrefix("18:13: the attribute rack must be followed by one of") == true)
        let elsewhere = Self.file.replacing("node: n1", with: "node: n3")
        #expect(errors(elsewhere).first?.hasPrefix("22:13: ") == true, "\(errors(elsewhere))")
        let reserved = Self.file.replacing("rack: 7", with: "standby: on")
        #expect(errors(reserved).first?.contains("haven node standby") == true)
    }

    @Test
    func `Room stands in the file, and a number that is none is told where it stands`() throws {
        let file = Self.file.replacing("attributes:\n", with: "utilization: {memory: 8192}\n    attributes:\n")
            .replacing("parameters:\n", with: "utilization: {memory: 2048, cpu: 1}\n    parameters:\n")
        let configuration = try ClusterDocument(yaml: file).configuration
        #expect(configuration.nodes[0].utilization == ["memory": 8192])
        #expect(configuration.resources[0].utilization == ["memory": 2048, "cpu": 1])
        #expect(try ClusterDocument(yaml: ClusterYAML.text(configuration)).configuration == configuration)
        let changes = ConfigurationDifference.between(try ClusterDocument(yaml: Self.file).configuration, configuration)
        #expect(
            changes.map(\.description) == [
                "~ node n1: utilization memory (default) -> 8192",
                "~ resource A: utilization cpu (default) -> 1, utilization memory (default) -> 2048",
            ]
        )
        let error = #expect(throws: Diagnostics.self) {
            try ClusterDocument(yaml: file.replacing("8192", with: "8 GB"))
        }
        #expect(error?.list.first?.description.hasPrefix("5:27: utilization memory cannot be") == true)
    }

    @Test
    func `Sets stand beside constraints of two, and a mistake in one is told where it stands`() throws {
        let file = Self.file.replacing(
            "constraints:\n",
            with: """
                  - {name: B, agent: process, parameters: {command: /bin/true}}
                  - {name: C, agent: process, parameters: {command: /bin/true}}
                constraints:
                  order:
                    - sets: [[A, B], {resources: [C], sequential: false}]
                      kind: Optional
                    - {first: A, then: C}
                    - sets: [{resources: [A, B], require-all: false}, [C]]
                  colocation:
                    - sets: [[A, B, C]]
                      score: 7

                """
        )
        let plain = "score: 5\n"
        let configuration = try ClusterDocument(
            yaml: file.replacing(plain, with: "score: -INFINITY\n      resource-discovery: never\n")
        ).configuration
        #expect(configuration.orders?.map(\.id) == ["order-A-C-mandatory"])
        #expect(configuration.orderSets?.map(\.kind) == [.optional, .mandatory])
        #expect(configuration.orderSets?[0].sets.map(\.sequential) == [true, false])
        #expect(configuration.locations.map(\.discovery) == [.never] && configuration.level == 2)
        #expect(configuration.orderSets?[1].sets.map(\.requireAll) == [false, nil])
        #expect(configuration.colocationSets?.map(\.score) == [Score(7)])
        #expect(try ClusterDocument(yaml: ClusterYAML.text(configuration)).configuration == configuration)
        var other = configuration
        other.orderSets?[0].sets[1].sequential = true
        #expect(
            ConfigurationDifference.between(configuration, other).map(\.description) == [
                "~ order order-set-1: sets 'set A B set C sequential=false' -> 'set A B set C'"
            ]
        )
        for (word, wrong, place) in [("[C], seq", "[D], seq", "19:7: "), ("ential: false", "ential: maybe", "19:51: ")]
        {
            let error = #expect(throws: Diagnostics.self) {
                try ClusterDocument(yaml: file.replacing(word, with: wrong))
            }
            #expect(error?.list.first?.description.hasPrefix(place) == true, "\(String(describing: error))")
        }
    }

    @Test
    func `A change is told with what it was`() throws {
        let before = try ClusterDocument(yaml: Self.file).configuration
        let after = try ClusterDocument(
            yaml: Self.file.replacing("rack: 7", with: "rack: 8").replacing("rack gt 6", with: "rack gt 5")
        ).configuration
        #expect(
            ConfigurationDifference.between(before, after).map(\.description) == [
                "~ node n1: attribute rack 7 -> 8",
                "~ location near: rule '#uname eq n2 or rack gt 6' -> '#uname eq n2 or rack gt 5'",
            ]
        )
    }
}
