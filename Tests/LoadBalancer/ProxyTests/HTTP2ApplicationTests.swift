import Balancing
import CTLS
import FoundationEssentials
import LinuxIO
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl
import RuleLanguage
import TestSupport
import Testing

/// HTTP/2 with Chromium, and with etcd and etcdctl.
@Suite
struct HTTP2ApplicationTests {
    /// The held image delays the load event, at which Chromium prints the page.
    private static let page = """
        <img id=wait src=/hold><script>
        async function run() {
          const texts = await Promise.all([1, 2, 3].map(n => fetch(`/big?${n}00000`).then(r => r.arrayBuffer())));
          const echo = await (await fetch('/echo', {method: 'POST', body: 'x'.repeat(300000)})).text();
          const socket = new WebSocket(`wss://${location.host}/console`);
          socket.onopen = () => socket.send('ping');
          const reply = await new Promise((resolve, reject) => {
            socket.onmessage = event => resolve(event.data);
            socket.onerror = () => reject('no WebSocket');
          });
          return [performance.getEntriesByType('navigation')[0].nextHopProtocol, texts.map(t => t.byteLength),
            echo.split('\\r\\n\\r\\n')[1].length, echo.match(/cookie: (.*)/)[1], reply].join(' ');
        }
        document.cookie = 'a=1';
        document.cookie = 'b=2';
        run().catch(String).then(result => { document.title = result; wait.src = 'data:,'; });
        </script>
        """

    /// Large programs start slowly on a busy machine.
    private static let timeout = Duration.seconds(120)

    private let authority: TestAuthority
    private let proxy: TestProxy
    private let endpoint: Endpoint
    private var planned: PlannedListener

    init() throws {
        (authority, proxy, endpoint) = (try TestAuthority(), try TestProxy(threads: 1), try TestNet.freeEndpoint())
        let certificate = try authority.certificate("a.test", "\(endpoint.address)")
        planned = PlannedListener(.test(endpoint, []))
        planned.listener.tls = ListenerTLS(certificates: [certificate.path])
        planned.listener.tls?.protocols = ["h2", "http/1.1"]
        planned.tls = PlannedTLS(certificates: [certificate])
        (planned.listener.timeouts.client, planned.listener.timeouts.server) = (600_000, 600_000)
    }

    private func invocation(_ program: String, _ arguments: [String]) throws -> Invocation {
        var call = Invocation(try #require(Invocation.find(program)), arguments)
        // Without the variables that name an HTTP proxy.
        call.environment = ["PATH": Invocation.searchPath, "HOME": authority.path("")]
        (call.output, call.errors, call.leftovers) = (.capture(limit: 1 << 20), .captureEnd(limit: 4096), .kill)
        return call
    }

    private func output(of call: Invocation) throws -> String {
        let result = try ChildProcess.run(call, timeout: Self.timeout)
        try #require(result.isSuccess, "\(call.arguments): \(result.errors.text)")
        return result.output.text
    }

    private static func hasPassed(_ server: ServerReport) -> Bool {
        server.status == .up && server.lastCheck?.result.isPass == true
    }

    /// Serves the page, or echoes one short WebSocket message.
    private static func serveConsole(_ peer: ScriptedPeer) {
        var request: [UInt8] = []
        func read(until isComplete: () -> Bool) {
            while !isComplete(), case let more = peer.hear(), !more.isEmpty { request += more }
        }
        read { request.suffix(4).elementsEqual("\r\n\r\n".utf8) }
        let lines = String(decoding: request, as: UTF8.self).split(separator: "\r\n")
        guard let key = lines.first(where: { $0.hasPrefix("Sec-WebSocket-Key: ") })?.split(separator: " ").last else {
            return peer.send("HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nConnection: close\r\n\r\n\(page)")
        }
        // RFC 6455 §4.2.2 and §5.2.
        let proof = Array("\(key)258EAFA5-E914-47DA-95CA-C5AB0DC85B11".utf8)
        var digest = [UInt8](repeating: 0, count: 20)
        SHA1(proof, proof.count, &digest)
        peer.send(
            "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                + "Sec-WebSocket-Accept: \(Data(digest).base64EncodedString())\r\n\r\n"
        )
        request = []
        read { request.count >= 10 }
        let text = request.dropFirst(6).enumerated().map { $1 ^ request[2 + $0 % 4] }
        peer.send([0x81, UInt8(text.count)] + text)
        _ = peer.hear()
    }

    @Test(.enabled(if: Invocation.find("chromium-headless-shell") != nil, "needs chromium-headless-shell"))
    mutating func `Chromium loads a page over HTTP2, and opens a WebSocket on the same listener`() throws {
        let (origin, console) = (try Origin("s1"), try ScriptedServer { Self.serveConsole($0) })
        var pool = planned.listener
        (pool.name, pool.binds, pool.tls) = ("console", [], nil)
        pool.servers = [Server(name: "console", endpoint: console.endpoint)]
        planned.listener.servers = [Server(name: "s1", endpoint: origin.endpoint)]
        planned.listener.rules = ListenerRules()
        planned.listener.rules?.useBackend = ["console if { path / /console }"]
        try proxy.apply([planned, PlannedListener(pool)])
        let arguments = [
            "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--no-proxy-server",
            "--disable-background-networking", "--ignore-certificate-errors",
            "--host-resolver-rules=MAP a.test \(endpoint.address), MAP * ~NOTFOUND",
            "--user-data-dir=\(authority.path("profile"))", "--dump-dom", "https://a.test:\(endpoint.port)/",
        ]
        let page = try output(of: invocation("chromium-headless-shell", arguments))
        #expect(page.contains("<title>h2 100000,200000,300000 300000 a=1; b=2 ping</title>"), "\(page.prefix(300))")
        withExtendedLifetime((origin, console)) {}
    }

    @Test(.enabled(if: ["etcd", "etcdctl"].allSatisfy { Invocation.find($0) != nil }, "needs etcd and etcdctl"))
    mutating func `etcdctl reads and writes through the proxy, and its watch outlives configuration changes`() throws {
        let (secure, plain, peers) = (
            try TestNet.freeEndpoint(), try TestNet.freeEndpoint(), try TestNet.freeEndpoint()
        )
        let (certificate, urls) = (try authority.certificate("etcd.test").path, "https://\(secure),http://\(plain)")
        let arguments =
            ["--data-dir", authority.path("etcd"), "--cert-file", certificate, "--key-file", certificate]
            + ["--listen-client-urls", urls, "--advertise-client-urls", urls, "--listen-peer-urls", "http://\(peers)"]
            + ["--initial-advertise-peer-urls", "http://\(peers)", "--initial-cluster", "default=http://\(peers)"]
            + ["--unsafe-no-fsync"]
            + ["--enable-grpc-gateway=false", "--heartbeat-interval", "20", "--election-timeout", "100"]
        var call = try invocation("etcd", arguments)
        call.errors = .append(path: authority.path("etcd.log"))
        let etcd = try ChildProcess(call)
        defer { _ = try? etcd.stop(.kill) }
        var (server, tls, check) = (Server(name: "secure", endpoint: secure), ServerTLS(), ServerCheck())
        (tls.serverName, tls.protocols) = ("etcd.test", ["h2"])
        (check.inter, check.fastInter, check.downInter, check.rise) = (60_000, 50, 50, 1)
        (server.tls, server.check, planned.listener.timeouts.check) = (tls, check, 60_000)
        (planned.listener.servers, planned.listener.httpCheck) = ([server], HTTPCheck(method: "GET", uri: "/health"))
        planned.serverTLS = ["secure": PlannedServerTLS(authority: try authority.own)]
        try proxy.apply([planned])
        var servers = try proxy.listener().servers
        try waitUntil("the checks pass: \(servers)", within: Self.timeout) {
            servers = try proxy.listener().servers
            return servers.allSatisfy(Self.hasPassed)
        }

        let options =
            ["--endpoints", "https://\(endpoint)", "--cacert", authority.path("ca.pem")]
            + ["--dial-timeout", "100s", "--command-timeout", "100s"]
        let watch = try ChildProcess(invocation("etcdctl", options + ["watch", "--rev", "1", "key"]))
        defer { _ = try? watch.stop(.kill) }
        func put(_ value: String) throws {
            var call = try invocation("etcdctl", options + ["put", "key"])
            call.input = .bytes(Array(value.utf8))
            #expect(try output(of: call) == "OK\n")
            #expect(try watch.wait(until: Clock.monotonic() + Self.timeout) { $0.output.text.hasSuffix("\(value)\n") })
        }
        try put("before")
        // The watch keeps the drained server, and new calls use prior knowledge in clear text.
        planned.listener.servers[0].state = .drain
        planned.listener.servers.append(.http2("plain", plain))
        planned.tls = PlannedTLS(certificates: [try authority.certificate("a.test", "\(endpoint.address)")])
        try proxy.apply([planned])
        let large = String(repeating: "0123456789", count: 30_000)
        try put(large)
        #expect(try output(of: invocation("etcdctl", options + ["get", "key"])) == "key\n\(large)\n")
        let refusal = try ChildProcess.run(
            invocation("etcdctl", options + ["get", "key", "--rev", "99"]),
            timeout: Self.timeout
        )
        #expect(refusal.errors.text.contains("future revision"))
        // etcdctl would hide a broken watch by starting another.
        #expect(try proxy.eventually { $0.listeners[0].servers.map(\.requests) == [2, 3] })
        #expect(try proxy.eventually { $0.listeners[0].servers.map(\.connections) == [1, 0] })
    }
}
