import CLinux
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// A proxy with one thread in front of one server, optionally with TLS on both sides.
final class SingleServerRig {
    let proxy: TestProxy
    let endpoint: Endpoint
    /// Where the proxy connects to.
    let upstream: Endpoint
    private let authority: TestAuthority?
    /// Terminates TLS for the server.
    private let terminator: TestProxy?
    private var planned: PlannedListener

    init(
        _ server: Endpoint,
        mode: ListenerMode = .http,
        tls: Bool = false,
        _ change: (inout Listener) -> Void = { _ in }
    ) throws {
        endpoint = try TestNet.freeEndpoint()
        proxy = try TestProxy(threads: 1)
        authority = tls ? try TestAuthority() : nil
        terminator = tls ? try TestProxy(threads: 1) : nil
        upstream = tls ? try TestNet.freeEndpoint() : server
        planned = PlannedListener(.test(endpoint, [], mode: mode) { $0.name = "web" })
        planned.listener.servers = [Server(name: "s", endpoint: upstream)]
        if let authority {
            var back = try authority.securing(.test(upstream, [], mode: .tcp))
            back.listener.servers = [Server(name: "s", endpoint: server)]
            try terminator?.apply([back])
            (planned.listener.tls, planned.tls) = (back.listener.tls, back.tls)
            planned.listener.servers[0].tls = ServerTLS()
            planned.listener.servers[0].tls?.isVerified = false
            planned.serverTLS = ["s": PlannedServerTLS()]
        }
        try apply(change)
    }

    func apply(_ change: (inout Listener) -> Void) throws {
        change(&planned.listener)
        try proxy.apply([planned])
    }

    func connect() throws -> TestClient {
        let client = try TestClient(endpoint)
        if let authority { try client.encrypt(authority.clientContext()) }
        return client
    }

    /// How many sockets towards the server are closing because the proxy sent the first FIN.
    func portsHeldAfterClose() throws -> Int {
        let states = ["time-wait", "fin-wait-1", "fin-wait-2"].flatMap { ["state", $0] }
        let list = try TestAuthority.run("/usr/bin/ss", ["-Htn"] + states + ["dst", "\(upstream)"])
        return list.split(separator: "\n").count
    }
}

extension TestClient {
    func post(_ body: String = "hi") throws -> TestResponse {
        try send("POST / HTTP/1.1\r\nHost: a.test\r\nContent-Length: \(body.utf8.count)\r\n\r\n\(body)")
        return try response()
    }
}
