import Primitives
import Testing

@testable import ResourceRunner

@Suite
struct AnnouncementQueueTests {
    @Test
    func `Bursts precede periodic announcements, take turns, and are merged`() throws {
        var queue = AnnouncementQueue()
        for host in [1, 2, 2, 2, 3] {
            queue.add(try #require(IPAddress("10.0.0.\(host)")), packets: 2, limit: 2, isPeriodic: host == 1)
        }
        var order: [UInt8] = []
        while let address = queue.next {
            order.append(address.bytes[3])
            queue.advance()
        }
        #expect(order == [2, 3, 1, 2, 3, 1])
    }
}
