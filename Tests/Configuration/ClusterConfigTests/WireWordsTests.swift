import ClusterConfig
import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import ReplicatedState
import Testing

/// Words about what is spoken in front of, and beside, plain requests.
@Suite
struct WireWordsTests {
    private func server(_ words: String) throws(WordProblems) -> Server {
        try ServerWords.parse(name: "s", words: words.split(separator: " ").map(String.init))
    }

    private func problem(_ words: String) -> String {
        do throws(WordProblems) {
            _ = try server(words)
            return ""
        } catch { return error.problems.map(\.description).joined(separator: "; ") }
    }

    @Test(arguments: [
        "10.0.0.1:80 send-proxy", "10.0.0.1:80 send-proxy-v2", "10.0.0.1:80 check check-send-proxy",
        "10.0.0.1:80 check port 81 check-send-proxy send-proxy-v2", "/run/app.sock", "/run/app.sock check weight 2",
    ])
    func `Words of a server are written as they are read, and belong to the second level`(words: String) throws {
        let server = try server(words)
        #expect(ServerWords.words(server).joined(separator: " ") == words)
        var listener = Listener(name: "web", binds: [Endpoint(address: .unspecified, port: 80)], mode: .tcp)
        listener.servers = [server]
        #expect(level([listener]) == 2)
    }

    @Test
    func `A listener is told to expect the PROXY protocol`() throws {
        let listener = try ListenerWords.parse(name: "web", words: ["bind=10.0.0.1:80", "accept-proxy=true"])
        #expect(listener.acceptsProxy == true && level([listener]) == 2)
        #expect(ListenerWords.settings(listener).contains { $0.name == "accept-proxy" && $0.value == "true" })
        let without = try ListenerWords.parse(name: "web", words: ["bind=10.0.0.1:80", "accept-proxy=false"])
        #expect(without.acceptsProxy == nil && level([without]) == 1)
    }

    private func level(_ listeners: [Listener]) -> UInt8 {
        var configuration = ClusterConfiguration(name: "c", nodes: [])
        configuration.listeners = listeners
        return Change.configure(expected: 1, configuration).level
    }

    @Test
    func `A path may have HAProxy's word in front`() throws {
        let server = try server("unix@/run/app.sock send-proxy")
        #expect(server.path == "/run/app.sock" && server.place == .local("/run/app.sock") && server.sendProxy == .v1)
        #expect(try self.server("/run/app.sock send-proxy") == server)
    }

    @Test(arguments: ["abns@app", "db.consul:80 resolvers 192.0.2.9:8600,[::1]:53"])
    func `Abstract sockets and DNS servers are written back, and need level 4`(text: String) throws {
        var listener = try ListenerWords.parse(name: "web", words: ["bind=10.0.0.1:80"])
        listener.servers = [try server(text)]
        #expect(ServerWords.words(listener.servers[0]).joined(separator: " ") == text && level([listener]) == 4)
    }

    @Test(arguments: [
        ("db:80 resolvers mydns", "\"mydns\" is not a list of DNS servers; list up to 3 IP addresses"),
        ("unix@run/app.sock", "address cannot be \"run/app.sock\"; use an absolute path"),
        ("10.0.0.1:80 send-proxy send-proxy-v2", "\"send-proxy\" and \"send-proxy-v2\" are mutually exclusive"),
        ("10.0.0.1:80 check-send-proxy", "\"check-send-proxy\" requires \"check\""),
        ("10.0.0.1:80 send-proxy-v2-ssl", "server option \"send-proxy-v2-ssl\" is not supported; use send-proxy-v2"),
    ])
    func `What cannot be is told with a way out`(words: String, starts: String) {
        #expect(problem(words).hasPrefix(starts), "\(problem(words))")
    }
}
