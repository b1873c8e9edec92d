import Balancing
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import ProxyControl
import TestSupport
import Testing

/// Persistence by values of the request and the response, on real connections.
@Suite
struct StickRuleTests {
    private let proxy: TestProxy
    private let origins: [Origin]
    private let endpoint: Endpoint

    init() throws { (proxy, origins, endpoint) = try TestProxy.withOrigins("s1", "s2", "s3", threads: 2) }

    private func apply(_ settings: [String: String], lost: [String] = []) throws {
        var listener = Listener.test(endpoint, origins, mode: .http) { _ in }
        for (name, value) in settings {
            try Listener.options.apply(Setting(name: name, value: value), to: &listener, bare: .milliseconds)
        }
        var planned = PlannedListener(listener)
        for name in lost { planned.nodes[name] = .lost }
        try proxy.apply([planned])
    }

    private func server(_ headers: String = "", path: String = "/x") throws -> String {
        try #require(try TestClient(endpoint).get(path, headers)["x-server"])
    }

    private func servers(_ headers: String = "", path: String = "/x") throws -> Set<String> {
        Set(try (0..<12).map { _ in try server(headers, path: path) })
    }

    @Test
    func `A cookie's value stays with its server until that is lost`() throws {
        let settings = ["stick": "on req.cook(ID)"]
        try apply(settings)
        let cookies = (0..<9).map { "Cookie: a=b; ID=\($0)\r\n" }
        let homes = try cookies.map { try server($0) }
        #expect(Set(homes).count == 3)
        #expect(try cookies.reversed().map { try server($0) } == homes.reversed())
        #expect(try servers().count == 3)
        try apply(settings, lost: ["s2"])
        let moved = try cookies.map { try server($0) }
        #expect(!moved.contains("s2") && zip(homes, moved).allSatisfy { $0 == "s2" || $0 == $1 })
        try apply(settings)
        #expect(try cookies.map { try server($0) } == moved)
    }

    @Test
    func `A key from the response leads back to the server that sent it, and a match stores nothing`() throws {
        try apply(["stick": "store-response res.hdr(x-server); match url_param(id)"])
        #expect(try servers(path: "/x?id=unknown").count == 3)
        for name in ["s1", "s2", "s3"] { #expect(try servers(path: "/x?id=\(name)") == [name]) }
    }

    @Test
    func `The first rule with an entry decides, within its condition and the table's len`() throws {
        try apply(["stick": "on req.hdr(a) unless { path /y }; on req.hdr(b)", "stick-table": "type string len 3"])
        let first = try server("A: abc1\r\n")
        #expect(try servers("A: abc2\r\n") == [first])
        #expect(try servers("A: abc1\r\n", path: "/y").count == 3)
        let other = try #require(try (0..<12).map { "B: \($0)\r\n" }.first { try server($0) != first })
        #expect(try servers("A: abc1\r\n" + other) == [first])
    }

    @Test(arguments: ["map-based", "consistent"], ["hdr(X-Tenant)", "url_param t"])
    func `A hashed value has one server, and requests without it get each in turn`(type: String, balance: String) throws
    {
        try apply(["balance": balance, "hash-type": type])
        let all = try (0..<24).map { tenant in
            Set(try (0..<3).map { _ in try server("X-Tenant: t\(tenant)\r\n", path: "/x?t=\(tenant)") })
        }
        #expect(all.allSatisfy { $0.count == 1 } && Set(all).count == 3)
        #expect(try servers().count == 3)
    }

    @Test(arguments: ["roundrobin", "random", "leastconn", "source"])
    func `The first writer is the first usable server`(balance: String) throws {
        try apply(["stick": "on dst", "balance": balance], lost: ["s1"])
        #expect(try servers() == ["s2"])
    }
}
