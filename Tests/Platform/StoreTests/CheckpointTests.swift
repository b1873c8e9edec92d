import Foundation
import TestSupport
import Testing

@testable import Store

@Suite
struct CheckpointTests {
    private let scratch: TemporaryDirectory
    private let store: DurableStore

    init() throws {
        scratch = try TemporaryDirectory(mode: 0o700)
        store = try DurableStore.create(in: scratch.state)
    }

    private func append(_ index: UInt64, bytes: Int, isSlow: Bool) throws {
        var batch = DurableBatch()
        batch.entries = [StoredEntry(index: index, term: 1, kind: 1, payload: Array(repeating: 7, count: bytes))]
        try store.write([batch], slowCommit: isSlow ? .zero : .seconds(3600))
    }

    private func size(_ suffix: String) throws -> Int {
        try #require(try FileManager.default.attributesOfItem(atPath: store.path + suffix)[.size] as? Int)
    }

    /// It changes, with a sync of its own, when the log begins again.
    private func header() throws -> Data? {
        try FileHandle(forReadingFrom: URL(filePath: store.path + "-wal")).read(upToCount: 32)
    }

    @Test
    func `A slow disk gets no checkpoint, and no part of one`() throws {
        let (empty, first) = (try size(""), try header())
        for index: UInt64 in 1...12 { try append(index, bytes: 512 << 10, isSlow: true) }
        #expect(try size("") == empty && header() == first)

        try append(13, bytes: 1, isSlow: false)
        #expect(try size("") > 6 << 20 && size("-wal") <= Checkpoints.logSize)
        let second = try header()
        try append(14, bytes: 1, isSlow: true)
        #expect(try second != first && header() == second)
        #expect(try store.recover().entries.map(\.index) == Array(1...14))
    }

    @Test
    func `The log is bounded on a disk that stays slow`() throws {
        for index: UInt64 in 1...70 { try append(index, bytes: 1 << 20, isSlow: true) }
        #expect(try size("") > 60 << 20 && size("-wal") < 8 << 20)
    }
}
