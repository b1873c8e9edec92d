import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

@testable import NodeCore

/// Which devices can prove a fence, and whether they are fast enough.
@Suite
struct FenceProofTests {
    private func levels(_ state: ClusterState, _ node: NodeID = n2) -> [[String]] {
        state.fencingPlan(for: node, at: 0).levels.map { $0.map(\.name) }
    }

    @Test(arguments: ["fence_sbd", "fence_dummy", "fence_crosslink", "fence_scsi", "fence_heuristics_ping"])
    func `A stored device that switches no power takes edits, and counts only beside one that does`(
        agent: String
    ) throws {
        var state: ClusterState = threeNodes()
        let device: FenceDevice = FenceDevice(name: "other", agent: agent, targets: ["n2": ""])
        state.configuration.fenceDevices.append(device)
        #expect(levels(state) == [["bmc2"]] && state.objection(to: device) != nil)
        for (number, devices) in [(1, ["other"]), (2, ["other", "bmc2"])] {
            let level: FencingLevel = FencingLevel(node: "n2", number: number, devices: devices)
            state.configuration = try state.configuration.applying(.addFencingLevel(level))
            #expect(state.lacksFencing(n2) == (number == 1))
        }
        #expect(levels(state) == [["other", "bmc2"]])
    }

    @Test
    func `A level is void only for the node that all of its devices misread`() {
        var state: ClusterState = threeNodes()
        state.configuration.fenceDevices = ["a", "b"].map {
            FenceDevice(name: $0, agent: "fence_apc", targets: ["n2": "2", "n3": "3"])
        }
        state.configuration.fencingLevels = [FencingLevel(node: "n2", number: 1, devices: ["a", "b"])]
        let device: FenceDevice = state.configuration.fenceDevices[0]
        state.misreadings = ["a": [n2]]
        #expect(levels(state) == [["a", "b"]] && state.objection(to: device) == nil)
        state.misreadings = ["a": [n2], "b": [n2]]
        #expect(levels(state).isEmpty && state.objection(to: device) != nil)
        #expect(levels(state, n3) == [["a"], ["b"]])
    }

    /// The check runs from second 2 to second 4, and there is a heartbeat each second.
    @Test(arguments: ["running", "boots", "dies", "reboots", "suspended", "corrected"])
    func `A reading counts only inside an unbroken series of heartbeats`(scenario: String) {
        var (audit, state): (ReadingAudit, ClusterState) = (ReadingAudit(), threeNodes())
        let device: FenceDevice = state.configuration.fenceDevices[1]
        if scenario == "corrected" { state.configuration.fenceDevices[1].parameters["ip"] = "10.0.0.2" }
        let silences: [String: ClosedRange<Int>] = ["boots": 0...2, "dies": 7...14, "suspended": 3...4]
        var offers: [Int] = []
        for second in 0...14 {
            let now: Instant = .zero + .seconds(second)
            if second == 4 {
                let readings: PowerReadings = .init(device: device, isOff: ["n2": true], began: .zero + .seconds(2))
                audit.take(readings, nodes: state.configuration.nodes, now: now)
            }
            if second == 11 { state.misreadings = ["bmc2": [n2]] }
            guard silences[scenario]?.contains(second) != true,
                audit.heard(n2, scenario == "reboots" && second > 4 ? 2 : 1, now: now)
            else { continue }
            offers += audit.takeConfirmed(of: n2, state: state).map { _ in second }
        }
        #expect(offers == (scenario == "running" ? [7, 10] : []))
    }

    @Test(arguments: [false, true])
    func `The time of a fence enters the log only where all nodes know it`(isTimed: Bool) {
        var audit: FenceDeviceAudit = FenceDeviceAudit(own: n1)
        audit.fenced(n2, 4, by: ["bmc2"], took: 12_000)
        var means: FenceMeans = FenceMeans(node: n1, devices: ["bmc2"])
        if isTimed { means.timeToOff = 12_000 }
        let entry: Change = audit.addingDevices(
            to: .fenceEnded(node: n2, incarnation: 4, failure: nil),
            isTimed: isTimed
        )
        #expect(entry == .fenceEnded(node: n2, incarnation: 4, failure: nil, means: means))
    }

    @Test
    func `A fence that is slower than the gap names a delay that ends the warning`() {
        var state: ClusterState = threeNodes()
        func remedies() -> [String] { SlowFences.findings(in: state).compactMap(\.remedy) }
        var record: FenceRecord = fenceRecord(4, .verified)
        record.means = FenceMeans(node: n1, devices: ["bmc2"])
        record.means?.timeToOff = 11_500
        state.pastFences = [PastFence(node: n2, name: "n2", record: record)]
        record.means?.timeToOff = 4000
        state.fences[n2] = record
        #expect(remedies().isEmpty, "three voters do not race")
        state.configuration.nodes.removeLast()
        #expect(remedies() == ["haven stonith update bmc1 pcmk_delay_base=17s"])
        state.configuration.fenceDevices[0].delay = 17_000
        #expect(remedies().isEmpty)
        state.configuration.fenceDevices[0].delay = nil
        state.fences[n2]?.request = RequestOrigin(id: Random128(high: 0, low: 1), node: n1, uid: 0)
        #expect(remedies().isEmpty, "a manual fence measures again")
        state.configuration.properties.priorityFencingDelay = 3000
        #expect(remedies().isEmpty, "without priorities the default gap stays")
        state.configuration.resources = [Resource(name: "db", kind: .process(.init(command: ["/bin/db"])))]
        state.configuration.resources[0].priority = Score(1)
        state.assignments["db"] = Assignment(node: n1, incarnation: 1, epoch: 1)
        #expect(remedies() == ["haven property set priority-fencing-delay=9s"])
        state.configuration.resources.append(state.configuration.resources[0])
        state.configuration.resources[1].name = "db2"
        state.assignments["db2"] = Assignment(node: n2, incarnation: 1, epoch: 1)
        #expect(remedies().isEmpty, "with equal priorities the default gap stays")
    }

    @Test
    func `A reading of off does not outlive its round`() {
        var (survey, effects): (PowerSurvey, [NodeEffect]) = (PowerSurvey(), [])
        survey.poll([n2, n3], state: threeNodes(), now: .zero, into: &effects)
        survey.take(PowerQuery(node: n2, sentAt: .zero), isOff: true)
        var results: [Bool] = [survey.takeResult(for: [n2, n3]), survey.takeResult(for: [n2])]
        let later: Instant = .zero + .seconds(60)
        survey.poll([n2], state: threeNodes(), now: later, into: &effects)
        survey.take(PowerQuery(node: n2, sentAt: later), isOff: true)
        results.append(survey.takeResult(for: [n2]))
        #expect(results == [false, false, true])
    }
}
