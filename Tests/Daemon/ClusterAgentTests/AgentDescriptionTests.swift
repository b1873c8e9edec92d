import AdminAPI
import FenceProtocol
import OCF
import Testing

@testable import ClusterAgent

@Suite
struct AgentDescriptionTests {
    private static let metadata = """
        <resource-agent name="x"><parameters><parameter name="port"/><parameter name="ip"/></parameters></resource-agent>
        """

    /// Fence agents get the port of a node from the cluster; to a database it is a parameter like any other.
    @Test
    func `Only what the cluster gives at each call is left out`() throws {
        let metadata = try AgentMetadata(parsing: Array(Self.metadata.utf8))
        #expect(AgentDescription(metadata, of: "ocf:heartbeat:redis").parameters.map(\.name) == ["port", "ip"])
        let fencing = AgentDescription(metadata, of: "fence_x", supplied: FenceRequest.supplied)
        #expect(fencing.parameters.map(\.name) == ["ip"])
    }
}
