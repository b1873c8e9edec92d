import AdminAPI
import ClusterModel
import NodeCore
import Primitives
import ReplicatedState
import RequestCore
import Testing

@testable import ClusterAgent

@Suite
struct SafeModeTests {
    private func policy(crashes: Int) -> SafeModePolicy {
        SafeModePolicy(Array(repeating: Crash(time: .zero, signal: 4, thread: "havend"), count: crashes))
    }

    @Test
    func `The second crash starts safe mode, and only a trial of the current configuration ends it`() {
        #expect(!policy(crashes: 1).isOn)
        var policy = policy(crashes: 2)
        let isDue = policy.isTrialDue(version: 7, now: .zero)
        policy.take(.failed("crashes"), version: 7, now: .zero)
        policy.take(.passed, version: 8, now: .zero)
        let finding = policy.findings(isLeading: true, now: .zero).first
        #expect(isDue && finding?.level == .critical)
        #expect(finding?.cause == "planning version 7 of the configuration crashes")
        #expect(policy.findings(isLeading: false, now: .zero).map(\.code) == [.agentCrashed])
        _ = policy.isTrialDue(version: 8, now: .zero)
        policy.take(.passed, version: 8, now: .zero)
        #expect(!policy.isOn && policy.findings(isLeading: true, now: .zero + .seconds(600)).isEmpty)
    }

    @Test(arguments: [(3, 10), (4, 60), (16, 600)])
    func `Further crashes delay the trial, and an edit does not wait`(crashes: Int, seconds: Int) {
        var policy = policy(crashes: crashes)
        let due = [seconds - 1, seconds].map { policy.isTrialDue(version: 1, now: .zero + .seconds($0)) }
        let isDueAfterEdit = policy.isTrialDue(version: 2, now: .zero)
        #expect(due == [false, true] && isDueAfterEdit)
    }

    @Test
    func `Old and damaged records are no crashes`() {
        let record = [UInt8](repeating: 0, count: 32)
        let counts = [1, 3601].map {
            CrashLog.crashes(in: record + record.map { _ in 0x80 } + [1, 2], now: .zero + .seconds($0)).count
        }
        #expect(counts == [1, 0])
    }

    @Test(arguments: [false, true])
    func `A leader in safe mode commits edits without acting on them, and can leave`(leaves: Bool) throws {
        var configuration = LoneLeader.configuration
        configuration.resources = [Resource(name: "old", kind: .process(ProcessSpecification(command: ["/app"])))]
        var leader = try #require(LoneLeader(configuration))
        func settle() -> [ResourceName] {
            for _ in 0..<100 { leader.wait() }
            return leader.core.state.assignments.keys.sorted()
        }
        try #require(settle() == ["old"])
        leader.core.isInSafeMode = true
        configuration.resources.append(Resource(name: "new", kind: configuration.resources[0].kind))
        configuration.resources[0].enabled = false
        let origin = RequestOrigin(id: Random128(high: 1, low: 1), node: NodeID(1), uid: 0)
        leader.feed(.change(.configure(expected: leader.core.state.version, configuration), origin))
        #expect(settle() == ["old"] && leader.core.state.configuration == configuration)
        #expect(FailoverCheck(core: leader.core, now: leader.now).answer(nil) == .failed(.safeMode))
        if leaves { leader.feed(.leave) } else { leader.core.isInSafeMode = false }
        #expect(settle() == (leaves ? [] : ["new"]))
        #expect(leader.core.state.departures.isEmpty != leaves)
    }
}
