import ClusterModel
import Primitives
import ReplicatedState
import Testing

@Suite
struct FailureLifetimeTests {
    private let one: NodeID = NodeID(1)
    private let two: NodeID = NodeID(2)

    /// A pair in incarnation 1, with `app` assigned to the first node under epoch 1.
    private func pair(level: UInt8 = 6, hasDevice: Bool = true) -> ClusterState {
        var configuration = ClusterConfiguration(
            name: "test",
            nodes: [Node(id: one, name: "n1", addresses: []), Node(id: two, name: "n2", addresses: [])]
        )
        configuration.resources = [Resource(name: "app", kind: .process(ProcessSpecification(command: ["/bin/true"])))]
        if hasDevice { configuration.fenceDevices = [FenceDevice(name: "bmc", agent: "fence_x", targets: ["n1": ""])] }
        var state = ClusterState(configuration: configuration, level: level)
        apply([join(1), .announce(node: two, incarnation: 1)], to: &state)
        apply([.assign([NewAssignment(resource: "app", node: one, incarnation: 1)])], to: &state)
        return state
    }

    private func apply(_ changes: [Change], to state: inout ClusterState) {
        for change in changes { _ = state.apply(Command(change: change, proposedAt: 1000)) }
    }

    private func join(_ incarnation: Incarnation) -> Change { .announce(node: one, incarnation: incarnation) }

    private func failure(_ response: FailureResponse?, stopFailed: Bool = false) -> Change {
        .failure(resource: "app", node: one, reason: "exit 1", stopFailed: stopFailed, response: response)
    }

    private func fence(_ incarnation: Incarnation, by device: String, reason: String = "app failed") -> [Change] {
        let means = FenceMeans(node: two, devices: [device])
        return [
            .fenceOrdered(node: one, incarnation: incarnation, reason: reason),
            .fenceEnded(node: one, incarnation: incarnation, failure: nil, means: means),
        ]
    }

    @Test(arguments: [nil, .ignored, .fatalStart, .stopped, .standby] as [FailureResponse?], [5, 6] as [UInt8])
    func `Failures end when their node rejoins, from protocol level 6`(response: FailureResponse?, level: UInt8) {
        let ends: [[Change]] = [[], [.left(node: one, incarnation: 1)], fence(1, by: "bmc")]
        for end in ends {
            var state = pair(level: level)
            apply([failure(response)] + end, to: &state)
            #expect(state.failures["app"]?[one]?.count == 1)
            apply([join(2)], to: &state)
            #expect(state.failures.isEmpty == (level == 6))
        }
    }

    @Test
    func `A repeated announcement, a release and another node's rejoin clear nothing`() {
        var state = pair()
        apply([failure(.fatalStart), join(1), .release(resource: "app", epoch: 1)], to: &state)
        apply([.announce(node: two, incarnation: 2)], to: &state)
        #expect(state.failures["app"]?[one]?.response == .fatalStart)
    }

    @Test(arguments: [false, true])
    func `A resource that may have outlived the agent keeps its failure until its release`(isBlocked: Bool) {
        var state = pair()
        apply([failure(isBlocked ? .blocked : nil, stopFailed: !isBlocked), join(2)], to: &state)
        #expect(state.failures["app"]?[one]?.count == 1)
        apply([.release(resource: "app", epoch: 1)], to: &state)
        #expect(state.failures.isEmpty)
    }

    @Test
    func `A fence loop ends at its limit although each reboot clears the failures`() {
        var state = pair()
        for number in 1...3 as ClosedRange<Incarnation> {
            #expect(!state.isInFencingLoop(one, at: 2000))
            apply([failure(.fence)] + fence(number, by: "bmc"), to: &state)
            apply([join(number + 1)], to: &state)
            #expect(state.failures.isEmpty)
        }
        #expect(state.fencingPlan(for: one, at: 2000).fencedNodes == .off)
    }

    @Test
    func `Failures add up over the watchdog resets that they cause`() {
        var state = pair(hasDevice: false)
        apply([failure(.fence), .fenceOrdered(node: one, incarnation: 1, reason: "app failed"), join(2)], to: &state)
        apply([.fenceCancelled(node: one, incarnation: 1, reason: "back")], to: &state)
        apply([.release(resource: "app", epoch: 1), failure(.fence)], to: &state)
        apply(fence(2, by: FenceMeans.watchdog) + [join(3)], to: &state)
        #expect(state.failures["app"]?[one]?.count == 2)
        apply(fence(3, by: FenceMeans.watchdog, reason: FenceRecord.lossReason) + [join(4)], to: &state)
        #expect(state.failures.isEmpty)
    }
}
