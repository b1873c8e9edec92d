import AdminAPI
import ClusterModel
import Primitives
import Processes
import ReplicatedState
import TestSupport
import Testing

@testable import HavenCommands

/// The handlers run on controller1; controller2 is online, and controller3 is not.
@Suite
struct DRBDHandlerTests {
    private let line = CommandLineHarness(nodes: ["controller1", "controller2", "controller3"])
    private let bar = PromotionBar(resource: "Disk", node: NodeID(2), token: 7)

    init() {
        let agent = OCFSpecification(provider: "linbit", type: "drbd", parameters: ["drbd_resource": "r0"])
        line.configuration.resources = [Resource(name: "Disk", kind: .ocf(agent))]
        line.environment = ["DRBD_RESOURCE": "r0", "DRBD_PEER": "Controller2.example.org"]
    }

    /// The last of `disks` stays.
    private func run(
        _ name: DRBDHandler.Name,
        _ arguments: [String] = [],
        disks: String...,
        peers: String = ""
    ) -> Int32 {
        var left = disks
        let handler = DRBDHandler(
            session: line.session,
            retryInterval: .zero,
            readDisks: { _, _ in left.count > 1 ? left.removeFirst() : left[0] },
            readPeers: { _ in peers },
            log: { _ in }
        )
        return handler.run(name, arguments)
    }

    private var updates: [String] {
        line.requests.compactMap {
            switch $0 {
            case .updatePromotionBars(.set(let bar, let source)): "\(source.rawValue) bars \(bar.node.rawValue)"
            case .updatePromotionBars(.lift(let bars)): "lift \(bars.map(\.node.rawValue))"
            default: nil
            }
        }
    }

    @Test
    func `The primary goes on once the bar is committed, and waits for a quorum`() {
        var failures = [AdminFailure(.noQuorum, "no quorum"), AdminFailure(.timeout, "unknown")]
        line.answer = { if case .updatePromotionBars = $0 { failures.popLast().map { .failed($0) } } else { nil } }
        #expect(run(.fence, disks: "UpToDate/DUnknown\n") == 4)
        #expect(updates == ["1 bars 2", "1 bars 2", "1 bars 2"])
    }

    @Test
    func `A refused bar fails at once`() {
        line.answer = { if case .updatePromotionBars = $0 { .failed(AdminFailure(.refused, "stale")) } else { nil } }
        #expect(run(.fence, disks: "UpToDate/DUnknown") == 1 && updates.count == 1)
    }

    @Test(arguments: [
        ("Consistent/DUnknown", "controller2", true), ("Consistent/DUnknown", "controller3", false),
        ("UpToDate/DUnknown\nInconsistent/DUnknown", "controller2", false), ("", "controller2", false),
        ("UpToDate", "controller3", true), ("UpToDate/DUnknown", "elsewhere", false),
    ])
    func `Only a node with the newest data bars its peer`(disks: String, peer: String, bars: Bool) {
        line.environment["DRBD_PEER"] = peer
        #expect((run(.fence, disks: disks) != 1) == bars && updates.count == (bars ? 1 : 0))
    }

    @Test
    func `A resync during the wait leaves no bar`() {
        #expect(run(.fence, disks: "UpToDate/DUnknown", "UpToDate/UpToDate") == 1)
        #expect(updates == ["1 bars 2", "lift [2]"])
    }

    @Test
    func `A bar is lifted when all volumes are in sync, or by force`() {
        var facts = ClusterFacts(node: "controller1", isQuorate: true, nodes: [])
        facts.promotionBars = [bar, PromotionBar(resource: "Other", node: NodeID(3), token: 8)]
        line.answer = { if case .facts = $0 { .facts(facts) } else { nil } }
        #expect(run(.unfence, disks: "UpToDate/UpToDate\nInconsistent/UpToDate") == 1 && updates == [])
        #expect(run(.unfence, disks: "UpToDate/UpToDate\nUpToDate/UpToDate") == 0 && updates == ["lift [2]"])
        #expect(run(.unfence, ["--force", "r0"], disks: "UpToDate/DUnknown") == 0 && updates.count == 2)
        #expect(run(.unfence, ["r1"], disks: "UpToDate/UpToDate") == 1 && updates.count == 2)
    }

    @Test(arguments: [[], ["--force"]])
    func `A bar from Pacemaker ends with the resync or by force, and other constraints stay`(flags: [String]) throws {
        let ids = ["drbd-fence-by-handler-r0-ms", "mine"]
        let rule = try NodeRule(expression: "#uname ne controller1")
        line.configuration.locationRules = ids.map {
            LocationRule(id: $0, resource: "Disk", rule: rule, score: .minusInfinity)
        }
        #expect(run(.unfence, disks: "UpToDate/Inconsistent") == 1)
        #expect(line.configuration.locationRules?.map(\.id) == ids)
        #expect(run(.unfence, flags, disks: flags.isEmpty ? "UpToDate/UpToDate" : "UpToDate/DUnknown") == 0)
        #expect(line.configuration.locationRules?.map(\.id) == ["mine"])
    }

    @Test(arguments: [("(Diskless)", true), ("Diskless", false)])
    func `A bar from Pacemaker ends beside a tiebreaker, but not beside a failed disk`(third: String, ends: Bool) throws
    {
        let rule = try NodeRule(expression: "#uname ne controller1")
        line.configuration.locationRules = [
            LocationRule(id: "drbd-fence-by-handler-r0-ms", resource: "Disk", rule: rule, score: .minusInfinity)
        ]
        _ = run(.unfence, disks: "UpToDate/UpToDate/Diskless", peers: status("UpToDate", third))
        #expect((line.configuration.locationRules ?? []).isEmpty == ends)
    }

    /// What `drbdsetup status --json` says of controller2 and controller3; a state in brackets is a client's.
    private func status(_ states: String...) -> String {
        let connections = states.enumerated().map { index, state in
            """
            {"peer-node-id": \(index + 1), "name": "controller\(index + 2)", "peer_devices": [{"volume": 0,
            "peer-disk-state": "\(state.filter(\.isLetter))", "peer-client": \(state.hasPrefix("("))}]}
            """
        }
        return #"[{"name": "r0", "connections": [\#(connections.joined(separator: ","))]}]"#
    }

    /// Takes the environment from the real drbdadm 9, called as the kernel module calls it.
    private func callFromDRBD9(hosts: [String], mask: String) throws {
        let directory = try TemporaryDirectory()
        let sections = hosts.enumerated().map { "on \($1) { node-id \($0); address 192.0.2.\($0 + 1):7788; }" }
        try directory.write(
            "drbd.conf",
            """
            resource r0 {
              device /dev/drbd0; disk /dev/absent; meta-disk internal; handlers { fence-peer "env"; }
              \(sections.joined(separator: "\n")) connection-mesh { hosts \(hosts.joined(separator: " ")); }
            }
            """
        )
        let arguments = ["-c", directory.path + "/drbd.conf", "fence-peer", "r0"]
        var call = Invocation(try #require(Invocation.find("drbdadm")), arguments)
        call.environment = [
            "PATH": "/usr/bin", "__DRBD_NODE__": hosts[0], "DRBD_DRIVER_VERSION_OVERRIDE": "9.1.0",
            "DRBD_MY_NODE_ID": "0", "DRBD_PEER_NODE_ID": "1", "UP_TO_DATE_NODES": mask,
        ]
        call.output = .capture(limit: 1 << 16)
        let result = try ChildProcess.run(call, timeout: .seconds(60))
        try #require(result.isSuccess, "\(result.errors.text)")
        let pairs = result.output.text.split(separator: "\n").map { $0.split(separator: "=", maxSplits: 1) }
        line.environment = Dictionary(pairs.map { (String($0[0]), $0.dropFirst().joined()) }) { $1 }
        withExtendedLifetime(directory) {}
    }

    @Test(
        .enabled(if: Invocation.find("drbdadm") != nil, "needs the package drbd-utils"),
        arguments: [
            ("controller1 controller2", "0x00000001", [2]), ("controller1 controller3 controller2", "0x00000005", [3]),
            ("controller1 controller2 controller3", "0x00000001", [2, 3]),
            ("controller1 backup1 controller2 controller3", "0x0000000D", []),
            ("controller1 misnamed controller2", "0x00000005", [3]),
            ("controller1 misnamed", "0x00000001", nil), ("controller1 controller2", "0x00000002", nil),
        ] as [(String, String, [Int]?)]
    )
    func `DRBD 9 bars the members that are not up to date`(hosts: String, mask: String, barred: [Int]?) throws {
        try callFromDRBD9(hosts: hosts.split(separator: " ").map(String.init), mask: mask)
        #expect(run(.fence, disks: "UpToDate/DUnknown/UpToDate") == (barred == nil ? 1 : 4))
        #expect(updates == (barred ?? []).map { "1 bars \($0)" })
    }

    @Test(.enabled(if: Invocation.find("drbdadm") != nil, "needs the package drbd-utils"))
    func `A diskless member is barred only together with a replica`() throws {
        let hosts = ["controller1", "controller2", "controller3"]
        try callFromDRBD9(hosts: hosts, mask: "0x00000003")
        #expect(run(.fence, disks: "UpToDate/UpToDate/DUnknown", peers: status("UpToDate", "(DUnknown)")) == 4)
        #expect(updates == [])
        try callFromDRBD9(hosts: hosts, mask: "0x00000001")
        #expect(run(.fence, disks: "UpToDate/DUnknown/Diskless", peers: status("DUnknown", "(Diskless)")) == 4)
        #expect(updates == ["1 bars 2", "1 bars 3"])
    }

    @Test(arguments: [
        ([1, 3], "UpToDate", "DUnknown", [1]), ([1, 3], "DUnknown", "UpToDate", []),
        ([1, 3], "UpToDate", "(Diskless)", [1, 3]), ([1, 3], "UpToDate", "Diskless", [1]),
        ([1, 3], "DUnknown", "(Diskless)", []), ([2, 3], "UpToDate", "Inconsistent", [2]),
    ])
    func `With three members each bar ends by itself`(
        barred: [Int],
        second: String,
        third: String,
        lifted: [Int]
    ) throws {
        var facts: ClusterFacts = try line.session.query(.facts)
        facts.promotionBars = barred.map { PromotionBar(resource: "Disk", node: NodeID(.init($0)), token: 7) }
        line.answer = { if case .facts = $0 { .facts(facts) } else { nil } }
        let disks = ["UpToDate", second, third].map { $0.filter(\.isLetter) }.joined(separator: "/")
        #expect(run(.unfence, disks: disks, peers: status(second, third)) == (lifted.isEmpty ? 1 : 0))
        #expect(updates == (lifted.isEmpty ? [] : ["lift \(lifted)"]))
    }
}
