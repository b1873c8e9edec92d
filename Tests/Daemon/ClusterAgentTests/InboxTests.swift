import AdminAPI
import NodeCore
import Primitives
import Recovery
import Supervision
import Testing

@testable import ClusterAgent

@Suite
struct InboxTests {
    @Test
    func `A full inbox drops log lines, and keeps completions in order`() throws {
        let inbox = try Mailbox<AgentNews>(limit: 2)
        #expect((1...3).map { _ in inbox.put(.remark("")) } == [true, true, false])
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

    @Test
    func `A fence result and a disk's failure arrive through a full inbox`() throws {
        let inbox = try Mailbox<AgentNews>(limit: AgentLoop.inboxCapacity)
        for _ in 0...AgentLoop.inboxCapacity { inbox.put(.remark("")) }
        try #require(inbox.dropped == 1)
        inbox.put(.input(.fenceEnded(node: NodeID(2), incarnation: 7, failure: nil, devices: ["bmc"])))
        inbox.put(.disk(.failing("full")))
        inbox.drain { _ in false }
        let rest = Array(inbox.takeAll().dropFirst(AgentLoop.inboxCapacity - 1))
        try #require(rest.count == 2)
        guard case .input(.fenceEnded(NodeID(2), 7, nil, ["bmc"], _, _)) = rest[0],
            case .disk(.failing("full")) = rest[1]
        else {
            Issue.record("other events arrived: \(rest)")
            return
        }
    }

    @Test(.timeLimit(.minutes(1)))
    func `A request that the agent drops is answered with a failure`() async {
        let response = await withCheckedContinuation { _ = Answered($0) }
        #expect("\(response)".contains("the agent stopped"))
    }
}
