import ClusterModel
import Placement
import Primitives
import ReplicatedState
import Testing

@testable import ClusterAgent
@testable import RequestCore

@Suite
struct FailoverOutlookTests {
    /// Three nodes, of which the first is taken out; `app` runs there, and `db` has that many promoted roles.
    private func input(promoted: Int, firstRoleOn first: UInt8 = 1) -> PlacementInput {
        let nodes = (1...3).map { Node(id: NodeID(UInt8($0)), name: "ctl\($0)", addresses: []) }
        var configuration = ClusterConfiguration(name: "c", nodes: nodes)
        configuration.resources = [
            Resource(name: "db", kind: .ocf(OCFSpecification(provider: "pacemaker", type: "Stateful"))),
            Resource(name: "app", kind: .process(ProcessSpecification(command: ["/bin/app"]))),
        ]
        configuration.clones = [ResourceClone(of: "db", promoted: promoted)]
        var holders = ["app": NodeID(1)]
        for node in nodes { holders["db:\(node.name)"] = node.id }
        for (index, role) in UnitName.promotions(of: "db", promoted).enumerated() {
            holders[role] = NodeID((first - 1 + UInt8(index)) % 3 + 1)
        }
        var input = PlacementInput(
            configuration: configuration,
            nodes: [NodeID(1): .unavailable(.lost), NodeID(2): .available, NodeID(3): .available],
            current: holders.mapValues { CurrentPlace(node: $0, active: $0 != NodeID(1)) }
        )
        input.promotionScores["db"] = [NodeID(2): Score(10), NodeID(3): Score(5)]
        return input
    }

    private func moves(_ input: PlacementInput, _ recorded: RecordedAttributes = .init()) -> [String] {
        FailoverOutlook(input, node: NodeID(1), recorded: recorded).moves.map { resource, target in
            "\(resource) \(target == nil ? "stranded" : "moves")"
        }
    }

    @Test(arguments: [1, 2, 3] as [UInt8])
    func `A role that every node has does not need to move`(first: UInt8) {
        #expect(moves(input(promoted: 3, firstRoleOn: first)) == ["app moves"])
    }

    @Test(arguments: [1, 2])
    func `A role moves to a node that has none`(promoted: Int) {
        let outlook = FailoverOutlook(input(promoted: promoted), node: NodeID(1), recorded: .init())
        #expect(outlook.moves.first { $0.resource == "db:promoted" }?.to == NodeID(UInt8(promoted + 1)))
    }

    @Test
    func `A role is stranded while another node is in standby`() {
        var input = input(promoted: 3)
        input.configuration.nodes[2].standby = true
        #expect(moves(input) == ["app moves", "db:promoted stranded"])
    }

    @Test
    func `A pinned resource does not need to move`() {
        var input = input(promoted: 3)
        input.configuration.locations = ["ctl2", "ctl3"].map {
            LocationConstraint(id: $0, resource: "app", node: $0, score: .minusInfinity)
        }
        #expect(moves(input) == [])
    }

    @Test
    func `A resource is stranded where the other nodes have lost their connectivity`() {
        var input = input(promoted: 3)
        input.configuration.locationRules = [
            LocationRule(id: "ping", resource: "app", rule: .undefined("pingd"), score: .minusInfinity)
        ]
        var recorded = RecordedAttributes()
        recorded.transient[NodeID(1)] = ["pingd": "1"]
        input.attributes = [NodeID(1): ["pingd": "1"], NodeID(2): [:], NodeID(3): [:]]
        #expect(moves(input, recorded) == ["app stranded"])
    }
}
