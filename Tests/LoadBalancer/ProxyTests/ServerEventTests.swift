import FoundationEssentials
import HAProxyConfig
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl
import Testing

/// Changes of a server's state in the syslog target.
@Suite
struct ServerEventTests {
    private func configuration(_ receiver: LogReceiver, server: Endpoint, logsChecks: Bool = false) throws -> String {
        """
        global
        log \(receiver.address) local1 notice
        maxconn 10
        defaults
        \(logsChecks ? "" : "log global")
        timeout connect 30s
        timeout client 30s
        timeout server 30s
        frontend front
        bind \(try TestNet.freeEndpoint())
        default_backend app
        frontend second
        bind \(try TestNet.freeEndpoint())
        default_backend app
        backend app
        \(logsChecks ? "log global\noption log-health-checks" : "")
        server s \(server) check inter 200 rise \(logsChecks ? 2 : 1) fall 1

        """
    }

    private func plan(_ text: String) -> [PlannedListener] {
        ImportedProxies(files: [HAProxyFile(name: "haproxy.cfg", text: text)]).listeners.map { listener in
            var planned = PlannedListener(listener)
            if !listener.isPool { planned.pools = ["app"] }
            return planned
        }
    }

    /// Without the date, the process ID and the check's duration.
    private func next(_ receiver: LogReceiver) throws -> String {
        try receiver.next().replacing(#/\w{3} [ \d]\d [\d:]{8} (\w+)\[\d+\]/#) { $0.1 }.replacing(#/\d+ms/#, with: "T")
    }

    @Test(.enabled(if: Invocation.find("haproxy") != nil, "haproxy is not installed"), arguments: [false, true])
    func `A server that fails and returns is logged as by HAProxy, also in its backend's log`(logsChecks: Bool) throws {
        func play(_ start: (String) throws -> AnyObject) throws -> [String] {
            let (receiver, server) = (try LogReceiver(), try TestNet.freeEndpoint())
            let running = try start(try configuration(receiver, server: server, logsChecks: logsChecks))
            defer { _ = try? (running as? ChildProcess)?.stop(.kill) }
            let down = try (0..<(logsChecks ? 3 : 2)).map { _ in try next(receiver) }
            let backend = try TestProxy(threads: 1)
            try backend.apply([PlannedListener(.test(server, []))])
            return try withExtendedLifetime((running, backend)) {
                down + (try (0..<(logsChecks ? 3 : 1)).map { _ in try next(receiver) })
            }
        }
        let directory = try TestAuthority()
        let expected = try play { text in
            try text.write(toFile: directory.path("haproxy.cfg"), atomically: false, encoding: .utf8)
            let program = try #require(Invocation.find("haproxy"))
            return try ChildProcess(Invocation(program, ["-db", "-f", directory.path("haproxy.cfg")]))
        }
        let lines = try play { text in
            let proxy = try TestProxy(threads: 1)
            try proxy.apply(plan(text))
            return proxy
        }
        #expect(lines == expected)
        #expect(lines[logsChecks ? 2 : 1] == "<136>haproxy: backend app has no server available!")
    }

    @Test
    func `An operator's drain and maintenance are logged`() throws {
        let (receiver, origin, proxy) = (try LogReceiver(), try Origin("s"), try TestProxy(threads: 1))
        var planned = plan(
            try configuration(receiver, server: origin.endpoint) + "server b \(try TestNet.freeEndpoint()) backup\n"
        )
        planned[2].listener.servers[0].check = nil
        try proxy.apply(planned)
        let left =
            "0 active and 1 backup servers left. Running on backup. 0 sessions active, 0 requeued, 0 remaining in queue."
        let steps: [(ServerAdminState, String)] = [
            (.drain, "enters drain state. \(left)"), (.maint, "is going DOWN for maintenance. \(left)"),
            (.ready, "is UP/READY (leaving forced maintenance)."),
        ]
        for (state, text) in steps {
            planned[2].listener.servers[0].state = state
            try proxy.apply(planned)
            let line = try next(receiver)
            #expect(line == "<141>haproxy: Server app/s \(text)")
        }
    }
}
