import AdminAPI
import Primitives
import Recovery
import Testing

@testable import ClusterAgent

@Suite
struct InboxTests {
    @Test
    func `A full inbox drops log lines, and keeps completions in order`() throws {
        let inbox = try Inbox<AgentNews>(capacity: 2)
        #expect((1...3).map { _ in inbox.put(.remark("")) } == [true, true, false])
        #expect(inbox.put(.fenceEnded(NodeID(1), 1, failure: nil, devices: [])) && inbox.put(.disk(.failing(""))))
        var handled: [UInt64] = []
        for number: UInt64 in 1...20 {
            inbox.put(.operationEnded("r", operation: number, .succeeded))
            inbox.drain { event in
                if case .operationEnded(_, let operation, _, _) = event { handled.append(operation) }
                return number == 20
            }
        }
        #expect(handled == Array(1...20) && inbox.dropped == 1)
    }

    @Test(.timeLimit(.minutes(1)))
    func `A request that the agent drops is answered with a failure`() async {
        let response = await withCheckedContinuation { _ = Answered($0) }
        #expect("\(response)".contains("the agent stopped"))
    }
}
