import Testing

@testable import NodeCore

@Suite
struct StorageHandoverTests {
    /// Each second has no fault, that of a check, or that of a resource too.
    @Test(arguments: [("ccccccc", nil), ("crrrr", 4), ("-rrr-rrr", nil), ("c-cccc", 5)], [true, false])
    func `Only a new and lasting fault hands over, and only to a fit peer`(run: (String, Int?), isPeerFit: Bool) {
        let faults: [Character: Set<StorageHandover.Fault>] = ["c": [.check("c")], "r": [.check("c"), .resource("r")]]
        var handover = StorageHandover()
        let due = run.0.enumerated().map { handover.isDue(faults[$1] ?? [], isPeerFit: isPeerFit, now: at(Int64($0))) }
        #expect(due.firstIndex(of: true) == (isPeerFit ? run.1 : nil))
    }
}
