import ClusterModel
import Primitives
import Testing

@testable import ClusterAgent

@Suite
struct ManagerClaimsTests {
    private func claimed(property: String = "x", meta: String = "x") throws -> [ResourceName] {
        let cib = """
            <configuration>
            <crm_config><cluster_property_set><nvpair name="\(property)" value="yes"/></cluster_property_set></crm_config>
            <resources>
              <primitive id="VIP" class="ocf" type="IPaddr2">
                <instance_attributes><nvpair name="ip" value="10.0.0.30"/></instance_attributes>
              </primitive>
              <clone id="c">
                <meta_attributes><nvpair name="\(meta)" value="false"/></meta_attributes>
                <primitive id="theirs" class="systemd" type="nginx"/>
              </clone>
              <primitive id="db" class="ocf" type="galera"/>
            </resources></configuration>
            """
        func address(_ text: String) throws -> ResourceKind {
            .virtualIP(VirtualIP(address: try #require(IPAddress(text)), prefixLength: 24))
        }
        let resources = [
            Resource(name: "VIP", kind: try address("10.0.0.31")),
            Resource(name: "same", kind: try address("10.0.0.30")),
            Resource(name: "web", kind: .systemd(SystemdUnit("nginx"))),
            Resource(name: "db", kind: .ocf(OCFSpecification(provider: "heartbeat", type: "galera"))),
        ]
        let claims = ManagerClaims(pacemaker: try #require(ManagerClaims.primitives(inCIB: Array(cib.utf8))))
        return claims.managers(of: resources).keys.sorted()
    }

    @Test
    func `Pacemaker claims the same address, unit or agent, unless it has let go`() throws {
        #expect(try claimed() == ["db", "same", "web"])
        #expect(try claimed(meta: "is-managed") == ["db", "same"])
        #expect(try claimed(property: "maintenance-mode") == [])
    }
}
