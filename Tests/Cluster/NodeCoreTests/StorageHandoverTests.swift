import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

@testable import NodeCore

@Suite
struct StorageHandoverTests {
    /// Each second has no fault, that of a check, or that of a resource too; the check began to fail a minute ago.
    @Test(arguments: [("ccccccc", nil), ("crrrr", 4), ("-rrr-rrr", nil), ("c-cccc", 5), ("rrrr", 3)], [true, false])
    func `Only a new and lasting fault hands over, and only to a fit peer`(run: (String, Int?), isPeerFit: Bool) {
        let faults: [Character: Set<StorageHandover.Fault>] = ["c": [.check("c")], "r": [.check("c"), .resource("r")]]
        var handover = StorageHandover()
        handover.observe([.check("c")], now: at(0))
        handover.observe(faults[run.0.first ?? "-"] ?? [], now: at(59))
        handover.writeFailed("no space left", now: at(60))
        let due = run.0.enumerated().map {
            handover.observe(faults[$1] ?? [], now: at(60 + Int64($0)))
            return handover.isDue(isPeerFit: isPeerFit, now: at(60 + Int64($0)))
        }
        #expect(due.firstIndex(of: true) == (isPeerFit ? run.1 : nil))
    }

    @Test
    func `Without a fence device, a pair hands over only virtual IPs that can be claimed`() throws {
        var state = threeNodes()
        state.configuration.nodes.removeLast()
        state.configuration.resources = [
            Resource(name: "db", kind: .process(ProcessSpecification(command: ["/db"]))),
            Resource(
                name: "ip",
                kind: .virtualIP(.init(address: try #require(IPAddress("10.0.0.1")), prefixLength: 8))
            ),
        ]
        state.assignments["db"] = Assignment(node: n1, incarnation: 1, epoch: 1)
        state.assignments["ip"] = Assignment(node: n2, incarnation: 1, epoch: 2)
        func able() -> [NodeID] { [n1, n2].filter { AddressRules().unfencedUnits(on: $0, in: state).isEmpty } }
        #expect(able() == [n1, n2])
        state.configuration.fenceDevices = []
        #expect(able() == [])
        state.configuration.properties.lastNodeServes = true
        #expect(able() == [n2])
        state.configuration.properties.stonithEnabled = false
        #expect(able() == [n1, n2])
    }
}
