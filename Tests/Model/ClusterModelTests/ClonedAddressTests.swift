import ClusterModel
import LoadBalancerModel
import Primitives
import Testing

@Suite
struct ClonedAddressTests {
    private let clone = ResourceClone(of: "Shared")

    private func configuration(bind: String? = nil, isSticky: Bool = false) throws -> ClusterConfiguration {
        var configuration = exampleConfiguration()
        let address = VirtualIP(address: try #require(IPAddress("192.0.2.30")), prefixLength: 32, interface: "lo")
        configuration.resources.append(Resource(name: "Shared", kind: .virtualIP(address)))
        guard let bind else { return configuration }
        var listener = Listener(name: "galera", binds: [try #require(Endpoint(bind))], mode: .tcp)
        listener.servers = ["one", "two"].map { Server(name: $0, host: $0, port: 3306) }
        for index in listener.servers.indices { listener.servers[index].check = ServerCheck() }
        if isSticky { listener.stick = Stickiness(.destination) } else { listener.servers[1].isBackup = true }
        configuration.listeners = [listener]
        return configuration
    }

    @Test
    func `An address on lo can be cloned from protocol level 6`() throws {
        let cloned = try configuration().applying(.cloneResource(clone))
        #expect(cloned.level == 6 && cloned.clonedAddresses == ["Shared"])
        #expect(cloned.addressUnits.map(\.name) == ["VIP", "Shared:ctl1", "Shared:ctl2"])
        #expect(refusalText(cloned, .cloneResource(ResourceClone(of: "VIP"))).contains("set nic=lo"))
    }

    @Test(arguments: ["192.0.2.30:3306", "0.0.0.0:3306"], [false, true])
    func `A single writer on a cloned address is refused`(bind: String, isSticky: Bool) throws {
        let text = refusalText(try configuration(bind: bind, isSticky: isSticky), .cloneResource(clone))
        #expect(text.contains("galera") && text.contains("single writer"), "\(text)")
    }

    @Test
    func `A single writer on another address is accepted`() throws {
        #expect(try configuration(bind: "192.0.2.31:3306").applying(.cloneResource(clone)).clones == [clone])
    }
}
