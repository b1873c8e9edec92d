import ClusterModel
import Primitives
import ReplicatedState
import Testing

/// By what nodes are powered off, and what is remembered of it.
@Suite
struct FencingTests {
    private static func device(_ name: String) -> FenceDevice {
        FenceDevice(name: name, agent: "fence_x", targets: ["ctl1": name, "ctl2": ""])
    }

    private static func configuration() -> ClusterConfiguration {
        var configuration = exampleConfiguration()
        configuration.fenceDevices = ["bmc", "pdu-a", "pdu-b"].map(device)
        return configuration
    }

    private func names(_ configuration: ClusterConfiguration) -> [[String]] {
        configuration.fencingPlan(for: "ctl1").levels.map { $0.map(\.name) }
    }

    @Test
    func `Without levels each device is tried by itself; with them all of one belong together`() throws {
        var configuration = Self.configuration()
        #expect(names(configuration) == [["bmc"], ["pdu-a"], ["pdu-b"]])
        configuration = try configuration.applying(
            .addFencingLevel(FencingLevel(node: "ctl1", number: 2, devices: ["pdu-a", "pdu-b"]))
        )
        configuration = try configuration.applying(
            .addFencingLevel(FencingLevel(node: "ctl1", number: 1, devices: ["bmc"]))
        )
        #expect(names(configuration) == [["bmc"], ["pdu-a", "pdu-b"]])
        #expect(configuration.fencingPlan(for: "ctl2").levels.count == 3, "levels belong to one node")
        #expect(configuration.fencingPlan(for: "ctl1").devices.map(\.name) == ["bmc", "pdu-a", "pdu-b"])
    }

    @Test
    func `A level without one of its devices is passed over: half of the power supplies proves nothing`() throws {
        var configuration = Self.configuration()
        configuration.fencingLevels = [FencingLevel(node: "ctl1", number: 1, devices: ["pdu-a", "pdu-b"])]
        configuration = try configuration.applying(.setFenceDevices(["pdu-b"], enabled: false))
        #expect(configuration.fencingPlan(for: "ctl1").isEmpty)
        #expect(try configuration.applying(.setFenceDevices(["pdu-b"], enabled: true)).fenceDevices[2].disabled == nil)
    }

    @Test
    func `What becomes of a node is said by the cluster, and more strictly by a device`() {
        var configuration = Self.configuration()
        #expect(configuration.fencingPlan(for: "ctl1").powersOn(after: 0))
        configuration.fenceDevices[0].fencedNodes = .off
        let plan = configuration.fencingPlan(for: "ctl1")
        #expect(!plan.powersOn(after: 0) && plan.powersOn(after: 1))
        configuration.properties.fencedNodes = .off
        #expect(!configuration.fencingPlan(for: "ctl1").powersOn(after: 1))
    }

    @Test
    func `Levels are refused with a reason`() throws {
        let configuration = Self.configuration()
        func refusal(_ edit: ConfigurationEdit) -> String { refusalText(configuration, edit) }
        func level(_ node: NodeName, _ number: Int, _ devices: [String]) -> ConfigurationEdit {
            .addFencingLevel(FencingLevel(node: node, number: number, devices: devices))
        }
        #expect(refusal(level("ctl9", 1, ["bmc"])).contains("there is no node \"ctl9\""))
        #expect(refusal(level("ctl1", 10, ["bmc"])).contains("10"))
        #expect(refusal(level("ctl1", 1, [])).contains("it has no device"))
        #expect(refusal(level("ctl1", 1, ["bmc", "bmc"])).contains("twice"))
        #expect(refusal(level("ctl1", 1, ["bmx"])).contains("there is no fence device \"bmx\""))
        #expect(refusal(.removeFencingLevels(node: "ctl1", number: 3)).contains("no fencing level 3 of \"ctl1\""))
        var used = try configuration.applying(level("ctl1", 1, ["bmc"]))
        #expect(throws: EditError.levelExists("ctl1", 1)) { try used.applying(level("ctl1", 1, ["pdu-a"])) }
        #expect(throws: EditError.self, "a level names it") { try used.applying(.deleteFenceDevice("bmc")) }
        used = try used.applying(.removeFencingLevels(node: nil, number: 1))
        #expect(used == configuration)
    }

    @Test
    func `A node that is fenced again and again stays off, unless an operator ordered it`() {
        let node = NodeID(1)
        var state = ClusterState(configuration: Self.configuration())
        func fence(_ incarnation: Incarnation, at time: Int64, by request: RequestOrigin? = nil) {
            let reason = "lost"
            let order = Change.fenceOrdered(node: node, incarnation: incarnation, reason: reason)
            _ = state.apply(Command(change: order, request: request, proposedAt: time))
            let means = FenceMeans(node: NodeID(2), devices: ["bmc"])
            let end = Change.fenceEnded(node: node, incarnation: incarnation, failure: nil, means: means)
            _ = state.apply(Command(change: end, proposedAt: time + 2000))
        }
        let origin = RequestOrigin(id: Random128(high: 0, low: 1), node: NodeID(2), uid: 0)
        fence(1, at: 1000, by: origin)
        for number in 2...4 as ClosedRange<Incarnation> { fence(number, at: Int64(number) * 60_000) }
        #expect(!state.isInFencingLoop(node, at: 240_000), "the present one does not count")
        #expect(state.isInFencingLoop(node, at: 300_000))
        #expect(state.fencingPlan(for: node, at: 300_000).fencedNodes == .off)
        #expect(!state.isInFencingLoop(node, at: 120_000 + FencingLoop.window))
        #expect(state.pastFences?.map(\.record.incarnation) == [1, 2, 3])
        #expect(state.pastFences?.first?.record.request == origin)
        for number in 5...100 as ClosedRange<Incarnation> { fence(number, at: Int64(number) * 60_000) }
        #expect(state.pastFences?.count == ClusterState.fencesKept)
    }

    @Test
    func `Nobody who waits for a fence waits for its delay`() {
        var state = ClusterState(configuration: Self.configuration())
        let order = Change.fenceOrdered(node: NodeID(1), incarnation: 1, reason: "")
        let origin = RequestOrigin(id: Random128(high: 0, low: 1), node: NodeID(2), uid: 0)
        #expect(state.fencingPlan(for: NodeID(1), at: 0).delay == .zero)
        _ = state.apply(Command(change: order, request: origin, proposedAt: 0))
        #expect(state.fencingPlan(for: NodeID(1), at: 0).delay == nil)
    }
}
