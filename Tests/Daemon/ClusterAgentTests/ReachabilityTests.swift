import Bytes
import Primitives
import Readiness
import Testing

@testable import ClusterAgent

@Suite
struct ReachabilityTests {
    /// Nodes on one network, of which the first holds the addresses and is the only one that knows a client.
    private struct Network {
        var holder = 0
        /// The nodes whose uplink has failed.
        var deaf: Set<Int> = []
        /// The nodes that get no answer from the addresses alone.
        var filtered: Set<Int> = []
        var isStarted = true
        var hasClient = true
        var hasBudget = true
        private(set) var mostProbes = 0
        private(set) var hasYielded = false
        private let virtual: [IPAddress]
        private var cores: [ReachabilityCore]
        private var outputs: [ReachabilityCore.Output]

        init(nodes: Int, addresses: Int = 1) {
            virtual = (0..<addresses).map { ip(100 + $0) }
            cores = Array(repeating: ReachabilityCore(), count: nodes)
            outputs = Array(repeating: .init(), count: nodes)
        }

        /// Returns each node's verdict on the last address.
        @discardableResult
        mutating func run(_ rounds: Int) -> [ReachabilityCore.Verdict?] {
            for _ in 0..<rounds { for node in cores.indices { step(node) } }
            return outputs.map { $0.verdicts[virtual[virtual.count - 1]] }
        }

        private mutating func step(_ node: Int) {
            var input = ReachabilityCore.Input()
            input.neighbours = node == 0 && hasClient ? [ip(99)] : []
            for address in virtual {
                input.holders[address] = node != holder ? .peer(NodeID(.init(holder))) : isStarted ? .this : .absent
            }
            var alive = Set([ip(99)] + cores.indices.filter { !deaf.contains($0) }.map(ip))
            if isStarted, !deaf.contains(holder), !filtered.contains(node) { alive.formUnion(virtual) }
            input.answers = deaf.contains(node) ? [] : alive.intersection(outputs[node].probes)
            if !hasBudget { (input.answers, input.undecided) = ([], Set(outputs[node].probes)) }
            for peer in cores.indices where peer != node {
                let id = NodeID(.init(peer))
                input.peers[id] = ip(peer)
                for report in outputs[peer].reports { input.reports[report.address, default: [:]][id] = report }
            }
            outputs[node] = cores[node].advance(input)
            mostProbes = max(mostProbes, outputs[node].probes.count)
            if outputs[node].verdicts.values.contains(.unreachable) { hasYielded = true }
        }
    }

    @Test
    func `A deaf standby judges every address, however many are urgent`() {
        var core = ReachabilityCore()
        var input = ReachabilityCore.Input()
        let addresses = (100..<104).map(ip)
        input.peers = [NodeID(1): ip(1)]
        for address in addresses { input.holders[address] = .peer(NodeID(1)) }
        for _ in 0..<4 { input.answers = Set(core.advance(input).probes) }
        input.answers = []
        for address in addresses.prefix(3) {
            input.reports[address] = [NodeID(1): ProbeReport(address: address, result: .holding)]
        }
        let outputs = (0..<15).map { _ in core.advance(input) }
        #expect(addresses.allSatisfy { outputs.last?.verdicts[$0] == .cutOff })
    }

    @Test(arguments: [2, 3])
    func `A deaf holder yields, and stays unready until it is repaired`(nodes: Int) {
        var network = Network(nodes: nodes)
        network.run(2)
        network.deaf = [0]
        #expect(network.run(5).prefix(2) == [.unreachable, nil])
        network.holder = 1
        for _ in 0..<20 { #expect(network.run(1).prefix(2) == [.cutOff, nil]) }
        network.deaf = []
        #expect(network.run(2).allSatisfy { $0 == nil })
    }

    @Test(arguments: [[1], [0, 1]] as [Set<Int>], [false, true])
    func `A deaf idle node or a switch reboot moves nothing`(deaf: Set<Int>, hasClient: Bool) {
        var network = Network(nodes: 2)
        network.run(2)
        (network.deaf, network.hasClient) = (deaf, hasClient)
        #expect(network.run(20) == [nil, .cutOff])
        network.deaf = []
        #expect(network.run(5) == [nil, nil] && !network.hasYielded)
    }

    @Test
    func `Probes that wait for the budget are no misses`() {
        var network = Network(nodes: 3)
        network.run(2)
        network.hasBudget = false
        #expect(network.run(30) == [nil, nil, nil])
    }

    @Test
    func `Probes that never passed count for nothing`() {
        var network = Network(nodes: 3)
        network.filtered = [1, 2]
        #expect(network.run(30) == [nil, nil, nil] && !network.hasYielded)
    }

    @Test
    func `An address stays while one peer reaches it, and does not circle if it is filtered everywhere`() {
        var network = Network(nodes: 3)
        network.run(2)
        network.filtered = [1]
        #expect(network.run(20) == [nil, .undecided, nil] && !network.hasYielded)
        network.filtered = [0, 1, 2]
        #expect(network.run(8)[0] == .unreachable)
        network.holder = 1
        #expect(network.run(20).prefix(2) == [.cutOff, .unreachable])
    }

    @Test
    func `A slow start is no failure, and many addresses share a few probes`() {
        var network = Network(nodes: 3, addresses: 30)
        network.run(12)
        network.isStarted = false
        network.run(60)
        network.isStarted = true
        #expect(network.run(30) == [nil, nil, nil] && !network.hasYielded)
        network.deaf = [0]
        #expect(network.run(40)[0] == .unreachable && network.mostProbes <= 6)
    }

    @Test
    func `A report keeps its bytes and needs level 5`() throws {
        let message = NetworkMessage.probe(ProbeReport(address: ip(30), result: .unreachable, hosts: [ip(1)]))
        let bytes = try PeerEnvelope.network(message).encoded(level: 5)
        #expect(Hex.encode(bytes) == "2003040a00001e03010a000001")
        guard case .network(message) = try PeerEnvelope(parsing: bytes, level: 5) else { throw CancellationError() }
        #expect(throws: (any Error).self) { try PeerEnvelope.network(message).encoded(level: 4) }
    }
}

private func ip(_ host: Int) -> IPAddress { IPAddress(bytes: [10, 0, 0, UInt8(host)]) ?? .unspecified }
