import Primitives
import ReplicatedState
import Testing

@testable import Recovery

struct StaleReportTests {
    @Test
    func `A report from before a loss is stale until the node repeats it`() {
        let session = CoreScript.session(2, 1)
        let alive = NodeLiveness.alive(incarnation: 1, session: session, holdsLease: true)
        let report = NodeReport(
            node: NodeID(2),
            incarnation: 1,
            session: session,
            sequence: 1,
            sheetTerm: 1,
            sheetSequence: 1,
            probed: true,
            resources: []
        )
        var view = NodeView()
        view.hear(alive, now: .zero)
        _ = view.take(report, now: .zero)
        #expect(!view.isReportStale)
        view.hear(.lost(leaseOverAt: .zero), now: .zero + .seconds(1))
        view.hear(alive, now: .zero + .seconds(2))
        #expect(view.isReportStale)
        let isNews = [3, 4].map { view.take(report, now: .zero + .seconds($0)) }
        #expect(isNews == [true, false] && !view.isReportStale)
    }
}
