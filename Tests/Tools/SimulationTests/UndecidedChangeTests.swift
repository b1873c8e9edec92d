import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Primitives
import ReplicatedState
import Testing

@testable import Simulation

/// A refused change never applies later, and no command succeeds on a state that omits an undecided one (S13).
@Suite
struct UndecidedChangeTests {
    private func site(nodes: Int = 2, isPlanted: Bool = false) throws -> Site {
        try Site(nodes: nodes, onLeader: true) {
            ($0.configuration.fenceDevices, $0.faults.ignoreUndecidedChanges) = ([], isPlanted)
        }
    }

    @Test(arguments: [true, false])
    func `Half of the voters refuses a change for good`(onLeader: Bool) throws {
        var site = try site(nodes: 4)
        site.cluster.partition([[site.holder, site.others[0]], Array(site.others[1...])])
        try site.run(2)
        #expect(try site.edit(7, on: onLeader ? site.holder : site.others[0]) == .noQuorum)
        try site.heal(after: 0)
        #expect(site.marker(on: site.holder) != 7)
    }

    @Test
    func `An edit that changes nothing fails while an earlier one awaits a quorum`() throws {
        var site = try site()
        try #require(try site.edit(1, on: site.holder) == nil)
        site.isolateAll()
        #expect(try site.edit(2, on: site.holder) == .timeout)
        #expect(try site.edit(1, on: site.holder) == .noQuorum)
    }

    @Test(arguments: [true, false], [true, false])
    func `A command with nothing to do needs no quorum, unless a change is undecided`(
        edits: Bool,
        onLeader: Bool
    ) throws {
        var site = try site()
        let node = onLeader ? site.holder : site.others[0]
        site.isolateAll()
        if edits { try #require(try site.edit(2, on: node) == .timeout) } else { try site.run(2) }
        #expect(try site.outcome(of: .barrier, on: node) == (edits ? .noQuorum : nil))
    }

    @Test(arguments: [false, true])
    func `An edit that waited for a quorum undoes the undecided one before it`(isPlanted: Bool) throws {
        var site = try site(isPlanted: isPlanted)
        try #require(try site.edit(1, on: site.holder) == nil)
        site.isolateAll()
        try #require(try site.edit(2, on: site.holder) == .timeout)
        site.submit(1, on: site.holder)
        site.cluster.stallDisk(of: site.others[0], for: .seconds(2))
        if isPlanted {
            let failure = #expect(throws: SimulationFailure.self) { try site.heal(after: 0) }
            #expect(failure?.reason.contains("S13") == true)
        } else {
            try site.heal(after: 0)
            #expect(site.marker(on: site.holder) == 1)
        }
    }

    @Test(arguments: [true, false])
    func `Edits that wait for a quorum keep their order`(onLeader: Bool) throws {
        var site = try site()
        try #require(try site.edit(1, on: site.holder) == nil)
        let version = site.cluster.state.version
        site.isolateAll()
        for value in [2, 3, 1] {
            try site.run(1.1)
            site.submit(value, on: onLeader ? site.holder : site.others[0])
        }
        try site.heal(after: 0)
        #expect(site.marker(on: site.holder) == 1 && site.cluster.state.version == version + 3)
    }
}

/// Operators' edits of one node attribute, the marker.
extension Site {
    func core(of node: NodeID) -> NodeCore? { cluster.hosts.first { $0.id == node }?.agent?.core }

    func marker(on node: NodeID) -> Int? {
        core(of: node)?.state.configuration.nodes[0].attributes?["marker"].flatMap { Int($0) }
    }

    mutating func submit(_ value: Int, on node: NodeID) {
        let edit: ConfigurationEdit = .setAttributes(node: "n1", ["marker": "\(value)"])
        SimulatedRequests.submit(.edit(edit, expected: nil), Int(node.rawValue) - 1, &cluster)
    }

    /// Waits for the response; nil means success.
    mutating func edit(_ value: Int, on node: NodeID) throws -> AdminFailure.Kind? {
        try outcome(of: .edit(.setAttributes(node: "n1", ["marker": "\(value)"]), expected: nil), on: node)
    }

    mutating func outcome(of request: AdminRequest, on node: NodeID) throws -> AdminFailure.Kind? {
        let before: Int = cluster.observer.responses
        SimulatedRequests.submit(request, Int(node.rawValue) - 1, &cluster)
        let isAnswered: Bool = try cluster.run(for: .seconds(21)) { $0.observer.responses > before }
        try #require(isAnswered)
        return if case .failed(let failure)? = cluster.observer.lastResponse { failure.kind } else { nil }
    }
}
