import Primitives
import Testing

@testable import RequestCore

@Suite
struct RequestCoordinatorTests {
    /// Node 1, with times in milliseconds; requests arrive at 0 and expire at 20,000.
    private struct Node {
        var coordinator = RequestCoordinator<Int, String>(node: NodeID(1))

        mutating func admit(
            _ number: Int = 0,
            fromPeer: Bool = false,
            isLeading: Bool = true,
            isQuery: Bool = false
        ) -> String {
            let terms = RequestTerms(
                isFromPeer: fromPeer,
                deadline: at(20_000),
                localFallback: isQuery ? at(1200) : nil
            )
            switch coordinator.admit(id(number), number, terms: terms, isLeading: isLeading) {
            case .admitted: return "admitted"
            case .ignored: return "ignored"
            case .answered(let response): return response
            case .full: return "full"
            }
        }

        mutating func step(_ time: Int, leader: UInt8?) -> RequestStep {
            coordinator.step(id(0), leader: leader.map { NodeID($0) }, isLeading: leader == 1, now: at(time))
        }
    }

    @Test
    func `Requests that arrive at the same moment keep their order`() {
        var node = Node()
        for number in 0..<20 { _ = node.admit(number) }
        #expect(node.coordinator.pending.map(\.work) == Array(0..<20))
    }

    @Test
    func `A follower repeats a request with back-off, to the current leader`() {
        var node = Node()
        _ = node.admit(isLeading: false)
        let times = stride(from: 0, to: 4500, by: 100).filter { node.step($0, leader: 2) == .forward(to: NodeID(2)) }
        #expect(times == [0, 300, 900, 2100])
        #expect(node.coordinator.nextDeadline == at(4500))
        let steps = [node.step(4500, leader: 3), node.step(9300, leader: 1)]
        #expect(steps == [.forward(to: NodeID(3)), .serve])
    }

    @Test(arguments: [false, true])
    func `Without a leader only a query is served, after an election's time`(isQuery: Bool) {
        var node = Node()
        _ = node.admit(isLeading: false, isQuery: isQuery)
        let steps = [900, 1200].map { node.step($0, leader: nil) }
        #expect(steps == [.wait, isQuery ? .serve : .wait])
    }

    @Test(arguments: [nil, 1, 2] as [UInt8?])
    func `An expired request is blamed on the missing leader only if none has seen it`(leader: UInt8?) {
        var node = Node()
        _ = node.admit()
        if node.step(0, leader: leader) == .serve {
            node.coordinator.proposed(id(0))
            node.coordinator.retry(id(0), at: nil)
        }
        let last = node.step(20_000, leader: nil)
        #expect(last == (leader == nil ? .noLeader : .timedOut))
    }

    @Test
    func `A proposed request is followed until it is retried, and a peer's ends with the leadership`() {
        var node = Node()
        _ = node.admit(fromPeer: true)
        node.coordinator.proposed(id(0))
        var steps = [node.step(0, leader: 2)]
        node.coordinator.retry(id(0), at: at(300))
        steps += [node.step(299, leader: 1), node.step(300, leader: 2), node.step(600, leader: 1)]
        #expect(steps == [.follow, .wait, .wait, .wait] && node.coordinator.pending.isEmpty)
    }

    @Test
    func `A peer's request is admitted once, and only by the leader`() {
        var node = Node()
        var results = [false, true, true].map { node.admit(fromPeer: true, isLeading: $0) }
        node.coordinator.remove(id(0))
        node.coordinator.remember("done", for: id(0))
        results += [true, false].map { node.admit(fromPeer: true, isLeading: $0) }
        #expect(results == ["ignored", "admitted", "ignored", "done", "done"])
        #expect(node.coordinator.pending.isEmpty)
    }

    @Test
    func `Pending requests and kept responses are bounded`() {
        var node = Node()
        for number in 0...RequestLimits.responses { node.coordinator.remember("done", for: id(number)) }
        let repeated = [0, 1].map { node.admit($0, fromPeer: true) }
        #expect(repeated == ["admitted", "done"])
        let results = (1...RequestLimits.pending).map { node.admit($0) }
        #expect(results.suffix(2) == ["admitted", "full"])
    }
}

private func id(_ number: Int) -> Random128 { Random128(high: 0, low: UInt64(number)) }
private func at(_ milliseconds: Int) -> Instant { Instant.zero + .milliseconds(milliseconds) }
