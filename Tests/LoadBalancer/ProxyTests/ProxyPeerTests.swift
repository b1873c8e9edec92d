import CLinux
import Foundation
import LinuxIO
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl
import TestSupport
import Testing

/// A program of this machine with a configuration of its own, until the test is over.
final class PeerProgram {
    private let process: ChildProcess
    private let directory: TemporaryDirectory

    static func isThere(_ path: String) -> Bool { access(path, X_OK) == 0 }

    /// Starts it; `@@` in the arguments and in the configuration stands for a directory of its own, where `file` is written.
    init(_ path: String, _ arguments: [String], file: String, _ configuration: String) throws {
        let directory = try TemporaryDirectory()
        self.directory = directory
        try directory.write(file, configuration.replacingOccurrences(of: "@@", with: directory.path))
        let words = arguments.map { $0.replacingOccurrences(of: "@@", with: directory.path) }
        var call = Invocation(path, words)
        (call.output, call.errors) = (.discard, .discard)
        process = try ChildProcess(call)
    }

    deinit {
        // It may have inherited from this process that it hears no other signal.
        _ = try? process.stop(.kill)
    }

    /// Waits until somebody listens there.
    func listens(on endpoint: Endpoint) -> Bool {
        eventually {
            process.progress()
            return process.exit != nil || (try? TestClient(endpoint)) != nil
        } && process.exit == nil
    }
}

/// The PROXY protocol as others speak it.
@Suite
struct ProxyPeerTests {
    private static let haproxy = "/usr/sbin/haproxy"
    private static let nginx = "/usr/sbin/nginx"
    private static let curl = "/usr/bin/curl"

    private func startHAProxy(_ configuration: String) throws -> PeerProgram {
        let times = "timeout connect 2s\n timeout client 5s\n timeout server 5s\n"
        let text = "defaults\n mode http\n \(times)\(configuration)"
        return try PeerProgram(Self.haproxy, ["-db", "-f", "@@/c"], file: "c", text)
    }

    @Test(.enabled(if: PeerProgram.isThere(haproxy), "needs HAProxy on this machine"))
    func `HAProxy as the sender, with its checks`() throws {
        let (proxy, origin, endpoint) = try TestProxy.withOrigin(threads: 1)
        try proxy.apply([PlannedListener(.test(endpoint, [origin]) { $0.acceptsProxy = true })])
        for word in ["send-proxy", "send-proxy-v2", "send-proxy-v2 proxy-v2-options crc32c,unique-id"] {
            let front = try TestNet.freeEndpoint()
            let peer = try startHAProxy(
                """
                frontend f
                 bind \(front)
                 unique-id-format %{+X}o%ci
                 default_backend b
                backend b
                 option httpchk GET /health
                 server s \(endpoint) check inter 100ms \(word)

                """
            )
            #expect(peer.listens(on: front))
            let client = try TestClient(front)
            let own = try #require(SocketAddress.local(of: client.number)?.endpoint)
            #expect(try client.get("/x").text.contains("\r\nX-Forwarded-For: \(own.address)\r\n"), "\(word)")
            let name = "\(own.address):\(own.port)"
            #expect(try proxy.eventually { _ in (try? proxy.clients(of: "web"))?.contains(name) == true })
            #expect(try proxy.listener().unannounced == nil, "\(word)")
        }
    }

    @Test(.enabled(if: PeerProgram.isThere(haproxy), "needs HAProxy on this machine"))
    func `HAProxy as the receiver, with our checks`() throws {
        let origin = try Origin("s1")
        let back = try TestNet.freeEndpoint()
        let peer = try startHAProxy(
            "listen f\n bind \(back) accept-proxy\n option forwardfor\n server s \(origin.endpoint)\n"
        )
        // It refuses whoever comes without a header, so that only the port can be asked.
        #expect(peer.listens(on: back))
        let proxy = try TestProxy(threads: 1)
        proxy.origins = [origin]
        let endpoint = try TestNet.freeEndpoint()
        for version in ProxyHeaderVersion.allCases {
            var listener = Listener.test(endpoint, []) { $0.forwardFor = false }
            listener.acceptsProxy = true
            listener.httpCheck = HTTPCheck(method: "GET", uri: "/health")
            listener.servers = [Server(name: "s-\(version)", endpoint: back)]
            listener.servers[0].sendProxy = version
            listener.servers[0].check = ServerCheck()
            listener.servers[0].check?.inter = 50
            try proxy.apply([PlannedListener(listener)])
            #expect(try proxy.eventually { $0.listeners[0].servers[0].lastCheck?.httpStatus == 200 })
            for address in ["203.0.113.9", "2001:db8::9"] {
                let client = try TestClient(endpoint)
                let isV4 = address.contains(".")
                try client.send("PROXY TCP\(isV4 ? "4" : "6") \(address) \(isV4 ? "10.0.0.1" : "::1") 99 443\r\n")
                #expect(try client.get("/x").text.lowercased().contains("\r\nx-forwarded-for: \(address)\r\n"))
            }
        }
    }

    @Test(.enabled(if: PeerProgram.isThere(nginx), "needs nginx on this machine"))
    func `nginx as the receiver`() throws {
        let back = try TestNet.freeEndpoint()
        let directory = try TemporaryDirectory()
        let path = "\(directory)/nginx.sock"
        let peer = try PeerProgram(
            Self.nginx,
            ["-e", "@@/log", "-p", "@@", "-c", "@@/c"],
            file: "c",
            """
            daemon off; master_process off; pid @@/pid; error_log @@/log;
            events {}
            http {
                access_log off; client_body_temp_path @@/b; proxy_temp_path @@/p; fastcgi_temp_path @@/f;
                uwsgi_temp_path @@/u; scgi_temp_path @@/s;
                server {
                    listen \(back) proxy_protocol; listen unix:\(path) proxy_protocol;
                    location / { return 200 "$proxy_protocol_addr $proxy_protocol_port $proxy_protocol_server_addr"; }
                }
            }
            """
        )
        #expect(peer.listens(on: back))
        let proxy = try TestProxy(threads: 1)
        let endpoint = try TestNet.freeEndpoint()
        for version in ProxyHeaderVersion.allCases {
            for (mode, server) in [
                (ListenerMode.http, Server(name: "a", endpoint: back)), (.tcp, Server(name: "b", endpoint: back)),
                (.http, Server(name: "c", path: path)), (.tcp, Server(name: "d", path: path)),
            ] {
                var listener = Listener.test(endpoint, [], mode: mode)
                listener.servers = [server]
                listener.servers[0].sendProxy = version
                try proxy.apply([PlannedListener(listener)])
                let client = try TestClient(endpoint)
                let own = try #require(SocketAddress.local(of: client.number)?.endpoint)
                #expect(try client.get("/").text == "\(own.address) \(own.port) \(endpoint.address)")
            }
        }
    }

    @Test(.enabled(if: PeerProgram.isThere(curl), "needs curl on this machine"))
    func `curl as the sender`() throws {
        let (proxy, origin, endpoint) = try TestProxy.withOrigin(threads: 1)
        try proxy.apply([PlannedListener(.test(endpoint, [origin]) { $0.acceptsProxy = true })])
        let call = Invocation(Self.curl, ["-s", "--haproxy-protocol", "http://\(endpoint)/x"])
        let run = try ChildProcess.run(call, timeout: .seconds(30))
        #expect(run.isSuccess && run.output.text.contains("\r\nX-Forwarded-For: 127."))
        #expect(try proxy.listener().unannounced == nil)
    }
}
