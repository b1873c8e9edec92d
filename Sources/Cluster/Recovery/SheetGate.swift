import Primitives
import ReplicatedState

/// Decides which of the leaders' sheets a node follows.
///
/// It follows a sheet that is for its session, not older than any that it has answered, of the term of its present lease,
/// and made by a leader who knew that this lease had begun.
struct SheetGate: Sendable {
    /// What became of a sheet.
    enum Admission {
        /// It is for another session, too old or too large, and gets no answer.
        case invalid
        /// It is followed already, does not fit the present lease, or waits for a lease of its term.
        case unchanged
        /// Without a lease it starts nothing, but it can still withdraw resources.
        case seen
        /// It is `current` now.
        case followed
    }

    /// The sheet that is followed; nil since the last lease ended.
    private(set) var current: OrderSheet?
    /// A sheet of a newer term than the present lease, to be followed when the lease is renewed in that term.
    private(set) var held: OrderSheet?
    /// The configuration version of the first sheet for this session.
    private(set) var firstVersion: ConfigurationVersion?
    private let session: SessionID
    /// The newest sheet that came while there was no lease: not followed, but nothing older will be.
    private var seen: SheetNumber?
    /// The newest sheet ever followed or seen: an older one is refused.
    private var newest: SheetNumber = SheetNumber(term: 0, sequence: 0)
    /// The report that was made when the present lease began; see `OrderSheet.answers`.
    private var tenure: UInt64 = 0

    init(session: SessionID) { self.session = session }

    /// The sheet that reports answer.
    var answered: SheetNumber? { current?.number ?? seen }

    /// Takes a sheet; `leaseTerm` is nil without a lease.
    mutating func admit(_ new: OrderSheet, leaseTerm: Term?, _ faults: RecoveryFaults) -> Admission {
        assert(leaseTerm != nil || current == nil && held == nil, "a sheet has outlived its lease")
        defer { assert(answered ?? newest == newest, "reports answer another sheet than the newest") }
        guard new.session == session, new.number >= newest || faults.ignoreEpoch,
            new.run.count <= RecoveryLimits.mostResources
        else { return .invalid }
        firstVersion = firstVersion ?? new.version
        guard let leaseTerm else {
            // Nothing is started without a lease, but nothing older is obeyed from now on either: the leader can count
            // on that, and take back what it ordered and never got here.
            (newest, seen) = (new.number, new.number)
            return .seen
        }
        guard leaseTerm >= new.term || faults.ignoreEpoch else {
            if held.map({ $0.number < new.number }) ?? true { held = new }
            return .unchanged
        }
        guard leaseTerm == new.term && new.answers >= tenure || faults.ignoreEpoch else { return .unchanged }
        held = nil
        if current?.number == new.number { return .unchanged }
        (newest, current) = (new.number, new)
        return .followed
    }

    /// Refuses sheets that were made before that report: a recovery elsewhere may have overtaken them.
    mutating func leaseBegan(firstReport: UInt64) { (tenure, seen) = (firstReport, nil) }

    mutating func leaseEnded() { (current, held, seen) = (nil, nil, nil) }
}

/// Which of two sheets is newer.
struct SheetNumber: Hashable, Comparable, Sendable {
    var term: Term
    var sequence: UInt64

    static func < (left: SheetNumber, right: SheetNumber) -> Bool {
        (left.term, left.sequence) < (right.term, right.sequence)
    }
}

extension OrderSheet {
    var number: SheetNumber { SheetNumber(term: term, sequence: sequence) }
}
