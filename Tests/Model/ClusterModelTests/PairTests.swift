import ClusterModel
import Primitives
import Testing

@Suite
struct PairTests {
    private func cluster(_ roles: [NodeRole], isFencing: Bool = true, lastNode: Bool = false) -> ClusterConfiguration {
        let nodes = roles.enumerated().map {
            Node(id: NodeID(UInt8($0 + 1)), name: "n\($0 + 1)", addresses: [], role: $1)
        }
        var configuration = ClusterConfiguration(name: "site", nodes: nodes)
        (configuration.properties.stonithEnabled, configuration.properties.lastNodeServes) = (isFencing, lastNode)
        return configuration
    }

    @Test
    func `Only voters make a pair, and a fence device ends the kind from keepalived`() {
        #expect(cluster([.member, .member, .witness]).pair == nil)
        #expect(cluster([.member, .witness, .satellite]).pair?.hasSatellites == true)
        #expect(cluster([.member, .member]).pair?.kind == .fenced)
        #expect(cluster([.member, .member], isFencing: false, lastNode: true).pair?.kind == .unfenced)
        var imported = cluster([.member, .member], lastNode: true)
        #expect(imported.pair?.kind == .lastNode)
        imported.fenceDevices = [
            FenceDevice(name: "bmc", agent: "fence_ipmilan", parameters: [:], secrets: [:], targets: [:])
        ]
        #expect(imported.pair?.kind == .fenced)
    }

    @Test(arguments: [
        (2, false, [true, true, true, true]), (2, true, [false, true, false, true]),
        (3, false, [false, false, false, false]),
    ])
    func `The survivor of a pair starts only what probes or no proof cover`(
        nodes: Int,
        lastNode: Bool,
        waits: [Bool]
    ) throws {
        let configuration = cluster(Array(repeating: .member, count: nodes), lastNode: lastNode)
        let address = try #require(IPAddress("10.0.0.30"))
        let process = ResourceKind.process(ProcessSpecification(command: ["/bin/app"]))
        let units: [(ResourceKind, Requirement)] = [
            (.virtualIP(VirtualIP(address: address, prefixLength: 24)), .lease),
            (.virtualIP(VirtualIP(address: address, prefixLength: 32, interface: "lo")), .lease),
            (process, .nothing), (process, .lease),
        ]
        let answers = units.map {
            configuration.awaitsFence(Resource(name: "unit", kind: $0), requiring: $1, afterLossOf: NodeID(1))
        }
        #expect(answers == waits)
    }
}
