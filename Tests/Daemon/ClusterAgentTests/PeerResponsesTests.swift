import AdminAPI
import Primitives
import Testing

@testable import ClusterAgent

@Suite
struct PeerResponsesTests {
    private static let failure = AdminResponse.failed(AdminFailure(.refused, "not kept"))

    /// The responses of ctl2, ctl3 and ctl4.
    private func responses(_ byNode: [UInt8: AdminResponse]) -> PeerResponses {
        let answers = Dictionary(uniqueKeysWithValues: byNode.map { (NodeID($0.key), $0.value) })
        return PeerResponses(answers, from: [NodeID(2), NodeID(3), NodeID(4)]) { "ctl\($0.rawValue)" }
    }

    private func report(_ nodes: NodeName..., silent: [NodeName] = []) -> LoadBalancerReport {
        let views = nodes.map { LoadBalancerView(node: $0, proxyRuns: true, listeners: []) }
        return LoadBalancerReport(nodes: views, silent: silent)
    }

    private func history(_ terms: Term...) -> HistoryView {
        HistoryView(
            terms.map {
                HistoryEntry(number: DecisionNumber(term: $0, place: 1), decidedAt: 0, leader: "", changes: [])
            }
        )
    }

    @Test
    func `The proxies of all nodes are listed, and a node without a report is silent`() {
        let merged = responses([2: Self.failure, 3: .loadBalancer(report("ctl3"))]).merged(into: report("ctl1"))
        #expect(merged == .loadBalancer(report("ctl1", "ctl3", silent: ["ctl2", "ctl4"])))
    }

    @Test
    func `The histories of all nodes are merged`() {
        var expected = history(3, 2, 1)
        expected.silent = ["ctl2", "ctl4"]
        let merged = responses([3: .history(history(3, 1))]).mergedHistory(own: .history(history(2)))
        #expect(merged == .history(expected) && expected.entries.count == 3)
    }

    @Test
    func `A decision that no node has names the nodes that did not answer`() {
        let all = responses([2: Self.failure, 3: Self.failure, 4: Self.failure])
        #expect(all.firstDecision(own: Self.failure) == Self.failure)
        let expected = AdminFailure(.refused, "not kept, and ctl2, ctl4 did not answer")
        #expect(responses([3: Self.failure]).firstDecision(own: Self.failure) == .failed(expected))
    }

    @Test
    func `Peers are asked only for a query to every node, and only for their own part`() {
        let number = DecisionNumber(term: 1, place: 1)
        func query(_ request: AdminRequest) -> AdminRequest? {
            DecisionHistory.peerQuery(for: request, own: Self.failure)
        }
        #expect(query(.history(everyNode: true)) == .history(everyNode: false))
        #expect(query(.decision(number, everyNode: true)) == .decision(number, everyNode: false))
        #expect(query(.history(everyNode: false)) == nil && query(.decision(number, everyNode: false)) == nil)
    }
}
