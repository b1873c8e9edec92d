import Foundation
import TestSupport
import Testing

@testable import ResourceRunner

@Suite
struct StoredProcessTests {
    @Test(arguments: [
        (Fixture.first, ProcessRecord.Identity(pid: 377, startTime: 130143)),
        (.second, ProcessRecord.Identity(pid: 315, startTime: 238894)),
        (.third, ProcessRecord.Identity(pid: 277, startTime: 233408)),
        (.fourth, ProcessRecord.Identity(pid: 443, startTime: 238175)),
        (.fifth, ProcessRecord.Identity(pid: 478, startTime: 105339)),
    ])
    func `The record of a process is read`(release: Fixture, process: ProcessRecord.Identity) throws {
        let root = try TemporaryDirectory()
        try release.unpack(into: root.path)
        let records = ProcessRecords(directory: "\(root)/run/haven/resources", kind: "process")
        #expect(records.find("Worker") == .record(ProcessRecord(resource: "Worker", process: process)))
    }
}
