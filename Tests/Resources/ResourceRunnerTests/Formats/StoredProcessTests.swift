import Foundation
import TestSupport
import Testing

@testable import ResourceRunner

@Suite
struct StoredProcessTests {
    @Test
    func `The record of a process that aee1648 started is read`() throws {
        let root = FileManager.default.temporaryDirectory.path + "/haven-node-\(UUID().uuidString)"
        defer { try? FileManager.default.removeItem(atPath: root) }
        try Fixture.unpack(into: root)
        let records = ProcessRecords(directory: root + "/run/haven/resources", kind: "process")
        let process = ProcessRecord.Identity(pid: 377, startTime: 130143)
        #expect(records.find("Worker") == .record(ProcessRecord(resource: "Worker", process: process)))
    }
}
