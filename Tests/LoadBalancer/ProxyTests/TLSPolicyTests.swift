import Balancing
import FoundationEssentials
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// A proxy on a system whose openssl.cnf requires TLS 1.3.
@Suite
struct TLSPolicyTests {
    @Test
    func `The system's minimum holds on both sides, unless a setting asks for TLS 1_2`() throws {
        let authority = try TestAuthority()
        let policy = "openssl_conf = a\n[a]\nssl_conf = b\n[b]\nsystem_default = c\n[c]\nMinProtocol = TLSv1.3\n"
        try Data(policy.utf8).write(to: URL(filePath: authority.path("policy.cnf")))
        // The proxy reads the file as nobody.
        try TestAuthority.run("/bin/chmod", ["a+rX", authority.path(""), authority.path("policy.cnf")])
        let proxy = try TestProxy(programWith: 256, threads: 1, opensslConf: authority.path("policy.cnf"))
        let certificate = try authority.certificate("a.test")
        let versions: [(lowest: TLSVersion?, highest: TLSVersion?)] = [(nil, nil), (.tls12, nil), (nil, .tls12)]
        var plan: [PlannedListener] = try versions.enumerated().map { index, version in
            var planned = PlannedListener(.test(try TestNet.freeEndpoint(), []) { $0.name = "l\(index)" })
            planned.listener.tls = ListenerTLS(certificates: [certificate.path])
            planned.listener.tls?.lowestVersion = version.lowest
            planned.listener.tls?.highestVersion = version.highest
            planned.tls = PlannedTLS(certificates: [certificate])
            return planned
        }
        // The last listener speaks only TLS 1.2.
        for (name, lowest) in [("system", nil), ("explicit", TLSVersion.tls12)] {
            var server = Server(name: name, endpoint: plan[2].listener.binds[0])
            (server.tls, server.check) = (ServerTLS(), ServerCheck())
            server.tls?.isVerified = false
            server.tls?.lowestVersion = lowest
            server.check?.inter = 100
            plan[0].listener.servers.append(server)
        }
        try proxy.apply(plan)
        for (index, planned) in plan.enumerated() {
            let client = "openssl s_client -connect \(planned.listener.binds[0]) </dev/null"
            try TestAuthority.run("/bin/sh", ["-c", client])
            try TestAuthority.run("/bin/sh", ["-c", "\(client) -tls1_2"], expectSuccess: index > 0)
        }
        #expect(
            try proxy.eventually { $0.listeners[0].servers.map(\.lastCheck?.result) == [.handshakeFailed, .secured] }
        )
    }
}
