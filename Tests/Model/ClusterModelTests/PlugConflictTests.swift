import ClusterModel
import Primitives
import Testing

@Suite
struct PlugConflictTests {
    /// Reads `AGENT NODE[:PLUG]… NAME=VALUE…`.
    private func device(_ name: String, _ text: String) -> FenceDevice {
        let words: [Substring] = text.split(separator: " ")
        var device: FenceDevice = FenceDevice(name: name, agent: "fence_\(words[0])", targets: [:])
        for word in words.dropFirst() {
            let parts: [String] = word.split(separator: word.contains("=") ? "=" : ":").map(String.init)
            if word.contains("=") {
                device.parameters[parts[0]] = parts[1]
            } else {
                device.targets[parts[0]] = parts.dropFirst().first ?? ""
            }
        }
        return device
    }

    private func conflicts(_ texts: [String]) -> Int {
        PlugConflict.all(in: texts.enumerated().map { device("d\($0)", $1) }).count
    }

    @Test(arguments: [
        ["haven_ipmi a ip=192.0.2.1", "haven_ipmi b ip=192.0.2.1 username=other"],
        ["haven_ipmi a ip=192.0.2.1:623", "ipmilan b:7 ipaddr=192.0.2.1"],
        ["haven_redfish a ip=BMC", "idrac b ip=bmc ipport=623"],
        ["redfish a ip=[2001:db8::1]", "redfish b ip=2001:db8:0::1"],
        ["ipmilan a b ip=bmc"], ["apc a:1 b:01 ip=pdu"], ["apc a:1,2 ip=pdu", "apc_snmp b:2,3 ip=pdu"],
        ["virsh a ip=kvm", "virsh b ip=kvm port=a"], ["aws a:i-1 region=x", "aws b:i-1 region=x delay=5"],
    ])
    func `Two nodes behind one address and plug conflict`(devices: [String]) { #expect(conflicts(devices) == 1) }

    @Test(arguments: [
        ["ipmilan a ip=kvm ipport=6230", "ipmilan b ip=kvm ipport=6231"], ["ipmilan a ip=bmc", "redfish a ip=bmc"],
        ["ipmilan a ip=bmc target=0x82", "ipmilan b ip=bmc target=0x84"], ["ipmilan a:x b:y port_as_ip=1"],
        ["redfish a ip=bmc systems_uri=/1", "redfish b ip=bmc systems-uri=/2"], ["haven_redfish a:1 b:2 ip=bmc"],
        ["haven_redfish a:a ip=bmc", "haven_redfish b:b ip=bmc"], ["vmware_rest a b ip=vcenter"],
        ["apc a:1 ip=pdu1", "apc b:1 ip=pdu2"], ["gce a:vm zone=x", "gce b:vm zone=y"],
    ])
    func `Devices that tell their nodes apart do not`(devices: [String]) { #expect(conflicts(devices) == 0) }

    @Test
    func `A stored conflict can be repaired step by step, but none can be added`() throws {
        let names: [String] = ["a", "b", "c"]
        let nodes: [Node] = names.enumerated().map { Node(id: NodeID(UInt8($0 + 1)), name: $1, addresses: []) }
        var stored: ClusterConfiguration = ClusterConfiguration(name: "test", nodes: nodes)
        stored.fenceDevices = names.map { device("bmc-\($0)", "ipmilan \($0) ip=bmc") }
        stored = try stored.applying(.replaceFenceDevice(device("bmc-a", "ipmilan a ip=other")))
        stored = try stored.applying(.setFenceDevices(["bmc-b"], enabled: false))
        #expect(PlugConflict.all(in: stored.fenceDevices).isEmpty)
        #expect(throws: EditError.self) { try stored.applying(.setFenceDevices(["bmc-b"], enabled: true)) }
        #expect(throws: EditError.self) { try stored.applying(.createFenceDevice(device("x", "ipmilan b ip=other"))) }
    }
}
