import AdminAPI
import ClusterModel
import Primitives
import ReplicatedState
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
    private func run(_ name: DRBDHandler.Name, _ arguments: [String] = [], disks: String...) -> Int32 {
        var left = disks
        let handler = DRBDHandler(
            session: line.session,
            retryInterval: .zero,
            readDisks: { _, _ in left.count > 1 ? left.removeFirst() : left[0] },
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
}
