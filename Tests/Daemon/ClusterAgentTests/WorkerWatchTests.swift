import ClusterModel
import Dispatch
import Placement
import Primitives
import ReplicatedState
import Supervision
import TestSupport
import Testing

@testable import ClusterAgent

@Suite
struct WorkerWatchTests {
    @Test(arguments: [false, true])
    func `A blocked worker is a finding until it continues`(isVital: Bool) throws {
        let (worker, gate) = (try JobWorker(name: "stuck", isVital: isVital), DispatchSemaphore(value: 0))
        var (watch, now) = (WorkerWatch(), Instant.zero)
        func subjects() -> [String?] {
            now = now + .seconds(1)
            watch.sample([worker.activity], now: now)
            return watch.findings.map(\.subject)
        }
        worker.run { gate.wait() }
        #expect(eventually { subjects() == ["stuck"] })
        #expect(watch.isImpaired == isVital)
        gate.signal()
        #expect(eventually { subjects().isEmpty })
        worker.runToEnd { _ in }
    }

    @Test
    func `Idling, slow progress and a pause of the process are no stall`() {
        var timer = StallTimer()
        let elapsed = [nil, nil, 1, 2, 2].enumerated().map { (minute: Int, progress: Int64?) in
            timer.sample(progress, now: .zero + .seconds(60 * minute))
            return timer.elapsed.milliseconds
        }
        #expect(elapsed == [0, 0, 0, 0, 500])
    }

    @Test
    func `A stalled node keeps what it has, and takes only what no other node can`() {
        let nodes = [NodeID(1), NodeID(2)].map { Node(id: $0, name: "n\($0.rawValue)", addresses: []) }
        var configuration = ClusterConfiguration(name: "c", nodes: nodes)
        configuration.resources = [Resource(name: "a", kind: .process(ProcessSpecification(command: ["/a"])))]
        configuration.locations = [.init(id: "l", resource: "a", node: "n1", score: Score(500))]
        var input = PlacementInput(configuration: configuration, nodes: [NodeID(1): .available])
        var stalled = NodeReadiness()
        stalled.isStalled = true
        input.readiness = [NodeID(1): stalled, NodeID(2): NodeReadiness()].forPlacement
        #expect(PlacementPlan(for: input).node(of: "a") == NodeID(1))
        input.nodes[NodeID(2)] = .available
        #expect(PlacementPlan(for: input).node(of: "a") == NodeID(2))
        for node in nodes {
            input.current["a"] = CurrentPlace(node: node.id, active: true)
            #expect(PlacementPlan(for: input).node(of: "a") == node.id)
        }
    }
}
