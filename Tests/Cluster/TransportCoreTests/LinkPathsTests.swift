import Primitives
import Testing
import TransportCore

@Suite
struct LinkPathsTests {
    private func path(_ remote: UInt8) throws -> LinkPath {
        LinkPath(local: try #require(IPAddress("10.0.0.1")), remote: try #require(IPAddress("10.0.0.\(remote)")))
    }

    @Test
    func `The former path stays until the peer has been heard on the new one`() throws {
        let (old, new) = (try path(2), try path(3))
        var link = LinkPaths(old)
        _ = link.heard(on: old, now: .zero)
        link.configure(new)
        _ = link.heard(on: old, now: .zero + .seconds(3600))
        #expect(link.all == [new, old] && link.working == old)
        let first = Instant.zero + .seconds(3601)
        _ = link.heard(on: new, now: first)
        _ = link.heard(on: old, now: first)
        #expect(link.all == [new, old] && link.working == new)
        let isSettled = link.heard(on: new, now: first + LinkPaths.settleTime)
        #expect(isSettled && link.all == [new])
    }

    @Test
    func `Fallbacks are bounded, and the one that works is never dropped`() throws {
        var link = LinkPaths(try path(2))
        for remote in UInt8(3)...20 { link.configure(try path(remote)) }
        #expect(link.all == [try path(20), try path(2), try path(18), try path(19)])
        link.configure(try path(2))
        #expect(link.all == [try path(2), try path(18), try path(19), try path(20)])
    }
}
