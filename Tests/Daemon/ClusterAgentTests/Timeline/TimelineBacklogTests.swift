import ClusterModel
import NodeCore
import Primitives
import ReplicatedState
import Testing

@testable import ClusterAgent

struct TimelineBacklogTests {
    private var backlog = TimelineBacklog()
    private var state = ClusterState(
        configuration: ClusterConfiguration(name: "c", nodes: [Node(id: NodeID(1), name: "ctl1", addresses: [])]),
        level: 4
    )

    private var context: TimelineContext {
        TimelineContext(node: NodeID(1), state: state, leader: NodeID(1), isQuorate: true, time: 0)
    }

    private mutating func change() throws {
        var (before, wanted) = (state, state.configuration)
        wanted.resources = [Resource(name: "r\(state.version)", kind: .process(ProcessSpecification(command: ["/a"])))]
        let command = Command(change: .configure(expected: state.version, wanted), request: nil, proposedAt: 0)
        let answer = state.apply(command)
        let entry = try #require(AppliedEntry(index: 1, command, answer, before: before, after: state))
        backlog.add(.happening(.entry(entry), context))
    }

    @Test mutating func entriesLeaveRoomForWhatOnlyThisNodeHasSeen() throws {
        for _ in 0..<1000 { try change() }
        #expect(backlog.inputs.count == 128 && backlog.dropped == 872)
        backlog.add(.happening(.virtualIPsSuspended, context))
        #expect(backlog.inputs.count == 129 && backlog.dropped == 872)
    }

    @Test mutating func aStalledThreadKeepsFewConfigurations() throws {
        for _ in 0..<1000 {
            try change()
            backlog.add(.tick(context))
        }
        let ticks = backlog.inputs.count { if case .tick = $0 { true } else { false } }
        #expect(ticks == 256)
        let dropped = backlog.dropped
        backlog.add(.peers([NodeID(2)]))
        #expect(backlog.dropped == dropped)
    }

    @Test mutating func inputsOfOneConfigurationAreLimitedInNumber() {
        for _ in 0..<20_000 { backlog.add(.tick(context)) }
        #expect(backlog.inputs.count == 16_384 && backlog.dropped == 3616)
    }
}
