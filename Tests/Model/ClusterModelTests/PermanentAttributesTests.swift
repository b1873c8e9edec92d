import ClusterModel
import Primitives
import Testing

@testable import ReplicatedState

/// What a majority takes over from the nodes that it has bypassed (RULE 4.2-f).
@Suite
struct PermanentAttributesTests {
    private let a = NodeID(1)
    private let d = NodeID(4)
    private let e = NodeID(5)
    private let instance = UnitName.copy(of: "db", on: "n1")

    private func cluster() -> ClusterState {
        let nodes = (1...5).map { Node(id: NodeID(UInt8($0)), name: "n\($0)", addresses: []) }
        var configuration = ClusterConfiguration(name: "c", nodes: nodes)
        configuration.resources = [Resource(name: "db", kind: .ocf(OCFSpecification(provider: "p", type: "db")))]
        configuration.clones = [ResourceClone(of: "db", promoted: 1)]
        var state = ClusterState(configuration: configuration, level: PermanentAttributes.protocolLevel)
        for node in nodes { state.run(.announce(node: node.id, incarnation: 1)) }
        return state.setting("primary", "n1")
    }

    @Test(arguments: [true, false])
    func `The newest attributes win in any order, and the majority keeps its own changes`(newestFirst: Bool) {
        var state = cluster()
        let middle = state.setting("primary", "n4")
        let last = middle.setting("primary", "n5")
        state.run(.bypass([d, e]))
        state = state.setting("other", "1")
        let returns = [(e, last), (d, middle)]
        for (node, own) in newestFirst ? returns : returns.reversed() {
            #expect(state.nodeWithNewerData(for: instance) != nil)
            state.run(.attributesReturned(node, own.attributesToKeep))
        }
        #expect(state.recorded?.cluster == ["primary": "n5", "other": "1"])
        #expect(state.nodeWithNewerData(for: instance) == nil)
        #expect(state.nodeWithNewerData(for: UnitName.promoted(of: "db")) == d)
    }

    @Test
    func `After a write-off a node keeps its current attributes, and the written-off ones never win`() {
        var state = cluster()
        let lost = state.setting("primary", "n4").setting("primary", "n3").setting("primary", "n5")
        state.run(.bypass([d, e]))
        state.writeOff(e)
        state.run(.attributesReturned(d, cluster().attributesToKeep))
        state.run(.bypassEnded(d))
        state = state.setting("primary", "n2")
        #expect(state.attributesToKeep.cluster == ["primary": "n2"])
        state.run(.bypass([e]))
        state.run(.attributesReturned(e, lost.attributesToKeep))
        #expect(state.recorded?.cluster == ["primary": "n2"])
    }

    @Test(arguments: [UInt64(1), 2])
    func `A start drops the score of an earlier agent, but not that of the present one`(incarnation: Incarnation) {
        var state = cluster()
        let batch = AttributeBatch(node: a, life: Random128(high: 1, low: 1), number: 1 << 32 + 99)
        state.run(.attributes([AttributeChange(.node(a, .reboot), "master-db", "5")], batch))
        state.run(.announce(node: a, incarnation: incarnation))
        state.run(.assign([NewAssignment(resource: instance, node: a, incarnation: incarnation)]))
        #expect(state.assignments[instance] != nil)
        #expect(state.promotionScore(of: "db", on: a) == (incarnation == 1 ? Score(5) : nil))
    }

    @Test(arguments: [NodeID(1), NodeID(4), nil])
    func `A former primary's late attributes of others are dropped only if another has replaced it`(primary: NodeID?) {
        var state = cluster()
        let role = UnitName.promoted(of: "db")
        for node in [a, d] {
            let unit = UnitName.copy(of: "db", on: "n\(node.rawValue)")
            state.run(.assign([NewAssignment(resource: unit, node: node, incarnation: 1)]))
        }
        state.run(.assign([NewAssignment(resource: role, node: a, incarnation: 1)]))
        var batch = AttributeBatch(node: a, life: Random128(high: 1, low: 1), number: 1)
        batch.roles = state.promotedRoles(on: a)
        if primary != a { state.run(.release(resource: role, epoch: state.lastEpoch)) }
        if primary == d { state.run(.assign([NewAssignment(resource: role, node: d, incarnation: 1)])) }
        let changes = [a, d].map { AttributeChange(.node($0, .forever), "status", "DISCONNECT") }
        state.run(.attributes(changes, batch))
        #expect(state.recorded?.lasting[a] == ["status": "DISCONNECT"])
        #expect(state.recorded?.lasting[d] == (primary == d ? nil : ["status": "DISCONNECT"]))
    }

    @Test(arguments: [false, true])
    func `The last primary has the newest data after a restart, but not with another disk`(hasLostDisk: Bool) {
        var state = cluster()
        for unit in [instance, UnitName.promoted(of: "db")] {
            state.run(.assign([NewAssignment(resource: unit, node: a, incarnation: 1)]))
        }
        state.run(.replicas("db", ReplicaRecord.Update(primaries: [a], running: [a, d])))
        state.run(.replicas("db", ReplicaRecord.Update(primaries: [a], running: [a])))
        state.run(.announce(node: a, incarnation: hasLostDisk ? 2 + ClusterState.unseenRestarts : 2))
        #expect(state.replicas?["db"]?.nodes(newerThan: d) == (hasLostDisk ? [] : [a]))
        #expect(state.replicas?["db"]?.nodes(newerThan: a) == (hasLostDisk ? [d] : []))
    }
}

extension ClusterState {
    fileprivate mutating func run(_ change: Change) { _ = apply(Command(change: change, proposedAt: 0)) }

    fileprivate func setting(_ name: String, _ value: String) -> ClusterState {
        var state = self
        let number = (recorded?.batches[NodeID(2)]?.number ?? 0) + 1
        let batch = AttributeBatch(node: NodeID(2), life: Random128(high: 1, low: 1), number: number)
        state.run(.attributes([AttributeChange(.cluster, name, value)], batch))
        return state
    }
}
