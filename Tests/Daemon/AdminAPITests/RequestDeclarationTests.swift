import AdminAPI
import ClusterModel
import Primitives
import ReplicatedState
import Testing

@Suite
struct RequestDeclarationTests {
    @Test(arguments: [
        AdminRequest.token(node: "n"), .unblock(dead: ["n"]), .debugStart("r"), .stopNode("n"), .note([], delay: 0),
        .clearSticks(listener: "l", client: nil), .fencing(.agent("fence_x")), .resourceAgents(.agents),
    ])
    func `A request that acts on the receiving node alone is not taken from a peer`(request: AdminRequest) {
        #expect(request.declaration.route == .local)
    }

    @Test
    func `A request needs the protocol level that introduced it or its arguments`() {
        func level(_ request: AdminRequest) -> UInt8 { request.declaration.protocolLevel }
        #expect(level(.move(resource: "r", to: nil)) == 1)
        #expect(level(.move(resource: "r", to: nil, for: .nodeIsBack)) == 2)
        #expect(level(.restart(resource: "r", node: nil)) == 3)
        #expect(level(.edit(.setProperty(.stonithTimeout(1000)), expected: nil)) == 1)
        #expect(level(.edit(.setProperty(.drainTimeout(1000)), expected: nil)) == 3)
    }

    @Test
    func `Only a move gets more time for its drains`() {
        var properties = ClusterProperties()
        properties.drainTimeout = 7000
        #expect(AdminRequest.move(resource: "r", to: nil).declaration.timeout(properties) == .seconds(134))
        #expect(AdminRequest.fence(node: "n").declaration.timeout(properties) == .seconds(120))
        #expect(AdminRequest.status.declaration.timeout(properties) == .seconds(20))
    }

    @Test
    func `A query takes only the response of its own kind`() {
        let query: AdminQuery<[String]> = .fenceAgents
        #expect(query.reply(.fencing(.agents(["fence_x"]))) == ["fence_x"])
        #expect(query.reply(.resourceAgents(.agents(["ocf:x:y"]))) == nil)
        #expect(query.reply(.failed(AdminFailure(.refused, "no"))) == nil)
    }
}
