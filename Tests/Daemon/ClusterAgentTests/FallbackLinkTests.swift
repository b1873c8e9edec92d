import ClusterModel
import ClusterSetup
import Primitives
import Testing

@Suite
struct FallbackLinkTests {
    private func links(_ virtual: [String], prefix: Int, isOn: Bool? = true) -> [String] {
        var configuration: ClusterConfiguration = ClusterConfiguration(name: "c", nodes: [])
        var addresses: [NodeID: [IPAddress]] = [:]
        for host: UInt8 in 1...2 {
            let texts: [String] = ["10.0.1.", "10.0.1.10", "10.0.2.", "10.3.0.", "fd00::"].map { "\($0)\(host)" }
            let own: [IPAddress] = (texts + ["172.17.0.1"]).compactMap { IPAddress($0) }
            configuration.nodes.append(Node(id: NodeID(host), name: "n\(host)", addresses: [own[0]]))
            addresses[NodeID(host)] = own.reversed()
        }
        configuration.properties.heartbeatFallback = isOn
        configuration.resources = virtual.compactMap { IPAddress($0) }.map {
            Resource(name: "\($0)", kind: .virtualIP(VirtualIP(address: $0, prefixLength: prefix)))
        }
        let here: [FallbackLink] = FallbackLink.all(of: NodeID(1), in: configuration, addresses: addresses)
        let there: [FallbackLink] = FallbackLink.all(of: NodeID(2), in: configuration, addresses: addresses)
        #expect(here.map { [$0.local, $0.remote] } == there.map { [$0.remote, $0.local] })
        return here.map { "\($0.remote)" }
    }

    @Test
    func `Both ends derive one link for each network, and at most two`() {
        #expect(links(["10.0.2.30", "10.0.2.200"], prefix: 24) == ["10.0.2.2"])
        #expect(links(["10.0.2.30", "10.0.2.200", "10.3.9.9"], prefix: 32) == ["10.0.2.2", "10.3.0.2"])
        #expect(links(["fd00::30"], prefix: 128) == ["fd00::2"])
        #expect(links(["10.0.2.30", "10.3.0.30", "fd00::30"], prefix: 24).count == 2)
    }

    @Test(arguments: ["10.0.1.30", "192.0.2.30", "172.17.0.30", "10.0.2.2"])
    func `There is none in a heartbeat network, or without an own address on each node`(virtual: String) {
        #expect(links([virtual], prefix: 24).isEmpty)
    }

    @Test(arguments: [nil, false])
    func `There is none without the property`(isOn: Bool?) {
        #expect(links(["10.0.2.30"], prefix: 24, isOn: isOn).isEmpty)
    }
}
