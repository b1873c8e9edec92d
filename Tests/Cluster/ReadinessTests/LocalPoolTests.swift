import ClusterModel
import LoadBalancerModel
import Primitives
import ReplicatedState
import Testing

@testable import Readiness

/// A listener forwards to one server, and its virtual IP is grouped with `web` on the first node.
@Suite
struct LocalPoolTests {
    private var state: ClusterState
    private var listener: Listener
    private var watches: [NodeID: LocalPoolWatch] = [:]
    private let down = ListenerFault.noServer("down")

    init() throws {
        let bind = try #require(Endpoint("192.0.2.30:8080"))
        listener = Listener(name: "front", binds: [bind], mode: .http)
        listener.servers = [Server(name: "local", endpoint: try #require(Endpoint("127.0.0.1:80")))]
        var configuration = ClusterConfiguration(name: "c", nodes: [])
        configuration.resources = [
            Resource(name: "vip", kind: .virtualIP(VirtualIP(address: bind.address, prefixLength: 24))),
            Resource(name: "web", kind: .process(ProcessSpecification(command: ["/bin/web"]))),
        ]
        configuration.groups = [ResourceGroup(name: "site", resources: ["vip", "web"])]
        state = ClusterState(configuration: configuration)
        _ = state.apply(Command(change: .raiseLevel(LocalPools.protocolLevel), proposedAt: 0))
        state.assignments["web"] = Assignment(node: NodeID(1), incarnation: 1, epoch: 1)
    }

    /// The nodes against which their fault counts.
    private mutating func unready(_ faults: ListenerFault?..., at seconds: Int = 0) -> [UInt8] {
        let (planned, now) = ([RoutedListener(listener, ["front"], false)], Instant.zero + .seconds(seconds))
        var all: [NodeID: NodeReadiness] = [:]
        for (node, fault) in zip([NodeID(1), NodeID(2)], faults) {
            let faults = fault.map { ["front": $0] } ?? [:]
            var readiness = NodeReadiness()
            if fault != nil { readiness.listeners["vip", default: .init()].failed = ["front"] }
            readiness.localPools = watches[node, default: LocalPoolWatch()]
                .report(faults, of: 1, planned, state: state, on: node, now: now)
            all[node] = readiness
        }
        return (all.forPlacement ?? [:]).filter(\.value.isImpaired).keys.map(\.rawValue).sorted()
    }

    @Test(arguments: [("127.0.0.1:80", true), ("[::1]:80", true), ("192.0.2.11:80", false)], [false, true])
    mutating func `Only a local server may be down on the passive node`(server: (String, Bool), reversed: Bool) throws {
        listener.servers[0].endpoint = try #require(Endpoint(server.0))
        if reversed { state.configuration.groups?[0].resources.reverse() }
        let nodes = unready(nil, down)
        #expect(nodes == (server.1 ? [] : [2]))
    }

    @Test
    mutating func `Without a colocated resource the local server counts`() {
        state.configuration.groups = nil
        let nodes = unready(nil, down)
        #expect(nodes == [2])
    }

    @Test
    mutating func `A closed port still counts`() {
        let nodes = unready(.notListening("in use"), down)
        #expect(nodes == [1])
    }

    @Test
    mutating func `A server counts once it is seen to run without the group, also after the move`() {
        var nodes = [unready(down, nil), unready(down, nil, at: 10)]
        state.assignments["web"] = Assignment(node: NodeID(2), incarnation: 1, epoch: 2)
        nodes.append(unready(down, nil, at: 20))
        #expect(nodes == [[], [1], [1]])
    }
}
