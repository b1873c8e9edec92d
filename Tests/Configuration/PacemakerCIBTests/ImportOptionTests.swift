import ClusterModel
import PacemakerCIB
import Primitives
import Testing

@Suite
struct ImportOptionTests {
    @Test
    func `Monitors by role and on-fail of all operations are carried over`() throws {
        let cib = ImportText.cib(
            """
            <clone id="c"><meta_attributes id="m">\(ImportText.pair("promotable", "true"))\
            \(ImportText.pair("promoted-node-max", "2"))</meta_attributes>
            <primitive id="db" class="ocf" provider="heartbeat" type="redis"><operations>
            <op id="a" name="monitor" role="Master" interval="3s" timeout="9s"/>
            <op id="b" name="monitor" role="Slave" interval="7s" timeout="30s" on-fail="block"/>
            <op id="d" name="stop" interval="0" on-fail="block"/><op id="e" name="promote" interval="0" on-fail="demote"/>
            </operations></primitive></clone>
            """
        )
        let imported = try ImportText.imported(cib)
        #expect(imported.lost.isEmpty, "\(imported.told)")
        let operations = try #require(imported.configuration.resources.first).operations
        #expect(
            operations.monitorInterval == 7000 && operations.monitorTimeout == 30_000 && operations.onFail == .block
        )
        let promoted = operations.whilePromoted
        #expect(promoted.monitorInterval == 3000 && promoted.monitorTimeout == 9000 && promoted.onFail == .restart)
        #expect(operations.failurePolicies?.stop == .block && operations.failurePolicies?.promote == .demote)
    }

    @Test
    func `The parameters of IPaddr2 are carried over, and the others name the way out`() throws {
        let pairs = [
            ("ip", "10.2.0.9"), ("nic", "eth0:1"), ("arp_count", "9"), ("nodad", "true"), ("lvs_support", "false"),
            ("network_namespace", "blue"),
        ]
        let cib = ImportText.cib(
            """
            <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="i">\
            \(pairs.map { ImportText.pair($0.0, $0.1) }.joined())</instance_attributes></primitive>
            """
        )
        let imported = try ImportText.imported(cib)
        var expected = VirtualIP(detectingPrefixOf: try #require(IPAddress("10.2.0.9")))
        expected.interface = "eth0"
        expected.options?.label = "1"
        expected.options?.arpCount = 9
        #expect(imported.configuration.resources.map(\.kind) == [.virtualIP(expected)])
        #expect(imported.lost.map { "\($0)".contains("native: false") } == [true])
    }
}
