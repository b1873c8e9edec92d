import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing
import Timing

@testable import NodeCore

/// The leader n1 cannot reach the BMC of n3, and n2 can.
@Suite
struct FenceDelegationTests {
    private static let passed: DeviceChecks = DeviceChecks(
        fenceable: [n3],
        checks: [DeviceCheck(device: "bmc3", checkedAt: 0)]
    )

    private final class Member {
        var router: FenceRouter
        var context: FenceContext
        var events: [FenceRouter.Event] = []
        var effects: [NodeEffect] = []

        init(_ id: NodeID) {
            router = FenceRouter(own: id)
            context = FenceContext(
                own: id,
                incarnation: 1,
                state: threeNodes(),
                appliedIndex: 9,
                term: 2,
                leader: n1,
                holdsLease: true,
                now: at(0)
            )
            context.state.fences[n3] = fenceRecord(4, .ordered)
            context.peers = [id == n1 ? n2 : n1: 1]
            let failed: DeviceCheck = DeviceCheck(device: "bmc3", checkedAt: 0, failure: "no route")
            context.candidates = [n1: DeviceChecks(checks: [failed]), n2: passed]
        }

        var sent: [FenceMessage] {
            effects.compactMap { if case .send(.fence(let message), _) = $0 { message } else { nil } }
        }

        var actions: [String] {
            effects.compactMap { effect in
                switch effect {
                case .fence: "off"
                case .powerOn: "on"
                case .withdrawFence: "withdraw"
                case .abortFence: "abort"
                default: nil
                }
            }
        }

        func fence() {
            router.fence(n3, 4, context.state.fencingPlan(for: n3, at: 0), context, into: &effects)
            poll()
        }

        func poll(after time: Duration = .zero) {
            context.now = context.now + time
            events += router.poll(context, peers: PeerRegistry(), isLeading: false, into: &effects) { _ in false }
        }

        func end(failure: String? = nil) {
            if failure == nil { router.audit.fenced(n3, 4, by: ["bmc3"]) }
            events += router.ended(n3, 4, failure: failure, context, into: &effects)
        }

        /// Takes everything that the other has ever sent, newest first, so most of it is stale or a duplicate.
        func hear(_ other: Member) {
            for message in other.sent.reversed() {
                events += router.receive(message, from: other.context.own, context, into: &effects)
            }
        }
    }

    private let leader: Member = Member(n1)
    private let delegate: Member = Member(n2)

    private func begin() {
        leader.fence()
        delegate.hear(leader)
    }

    @Test
    func `Duplicates run nothing twice, and an old failure does not end the next attempt`() {
        begin()
        delegate.hear(leader)
        delegate.end(failure: "timeout")
        delegate.hear(leader)
        leader.hear(delegate)
        #expect(delegate.actions == ["off"])
        begin()
        leader.hear(delegate)
        delegate.end()
        delegate.hear(leader)
        leader.hear(delegate)
        #expect(delegate.actions == ["off", "off"] && leader.actions == [])
        #expect(leader.events == [.ended(n3, 4, failure: "from n2: timeout"), .ended(n3, 4, failure: nil)])
        let entry: Change = leader.router.audit.addingDevices(to: .fenceEnded(node: n3, incarnation: 4, failure: nil))
        #expect(
            entry == .fenceEnded(node: n3, incarnation: 4, failure: nil, means: FenceMeans(node: n2, devices: ["bmc3"]))
        )
    }

    @Test(arguments: ["term", "lease", "log", "restart", "verified", "cancelled", "withdrawn"])
    func `A stale request powers nothing off`(cause: String) {
        leader.fence()
        switch cause {
        case "term": delegate.context.term = 3
        case "lease": delegate.context.holdsLease = false
        case "log": delegate.context.appliedIndex = 8
        case "restart": delegate.context.incarnation = 2
        case "verified": delegate.context.state.fences[n3]?.outcome = .verified
        case "cancelled": delegate.context.state.fences[n3] = nil
        default: leader.router.dispatcher.withdraw(n3, 4, into: &leader.effects)
        }
        delegate.hear(leader)
        #expect(delegate.actions == [])
    }

    @Test
    func `Without contact the delegate withdraws before the leader fails the attempt`() {
        begin()
        for member in [leader, delegate] { member.poll(after: CoreTimes.delegateTimeout) }
        #expect(delegate.actions == ["off", "withdraw"] && leader.events == [])
        leader.poll(after: CoreTimes.leaderTimeout)
        #expect(leader.events == [.ended(n3, 4, failure: "n2 was to run the fence, but does not answer")])
    }

    @Test
    func `The next leader gets the result of a fence that was already running`() {
        begin()
        let next: Member = Member(n1)
        (next.context.term, delegate.context.term) = (3, 3)
        next.fence()
        delegate.hear(next)
        delegate.end()
        delegate.hear(next)
        next.hear(delegate)
        #expect(delegate.actions == ["off", "withdraw"] && next.events == [.ended(n3, 4, failure: nil)])
    }

    @Test(arguments: [false, true])
    func `A confirmation aborts the fence where it runs`(isDelegated: Bool) {
        if !isDelegated { leader.context.candidates[n2] = nil }
        begin()
        let fencer: Member = isDelegated ? delegate : leader
        let change: Change = .fenceConfirmed(node: n3, incarnation: 4)
        _ = fencer.context.state.apply(Command(change: change, request: origin(1), proposedAt: 0))
        for _ in 1...2 { fencer.poll() }
        #expect(fencer.actions.filter { $0 != "withdraw" } == ["off", "abort"])
    }

    @Test
    func `An operator's fence fails only after the other node has tried`() {
        leader.context.candidates[n1] = Self.passed
        leader.context.state.fences[n3]?.request = origin(1)
        leader.fence()
        leader.end(failure: "timeout")
        leader.poll()
        delegate.hear(leader)
        delegate.end(failure: "refused")
        leader.hear(delegate)
        #expect(leader.actions == ["off"] && leader.events == [.ended(n3, 4, failure: "from n2: refused")])
    }

    @Test
    func `An orphaned power-on is delegated too, once`() {
        delegate.context.state.fences[n3]?.outcome = .verified
        let devices: [FenceDevice] = leader.context.state.fencingPlan(for: n3, at: 0).devices
        leader.router.dispatcher.powerOn(n3, by: devices, leader.context, into: &leader.effects)
        for _ in 1...2 { leader.poll(after: .seconds(1)) }
        delegate.hear(leader)
        leader.hear(delegate)
        #expect(delegate.actions == ["on"] && leader.actions == [] && leader.router.isIdle)
    }

    @Test
    func `A leader that gets no host list takes that of another node`() {
        let hosts: FenceHosts = FenceHosts(nodes: ["n3"])
        for member in [leader, delegate] {
            member.context.state.fenceHosts = ["bmc3": FenceHosts(nodes: [], failure: "no route")]
        }
        let device: FenceDevice = delegate.context.state.configuration.fenceDevices[2]
        #expect(delegate.router.listed(hosts, by: device, delegate.context, into: &delegate.effects) == [])
        leader.hear(delegate)
        #expect(leader.events == [.propose(.fenceHosts(device: "bmc3", version: 0, hosts))])
    }
}
