import Primitives
import Recovery
import Testing

@testable import ClusterAgent

@Suite
struct NoticeTextTests {
    @Test
    func `A wait for newer data names each harmless remedy before the loss`() throws {
        let text = NoticeText.describe(.mayBeStale(NodeID(2))) { _ in "b" }
        let harmless = try #require(text.split(separator: "accept the loss").first)
        for remedy in ["start it", "standby", "maintenance", "clean up"] { #expect(harmless.contains(remedy)) }
        #expect(text.hasSuffix("haven stonith confirm b --yes"))
    }
}
