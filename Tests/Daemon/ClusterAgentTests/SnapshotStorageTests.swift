import Cryptography
import Primitives
import Store
import TestSupport
import Testing

@testable import ClusterAgent
@testable import Consensus

/// The core's writes that include a snapshot, applied to a real store.
@Suite
struct SnapshotStorageTests {
    private func entries(_ indices: ClosedRange<LogIndex>, term: Term) -> [LogEntry] {
        indices.map { LogEntry(index: $0, term: term, payload: .noop) }
    }

    /// Writes entries up to `last` in term 1, then a snapshot through index 5 in term 2 with `change`.
    private func stored(last: LogIndex, _ change: (inout DurableWrites) -> Void) throws -> RecoveredState {
        let scratch = try TemporaryDirectory()
        let directory = StateDirectory(path: "\(scratch)/state")
        try directory.create()
        let store = try DurableStore.create(in: directory)
        let seal = try StoreSeal(key: .random(count: AESGCM.keySize))
        var (first, second) = (DurableWrites(), DurableWrites())
        if last > 0 { first.replaceLog(from: 1, with: entries(1...last, term: 1)) }
        second.snapshot = Snapshot(lastIndex: 5, lastTerm: 2, data: [1], voters: nil)
        change(&second)
        try store.write([first, second].map { try DurableBatch($0, seal) })
        defer { withExtendedLifetime(scratch) {} }
        return try store.recover()
    }

    @Test(arguments: [0, 3, 5, 9] as [LogIndex])
    func `A leader's snapshot replaces a log that is empty, shorter or in conflict`(last: LogIndex) throws {
        let state = try stored(last: last) { $0.replaceLog(from: 1, with: []) }
        #expect(state.snapshot?.index == 5)
        #expect(state.entries.isEmpty)
    }

    @Test
    func `Of the entries that are written with a snapshot, those after it are kept`() throws {
        let state = try stored(last: 3) { $0.replaceLog(from: 4, with: entries(4...7, term: 2)) }
        #expect(state.snapshot?.index == 5)
        #expect(state.entries.map(\.index) == [6, 7])
    }
}
