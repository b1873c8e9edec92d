import ClusterModel
import ImportReport
import PacemakerCIB
import Primitives
import Testing

@Suite
struct ImportFencingTests {
    private static func device(_ name: String, _ pairs: [(String, String)], type: String = "fence_ipmilan") -> String {
        let text = pairs.map { ImportText.pair($0.0, $0.1) }.joined()
        return """
            <primitive id="\(name)" class="stonith" type="\(type)"><instance_attributes id="i-\(name)">\(text)\
            </instance_attributes></primitive>
            """
    }

    @Test
    func `A fence device keeps its parameters, and its password is a secret`() throws {
        let cluster = try ImportText.imported(
            ImportText.cib(
                """
                \(Self.device("d1", [
                    ("ip", "10.9.0.1"), ("password", "hunter2"), ("pcmk_host_list", "n1"), ("pcmk_delay_base", "5"),
                    ("pcmk_reboot_action", "off"), ("pcmk_off_timeout", "9"), ("action", "reboot"),
                ]))
                \(Self.device(
                    "d2",
                    [("login", "x"), ("passwd", "lrm://"), ("pcmk_host_map", "n1:3;n2:4,5;n7:6")],
                    type: "fence_apc"
                ))
                """
            )
        )
        let devices = cluster.configuration.fenceDevices
        #expect(devices.map(\.agent) == ["fence_ipmilan", "fence_apc"])
        #expect(devices[0].parameters == ["ip": "10.9.0.1"] && devices[0].secrets == ["password": Secret("hunter2")])
        #expect(devices[0].targets == ["n1": ""] && devices[0].delay == 5000 && devices[0].fencedNodes == .off)
        #expect(devices[1].targets == ["n1": "3", "n2": "4,5"] && devices[1].secrets == ["passwd": Secret("")])
        #expect(cluster.lost.map(\.reason) == ["its value is not stored in the CIB", "there is no node n7"])
        #expect(!cluster.findings.contains { "\($0)".contains("hunter2") })
    }

    @Test
    func `Levels are carried over, and give their node to a device for one host that names none`() throws {
        let cluster = try ImportText.imported(
            ImportText.cib(
                ["a", "b", "c"].map {
                    Self.device($0, [("ip", "10.9.0.1")], type: $0 == "a" ? "fence_ipmilan" : "fence_apc")
                }.joined(separator: "\n")
                    + Self.device("old", [("hostlist", "n1")], type: "external/ipmi")
                    + Self.device("disk", [("pcmk_host_list", "n1")], type: "fence_scsi"),
                rest: """
                    <fencing-topology><fencing-level id="1" target="n1" index="1" devices="a"/>
                    <fencing-level id="2" target-pattern="^n[0-9]$" index="2" devices="b, c"/>
                    <fencing-level id="3" target="n2" index="1" devices="old"/></fencing-topology>
                    """
            )
        )
        let levels = cluster.configuration.fencingLevels ?? []
        #expect(
            levels.map { "\($0.node) \($0.number) \($0.devices)" } == [
                "n1 1 [\"a\"]", "n1 2 [\"b\", \"c\"]", "n2 2 [\"b\", \"c\"]",
            ]
        )
        #expect(cluster.configuration.fenceDevices.map(\.targets.count) == [1, 0, 0])
        #expect(cluster.lost.map(\.lines) == [[6], [6], [9]])
        #expect(cluster.lost[0].reason == "external/ipmi is not a FenceAgentAPI agent")
    }

    @Test
    func `A level that lacks a device has to be corrected: half of the power supplies proves nothing`() throws {
        let pairs = [("pcmk_host_list", "n1")]
        let cluster = try ImportText.imported(
            ImportText.cib(
                Self.device("pdu-a", pairs, type: "fence_apc") + Self.device("pdu-b", pairs, type: "external/rackpdu"),
                rest:
                    "<fencing-topology><fencing-level id=\"1\" target=\"n1\" index=\"1\" devices=\"pdu-a,pdu-b\"/></fencing-topology>"
            )
        )
        #expect(cluster.lost.map(\.kind) == [.missing, .fault])
        #expect(cluster.lost.last?.reason == "there is no fence device \"pdu-b\"")
    }

    @Test
    func `A device that powers off no node has to be corrected`() throws {
        let cluster = try ImportText.imported(ImportText.cib(Self.device("d", [("ip", "10.9.0.1")])))
        #expect(
            cluster.told == [
                "4 to be corrected: fence device \"d\": it controls one host and cannot tell which node that is; "
                    + "list its nodes (pcmk_host_list; in the cluster file: nodes)"
            ]
        )
    }

    @Test
    func `A device without a host list is asked for its nodes`() throws {
        let devices = [
            [], [("pcmk_host_check", "dynamic-list"), ("pcmk_host_map", "n1:7")], [("pcmk_host_check", "none")],
        ]
        let text = devices.enumerated().map { Self.device("d\($0)", $1, type: "fence_virsh") }.joined()
        let cluster = try ImportText.imported(ImportText.cib(text))
        #expect(cluster.lost.isEmpty && cluster.configuration.fenceDevices.allSatisfy(\.isAskedForHosts))
        #expect(cluster.configuration.fenceDevices.map(\.hostCheck) == [nil, .dynamicList, .unchecked])
    }

    @Test
    func `Every device keeps the time and the concurrency that it had`() throws {
        func imported(_ pairs: [(String, String)], hasSecond: Bool = false) throws -> ImportedCluster {
            let second = hasSecond ? Self.device("pdu", [], type: "fence_apc") : ""
            return try ImportText.imported(
                ImportText.cib(Self.device("d", [("pcmk_host_list", "n1")] + pairs) + second)
            )
        }
        let slow = [("pcmk_reboot_timeout", "4min")]
        let times = try [imported([]), imported([], hasSecond: true), imported(slow), imported(slow, hasSecond: true)]
        #expect(times.map(\.configuration.properties.stonithTimeout) == [60_000, 120_000, 240_000, 480_000])
        let slowest = try imported([("pcmk_off_timeout", "1h")])
        #expect(slowest.configuration.properties.stonithTimeout == 600_000)
        #expect(slowest.findings.contains { $0.kind == .warning && $0.element == "stonith-timeout" })
        #expect(try imported([("pcmk_action_limit", "-1")]).configuration.fenceDevices[0].actionLimit == -1)
        #expect(try imported([("pcmk_monitor_timeout", "2m")]).configuration.fenceDevices[0].monitorTimeout == 120_000)
        #expect(try imported([("pcmk_action_limit", "0")]).lost.count == 1)
    }

    @Test
    func `No device gains nodes that the CIB does not give it`() throws {
        let level = "<fencing-level id='1' target-pattern='n.' index='1' devices='bmc'/>"
        let devices = Self.device("bmc", []) + Self.device("pdu", [("pcmk_host_list", "n9")], type: "fence_apc")
        let cluster = try ImportText.imported(
            ImportText.cib(devices, rest: "<fencing-topology>\(level)</fencing-topology>")
        )
        #expect(cluster.configuration.fenceDevices.map(\.targets) == [[:], [:]])
        #expect(cluster.configuration.fenceDevices[1].disabled == .byOperator)
        #expect(cluster.lost.contains { $0.kind == .fault && $0.reason.contains("in the levels of n1, n2") })
    }

    @Test
    func `Clones and constraints of fence devices are needless`() throws {
        let device = Self.device("d", [("pcmk_host_list", "n1 n2")])
        let constraint = "<rsc_location id=\"l\" rsc=\"d\" node=\"n1\" score=\"-INFINITY\"/>"
        let cluster = try ImportText.imported(ImportText.cib("<clone id=\"c\">\(device)</clone>", constraint))
        #expect(cluster.configuration.fenceDevices.map(\.name) == ["d"] && cluster.configuration.locations.isEmpty)
        #expect(cluster.specific.map(\.kind) == [.note, .note])
    }
}
