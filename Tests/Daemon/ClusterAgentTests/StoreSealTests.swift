import Cryptography
import Foundation
import Store
import TestSupport
import Testing

@testable import ClusterAgent
@testable import Consensus

/// What lies on the disk of a node.
@Suite
final class StoreSealTests {
    private let scratch: TemporaryDirectory
    private let directory: StateDirectory

    init() throws {
        scratch = try TemporaryDirectory()
        directory = StateDirectory(path: "\(scratch)/state")
        try directory.create()
    }

    private let secret = Array("{\"password\":\"hunter2\"}".utf8)

    private func recovered(_ seal: StoreSeal) throws -> RecoveredState {
        var writes = DurableWrites()
        writes.entries = [
            LogEntry(index: 1, term: 1, payload: .noop), LogEntry(index: 2, term: 1, payload: .command(secret)),
        ]
        var state = RecoveredState()
        state.entries = try DurableBatch(writes, seal).entries
        return state
    }

    @Test
    func `Commands lie on the disk sealed, and are read back with the node's key`() throws {
        let seal = try StoreSeal.load(from: directory, for: RecoveredState())
        let state = try recovered(seal)
        #expect(!state.entries.contains { $0.payload.contains(secret) })
        #expect(try recovered(seal).entries[1].payload != state.entries[1].payload, "no nonce is used twice")
        let again = try StoreSeal.load(from: directory, for: state)
        #expect(DurableState(state, again)?.log.map(\.payload) == [.noop, .command(secret)])
    }

    @Test
    func `What an earlier version wrote is read as it is`() throws {
        let seal = try StoreSeal.load(from: directory, for: RecoveredState())
        var state = RecoveredState()
        state.entries = [StoredEntry(index: 1, term: 1, kind: 1, payload: secret)]
        state.snapshot = StoredSnapshot(index: 0, term: 0, payload: secret)
        #expect(DurableState(state, seal)?.log.map(\.payload) == [.command(secret)])
        #expect(DurableState(state, seal)?.snapshot?.data == secret)
    }

    @Test
    func `A key that is missing, another's or open to others stops the start`() throws {
        let state = try recovered(StoreSeal(key: .random(count: AESGCM.keySize)))
        #expect(throws: StoreError.missing(path: directory.path(of: .key))) {
            try StoreSeal.load(from: self.directory, for: state)
        }
        let other = try StoreSeal.load(from: directory, for: RecoveredState())
        #expect(DurableState(state, other) == nil)
        try FileManager.default.setAttributes(
            [.posixPermissions: 0o644],
            ofItemAtPath: directory.path(of: .key)
        )
        #expect(throws: StoreError.exposed(path: directory.path(of: .key))) {
            try StoreSeal.load(from: self.directory, for: state)
        }
    }
}
