import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import ReplicatedState
import Testing

/// Listeners that remember who goes where.
@Suite
struct StickinessTests {
    private func problems(_ change: (inout Listener) -> Void) -> [String] {
        var configuration = exampleConfiguration()
        var listener = Listener(name: "galera", binds: [], mode: .tcp)
        listener.binds = ["192.0.2.1:3306"].compactMap { Endpoint($0) }
        listener.stick = Stickiness(.destination)
        listener.servers = ["192.0.2.11:3306"].compactMap { Endpoint($0) }.map { Server(name: "s1", endpoint: $0) }
        listener.servers[0].check = ServerCheck()
        change(&listener)
        configuration.listeners = [listener]
        return configuration.validate().map(\.description)
    }

    @Test
    func `One server for all needs one address, checks and no cookie`() {
        #expect(problems { _ in } == [])
        #expect(problems { $0.stick = Stickiness(.source, size: 10, expire: 10_000) } == [])
        let unchecked = problems { $0.servers[0].check = nil }
        #expect(unchecked.count == 1 && unchecked[0].hasSuffix("after it fails; add check"), "\(unchecked)")
        #expect(problems { $0.binds = ["0.0.0.0:3306", "[::]:3306"].compactMap { Endpoint($0) } } == [])
        let several = problems { $0.binds += ["192.0.2.2:3306"].compactMap { Endpoint($0) } }
        #expect(several.count == 1 && several[0].contains("several addresses may be on different nodes"), "\(several)")
        #expect(problems { $0.binds += ["192.0.2.1:3307"].compactMap { Endpoint($0) } } == [])
        let cookie = problems {
            $0.mode = .http
            $0.cookie = CookiePersistence(name: "S")
        }
        #expect(cookie.count == 1 && cookie[0].contains("cookies would send some to other servers"), "\(cookie)")
        #expect(problems { $0.stick?.size = 0 }.count == 1)
        #expect(problems { $0.stick?.expire = 9999 }.count == 1)
    }

    @Test
    func `A cluster whose nodes do not all know of it refuses it`() {
        var configuration = exampleConfiguration()
        configuration.listeners = [Listener(name: "l", binds: [endpoint("192.0.2.1:80")], mode: .tcp)]
        #expect(Change.configure(expected: 0, configuration).level == 1)
        configuration.listeners[0].stick = Stickiness(.source)
        #expect(Change.configure(expected: 0, configuration).level == 2)
    }
}
