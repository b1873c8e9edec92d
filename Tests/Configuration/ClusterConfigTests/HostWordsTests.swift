import ClusterConfig
import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import Testing

@Suite
struct HostWordsTests {
    @Test
    func `A server can have the name of its machine`() throws {
        let server = try ServerWords.parse(name: "s", words: ["Web1.example.org:80", "check"])
        #expect(server.host == "web1.example.org" && server.endpoint.port == 80)
        #expect(ServerWords.words(server) == ["web1.example.org:80", "check"])
        var configuration = ClusterConfiguration(name: "c", nodes: [])
        var listener = try ListenerWords.parse(name: "l", words: ["bind=:80"])
        listener.servers = [server, try ServerWords.parse(name: "t", words: ["web2:80"])]
        configuration.listeners = [listener]
        #expect(configuration.level == 2)
        #expect(!configuration.validate().contains { $0.description.contains("server") })
        configuration.listeners[0].servers[1].host = "web1.example.org"
        #expect(configuration.validate().contains { $0.description.contains("is also used by server \"s\"") })
    }
}
