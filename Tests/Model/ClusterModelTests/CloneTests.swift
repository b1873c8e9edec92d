import ClusterModel
import ConfigurationSchema
import Primitives
import ReplicatedState
import Testing

/// Resources that run on many nodes at once.
@Suite
struct CloneTests {
    private static func cloned(_ maximum: Int? = nil) throws -> ClusterConfiguration {
        try exampleConfiguration().applying(.cloneResource(ResourceClone(of: "App", maximum: maximum)))
    }

    @Test
    func `In the place of a cloned resource stand its copies, one for each node that runs resources`() throws {
        var configuration = try Self.cloned()
        #expect(configuration.units.map(\.name) == ["VIP", "App:ctl1", "App:ctl2"])
        #expect(configuration.units(on: NodeID(2)).map(\.name) == ["VIP", "App:ctl2"])
        #expect(configuration.level == 2)
        let copy = try #require(configuration.resource(named: "App:ctl2"))
        #expect(copy.copy == ResourceCopy(resource: "App", node: NodeID(2), number: 1, count: 2))
        #expect(copy.instance == "App" && copy.requires == .nothing)
        #expect(configuration.isUnit("App:ctl1") && !configuration.isUnit("App") && !configuration.isUnit("App:ctl9"))
        configuration.nodes[1].role = .witness
        #expect(configuration.units.map(\.name) == ["VIP", "App:ctl1"])
        #expect(configuration.resource(named: "App:ctl2") == nil)
    }

    @Test
    func `What is configured for the resource holds for its copies`() throws {
        var configuration = try Self.cloned()
        configuration = try configuration.applying(.setManaged(resources: ["App-clone"], managed: false))
        #expect(!configuration.isManaged("App:ctl1", on: NodeID(1)) && configuration.isManaged("VIP", on: nil))
        configuration = try configuration.applying(.setEnabled(resources: ["App-clone"], enabled: false))
        #expect(configuration.units.filter(\.enabled).map(\.name) == ["VIP"])
    }

    @Test
    func `A clone is made anew, taken back by either name, and deleted with its resource`() throws {
        let configuration = try Self.cloned().applying(.cloneResource(ResourceClone(of: "App", maximum: 1)))
        #expect(configuration.clones?.map(\.maximum) == [1])
        for name in ["App", "App-clone"] {
            let plain = try configuration.applying(.uncloneResource(name))
            #expect(plain == exampleConfiguration())
        }
        let without = try configuration.applying(.deleteResource("App-clone"))
        #expect(without.clones == nil && without.resources.map(\.name) == ["VIP"] && without.colocations.isEmpty)
        let other = Resource(name: "Web", kind: .process(ProcessSpecification(command: ["/bin/web"])))
        let both = try configuration.applying(.createClone(other, ResourceClone(of: "Web")))
        #expect(both.clones?.map(\.name) == ["App-clone", "Web-clone"])
    }

    @Test
    func `What cannot be is refused with a reason`() throws {
        let plain = exampleConfiguration()
        func refusal(_ clone: ResourceClone) -> String { refusalText(plain, .cloneResource(clone)) }
        #expect(refusal(ResourceClone(of: "VIP")).contains("VIP is a virtual IP"))
        #expect(refusal(ResourceClone(of: "Apq")).contains("there is no resource \"Apq\""))
        #expect(refusal(ResourceClone(of: "App", name: "VIP")).contains("a resource or group already has that name"))
        #expect(refusal(ResourceClone(of: "App", maximum: 33)).contains("clone-max 33 is not within 1 to 32"))
        let grouped = try plain.applying(.addToGroup(group: "Shop", resources: ["App"], place: .end))
        let member = refusalText(grouped, .cloneResource(ResourceClone(of: "App")))
        #expect(member.contains("resource group remove Shop App"))
        #expect(refusalText(plain, .uncloneResource("App")).contains("there is no clone \"App\""))
        var strict = plain
        strict.resources[1].requires = .fencing
        let limited = refusalText(strict, .cloneResource(ResourceClone(of: "App", maximum: 1)))
        #expect(limited.contains("remove clone-max"))
        #expect(refusalText(strict, .cloneResource(ResourceClone(of: "App"))).isEmpty)
    }

    // MARK: - In the replicated state

    private static func state(_ configuration: ClusterConfiguration) -> ClusterState {
        var state = ClusterState(configuration: configuration)
        for node in 1...2 { apply(.announce(node: NodeID(UInt8(node)), incarnation: 1), to: &state) }
        return state
    }

    private static func apply(_ change: Change, to state: inout ClusterState) {
        _ = state.apply(Command(change: change, proposedAt: 0))
    }

    private static func give(_ unit: ResourceName, _ node: UInt8, _ state: inout ClusterState) {
        apply(.assign([NewAssignment(resource: unit, node: NodeID(node), incarnation: 1)]), to: &state)
    }

    @Test
    func `A copy is given to its own node alone, and what follows the clone to any that has one`() throws {
        var state = Self.state(try Self.cloned())
        Self.give("App", 1, &state)
        Self.give("App:ctl1", 2, &state)
        Self.give("VIP", 2, &state)
        #expect(state.assignments.isEmpty)
        Self.give("App:ctl2", 2, &state)
        Self.give("VIP", 1, &state)
        #expect(state.assignments.keys.sorted() == ["App:ctl2"])
        Self.give("VIP", 2, &state)
        #expect(state.assignments["VIP"]?.node == NodeID(2))
    }

    @Test
    func `Copies and the resource as one never run beside each other`() throws {
        var state = Self.state(exampleConfiguration())
        Self.give("App", 1, &state)
        Self.apply(.configure(expected: 0, try Self.cloned()), to: &state)
        Self.give("App:ctl2", 2, &state)
        #expect(state.assignments.keys.sorted() == ["App"])
        Self.apply(.release(resource: "App", epoch: 1), to: &state)
        Self.give("App:ctl2", 2, &state)
        #expect(state.assignments.keys.sorted() == ["App:ctl2"])
        Self.apply(.configure(expected: 1, exampleConfiguration()), to: &state)
        Self.give("App", 1, &state)
        #expect(state.assignments.keys.sorted() == ["App:ctl2"])
    }

    @Test
    func `A clone stays banned from a node when the configuration changes, and no longer than it exists`() throws {
        var state = Self.state(try Self.cloned())
        Self.apply(.ban(resource: "App", node: NodeID(1), for: nil), to: &state)
        Self.apply(.configure(expected: 0, try Self.cloned(1)), to: &state)
        #expect(state.isBanned("App", from: NodeID(1)))
        Self.apply(.configure(expected: 1, try Self.cloned().applying(.deleteResource("App"))), to: &state)
        #expect(!state.isBanned("App", from: NodeID(1)))
    }

    // MARK: - Copies that differ

    private static func unique(_ count: Int, perNode: Int? = nil) throws -> ClusterConfiguration {
        var clone = ResourceClone(of: "Web", maximum: count)
        (clone.unique, clone.maximumPerNode) = (true, perNode)
        let web = Resource(name: "Web", kind: .process(ProcessSpecification(command: ["/bin/web"])))
        return try exampleConfiguration().applying(.createClone(web, clone))
    }

    @Test
    func `Copies that differ have numbers, and each runs on one node like any other resource`() throws {
        let configuration = try Self.unique(2)
        #expect(configuration.units.map(\.name) == ["VIP", "App", "Web:0", "Web:1"])
        #expect(configuration.units(on: NodeID(1)).map(\.name) == ["VIP", "App", "Web:0", "Web:1"])
        let copy = try #require(configuration.resource(named: "Web:1"))
        #expect(copy.instance == "Web:1" && copy.requires == nil && copy.copy?.isPromotion == false)
        #expect(configuration.resource(named: "Web:2") == nil && configuration.resource(named: "Web:ctl1") == nil)
        var state = Self.state(configuration)
        Self.give("Web:0", 1, &state)
        Self.give("Web:1", 1, &state)
        #expect(state.assignments.keys.sorted() == ["Web:0"])
        Self.give("Web:1", 2, &state)
        #expect(state.assignments["Web:1"]?.node == NodeID(2))
        state = Self.state(try Self.unique(2, perNode: 2))
        Self.give("Web:0", 1, &state)
        Self.give("Web:1", 1, &state)
        #expect(state.assignments.count == 2)
    }

    @Test
    func `Copies differ from the beginning on or never, and nothing follows one of them`() throws {
        let configuration = try Self.unique(2)
        var clone = ResourceClone(of: "App")
        clone.unique = true
        #expect(refusalText(exampleConfiguration(), .cloneResource(clone)).contains("cannot be changed after"))
        #expect(refusalText(configuration, .uncloneResource("Web")).contains("cannot be changed after"))
        var file = configuration
        file.clones = nil
        #expect(refusalText(configuration, .replaceAll(file)).contains("cannot be changed after"))
        let follow = ConfigurationEdit.addColocation(resource: "VIP", with: "Web", score: .infinity, id: nil)
        #expect(refusalText(configuration, follow).contains("a globally unique clone cannot be colocated"))
        #expect(try configuration.applying(.deleteResource("Web")) == exampleConfiguration())
        var plain = ResourceClone(of: "App")
        plain.maximumPerNode = 2
        #expect(refusalText(exampleConfiguration(), .cloneResource(plain)).contains("requires globally-unique=true"))
    }

    // MARK: - Promotion

    private static func promotable() throws -> ClusterConfiguration {
        var configuration = exampleConfiguration()
        configuration.resources[1].kind = .ocf(OCFSpecification(provider: "heartbeat", type: "redis"))
        configuration.colocations = []
        configuration = try configuration.applying(.cloneResource(ResourceClone(of: "App", promoted: 1)))
        let together = ConfigurationEdit.addColocation(
            resource: "VIP",
            with: "App-clone",
            score: .infinity,
            id: nil,
            withRole: .promoted
        )
        return try configuration.applying(together)
    }

    @Test
    func `The promoted role is a unit of its own that requires what the resource does`() throws {
        let configuration = try Self.promotable()
        #expect(configuration.units.map(\.name) == ["VIP", "App:ctl1", "App:ctl2", "App:promoted"])
        #expect(configuration.units(on: NodeID(1)).map(\.name) == ["VIP", "App:ctl1", "App:promoted"])
        #expect(configuration.resource(named: "App:promoted")?.requires == nil)
        #expect(configuration.resource(named: "App:ctl1")?.requires == .nothing)
        #expect(configuration.movable("App-clone") == "App:promoted" && configuration.movable("VIP") == "VIP")
        #expect(refusalText(configuration, .uncloneResource("App")).contains("App is not promotable"))
        var called = configuration
        called.nodes[0].name = "promoted"
        #expect(called.validate().map(\.text).contains { $0.contains("reserved for the role") })
        let plain = exampleConfiguration()
        #expect(
            refusalText(plain, .cloneResource(ResourceClone(of: "App", promoted: 1))).contains("ocf:PROVIDER:TYPE")
        )
        #expect(refusalText(configuration, .cloneResource(ResourceClone(of: "App", promoted: 2))).isEmpty)
    }

    @Test
    func `What is never promoted cannot be told to stay unpromoted, and enabling ends it`() throws {
        var kept = try Self.promotable()
        kept.resources[1].staysUnpromoted = true
        #expect(kept.validate().isEmpty)
        #expect(try kept.applying(.setEnabled(resources: ["App"], enabled: true)).resources[1].staysUnpromoted == nil)
        var plain = exampleConfiguration()
        plain.resources[1].staysUnpromoted = true
        #expect(plain.validate().map(\.text) == ["App is not promotable, so target-role=Unpromoted does not apply"])
    }

    @Test
    func `Where two copies may be promoted there are two roles, never on one node`() throws {
        var configuration = exampleConfiguration()
        configuration.resources[1].kind = .ocf(OCFSpecification(provider: "heartbeat", type: "galera"))
        configuration.colocations = []
        configuration = try configuration.applying(.cloneResource(ResourceClone(of: "App", promoted: 2)))
        let roles = ["App:promoted", "App:promoted:2"]
        #expect(configuration.units.map(\.name) == ["VIP", "App:ctl1", "App:ctl2"] + roles)
        #expect(configuration.resource(named: "App:promoted:2")?.copy?.isPromotion == true)
        #expect(configuration.resource(named: "App:promoted:3") == nil && configuration.movable("App") == "App")
        #expect(roles.allSatisfy(UnitName.isPromotion) && !UnitName.isPromotion("App:ctl1"))
        var state = Self.state(configuration)
        Self.give("App:ctl1", 1, &state)
        Self.give("App:ctl2", 2, &state)
        Self.give("App:promoted", 1, &state)
        Self.give("App:promoted:2", 1, &state)
        #expect(state.assignments["App:promoted:2"] == nil)
        Self.give("App:promoted:2", 2, &state)
        #expect(state.assignments["App:promoted:2"]?.node == NodeID(2))
    }

    @Test
    func `The promoted role goes where a copy is, and what must be with it follows`() throws {
        var state = Self.state(try Self.promotable())
        Self.give("App:promoted", 1, &state)
        Self.give("App:ctl1", 1, &state)
        Self.give("App:ctl2", 2, &state)
        Self.give("VIP", 1, &state)
        #expect(state.assignments.keys.sorted() == ["App:ctl1", "App:ctl2"])
        Self.give("App:promoted", 2, &state)
        Self.give("App:promoted", 1, &state)
        Self.give("VIP", 1, &state)
        #expect(state.assignments["App:promoted"]?.node == NodeID(2) && state.assignments["VIP"] == nil)
        Self.give("VIP", 2, &state)
        #expect(state.assignments["VIP"]?.node == NodeID(2))
    }

    @Test
    func `Nothing is given to where a copy is promoted that must be with one that is not, and no promotion either`()
        throws
    {
        var configuration = try Self.promotable()
        configuration.colocations[0].withRole = .unpromoted
        #expect(configuration.validate().isEmpty)
        var state = Self.state(configuration)
        for (name, node) in [("VIP", 1), ("App:ctl1", 1), ("App:ctl2", 2), ("App:promoted", 1)] as [(String, UInt8)] {
            Self.give(name, node, &state)
        }
        #expect(state.assignments["VIP"] == nil && state.assignments["App:promoted"]?.node == NodeID(1))
        Self.give("VIP", 1, &state)
        #expect(state.assignments["VIP"] == nil)
        Self.give("VIP", 2, &state)
        #expect(state.assignments["VIP"]?.node == NodeID(2))
        state.assignments["App:promoted"] = nil
        Self.give("App:promoted", 2, &state)
        #expect(state.assignments["App:promoted"] == nil)
    }

    @Test
    func `A promoted role is given to where that is which it follows`() throws {
        var configuration = try Self.promotable()
        var constraint = ColocationConstraint(id: "c", resource: "App", with: "VIP", score: .infinity)
        constraint.role = .promoted
        configuration.colocations = [constraint]
        #expect(configuration.validate().isEmpty)
        var state = Self.state(configuration)
        for (name, node) in [("App:ctl1", 1), ("App:ctl2", 2), ("App:promoted", 1)] as [(String, UInt8)] {
            Self.give(name, node, &state)
        }
        #expect(state.assignments.keys.sorted() == ["App:ctl1", "App:ctl2"])
        Self.give("VIP", 2, &state)
        Self.give("App:promoted", 1, &state)
        #expect(state.assignments["App:promoted"] == nil)
        Self.give("App:promoted", 2, &state)
        #expect(state.assignments["App:promoted"]?.node == NodeID(2))
    }

    @Test
    func `Roles in colocations that cannot be kept are refused`() throws {
        func refusal(_ change: (inout ColocationConstraint) -> Void) throws -> [String] {
            var configuration = try Self.promotable()
            var other = configuration.colocations[0]
            other.id = "other"
            change(&other)
            configuration.colocations.append(other)
            return configuration.validate().map(\.text)
        }
        #expect(try refusal { $0.withRole = .unpromoted }.contains { $0.contains("this one keeps them apart") })
        #expect(try refusal { $0.role = .promoted }.contains { $0 == "VIP is not promotable" })
        let barred = try refusal { ($0.withRole, $0.score) = (.unpromoted, .minusInfinity) }
        #expect(barred.contains { $0.contains("runs unpromoted before it is promoted") })
        let circle = try refusal { ($0.resource, $0.role, $0.with, $0.withRole) = ("App", .promoted, "VIP", nil) }
        #expect(circle.contains { $0.contains("creates a cycle") })
        let apart = try refusal {
            ($0.resource, $0.role, $0.with, $0.withRole, $0.score) = ("App", .promoted, "VIP", nil, .minusInfinity)
        }
        #expect(apart.contains { $0.contains("creates a cycle") })
    }

    @Test
    func `Two that each need a copy of a clone may be apart, and with one promoted copy they may not`() throws {
        var configuration = try Self.promotable()
        configuration.resources.append(Resource(name: "Log", kind: configuration.resources[0].kind))
        let apart = ColocationConstraint(id: "apart", resource: "Log", with: "VIP", score: .minusInfinity)
        func isRefused(_ role: FollowedRole?) -> Bool {
            var other = configuration
            other.colocations = ["VIP", "Log"].map { name in
                var constraint = ColocationConstraint(id: name, resource: name, with: "App", score: .infinity)
                constraint.withRole = role
                return constraint
            }
            other.colocations.append(apart)
            return other.validate().contains { $0.text.contains("this one keeps them apart") }
        }
        #expect(isRefused(.promoted) && !isRefused(nil) && !isRefused(.unpromoted))
    }

    @Test
    func `A promotion has its own time-out, and takes as long as a start without one`() throws {
        var configuration = try Self.promotable()
        let usual = try #require(configuration.resource(named: "App:promoted")?.operations)
        #expect(usual.startTimeout == configuration.resources[1].operations.startTimeout)
        (configuration.resources[1].operations.promoteTimeout, configuration.resources[1].operations.demoteTimeout) = (
            7000, 8000
        )
        let role = try #require(configuration.resource(named: "App:promoted")?.operations)
        #expect(role.startTimeout == 7000 && role.stopTimeout == 8000)
        #expect(configuration.resource(named: "App:ctl1")?.operations.startTimeout == usual.startTimeout)
    }
}
