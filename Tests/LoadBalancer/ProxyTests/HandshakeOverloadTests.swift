import Foundation
import LinuxIO
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl
import RuleLanguage
import TestSupport
import Testing

/// More new TLS clients than the proxy can sign for.
@Suite
struct HandshakeOverloadTests {
    @Test
    func `A connected client is served before a backlog of new ones`() throws {
        let (authority, endpoint) = (try TestAuthority(), try TestNet.freeEndpoint())
        let proxy = try TestProxy(programWith: 1024, threads: 1)
        var planned = try authority.securing(.test(endpoint, []))
        planned.listener[.tcpRequest] = ["connection track-sc0 src"]
        planned.listener[.httpRequest] = ["return hdr X-Accepted %[sc_conn_cur(0)]"]
        planned.listener.rules?.counterTable = CounterTableSettings(size: 10, columns: [.init(.currentConnections)])
        try proxy.apply([planned])
        let client = try TestClient(endpoint)
        try client.encrypt(authority.clientContext())
        #expect(try client.get("/")["x-accepted"] == "1")

        let program = try #require(proxy.program)
        program.signalGroup(SIGSTOP)
        defer { program.signalGroup(SIGCONT) }
        let tasks = "/proc/\(program.pid)/task"
        try waitUntil("every thread has stopped") {
            try FileManager.default.contentsOfDirectory(atPath: tasks).allSatisfy {
                try String(contentsOfFile: "\(tasks)/\($0)/stat", encoding: .utf8).contains(") T ")
            }
        }
        let backlog = try (0..<100).map { _ in try TestClient(endpoint) }
        try client.send("GET / HTTP/1.1\r\nHost: a.test\r\n\r\n")
        program.signalGroup(SIGCONT)

        let accepted = try #require(try client.response()["x-accepted"].flatMap { Int($0) })
        #expect(accepted < 16)
        #expect(try proxy.eventually { $0.listeners[0].accepted == 1 + backlog.count })
    }

    @Test
    func `A drain waits for the first request after a slow handshake`() throws {
        let (authority, endpoint) = (try TestAuthority(), try TestNet.freeEndpoint())
        let proxy = try TestProxy(programWith: 1024, threads: 1)
        try proxy.apply([try authority.securing(.test(endpoint, []))])
        var query = DrainQuery()
        query.addresses = [endpoint.address]
        // On a busy host, the query can come too late for one client.
        try waitUntil("a client counts as new after its handshake") {
            let client = try TestClient(endpoint)
            defer { withExtendedLifetime(client) {} }
            letTimePass(.milliseconds(DrainLimits.freshConnection + 200))
            try client.encrypt(authority.clientContext())
            let load = try proxy.client.drain(query, deadline: TestProxy.soon).clients
            return load.requests == 1 && load.oldest ?? .max < DrainLimits.freshConnection
        }
    }
}
