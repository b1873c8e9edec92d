import ClusterModel
import ConfigurationSchema
import Primitives
import ReplicatedState
import Testing

/// Groups of which copies run on many nodes at once.
@Suite
struct ClonedGroupTests {
    /// "shop" is "fs", then "db"; both run on every node.
    private static func cloned(_ clone: ResourceClone = ResourceClone(of: "shop")) throws -> ClusterConfiguration {
        var configuration = exampleConfiguration()
        configuration.colocations = []
        configuration.resources += ["fs", "db"].map {
            Resource(name: $0, kind: .process(ProcessSpecification(command: ["/bin/\($0)"])))
        }
        return try configuration.applying(.addToGroup(group: "shop", resources: ["fs", "db"], place: .end))
            .applying(.cloneResource(clone))
    }

    @Test
    func `Each member has a copy on each node`() throws {
        var configuration = try Self.cloned(ResourceClone(of: "shop", maximum: 1))
        #expect(configuration.units.map(\.name) == ["VIP", "App", "fs:ctl1", "fs:ctl2", "db:ctl1", "db:ctl2"])
        #expect(configuration.units(on: NodeID(2)).map(\.name) == ["VIP", "App", "fs:ctl2", "db:ctl2"])
        #expect(configuration.clone(of: "db")?.name == "shop-clone" && configuration.clone(of: "App") == nil)
        #expect(configuration.isUnit("db:ctl1") && !configuration.isUnit("db") && !configuration.isUnit("shop:ctl1"))
        #expect(configuration.resource(named: "db:ctl2")?.copy?.count == 1)
        configuration = try configuration.applying(.addToGroup(group: "shop", resources: ["App"], place: .after("fs")))
        #expect(configuration.unitNames(of: "App") == ["App:ctl1", "App:ctl2"])
        configuration = try configuration.applying(.removeFromGroup(group: "shop", resources: ["fs"]))
        #expect(configuration.unitNames(of: "fs") == ["fs"])
    }

    @Test
    func `The names of the clone and of the group stand for all members`() throws {
        for name in ["shop", "shop-clone"] {
            var configuration = try Self.cloned()
            func edit(_ edit: ConfigurationEdit) throws { configuration = try configuration.applying(edit) }
            try edit(.setEnabled(resources: [name], enabled: false))
            #expect(configuration.units.filter(\.enabled).map(\.name) == ["VIP", "App"])
            try edit(.addColocation(resource: "VIP", with: name, score: .infinity, id: nil))
            try edit(.addColocation(resource: name, with: "App", score: .infinity, id: nil))
            #expect(configuration.statedColocations.map { "\($0.resource) \($0.with)" } == ["VIP db", "fs App"])
            #expect(try configuration.applying(.uncloneResource(name)).units.map(\.name) == ["VIP", "App", "fs", "db"])
            try edit(.deleteResource(name))
            #expect(configuration.resources.map(\.name) == ["VIP", "App"])
            #expect(configuration.clones == nil && configuration.groups == nil)
        }
    }

    @Test
    func `What cannot be is refused with a reason`() throws {
        let configuration = try Self.cloned()
        func refusal(_ edit: ConfigurationEdit) -> String { refusalText(configuration, edit) }
        let address = refusal(.addToGroup(group: "shop", resources: ["VIP"], place: .end))
        #expect(address.contains("VIP is a virtual IP") && address.contains("colocation add VIP with shop"))
        #expect(refusal(.cloneResource(ResourceClone(of: "shop", promoted: 1))).contains("groups cannot be promoted"))
        let member = refusal(.cloneResource(ResourceClone(of: "db")))
        #expect(member.contains("haven resource clone shop") && member.contains("group remove shop db"))
        var told = ResourceClone(of: "shop")
        told.notify = true
        #expect(refusal(.cloneResource(told)).contains("notify requires an OCF agent"))
        // Both would leave a clone of nothing.
        let unclone = "haven resource unclone shop"
        #expect(refusal(.removeFromGroup(group: "shop", resources: [])).contains(unclone))
        #expect(refusal(.addToGroup(group: "other", resources: ["fs", "db"], place: .end)).contains(unclone))
        var strict = configuration
        strict.resources[3].requires = .fencing
        let limited = refusalText(strict, .cloneResource(ResourceClone(of: "shop", maximum: 1)))
        #expect(limited.contains("resource meta db requires="))
    }

    @Test
    func `All resources that are copied count against the limit of clones`() throws {
        var configuration = try Self.cloned()
        let names = (0..<ConfigurationLimits.clones).map { "m\($0)" }
        configuration.resources += names.map {
            Resource(name: $0, kind: .process(ProcessSpecification(command: ["/bin/m"])))
        }
        let full = refusalText(configuration, .addToGroup(group: "shop", resources: names, place: .end))
        #expect(full.contains("exceeds the limit of \(ConfigurationLimits.clones)"))
    }

    @Test
    func `Only agents that can be told anything are told of other copies`() throws {
        var configuration = try Self.cloned()
        configuration.resources[3].kind = .ocf(OCFSpecification(provider: "heartbeat", type: "redis"))
        configuration.clones?[0].notify = true
        #expect(configuration.validate().isEmpty)
        #expect(configuration.notifiedResources == ["db"])
        #expect(configuration.units.filter { $0.copy?.notify == true }.map(\.name) == ["db:ctl1", "db:ctl2"])
    }

    // MARK: - In the replicated state

    private static func give(_ unit: ResourceName, _ node: UInt8, _ state: inout ClusterState) {
        let new = NewAssignment(resource: unit, node: NodeID(node), incarnation: 1)
        _ = state.apply(Command(change: .assign([new]), proposedAt: 0))
    }

    @Test
    func `The copy of a member is given to its node after that of the member before it there`() throws {
        var state = ClusterState(configuration: try Self.cloned())
        for node: UInt8 in 1...2 {
            _ = state.apply(Command(change: .announce(node: NodeID(node), incarnation: 1), proposedAt: 0))
        }
        Self.give("fs:ctl1", 1, &state)
        Self.give("db:ctl2", 2, &state)
        #expect(state.assignments.keys.sorted() == ["fs:ctl1"])
        Self.give("db:ctl1", 1, &state)
        Self.give("fs:ctl2", 2, &state)
        Self.give("db:ctl2", 2, &state)
        #expect(state.assignments.keys.sorted() == ["db:ctl1", "db:ctl2", "fs:ctl1", "fs:ctl2"])
    }
}
