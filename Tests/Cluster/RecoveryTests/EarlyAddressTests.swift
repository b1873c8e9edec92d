import ClusterModel
import Recovery
import Testing

/// A virtual IP that is colocated with a service which may bind it.
@Suite
struct EarlyAddressTests {
    private let unit = ResourceKind.systemd(SystemdUnit("haproxy"))

    private func pair(_ kind: ResourceKind) -> ClusterConfiguration {
        Clusters.three().with(Clusters.address("vip"), Resource(name: "web", kind: kind))
            .colocated("vip", with: "web", .infinity)
    }

    private func expectStarts(_ names: [String], _ configuration: ClusterConfiguration) {
        var script = ExecutorScript(configuration)
        script.lease(for: 1_000_000)
        script.order(["web": 1, "vip": 2], 1)
        for name in names {
            #expect(script.pending == ["start \(name)"])
            script.end("start \(name)")
        }
    }

    @Test
    func `The address starts before a unit, a web server and a process that names it`() throws {
        let address = try #require(pair(unit).virtualAddresses.first)
        expectStarts(["vip", "web"], pair(unit))
        expectStarts(["vip", "web"], pair(.ocf(OCFSpecification(provider: "heartbeat", type: "nginx"))))
        expectStarts(["vip", "web"], pair(.process(ProcessSpecification(command: ["/web", "--bind=\(address):80"]))))
        expectStarts(["web", "vip"], pair(.process(ProcessSpecification(command: ["/web"]))))
    }

    @Test(arguments: [OrderKind.mandatory, .optional])
    func `An order constraint starts the service first`(kind: OrderKind) {
        var configuration = pair(unit).ordered("web", then: "vip")
        configuration.orders?[0].kind = kind
        expectStarts(["web", "vip"], configuration)
    }
}
