import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import TestSupport
import Testing

/// Listeners at Unix sockets, as curl reaches them.
@Suite
struct LocalBindTests {
    private let directory: TemporaryDirectory
    private var path: String { "\(directory)/local.sock" }

    init() throws { directory = try TemporaryDirectory() }

    private func listener(_ change: (inout Listener) -> Void = { _ in }) -> Listener {
        var listener = Listener(name: "local", binds: [], mode: .http)
        listener.localBinds = [LocalBind(path: path)]
        change(&listener)
        return listener
    }

    private func curl(_ words: String..., expectSuccess: Bool = true) throws -> String {
        let usual = ["--silent", "--show-error", "--max-time", "10", "--unix-socket", path]
        return try TestAuthority.run("/usr/bin/curl", usual + words + ["http://a.test/"], expectSuccess: expectSuccess)
    }

    /// The mode of the file; nil where there is none.
    private var mode: mode_t? {
        var facts = stat()
        return lstat(path, &facts) == 0 ? facts.st_mode & 0o777 : nil
    }

    @Test
    func `Clients come by its file, which has its rights and goes with the listener`() throws {
        let origin = try Origin("s1")
        let proxy = try TestProxy(threads: 3)
        proxy.origins = [origin]
        func plan(_ change: (inout Listener) -> Void = { _ in }) -> PlannedListener {
            PlannedListener(
                listener {
                    $0.servers = [Server(name: "s1", endpoint: origin.endpoint)]
                    change(&$0)
                }
            )
        }
        try proxy.apply([plan()])
        #expect(mode == 0o660)
        for _ in 0..<20 { #expect(try curl().contains("GET / ")) }
        // Who has no address is not told as one.
        #expect(try !curl().contains("X-Forwarded-For"))
        #expect(try proxy.listener("local").accepted == 21)
        // It is the same socket after a change of its rights, and for an agent that starts anew.
        try proxy.apply([plan { $0.localBinds?[0].mode = 0o600 }])
        #expect(mode == 0o600)
        try proxy.reconnect()
        #expect(proxy.client.hello.held == [.local(path)])
        try proxy.apply([plan()])
        #expect(try mode == 0o660 && curl().contains("GET / "))
        try proxy.apply([])
        #expect(mode == nil)
        try proxy.apply([plan()])
        #expect(try curl().contains("GET / "))
        try proxy.apply([])
    }

    @Test
    func `What a client of a stream has said before it closed waits for its server`() throws {
        let origin = try Origin("s1")
        let proxy = try TestProxy(threads: 1)
        proxy.origins = [origin]
        let listener = listener {
            $0.mode = .tcp
            $0.servers = [Server(name: "s1", endpoint: origin.endpoint)]
            $0.servers[0].maxConnections = 1
            $0.timeouts.queue = 30_000
        }
        try proxy.apply([PlannedListener(listener)])
        func say(_ target: String) throws {
            let socket = try StreamSocket.connectUnix(path: path)
            try socket.writeAll(Array("GET \(target) HTTP/1.1\r\nHost: a\r\n\r\n".utf8))
        }
        try say("/hold?first")
        #expect(try proxy.eventually { _ in origin.desk.present == 1 })
        try say("/work?second")
        #expect(try proxy.eventually { $0.listeners[0].queued == 1 })
        try proxy.comeRound()
        origin.desk.release()
        #expect(try proxy.eventually { _ in origin.desk.order == ["first", "second"] })
    }

    @Test
    func `Another process takes the socket over`() throws {
        let origin = try Origin("s1")
        let planned = PlannedListener(listener { $0.servers = [Server(name: "s1", endpoint: origin.endpoint)] })
        let (old, new) = (try TestProxy(), try TestProxy())
        try old.apply([planned])
        #expect(try curl().contains("GET / "))
        try new.takeOver(from: old, [planned])
        for _ in 0..<5 { #expect(try curl().contains("GET / ")) }
        #expect(try new.listener("local").accepted >= 5)
        // One that died has left its file behind, which is in nobody's way.
        let last = try TestProxy()
        let refused = try last.client.apply(last.plan([planned]), deadline: TestProxy.soon).failedBinds
        #expect(refused.map(\.place) == [.local(path)] && refused[0].reason.contains("Address already in use"))
        try new.client.leave(within: .seconds(5), deadline: TestProxy.soon)
        #expect(mode == 0o660)
        try last.apply([planned])
        #expect(try curl().contains("GET / "))
    }

    @Test
    func `A file that is no socket stays, and so does a name that nobody has`() throws {
        try TestAuthority.run("/usr/bin/touch", [path])
        let proxy = try TestProxy()
        func refusal(_ change: (inout Listener) -> Void = { _ in }) throws -> String {
            let plan = proxy.plan([PlannedListener(listener(change))])
            return try proxy.client.apply(plan, deadline: TestProxy.soon).failedBinds.map(\.reason).joined()
        }
        #expect(try refusal() == "bind \(path): File exists")
        #expect(mode != nil)
        unlink(path)
        let nobodys = try refusal { $0.localBinds?[0].group = "no-such-group" }
        #expect(nobodys == "group no-such-group: No such file or directory")
        #expect(mode == nil)
    }

    @Test(arguments: [ProxyHeaderVersion.v1, .v2])
    func `Servers are told that the client has no address`(version: ProxyHeaderVersion) throws {
        let (proxy, origin, endpoint) = try TestProxy.withOrigin()
        var server = Server(name: "back", endpoint: endpoint)
        server.sendProxy = version
        let back = PlannedListener(.test(endpoint, [origin]) { $0.acceptsProxy = true })
        try proxy.apply([PlannedListener(listener { $0.servers = [server] }), back])
        // The next proxy sees who speaks for itself: this one.
        #expect(try curl().contains("X-Forwarded-For: 127.0.0.1\r\n"))
        #expect(try proxy.listener("web").unannounced ?? 0 == 0)
    }
}
