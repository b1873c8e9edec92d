import Foundation
import Primitives
import TestSupport
import Testing

@testable import FenceRunner

@Suite
struct StoredGUIDTests {
    @Test(arguments: Fixture.allCases)
    func `The GUIDs of BMCs that a release saw are read`(release: Fixture) throws {
        let root = try TemporaryDirectory()
        try release.unpack(into: root.path)
        let memory = ControllerMemory(path: "\(root)/var/lib/haven/controllers")
        let guid = memory.guid(of: "bmc2", at: try #require(Endpoint("10.99.2.202:623")))
        #expect(guid?.description == "6861766e6c616200000000000000000c")
    }
}
