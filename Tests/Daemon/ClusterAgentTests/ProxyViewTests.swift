import ClusterModel
import LoadBalancerModel
import NodeCore
import Primitives
import ProxyControl
import ReplicatedState
import RequestCore
import Testing

@testable import ClusterAgent
@testable import Consensus

@Suite
struct ProxyViewTests {
    @Test
    func `A server belongs to the node of its name or address, but one at a path to none`() throws {
        let address = try #require(IPAddress("10.0.0.1"))
        let node = Node(id: NodeID(1), name: "a", addresses: [address])
        let configuration = ClusterConfiguration(name: "c", nodes: [node])
        var state = ClusterState(configuration: configuration)
        func owner(_ server: Server) -> Node? { server.clusterNode(in: state) }
        let (own, other) = (Endpoint(address: address, port: 80), Endpoint(address: .unspecified, port: 80))
        #expect(owner(Server(name: "x", endpoint: own)) == node && owner(Server(name: "a", endpoint: other)) == node)
        #expect(owner(Server(name: "x", endpoint: other)) == nil && owner(Server(name: "a", path: "/run/a")) == nil)

        var named = Server(name: "x", endpoint: other)
        named.node = "a"
        let service = Server(name: "y", endpoint: try #require(Endpoint("10.1.0.1:80")))
        state.configuration.listeners = [Listener(name: "web", binds: [other], mode: .http)]
        state.configuration.listeners[0].servers = [service]
        #expect(owner(named) == node && owner(service) == nil && state.unownedServerWarnings.isEmpty)
        state.configuration.listeners[0].servers = [named, service]
        #expect(state.unownedServerWarnings.map { $0.hasSuffix("haven lb server set web y node NODE") } == [true])
        state.addresses = [node.id: [service.endpoint.address]]
        #expect(owner(service) == node && state.unownedServerWarnings.isEmpty)
    }

    @Test
    func `A node is passive for a listener whose virtual IPs are all elsewhere, where that matters`() throws {
        let addresses = try ["192.168.0.30", "192.168.0.31"].map { try #require(IPAddress($0)) }
        var configuration = ClusterConfiguration(name: "c", nodes: [])
        configuration.resources = zip(["A", "B"], addresses).map { name, address in
            Resource(name: name, kind: .virtualIP(VirtualIP(address: address, prefixLength: 24)))
        }
        var state = ClusterState(configuration: configuration)
        let binds = Set(addresses.map { Endpoint(address: $0, port: 80) })
        var listener = Listener(name: "l", binds: Array(binds), mode: .tcp)
        func isPassive(_ node: UInt8, _ virtual: Set<Endpoint>) -> Bool? {
            var planned = PlannedListener(listener)
            ProxyView.follow([virtual], of: &planned, AddressHolders(state, seenFrom: NodeID(node)))
            return planned.isPassive
        }
        #expect(isPassive(1, binds) == nil)
        listener.passiveCheckFactor = 5
        #expect(isPassive(1, binds) == true && isPassive(1, []) == nil)
        state.assignments["B"] = Assignment(node: NodeID(1), incarnation: 1, epoch: 1)
        #expect(isPassive(1, binds) == nil && isPassive(2, binds) == true)
    }

    @Test
    func `A server is out while the resource that is its service is not to run on its node`() {
        let nodes = ["a", "b"].enumerated().map { index, name in
            Node(id: NodeID(UInt8(index + 1)), name: NodeName(name), addresses: [])
        }
        var configuration = ClusterConfiguration(name: "c", nodes: nodes)
        configuration.resources = ["db", "api"].map { name in
            Resource(name: name, kind: .process(ProcessSpecification(command: ["/bin/\(name)"])))
        }
        configuration.clones = [ResourceClone(of: "api")]
        var state = ClusterState(configuration: configuration)
        state.assignments["db"] = Assignment(node: NodeID(1), incarnation: 1, epoch: 1)
        state.assignments["api:b"] = Assignment(node: NodeID(2), incarnation: 1, epoch: 2)
        func stopped(_ resource: ResourceName) -> [Bool] {
            let services = ClusterServices(state)
            return [NodeID(1), NodeID(2), nil].map { services.isStopped(resource, on: $0) }
        }
        #expect(stopped("db") == [false, true, false])
        #expect(stopped("api") == [true, false, false])
        state.assignments["api:b"] = nil
        #expect(stopped("api") == [true, true, true])
        // A disabled resource is drained for as long as it has its assignment.
        state.configuration.resources[0].enabled = false
        #expect(stopped("db") == [false, true, false])
        state.assignments["db"] = nil
        #expect(stopped("db") == [true, true, true])
        // An operator may run anything anywhere then.
        state.configuration.nodes[1].maintenance = true
        #expect(stopped("db") == [true, false, true])
        state.configuration.properties.maintenanceMode = true
        #expect(stopped("db") == [false, false, false])
    }

    @Test
    func `A node has read its log again once a leader has cut off the tail that was never decided`() throws {
        let nodes = (1...3).map { Node(id: NodeID($0), name: "n\($0)", addresses: []) }
        var disk = DurableState(term: 1)
        disk.log = (1...9).map { LogEntry(index: $0, term: 1, payload: .noop) }
        let now = Instant(nanoseconds: 1_000_000_000)
        let configuration = ClusterConfiguration(name: "c", nodes: nodes)
        var core = try #require(NodeCore.first(of: configuration, disk: disk, contacts: nodes.map(\.id), now: now))
        var effects: [NodeEffect] = []
        core.start(now: now, wallClock: 0, into: &effects)
        func feed(_ input: NodeInput) {
            var effects: [NodeEffect] = []
            core.receive(input, now: now, wallClock: 0, into: &effects)
            for case .persist(let batch) in effects { feed(.persisted(batch.write { disk.apply($0) })) }
        }
        func decide(through index: LogIndex) {
            let entries = (3...4).map { LogEntry(index: $0, term: 2, payload: .noop) }
            let previous = LogPosition(index: 2, term: 1)
            let append = Append(term: 2, sentAt: 1, previous: previous, commitIndex: index, entries: entries)
            feed(.message(.consensus(.append(append)), from: NodeID(2)))
        }
        feed(.peerSession(NodeID(2), 1, Random128(high: 0, low: 2), level: ProtocolLevel.newest))
        let heartbeat = Heartbeat(
            incarnation: 1,
            term: 2,
            leader: NodeID(2),
            last: LogPosition(index: 4, term: 2),
            commitIndex: 2,
            configurationDigest: 0,
            sentAt: 1
        )
        feed(.message(.consensus(.heartbeat(heartbeat)), from: NodeID(2)))
        #expect(!core.hasReplayedLog)
        decide(through: 3)
        #expect(!core.hasReplayedLog)
        decide(through: 4)
        #expect(core.hasReplayedLog && core.knowsItsPeers)
    }

    @Test
    func `A node that has returned from its fence is not lost to an agent that has not heard it yet`() {
        let node = NodeID(3)
        var state = ClusterState(configuration: ClusterConfiguration(name: "c", nodes: []))
        state.fences[node] = FenceRecord(incarnation: 4, reason: "lost", orderedAt: 0)
        state.incarnations[node] = 4
        #expect([0, 4, 5].map { ProxyView.isFenced(node, heardAs: $0, state) } == [true, true, false])
        state.incarnations[node] = 5
        #expect(!ProxyView.isFenced(node, heardAs: 0, state))
    }

    @Test
    func `An address is elsewhere once it is given to another node, and not while nobody has it`() throws {
        let address = try #require(IPAddress("192.168.0.30"))
        var configuration = ClusterConfiguration(name: "c", nodes: [])
        configuration.resources = [Resource(name: "A", kind: .virtualIP(VirtualIP(address: address, prefixLength: 24)))]
        var state = ClusterState(configuration: configuration)
        #expect(AddressHolders(state, seenFrom: NodeID(1)).elsewhere.isEmpty)
        state.assignments["A"] = Assignment(node: NodeID(1), incarnation: 1, epoch: 1)
        #expect(AddressHolders(state, seenFrom: NodeID(1)).elsewhere.isEmpty)
        #expect(AddressHolders(state, seenFrom: NodeID(2)).elsewhere == [address])
    }
}
