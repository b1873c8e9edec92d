import AdminAPI
import Primitives
import ReplicatedState
import Testing

@testable import ClusterAgent

@Suite
struct ResourceStandingTests {
    private func state(_ reported: ResourceRunState?, isManaged: Bool) -> ResourceView.State? {
        var report = NodeReport(
            node: NodeID(1),
            incarnation: 1,
            session: Random128(high: 0, low: 1),
            sequence: 1,
            sheetTerm: 1,
            sheetSequence: 1,
            probed: true,
            resources: reported.map { [ResourceReport(resource: "db", epoch: 0, state: $0, failures: 0, reason: "")] }
                ?? []
        )
        report.probes = ProbeProgress(request: 1, pending: reported == nil ? ["db"] : [])
        return ResourceStanding.probed("db", in: report, isManaged: isManaged)?.state
    }

    @Test
    func `A resource whose probe has failed or not answered is neither started nor stopped`() {
        #expect(state(.unknown, isManaged: true) == .blocked)
        #expect(state(.stopping, isManaged: false) == .blocked)
        #expect(state(nil, isManaged: false) == .blocked)
        #expect(state(.running, isManaged: false) == .started)
        #expect(state(.stopped, isManaged: false) == nil)
    }
}
