import Balancing
import LoadBalancerModel
import Primitives
import ProxyControl
import Statistics
import Testing

/// `check-paused` and `agent-paused`.
@Suite
struct PausedCheckTests {
    @Test(arguments: [false, true])
    func `A paused check keeps the state, while that of another server goes on`(isAgent: Bool) throws {
        let peer = try ScriptedServer { $0.send("down\n") }
        let proxy = try TestProxy(threads: 1)
        var listener = Listener.test(try TestNet.freeEndpoint(), [], mode: .tcp)
        listener.serviceCheck = .script([.expect(TCPExpectation(.string("up")))])
        listener.timeouts.check = TestProxy.briefTimeout
        listener.servers = ["paused", "other"].map { name in
            var server = Server(name: name, endpoint: peer.endpoint)
            if isAgent {
                server.agent = AgentCheck(port: peer.endpoint.port, inter: 20)
            } else {
                server.check = ServerCheck()
            }
            server.check?.inter = 20
            return server
        }
        func pause(_ isPaused: Bool?) throws {
            listener.servers[0].check?.isPaused = isPaused
            listener.servers[0].agent?.isPaused = isPaused
            try proxy.apply([PlannedListener(listener)])
        }
        func reaches(_ states: ServerStatus...) throws -> Bool {
            guard try proxy.eventually({ $0.listeners[0].servers.map(\.status) == states }) else { return false }
            let later = peer.connections + 8
            return try proxy.eventually { _ in peer.connections >= later }
                && proxy.status().listeners[0].servers.map(\.status) == states
        }
        try pause(nil)
        #expect(try reaches(.down, .down))
        try pause(true)
        peer.say { $0.send("up\n") }
        #expect(try reaches(.down, .up))
        try pause(nil)
        #expect(try reaches(.up, .up))
        try pause(true)
        peer.say { $0.send("down\n") }
        #expect(try reaches(.up, .down))
        let snapshot = try proxy.statistics()
        #expect(snapshot.listeners[0].servers[0][text: .status] == "no check")
        let state = String(decoding: snapshot.serversState(), as: UTF8.self).split(separator: "\n")[2]
        #expect(state.split(separator: " ")[13...14] == (isAgent ? ["0", "18"] : ["2", "0"]))
    }

    @Test(arguments: [NodeCondition.lost, .stopped, .draining])
    func `A server with paused checks returns with its node or resource`(condition: NodeCondition) throws {
        let (origin, proxy) = (try Origin("s"), try TestProxy(threads: 1))
        var planned = PlannedListener(.test(try TestNet.freeEndpoint(), [origin]))
        planned.listener.servers[0].check = ServerCheck()
        planned.listener.servers[0].check?.isPaused = true
        for node in [.available, condition, .available] {
            planned.nodes = ["s": node]
            try proxy.apply([planned])
            #expect((try proxy.listener().servers[0].status == .up) == (node == .available))
        }
    }
}
