import Foundation
import Primitives
import Synchronization
import TestSupport
import Testing
import Timeline

@testable import ClusterAgent

@Suite
final class TimelineFileTests {
    private let scratch: TemporaryDirectory
    private var directory: String { "\(scratch)/timeline" }
    private var path: String { directory + "/cluster" }
    private var file: TimelineFile { TimelineFile(directory: directory, name: "cluster") }
    private var log = EventLog()

    init() throws { scratch = try TemporaryDirectory() }

    private func records(_ numbers: ClosedRange<Int>) -> [TimelineRecord] {
        numbers.map { number in
            let id = "server/web/a#\(number)"
            let event = TimelineEvent(
                id: id,
                time: 1,
                kind: .serverUp,
                severity: .info,
                origin: "n",
                message: "\(number)"
            )
            let record = log.stamp(event, isFirsthand: true, wallClock: 1)
            log.merge(record)
            return record
        }
    }

    private func stored() -> [Int] {
        var file = file
        return file.load().compactMap { Int($0.event.message) }
    }

    private func flush(_ store: TimelineStore) {
        let done = DispatchSemaphore(value: 0)
        store.flush { done.signal() }
        done.wait()
    }

    @Test
    func `A damaged line and a torn end cost only their own records`() throws {
        var first = file
        try first.append(records(1...4))
        let text = try String(contentsOfFile: path, encoding: .utf8).replacing(
            "\"message\":\"2\"",
            with: "\"message\":\"7\""
        )
        try String(text.dropLast(20)).write(toFile: path, atomically: false, encoding: .utf8)
        try "".write(toFile: path + ".17.new", atomically: false, encoding: .utf8)
        var second = file
        #expect(second.load().map(\.event.message) == ["1", "3"])
        try second.append(records(5...5))
        #expect(stored() == [1, 3, 5])
        #expect(try FileManager.default.contentsOfDirectory(atPath: directory) == ["cluster"])
    }

    @Test
    func `Events wait while the disk is full, which is reported once`() throws {
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        try FileManager.default.createSymbolicLink(atPath: path, withDestinationPath: "/dev/full")
        let reports = Mutex(0)
        let store = try TimelineStore(file) { _ in reports.withLock { $0 += 1 } }
        for number in 1...3 {
            store.append(records(number...number))
            flush(store)
        }
        try FileManager.default.removeItem(atPath: path)
        flush(store)
        #expect(stored() == [1, 2, 3])
        #expect(reports.withLock { $0 } == 1)
    }

    @Test
    func `The file is compacted to what the timeline keeps`() throws {
        let store = try TimelineStore(file) { Issue.record("\($0)") }
        store.append(records(1...1200))
        flush(store)
        store.maintain(log, now: .zero)
        flush(store)
        #expect(stored() == Array(1151...1200))
    }

    @Test
    func `A stored record of a newer version is read`() throws {
        let json = """
            {"event":{"id":"new/a#1","kind":"new-kind","message":"1","new":1,"origin":"n","severity":"info","time":5},\
            "firstRecorded":6,"isFirsthand":true,"lastRecorded":7}
            """
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        try "df4f231f \(json)\n".write(toFile: path, atomically: false, encoding: .utf8)
        #expect(stored() == [1])
    }
}
