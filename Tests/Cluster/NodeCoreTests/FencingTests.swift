import ClusterModel
import Consensus
import Primitives
import Recovery
import ReplicatedState
import Testing
import Timing

@testable import NodeCore

@Suite
struct QuorumFencingTests {
    private struct Half {
        var fencing = QuorumFencing()
        var configuration = threeNodes().configuration

        init(targets: NodeID...) { fencing.setTargets(targets.map { Voter(node: $0, incarnation: 1) }) }

        mutating func attempt(at now: Instant) -> [Seen] {
            guard fencing.poll(now: now) else { return [] }
            let checks = fencing.targets.map {
                FenceCheck(node: $0.node, plan: configuration.fencingPlan(for: configuration.node($0.node)?.name ?? ""))
            }
            return effects { fencing.begin(checks, configuration: configuration, now: now, into: &$0) }
        }

        mutating func checked(_ number: UInt64, failure: String? = nil, answered: Instant = at(0)) -> [Voter] {
            var effects: [NodeEffect] = []
            fencing.checkEnded(number, failure: failure, now: at(0), into: &effects)
            return fencing.takeDueFences(halfAnsweredAt: answered)
        }
    }

    @Test
    func `Nothing is fenced until the current check of all devices succeeds`() {
        var half = Half(targets: n2, n3)
        #expect(half.attempt(at: at(0)) == [.check(1, [n2, n3])])
        #expect(half.attempt(at: at(0)) == [])
        #expect(half.checked(1, failure: "no answer") == [])
        #expect(half.fencing.failure == "no answer")
        #expect(half.attempt(at: at(0)) == [])
        #expect(half.attempt(at: at(0) + CoreTimes.retryPause) == [.check(2, [n2, n3])])
        #expect(half.checked(1) == [])
        let targets = half.fencing.targets
        #expect(half.checked(2) == targets)
    }

    @Test(arguments: [true, false])
    func `The fences wait until the whole half has answered after the check`(answers: Bool) {
        var half = Half(targets: n2, n3)
        _ = half.attempt(at: at(0))
        #expect(half.checked(1, answered: at(0) - .milliseconds(1)) == [])
        let next = at(1)
        #expect(half.fencing.awaitsAnswers && half.attempt(at: next) == [])
        if !answers { half.fencing.setTargets([]) }
        #expect(half.fencing.takeDueFences(halfAnsweredAt: next).map(\.node) == (answers ? [n2, n3] : []))
        #expect(half.fencing.deadline == nil && !half.fencing.awaitsAnswers)
    }

    @Test
    func `A target that was added during the check needs a new check`() {
        var half = Half(targets: n2)
        _ = half.attempt(at: at(0))
        half.fencing.setTargets([Voter(node: n2, incarnation: 1), Voter(node: n3, incarnation: 1)])
        #expect(half.checked(1) == [])
        #expect(half.attempt(at: at(0)) == [.check(2, [n2, n3])])
    }

    @Test
    func `Without targets a check is aborted, but a running fence is not`() {
        for isFencing in [false, true] {
            var half = Half(targets: n2)
            _ = half.attempt(at: at(0))
            if isFencing { _ = half.checked(1) }
            half.fencing.setTargets([])
            #expect(half.attempt(at: at(1)) == [])
            #expect(half.checked(1) == [])
            #expect(half.fencing.runningFences(of: n2).count == (isFencing ? 1 : 0))
        }
    }

    @Test
    func `A failed fence is retried only after the other fences have ended`() {
        var half = Half(targets: n2, n3)
        _ = half.attempt(at: at(0))
        _ = half.checked(1)
        #expect(
            effects { half.fencing.fenceEnded(of: n2, failure: "timeout", now: at(1), into: &$0) }
                == [.event(.quorumFencingFails("timeout"))]
        )
        #expect(half.fencing.deadline == nil)
        #expect(effects { half.fencing.fenceEnded(of: n3, failure: nil, now: at(1), into: &$0) } == [])
        #expect(half.fencing.deadline == at(1) + CoreTimes.retryPause)
    }

    @Test(arguments: [false, true])
    func `A lasting failure is reported once, and the back-off doubles up to its limit`(hasDevices: Bool) throws {
        var half = Half(targets: n2)
        if hasDevices {
            half.configuration.properties.stonithEnabled = false
        } else {
            half.configuration.fenceDevices = []
        }
        var (now, pause, seen) = (at(0), CoreTimes.retryPause, [Seen]())
        for _ in 1...12 {
            seen += half.attempt(at: now)
            #expect(half.fencing.deadline == now + pause)
            (now, pause) = (now + pause, min(pause * 2, CoreTimes.longestRetryPause))
        }
        #expect(seen == [.event(.quorumFencingFails(try #require(half.fencing.failure)))])
    }

    @Test(arguments: [true, false])
    func `A silent BMC is asked without a back-off, unlike one that rejects the login`(isSilent: Bool) throws {
        var half = Half(targets: n2)
        var now = at(0)
        var pauses: [Duration] = []
        for number in UInt64(1)...3 {
            #expect(half.attempt(at: now) == [.check(number, [n2])])
            if isSilent { now = now + .seconds(5) }
            _ = effects { half.fencing.checkEnded(number, failure: "no", now: now, into: &$0) }
            let next = try #require(half.fencing.deadline)
            pauses.append(next - now)
            now = next
        }
        #expect(pauses == (isSilent ? [0, 0, 0] : [5, 10, 20]).map { Duration.seconds($0) })
    }

    @Test(arguments: [true, false])
    func `A confirmation without an effect ends when its node is back, or could have booted`(isBack: Bool) {
        var confirmations = Confirmations(DurableState())
        confirmations.insert(Voter(node: n2, incarnation: 4), by: origin(7), now: at(0))
        confirmations.prune(now: at(1), isBack: { _ in false }, hasEffect: { _ in false })
        #expect(confirmations.nodes == NodeSet([n2]))
        let later = isBack ? at(1) : at(0) + CoreTimes.bootWait
        confirmations.prune(now: later, isBack: { _ in isBack }, hasEffect: { _ in false })
        let fence = Command(change: .fenceOrdered(node: n2, incarnation: 4, reason: "lost"), proposedAt: 5)
        #expect(confirmations.nodes.isEmpty && confirmations.substituted(in: fence) == fence)
    }

    @Test
    func `A confirmation replaces the fence of that incarnation, but not of a later one`() {
        var confirmations = Confirmations(DurableState())
        confirmations.insert(Voter(node: n2, incarnation: 4), by: origin(7), now: at(0))
        let covered = Command(change: .fenceOrdered(node: n2, incarnation: 4, reason: "lost"), proposedAt: 5)
        #expect(
            confirmations.substituted(in: covered)
                == Command(change: .fenceConfirmed(node: n2, incarnation: 4), request: origin(7), proposedAt: 5)
        )
        let later = Command(change: .fenceOrdered(node: n2, incarnation: 5, reason: "lost"), proposedAt: 5)
        #expect(confirmations.substituted(in: later) == later)
    }

    @Test
    func `The half with the lower priority waits`() {
        var state = threeNodes()
        state.configuration.properties.priorityFencingDelay = 2000
        state.configuration.resources = [Resource(name: "db", kind: .process(ProcessSpecification(command: ["/db"])))]
        state.configuration.resources[0].priority = Score(10)
        state.assignments["db"] = Assignment(node: n2, incarnation: 1, epoch: 1)
        #expect(FenceRace(targets: [n2], voters: [n1, n2], state: state, wallClock: 0).priorityDelay == .seconds(2))
        #expect(FenceRace(targets: [n1], voters: [n1, n2], state: state, wallClock: 0).priorityDelay == .zero)
    }
}

@Suite
struct FenceLoopGuardTests {
    let ended = Change.fenceEnded(node: n2, incarnation: 1, failure: nil)
    let plan = FencingPlan(levels: [])

    @Test
    func `A node stays off while it has reached the limit within the window`() {
        var loops = FenceLoopGuard()
        for second in Int64(0)...1 { loops.willApply(ended, fences: [n2: fenceRecord(1, .ordered)], now: at(second)) }
        #expect(loops.restricting(plan, of: n2, limit: 2, now: at(2)).fencedNodes == .off)
        #expect(loops.restricting(plan, of: n2, limit: nil, now: at(2)) == plan)
        #expect(loops.restricting(plan, of: n3, limit: 2, now: at(2)) == plan)
        #expect(loops.restricting(plan, of: n2, limit: 2, now: at(0) + .milliseconds(FencingLoop.window)) == plan)
    }

    @Test
    func `Requested, repeated, outdated and failed fences do not count`() {
        var requested = fenceRecord(1, .ordered)
        requested.request = origin(1)
        var loops = FenceLoopGuard()
        for record in [requested, fenceRecord(1, .verified), fenceRecord(2, .ordered)] {
            loops.willApply(ended, fences: [n2: record], now: at(0))
        }
        let failed = Change.fenceEnded(node: n2, incarnation: 1, failure: "timeout")
        loops.willApply(failed, fences: [n2: fenceRecord(1, .ordered)], now: at(0))
        #expect(loops.restricting(plan, of: n2, limit: 1, now: at(1)) == plan)
    }
}

@Suite
struct PowerOnWatchTests {
    /// Node 1 after it has applied that node 3 was fenced.
    private struct Watcher {
        var watch = PowerOnWatch(own: n1)
        var peers = PeerRegistry()

        init(fencer: NodeID = n2, fencedNodes: FencedNodes = .reboot) {
            peers.establish(session(1), with: n2)
            var plan = threeNodes().configuration.fencingPlan(for: "n3")
            plan.fencedNodes = fencedNodes
            let means = FenceMeans(node: fencer, devices: ["bmc3"])
            let change = Change.fenceEnded(node: n3, incarnation: 1, failure: nil, means: means)
            watch.willApply(change, fences: [n3: fenceRecord(1, .ordered)], peers: peers, now: at(0)) { _, _ in plan }
        }

        mutating func poll(isLeading: Bool = true, lost: NodeID? = n2, now: Instant = at(1)) -> [Seen] {
            let fences = [n3: fenceRecord(1, .verified)]
            return effects { effects in
                watch.poll(fences: fences, peers: peers, isLeading: isLeading, now: now, into: &effects) { $0 == lost }
            }
        }
    }

    @Test
    func `The leader takes over once, when the fencer is lost or has restarted`() {
        var watcher = Watcher()
        #expect(watcher.poll(lost: nil) == [])
        #expect(watcher.poll(isLeading: false) == [])
        #expect(watcher.poll() == [.powerOn(n3, ["bmc3"])])
        #expect(watcher.poll() == [])
        watcher = Watcher()
        watcher.peers.establish(session(2), with: n2)
        #expect(watcher.poll(lost: nil) == [.powerOn(n3, ["bmc3"])])
    }

    @Test
    func `No node is powered on that is back, should stay off, or has been off for long`() {
        var watcher = Watcher()
        watcher.peers.establish(session(2), with: n3)
        #expect(watcher.poll() == [])
        watcher = Watcher()
        #expect(watcher.poll(now: at(0) + CoreTimes.powerOnTimeout) == [])
        #expect(Watcher(fencedNodes: .off).watch.isEmpty)
        #expect(Watcher(fencer: n1).watch.isEmpty)
    }
}

@Suite
struct FenceDeviceAuditTests {
    @Test
    func `The log names the devices of this node's own fence`() {
        var audit = FenceDeviceAudit(own: n1)
        audit.fenced(n2, 4, by: ["bmc2"])
        #expect(
            audit.addingDevices(to: .fenceEnded(node: n2, incarnation: 4, failure: nil))
                == .fenceEnded(node: n2, incarnation: 4, failure: nil, means: FenceMeans(node: n1, devices: ["bmc2"]))
        )
        let later = Change.fenceEnded(node: n2, incarnation: 5, failure: nil)
        #expect(audit.addingDevices(to: later) == later)
    }

    @Test
    func `A survivor is reported once, and disables what fenced it`() {
        var state = threeNodes()
        let devices = ["bmc2", FenceMeans.watchdog]
        state.fences[n2] = fenceRecord(4, .verified)
        state.fences[n2]?.means = FenceMeans(node: n3, devices: devices)
        var audit = FenceDeviceAudit(own: n1)
        let seen = effects { effects in
            for _ in 1...2 { audit.survived(n2, 4, state: state, into: &effects) }
        }
        #expect(seen == [.event(.deathDisproved(n2, 4, devices: devices))])
        var wanted = state.configuration
        wanted.fenceDevices[1].disabled = .disproved(by: "n2")
        wanted.nodes[1].watchdogFailed = true
        #expect(audit.takeChange(for: state) == .configure(expected: state.version, wanted))
        #expect(!audit.hasFindings)

        wanted.fenceDevices[1].disabled = .byOperator
        state.configuration = wanted
        _ = effects { audit.survived(n2, 4, state: state, into: &$0) }
        #expect(audit.takeChange(for: state) == nil)
    }
}
